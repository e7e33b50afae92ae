/** The options that say how to read a GTFS feed, which `timetable import` and `start --feed` share. */

import { type Command, Option } from '@commander-js/extra-typings';
import type { SourceOptions } from '../../../railway/timetable/publish/source.js';
import { DAYS_MAX } from '../../../railway/timetable/read-timetable.js';
import { MODES } from '../../../railway/timetable/transport-mode.js';
import { LINES_PER_GROUP_MAX, UNSHARED_LINES_MAX } from '../../../rules/cluster/placement-limits.js';
import { type OptionsOf, optionGroup, parseCount } from '../../options.js';

type Declared = OptionsOf<typeof shiftOption> & OptionsOf<typeof feedOptions>;

/** A value may be undefined or a read-only list, because `railkv start` merges the options with remembered ones. */
export type FeedFlags = { readonly [Name in keyof Declared]?: Readonly<Declared[Name]> | undefined } & Pick<
  SourceOptions,
  'from'
> & { readonly days: string };

/** Adds `--as`, which `timetable follow` lacks. */
export const shiftOption = optionGroup((command: Command) =>
  command.option(
    '--as <date>',
    'shift the dates so that --from is published as this date: 2026-12-01, tomorrow, +28d',
  ),
);

/** Adds the other options except --from and --days, whose defaults differ between the commands. */
export const feedOptions = optionGroup((command: Command) =>
  command
    .option(
      '--line-by <column>',
      'how to group trains into lines: by route, agency, a column of routes.txt, or train:N for N lines by train number (default: route)',
    )
    .option(
      '--lines-per-group <n>',
      `how many new lines share a Raft group, up to ${LINES_PER_GROUP_MAX} (default: 1 for up to ${UNSHARED_LINES_MAX} lines, and otherwise about four groups for each node)`,
    )
    .option(
      '--number-by <column>',
      'column of trips.txt or routes.txt that holds train numbers (default: trip_short_name, else a field that looks like a number)',
    )
    .addOption(
      new Option('--mode <mode...>', 'transport modes to import, by route_type (default: rail)').choices([
        ...MODES,
        'all',
      ]),
    )
    .option('--layout <file>', 'layout file with the coaches and seats of the trains')
    .option(
      '--encoding <name>',
      'encoding of the files without a byte order mark, such as gb18030 or windows-1252 (default: utf-8)',
    ),
);

/** @throws UsageError if --days is invalid */
export function sourceOptions(path: string, values: FeedFlags, nowMs: number): SourceOptions {
  const { from, as, lineBy, numberBy, layout, encoding } = values;
  const modes = values.mode?.flatMap((each) => (each === 'all' ? MODES : [each]));
  const days = parseCount(values.days, '--days', 1, DAYS_MAX);
  return { path, from, days, as, lineBy, numberBy, modes, layout, encoding, nowMs };
}

/** @throws UsageError if --lines-per-group is invalid */
export const linesPerGroupOf = ({ linesPerGroup }: Pick<FeedFlags, 'linesPerGroup'>): number | undefined =>
  linesPerGroup === undefined
    ? undefined
    : parseCount(linesPerGroup, '--lines-per-group', 1, LINES_PER_GROUP_MAX);
