/**
 * Reads the timeframes of GTFS-Fares v2, which limit a fare to some days and times (GTFS reference, timeframes.txt). They refer to
 * the local date and time at a stop, and not to the train's service day.
 */
import { DAY_S } from '../../../rules/dates.js';
import { editDistance } from '../../../rules/stations/near-names.js';
import type { CsvRow } from '../../../text/table.js';
import { columnName } from '../../../text/table-form.js';
import { dateIn, isoIn } from '../../../text/time-zones.js';
import { wholeNumber } from '../../../text/whole-number.js';
import type { FeedSource } from '../../timetable/feed-source.js';
import { Findings } from '../../timetable/finding.js';
import { readAgencies } from '../../timetable/routes.js';
import { gtfsTime, weekday } from '../../timetable/service-day.js';
import { calendarDate } from '../../timetable/spelled-dates.js';
import { readStations } from '../../timetable/stations.js';
import { readFareFile } from './fare-rules.js';

const FILE = 'timeframes.txt';
/** Two swapped letters count as two edits. */
const EDITS_MAX = 2;
const WEEKDAYS = ['monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday'];

export interface Timeframes {
  has(group: string): boolean;
  /**
   * Returns the groups that no rule names, and whose ids resemble one that a rule names. The spelling is the only evidence of a
   * mistyped row, because no other file lists the groups and a feed may have unused ones.
   */
  misspelt(named: ReadonlySet<string>): { group: string; meant: string; at: string }[];
  /** Whether an instant at the stop with this stop_id lies in one of the group's timeframes. */
  includes(group: string, stop: string, atMs: number): boolean;
  /** Describes an instant. Instants with the same description lie in the same timeframes at every stop. */
  calendarAt(atMs: number): string;
}

interface Service {
  readonly weeks: { readonly first: string; readonly last: string; readonly on: readonly boolean[] }[];
  /** Whether the service is added or removed, by date. */
  readonly exceptions: Map<string, boolean>;
}

interface Timeframe {
  readonly line: number;
  readonly fromS: number;
  /** Exclusive. */
  readonly untilS: number;
  readonly service: Service;
}

/** @throws TimetableError if a row is invalid, because skipping it could charge another fare */
export async function readTimeframes(feed: FeedSource): Promise<Timeframes> {
  const groups = new Map<string, Timeframe[]>();
  const services = new Map<string, Service>();
  const firstRows = new Map<string, CsvRow>();
  for await (const row of readFareFile(feed, FILE, { required: ['timeframe_group_id', 'service_id'] })) {
    const id = row.get('service_id');
    const [fromS, untilS] = [
      gtfsTime(row.get('start_time') || '0:00:00'),
      gtfsTime(row.get('end_time') || '24:00:00'),
    ];
    if (fromS === undefined || untilS === undefined || fromS >= untilS || untilS > DAY_S)
      return fail(FILE, row, 'start_time and end_time must be ascending times from 00:00:00 to 24:00:00');
    const service = services.getOrInsertComputed(id, (): Service => ({ weeks: [], exceptions: new Map() }));
    groups.getOrInsert(row.get('timeframe_group_id'), []).push({ line: row.line, fromS, untilS, service });
    firstRows.getOrInsert(id, row);
  }
  if (groups.size === 0)
    return { has: () => false, misspelt: () => [], includes: () => false, calendarAt: () => '' };
  await readServices(feed, services);
  for (const [id, row] of firstRows) {
    const service = services.get(id);
    if (service?.weeks.length === 0 && service.exceptions.size === 0)
      fail(FILE, row, `service "${id}" is in neither calendar.txt nor calendar_dates.txt`);
  }
  // The warnings are discarded, because the import reports them.
  const { timezone } = await readAgencies(feed, new Findings());
  const stations = await readStations(feed, new Findings());
  const zones = [...new Set([timezone, ...[...stations.values()].map((each) => each.timezone || timezone)])];
  return {
    has: (group) => groups.has(group),
    misspelt: (named) =>
      [...groups].flatMap(([group, [first]]) =>
        (named.has(group) ? [] : [...named])
          .filter((meant) => meant !== '' && editDistance(columnName(group), columnName(meant)) <= EDITS_MAX)
          .map((meant) => ({ group, meant, at: `${FILE}:${first?.line}` })),
      ),
    calendarAt: (atMs) =>
      zones
        .flatMap((zone) => {
          const date = dateIn(zone, atMs);
          return [
            isoIn(zone, atMs).slice(11, 19),
            ...[...services.values()].map((each) => runsOn(each, date)),
          ];
        })
        .join(),
    includes(group, stop, atMs) {
      const zone = stations.get(stop)?.timezone || timezone;
      const [date, timeS = 0] = [dateIn(zone, atMs), gtfsTime(isoIn(zone, atMs).slice(11, 19))];
      return (groups.get(group) ?? []).some(
        ({ fromS, untilS, service }) => fromS <= timeS && timeS < untilS && runsOn(service, date),
      );
    },
  };
}

const runsOn = ({ weeks, exceptions }: Service, date: string): boolean =>
  exceptions.get(date) ??
  weeks.some(({ first, last, on }) => first <= date && date <= last && on[weekday(date)] === true);

/** Fills in the dates of these services. `readCalendar` does not fit, because fares are needed for an open-ended range of dates. */
async function readServices(feed: FeedSource, services: ReadonlyMap<string, Service>): Promise<void> {
  const required = ['service_id'];
  for await (const row of readFareFile(feed, 'calendar.txt', { required }))
    services.get(row.get('service_id'))?.weeks.push({
      first: dateOf('calendar.txt', row, 'start_date'),
      last: dateOf('calendar.txt', row, 'end_date'),
      on: WEEKDAYS.map((day) => isOne('calendar.txt', row, day, 0)),
    });
  for await (const row of readFareFile(feed, 'calendar_dates.txt', { required }))
    services
      .get(row.get('service_id'))
      ?.exceptions.set(
        dateOf('calendar_dates.txt', row, 'date'),
        isOne('calendar_dates.txt', row, 'exception_type', 2),
      );
}

const dateOf = (file: string, row: CsvRow, column: string): string =>
  calendarDate(row.get(column)) ??
  fail(file, row, `${column} is "${row.get(column)}", and a fare depends on it: write it as 20261201`);

/** Reads a column whose value is either 1 or `other`. */
function isOne(file: string, row: CsvRow, column: string, other: number): boolean {
  const value = wholeNumber(row.get(column) || '0');
  if (value !== 1 && value !== other)
    fail(file, row, `${column} is "${row.get(column)}", neither 1 nor ${other}`);
  return value === 1;
}

function fail(file: string, row: CsvRow, message: string): never {
  return new Findings().fail('BAD_VALUE', file, row.line, message);
}
