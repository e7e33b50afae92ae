/** Decides which timetable `railkv start` publishes and which fares it charges: the sample's, or the user's own. */
import { join } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import type { ClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import { trialRules } from '../../../railway/fares/sample-fares.js';
import { TRIAL_FARES_TEXT } from '../../../railway/fares/trial-fares.js';
import { UsageError } from '../../../text/usage-error.js';
import { soldFareOptions } from '../../fare-options.js';
import { type OptionsOf, optionGroup } from '../../options.js';
import type { Terminal } from '../../terminal.js';
import { feedOptions, shiftOption } from '../timetable/feed-options.js';
import { type OwnFeed, readOwnFeed } from './own-feed.js';
import { hasRememberedFeed, rememberedFeed, rememberFeed } from './remembered-feed.js';
import { hasSample } from './rolling-window.js';
import { fareArguments, fareOptions, keptSettings, ownFares, usesSandboxBank } from './start-fares.js';

export type TimetableFlags = OptionsOf<typeof timetableOptions> & {
  readonly services: boolean;
  /** False with --no-sample. */
  readonly sample?: boolean;
};

export interface StartTimetable {
  /** Undefined without --feed. */
  readonly feed: OwnFeed | undefined;
  /** The options of `railkv services` that select the fares. */
  readonly fareArguments: readonly string[];
  /** The path of the order rules that apply unless the cluster file names others. */
  readonly rules: string;
  /** The lines for the start screen that label trial fares. */
  readonly fareNotes: readonly string[];
  /** Stores the choices for later starts. The data directory must exist. */
  remember(): void;
}

const readingOptions = optionGroup((command: Command) =>
  feedOptions(
    shiftOption(
      command
        .option('--from <date>', 'first service date in the feed (default: tomorrow)')
        .option('--days <n>', 'number of service dates to keep on sale (default: 7)'),
    ),
  ),
);

export const timetableOptions = optionGroup((command: Command) =>
  readingOptions(soldFareOptions(fareOptions(command.optionsGroup('Your own timetable:')))).optionsGroup(''),
);

/**
 * @param examples The package's folder of examples.
 * @throws UsageError if the options contradict each other, or the feed cannot be sold
 */
export async function startTimetable(
  given: TimetableFlags,
  file: ClusterFile,
  examples: string,
  terminal: Terminal,
): Promise<StartTimetable> {
  const services = file.config.services;
  const stray = readingOptions(new Command()).options.find((option) => option.attributeName() in given);
  if (given.feed === undefined && stray !== undefined)
    throw new UsageError(
      `${stray.long} applies only to a GTFS feed, but no feed was given`,
      'add --feed PATH',
    );
  const values = { ...keptSettings(given, rememberedFeed(file.places.data), file), ...given };
  const feed =
    given.feed === undefined
      ? undefined
      : await readOwnFeed({
          path: given.feed,
          values: { ...values, from: values.from ?? 'tomorrow', days: values.days ?? '7' },
          given,
          hasPublished: rememberedFeed(file.places.data).feed !== undefined,
          defaultLayout: join(examples, 'layouts', 'one-class.yaml'),
          fares: services?.fares ?? values.fares,
          sold: {
            fareProduct: values.fareProduct ?? services?.fareProducts,
            fareMedium: values.fareMedium ?? services?.fareMedium,
            faresEncoding: values.faresEncoding ?? values.encoding,
          },
          trial: given.trialFares
            ? 'given'
            : values.trialFares
              ? 'remembered'
              : usesSandboxBank(file)
                ? 'possible'
                : 'impossible',
          earlierFeed: values.feedWithFares,
          hasServices: given.services,
          terminal,
        });
  // The fares of a feed end a trial that an earlier start began.
  const saved =
    feed?.hasFares === true ? { ...values, feedWithFares: given.feed, trialFares: undefined } : values;
  const { data } = file.places;
  const isSample =
    !hasRememberedFeed(data) &&
    (given.feed ?? given.fares) === undefined &&
    (given.sample !== false || hasSample(data));
  const fares = isSample
    ? { fares: join(examples, 'sample-fares') }
    : ownFares(services?.fares === undefined ? saved : { ...saved, encoding: undefined });
  const isTrial = fares.isTrial === true && services?.fares === undefined && given.services;
  if (isTrial && !usesSandboxBank(file))
    throw new UsageError(
      `trial fares are only for the sandbox bank, but ${file.config.file} sends payments to ${services?.payments?.provider}`,
      'give your real fares with --fares PATH',
    );
  return {
    feed,
    fareArguments: fareArguments(fares, file),
    rules: trialRules(examples, isTrial || (isSample && services?.fares === undefined)),
    fareNotes: isTrial ? TRIAL_NOTES : [],
    remember() {
      if (!isSample) rememberFeed(file.places.data, { ...saved, lineBy: feed?.lineBy ?? values.lineBy });
    },
  };
}

const TRIAL_NOTES = [
  `TRIAL FARES: the prices are invented (${TRIAL_FARES_TEXT})`,
  '  later starts keep them, until you give --fares PATH or a feed that has fares',
];
