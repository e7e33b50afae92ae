/** The options with which a railway names the encoding of its fares, and those that it sells if its GTFS feed offers several for a journey. */

import type { Command } from '@commander-js/extra-typings';
import type { SoldFares } from '../railway/fares/fare-table.js';
import { encodingNamed } from '../text/encoding.js';
import { collect, optionGroup } from './options.js';

/** Their values form a `SoldFares`. */
export const soldFareOptions = optionGroup((command: Command) =>
  command
    .option('--fare-product <id>', "charge only this fare_product_id of a feed's fares (repeatable)", collect)
    .option('--fare-medium <id>', "charge the prices for this fare_media_id of a feed's fares")
    .option(
      '--fares-encoding <name>',
      'encoding of the fare files without a byte order mark, such as gb18030 (default: utf-8)',
      (name) => encodingNamed(name, '--fares-encoding'),
    ),
);

/** Returns the options that pass the same choice to another command. */
export const soldFareArguments = ({ fareProduct = [], fareMedium, faresEncoding }: SoldFares): string[] => [
  ...fareProduct.flatMap((id) => ['--fare-product', id]),
  ...(fareMedium === undefined ? [] : ['--fare-medium', fareMedium]),
  ...(faresEncoding === undefined ? [] : ['--fares-encoding', faresEncoding]),
];
