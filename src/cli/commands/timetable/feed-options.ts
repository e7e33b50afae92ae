/** The options that say how to read a GTFS feed, which `timetable import` and `start --feed` share. */

import { Option } from 'commander';
import type { SourceOptions } from '../../../railway/timetable/publish/source.js';
import { DAYS_MAX } from '../../../railway/timetable/read-timetable.js';
import { MODES, type Mode } from '../../../railway/timetable/transport-mode.js';
import { LINES_PER_GROUP_MAX } from '../../../rules/cluster/placement-limits.js';
import { parseCount } from '../../options.js';

export interface FeedValues {
  readonly from: string;
  readonly days: string;
  readonly as?: string | undefined;
  readonly lineBy?: string | undefined;
  readonly linesPerGroup?: string | undefined;
  readonly numberBy?: string | undefined;
  readonly mode?: readonly (Mode | 'all')[] | undefined;
  readonly layout?: string | undefined;
  readonly encoding?: string | undefined;
}

/** Returns all options except --from and --days, whose defaults differ between the commands. */
export const feedOptions = (): Option[] => [
  new Option(
    '--as <date>',
    'shift the dates so that --from is published as this date: 2026-12-01, tomorrow, +28d',
  ),
  new Option(
    '--line-by <column>',
    'how to group trains into lines: by route, agency, a column of routes.txt, or train:N for N lines by train number (default: route)',
  ),
  new Option(
    '--lines-per-group <n>',
    `how many new lines share a Raft group, up to ${LINES_PER_GROUP_MAX}: 10 makes sales over hundreds of lines faster (default: 1)`,
  ),
  new Option(
    '--number-by <column>',
    'column of trips.txt or routes.txt that holds train numbers (default: trip_short_name, else a field that looks like a number)',
  ),
  new Option('--mode <mode...>', 'transport modes to import, by route_type (default: rail)').choices([
    ...MODES,
    'all',
  ]),
  new Option('--layout <file>', 'layout file with the coaches and seats of the trains'),
  new Option(
    '--encoding <name>',
    'encoding of non-Unicode files, if it cannot be detected: windows-1252, gb18030',
  ),
];

/** @throws UsageError if --days is invalid */
export function sourceOptions(path: string, values: FeedValues, nowMs: number): SourceOptions {
  const { from, as, lineBy, numberBy, layout, encoding } = values;
  const modes = values.mode?.flatMap((each) => (each === 'all' ? MODES : [each]));
  const days = parseCount(values.days, '--days', 1, DAYS_MAX);
  return { path, from, days, as, lineBy, numberBy, modes, layout, encoding, nowMs };
}

/** @throws UsageError if --lines-per-group is invalid */
export const linesPerGroupOf = ({ linesPerGroup }: Pick<FeedValues, 'linesPerGroup'>): number | undefined =>
  linesPerGroup === undefined
    ? undefined
    : parseCount(linesPerGroup, '--lines-per-group', 1, LINES_PER_GROUP_MAX);
