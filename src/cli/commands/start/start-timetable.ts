/** Decides which timetable `railkv start` publishes and which fares it charges: the sample's, or the user's own. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Command, Option } from 'commander';
import type { ClusterFile } from '../../../local-cluster/cluster-file.js';
import { UsageError } from '../../../text/usage-error.js';
import type { Terminal } from '../../terminal.js';
import { type FeedValues, feedOptions } from '../timetable/feed-options.js';
import { type OwnFeed, readOwnFeed } from './own-feed.js';
import { rememberedFeed, rememberFeed } from './remembered-feed.js';

export interface TimetableValues extends Partial<FeedValues> {
  readonly feed?: string;
  readonly fares?: string;
  readonly services: boolean;
}

export interface StartTimetable {
  /** Undefined without --feed. */
  readonly feed: OwnFeed | undefined;
  /** The path of the fares, which applies unless the cluster file names others. */
  readonly fares: string;
  /** Stores the choices for later starts. The data directory must exist. */
  remember(): void;
}

const readingOptions = (): Option[] => [
  new Option('--from <date>', 'first service date in the feed (default: tomorrow)'),
  new Option('--days <n>', 'number of service dates to keep on sale (default: 7)'),
  ...feedOptions(),
];

export function addTimetableOptions(command: Command): void {
  const options = [
    new Option('--feed <path>', 'publish this GTFS feed (folder or .zip), and charge its fares'),
    new Option('--fares <path>', 'charge these fares: a table, a folder of tables, or a GTFS feed').conflicts(
      'services',
    ),
    ...readingOptions(),
  ];
  for (const option of options) command.addOption(option.helpGroup('Your own timetable:'));
}

/**
 * @param examples The package's folder of examples.
 * @throws UsageError if the options contradict each other, or the feed cannot be sold
 */
export async function startTimetable(
  given: TimetableValues,
  file: ClusterFile,
  examples: string,
  terminal: Terminal,
): Promise<StartTimetable> {
  const configured = file.config.services?.fares;
  checkValues(given, file);
  const values = { ...rememberedFeed(file.places.data), ...given };
  const feed =
    given.feed === undefined
      ? undefined
      : await readOwnFeed({
          path: given.feed,
          values: { ...values, from: values.from ?? 'tomorrow', days: values.days ?? '7' },
          defaultLayout: join(examples, 'layouts', 'one-class.yaml'),
          fares: configured ?? values.fares,
          earlierFeed: values.feedWithFares,
          hasServices: given.services,
          terminal,
        });
  const feedWithFares = feed?.hasFares === true ? given.feed : values.feedWithFares;
  return {
    feed,
    fares: resolve(values.fares ?? feedWithFares ?? join(examples, 'sample-fares')),
    remember() {
      if (given.feed === undefined && given.fares === undefined) return;
      rememberFeed(file.places.data, { ...values, feedWithFares, lineBy: feed?.lineBy ?? values.lineBy });
    },
  };
}

function checkValues(given: TimetableValues, { config }: ClusterFile): void {
  const stray = readingOptions().find((option) => option.attributeName() in given);
  if (given.feed === undefined && stray !== undefined)
    throw new UsageError(
      `${stray.long} applies only to a GTFS feed, but no feed was given`,
      'add --feed PATH',
    );
  if (given.fares === undefined) return;
  if (config.services?.fares !== undefined)
    throw new UsageError(
      `--fares is given, and ${config.file} has services.fares too`,
      'remove one of the two',
    );
  if (!existsSync(given.fares))
    throw new UsageError(`there is no file or folder ${given.fares}`, 'correct the path of --fares');
}
