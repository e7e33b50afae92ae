/** The options that say which trains of a feed go on sale and when, which `timetable import` and `timetable follow` share. */

import type { Command } from '@commander-js/extra-typings';
import type { PublishValues } from '../../../railway/timetable/publish/publish-plan.js';
import { DAYS_MAX } from '../../../railway/timetable/read-timetable.js';
import { gtfsTime } from '../../../railway/timetable/service-day.js';
import type { GivenSale } from '../../../railway/timetable/sources/prepare-import.js';
import { UsageError } from '../../../text/usage-error.js';
import { parseDurationFlag, parseTime } from '../../dates.js';
import { type OptionsOf, optionGroup, parseCount } from '../../options.js';
import { type feedOptions, linesPerGroupOf } from './feed-options.js';

type PublishFlags = OptionsOf<typeof publishOptions> & OptionsOf<typeof feedOptions>;

export const publishOptions = optionGroup((command: Command) =>
  command
    .option('--line <line...>', 'only these lines, in this import')
    .option(
      '--railway <key>',
      'prefix for line and station ids, which keeps this railway apart from others in the cluster',
    )
    .option(
      '--renamed',
      "confirm that the feed's lines and stations are the cluster's existing ones under new names",
    )
    .option('--supplement', 'the feed only adds trains: do not report other trains on sale as cancelled')
    .option(
      '--source <name>',
      'name of this feed, which its runs record: a feed cancels only its own runs (default: timetable, or supplement)',
    )
    .option(
      '--adopt',
      'confirm that the runs without a recorded source came from this feed, so that --amend may cancel them',
    )
    .option(
      '--opens-at <time>',
      'local time of day at which the sale of a new date opens, such as 08:00 (default: midnight)',
    )
    .option(
      '--opens-table <file>',
      'table of stations that open at other times, with the columns station and opens',
    )
    .option('--closes-before <duration>', 'close the sale this long before the departure, such as 5m'),
);

/** @throws UsageError if --railway, --source or --lines-per-group is invalid */
export function publishValues(flags: PublishFlags): PublishValues {
  const { railway, lineBy, renamed, supplement, source, adopt } = flags;
  if (railway !== undefined && !/^[\p{L}\p{N}_-]{1,16}$/u.test(railway))
    throw new UsageError(
      `'${railway}' is not a valid railway key`,
      'use 1 to 16 letters and digits, such as --railway harbour',
    );
  if (source !== undefined && !/^[\p{L}\p{N}._-]{1,64}$/u.test(source))
    throw new UsageError(
      `'${source}' is not a valid source name`,
      'use 1 to 64 letters and digits, such as --source night-trains',
    );
  return {
    source,
    adopts: adopt === true,
    railway,
    lineBy,
    linesPerGroup: linesPerGroupOf(flags),
    isRenamed: renamed === true,
    isWhole: supplement !== true,
  };
}

export const hasOpeningTime = ({ opensAt, opensTable }: PublishFlags): boolean =>
  (opensAt ?? opensTable) !== undefined;

const CLOSES_BEFORE_S_MAX = 14 * 86_400;

/**
 * @param daysAhead The value of --opens-days.
 * @throws UsageError if an option is invalid
 */
export function saleOptions(
  { opensAt, opensTable, closesBefore }: PublishFlags,
  daysAhead: string | undefined,
): GivenSale {
  const closesBeforeS =
    closesBefore === undefined ? undefined : Math.ceil(parseDurationFlag(closesBefore) / 1_000);
  if ((closesBeforeS ?? 0) > CLOSES_BEFORE_S_MAX)
    throw new UsageError(`--closes-before ${closesBefore} is too long`, 'give at most 14d');
  return {
    closesBeforeS,
    opensTable,
    opensAtS: opensAt === undefined ? undefined : gtfsTime(parseTime(opensAt)),
    ...(daysAhead !== undefined && {
      opensDays: daysAhead === 'none' ? null : parseCount(daysAhead, '--opens-days', 0, DAYS_MAX),
    }),
  };
}
