/**
 * Builds small GTFS feeds for tests, as a folder or a zip archive. A test starts from a valid feed and replaces some of its
 * files.
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zipOf } from '../../../text/testing/archives.js';
import { parseLayouts } from '../layout/layout-file.js';
import { readTimetable } from '../read-timetable.js';
import type { TimetableOptions, TimetablePlan } from '../timetable-plan.js';

export type FeedFiles = Readonly<Record<string, string | Uint8Array | undefined>>;

const rows = (...lines: string[]): string => `${lines.join('\n')}\n`;

/** A valid feed with two lines and three trains. One runs on weekdays, one daily across midnight, and one on a single date. */
export const GOOD_FEED: FeedFiles = {
  'agency.txt': rows('agency_id,agency_name,agency_url,agency_timezone', 'A,Bahn,https://x,Europe/Berlin'),
  'stops.txt': rows('stop_id,stop_name', 'K,Köln Hbf', 'D,Düsseldorf Hbf', 'B,Berlin Hbf', 'H,Hannover Hbf'),
  'routes.txt': rows(
    'route_id,agency_id,route_short_name,route_long_name',
    'west,A,ICE 10,Köln-Berlin',
    'north,A,ICE 20,Hannover-Berlin',
  ),
  'calendar.txt': rows(
    'service_id,monday,tuesday,wednesday,thursday,friday,saturday,sunday,start_date,end_date',
    'working,1,1,1,1,1,0,0,20261201,20261231',
    'daily,1,1,1,1,1,1,1,20261201,20261231',
  ),
  'calendar_dates.txt': rows('service_id,date,exception_type', 'working,20261225,2', 'once,20261206,1'),
  'trips.txt': rows(
    'route_id,service_id,trip_id,trip_short_name',
    'west,working,t1,ICE1',
    'west,daily,t2,ICE3/ICE5',
    'north,once,t3,ICE9',
  ),
  'stop_times.txt': rows(
    'trip_id,arrival_time,departure_time,stop_id,stop_sequence',
    't1,8:00:00,8:00:00,K,1',
    't1,08:20:00,08:22:00,D,5',
    't1,12:00:00,12:00:00,B,9',
    't2,22:00:00,22:00:00,K,1',
    't2,26:05:00,26:05:00,B,2',
    't3,10:00:00,10:00:00,H,1',
    't3,11:30:00,11:30:00,B,2',
  ),
};

const ONE_COACH = parseLayouts(
  `layouts:
  short: { coaches: [{ coach: 1, class: second, rows: 3, letters: ABCD, windows: AD, aisles: BC }] }
rules: [{ layout: short }]
`,
  'layout.yaml',
);

/** Builds a stop_times.txt from the given rows. */
export const stopTimes = (...lines: string[]): string =>
  rows('trip_id,arrival_time,departure_time,stop_id,stop_sequence', ...lines);

/** Writes `GOOD_FEED` with `files` replacing its own, and returns the folder. A file that is set to undefined is omitted. */
export function writeFeed(files: FeedFiles): string {
  const folder = mkdtempSync(join(tmpdir(), 'railkv-feed-'));
  for (const [name, content] of Object.entries({ ...GOOD_FEED, ...files }))
    if (content !== undefined) writeFileSync(join(folder, name), content);
  return folder;
}

/** Like `writeFeed`, but returns the path of a zip archive. @param prefix A folder within the archive, such as `feed/`. */
export function writeZip(files: FeedFiles, prefix = ''): string {
  const named = Object.entries({ ...GOOD_FEED, ...files }).map(([name, content]) => [prefix + name, content]);
  return writeArchive(Object.fromEntries(named) as FeedFiles);
}

/** Writes a zip archive with exactly these files, keyed by their paths in it, and returns its path. */
export function writeArchive(files: FeedFiles): string {
  const path = join(mkdtempSync(join(tmpdir(), 'railkv-zip-')), 'feed.zip');
  writeFileSync(path, zipOf(files));
  return path;
}

/** Plans one week from Tuesday 2026-12-01, using `GOOD_FEED` with `files` replacing its own. */
export function planOf(files: FeedFiles, options: Partial<TimetableOptions> = {}): Promise<TimetablePlan> {
  return readTimetable(writeFeed(files), { ...DEFAULTS, ...options });
}

export const DEFAULTS: TimetableOptions = {
  from: '2026-12-01',
  days: 7,
  layouts: ONE_COACH,
  nowMs: Date.parse('2026-11-20T12:00:00Z'),
};

/** Returns `line train date` for every run of the plan. */
export const namesOf = (plan: TimetablePlan): string[] =>
  [...plan.runs()].map(({ run }) => `${run.line} ${run.train} ${run.date}`);

/** Returns the files of a feed in which each train has its own route and four stations. Route and trip ids begin with `prefix`. */
export function routeForEachTrain(trains: number, prefix = 'r'): FeedFiles {
  const numbers = Array.from({ length: trains }, (_, at) => 500 + at);
  const calls = numbers.flatMap((number) => [1, 2, 3, 4].map((stop) => ({ number, stop })));
  return {
    'routes.txt': rows('route_id', ...numbers.map((number) => `${prefix}${number}`)),
    'trips.txt': rows(
      'route_id,service_id,trip_id,trip_short_name',
      ...numbers.map((number) => `${prefix}${number},daily,${prefix}${number},${number}`),
    ),
    'stops.txt': rows(
      'stop_id,stop_name',
      ...calls.map(({ number, stop }) => `${number}-${stop},Halt ${number}-${stop}`),
    ),
    'stop_times.txt': stopTimes(
      ...calls.map(
        ({ number, stop }) => `${prefix}${number},${stop}:00:00,${stop}:00:00,${number}-${stop},${stop}`,
      ),
    ),
  };
}
