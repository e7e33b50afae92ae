/** The options with which a railway names the fares that it sells, if its GTFS feed offers several for one journey. */
import type { Command } from '@commander-js/extra-typings';
import type { SoldFares } from '../railway/fares/fare-table.js';
import { collect, optionGroup } from './options.js';

/** Their values form a `SoldFares`. */
export const soldFareOptions = optionGroup((command: Command) =>
  command
    .option('--fare-product <id>', "charge only this fare_product_id of a feed's fares (repeatable)", collect)
    .option('--fare-medium <id>', "charge the prices for this fare_media_id of a feed's fares"),
);

/** Returns the options that pass the same choice to another command. */
export const soldFareArguments = ({ fareProduct = [], fareMedium }: SoldFares): string[] => [
  ...fareProduct.flatMap((id) => ['--fare-product', id]),
  ...(fareMedium === undefined ? [] : ['--fare-medium', fareMedium]),
];
