/** Decides which fares `railkv start` charges, from its options and from those that earlier starts remembered. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Command, Option } from '@commander-js/extra-typings';
import type { ClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import type { FareOrigin } from '../../../railway/fares/fare-origin.js';
import { UsageError } from '../../../text/usage-error.js';
import { soldFareArguments } from '../../fare-options.js';
import { type OptionsOf, optionGroup } from '../../options.js';
import type { RememberedFeed } from './remembered-feed.js';

export const fareOptions = optionGroup((command: Command) =>
  command
    .option('--feed <path>', 'publish this GTFS feed (folder or .zip), and charge its fares')
    .addOption(
      new Option(
        '--fares <path>',
        'charge these fares: a table, a folder of tables, or a GTFS feed',
      ).conflicts('services'),
    )
    .addOption(
      new Option(
        '--trial-fares',
        'for a feed without fares: charge invented fares by distance, through the sandbox bank only',
      ).conflicts(['fares', 'services']),
    ),
);

/**
 * Returns the remembered settings without the fares that this start's options replace.
 * @throws UsageError if the options contradict each other or the cluster file
 */
export function keptSettings(
  given: OptionsOf<typeof fareOptions>,
  remembered: RememberedFeed,
  { config }: ClusterFile,
): RememberedFeed {
  if (given.fares === undefined && given.trialFares === undefined) return remembered;
  if (config.services?.fares !== undefined)
    throw new UsageError(
      `${given.trialFares ? '--trial-fares' : '--fares'} is given, and ${config.file} has services.fares too`,
      'remove one of the two',
    );
  if (given.fares !== undefined && !existsSync(given.fares))
    throw new UsageError(`there is no file or folder ${given.fares}`, 'correct the path of --fares');
  if (given.trialFares && (given.feed ?? remembered.feed) === undefined)
    throw new UsageError(
      '--trial-fares applies only to a GTFS feed, but no feed was given',
      'add --feed PATH',
    );
  return {
    ...remembered,
    fares: undefined,
    feedWithFares: undefined,
    trialFares: undefined,
    faresEncoding: undefined,
  };
}

/** Returns the user's fares. They have no path if the user's feed has none, because the sample's fares fit only the sample. */
export function ownFares({
  fares,
  feedWithFares,
  trialFares,
  feed,
  fareProduct,
  fareMedium,
  encoding,
  faresEncoding,
}: RememberedFeed): FareOrigin {
  if (trialFares === true) return { fares: feed, isTrial: true, faresEncoding: faresEncoding ?? encoding };
  const ofFeed = fares === undefined && feedWithFares === feed ? encoding : undefined;
  return { fares: fares ?? feedWithFares, fareProduct, fareMedium, faresEncoding: faresEncoding ?? ofFeed };
}

export const usesSandboxBank = ({ config }: ClusterFile): boolean =>
  (config.services?.payments?.provider ?? 'sandbox') === 'sandbox';

/** Returns the options of `railkv services` that select these fares. Fares in the cluster file take precedence. */
export function fareArguments({ fares, isTrial, ...sold }: FareOrigin, { config }: ClusterFile): string[] {
  const origin =
    fares === undefined ? ['--no-fares'] : [isTrial === true ? '--trial-fares' : '--fares', resolve(fares)];
  return [...(config.services?.fares === undefined ? origin : []), ...soldFareArguments(sold)];
}
