/** Reads the changes that transfers.txt guarantees (type 1), gives a time (type 2) or forbids (type 3). See through-trains.ts for types 4 and 5. */

import { TRANSFER_S_MAX } from '../../rules/stations/station-transfers.js';
import type { CsvRow } from '../../text/table.js';
import { columnName } from '../../text/table-form.js';
import { wholeNumber } from '../../text/whole-number.js';
import { isGiven, readTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import { Findings } from './finding.js';
import type { FeedRoute } from './routes.js';
import { gtfsTime } from './service-day.js';
import type { FeedStation } from './stations.js';

const FILE = 'transfers.txt';

/** The arriving or the departing trains of a row. An empty id selects every train. */
export interface TransferEnd {
  /** The station's code in the feed. */
  readonly station: string;
  readonly stopId: string;
  readonly route: string;
  readonly trip: string;
}

export interface FeedTransfer {
  readonly from: TransferEnd;
  readonly to: TransferEnd;
  /** Undefined if the change is forbidden. */
  readonly neededS: number | undefined;
}

/** A row applies to the trains that depart up to this long after the arrival. */
export const WAIT_MS_MAX = 12 * 3_600_000;

/** One trip outweighs two routes (GTFS reference, transfers.txt), and one route outweighs two platforms. */
export const weightOf = ({ trip, route, stopId }: TransferEnd): number =>
  (trip ? 9 : 0) + (route ? 3 : 0) + (stopId ? 1 : 0);
/** How specific a row is. It is 0 if the row applies to all trains. */
export const rankOf = ({ from, to }: FeedTransfer): number => weightOf(from) + weightOf(to);

interface Parts {
  readonly feed: FeedSource;
  readonly findings: Findings;
  readonly stations: ReadonlyMap<string, FeedStation>;
  readonly routes: ReadonlyMap<string, FeedRoute>;
}

/** The columns without which a row of this type has no meaning. */
function columnsOf(type: number): string[] {
  if (isInSeat(type)) return ['from_trip_id', 'to_trip_id'];
  return type === 0 ? [] : ['from_stop_id', 'to_stop_id', ...(type === 2 ? ['min_transfer_time'] : [])];
}

/** Yields the rows of transfers.txt, if the feed has it. @throws TimetableError if the file cannot be read */
export async function* transferRows(
  feed: FeedSource,
  findings: Findings,
): AsyncGenerator<{ row: CsvRow; type: number }> {
  if (!isGiven(feed, FILE)) return;
  let header: readonly string[] = [];
  const onHeader = (columns: readonly string[]): void => {
    header = columns.map(columnName);
  };
  // The reading is strict, because 2,400 without quotes would otherwise be 2 seconds.
  for await (const row of readTable(
    feed,
    FILE,
    { required: ['transfer_type'], onHeader, isStrict: true },
    findings,
  )) {
    const text = row.get('transfer_type');
    const type =
      wholeNumber(text || '0') ??
      findings.fail('BAD_VALUE', FILE, row.line, `transfer_type "${text}" is not a number: write 0 to 5`);
    const missing = columnsOf(type).filter((name) => !header.includes(columnName(name)));
    if (missing.length > 0)
      findings.fail(
        'MISSING_COLUMN',
        FILE,
        row.line,
        `no column ${missing.join(', ')}, which transfer_type ${type} needs`,
      );
    yield { row, type };
  }
}

/** @returns undefined if the feed has no transfers.txt, or only invalid rows. The stored transfers then stay. */
export async function readTransfers(parts: Parts): Promise<FeedTransfer[] | undefined> {
  const { feed, findings } = parts;
  if (!feed.has(FILE)) return undefined;
  const trips = new Set<string>();
  // The faults in the syntax of trips.txt are reported by `readTrips`.
  for await (const row of readTable(feed, 'trips.txt', { required: ['trip_id'] }, new Findings()))
    trips.add(row.get('trip_id'));
  const transfers: FeedTransfer[] = [];
  let recommended = 0;
  for await (const { row, type } of transferRows(feed, findings)) {
    if (type === 0) recommended += 1;
    else {
      const found = tripProblem(row, type, trips) ?? transferOf(row, type, parts);
      if (typeof found === 'string')
        findings.warn('IGNORED_TRANSFER', FILE, row.line, `${found}: the row is left out`);
      else if (found !== undefined) transfers.push(found);
    }
  }
  const isUnusable = transfers.length === 0 && findings.counts().has('IGNORED_TRANSFER');
  if (recommended > 0)
    findings.warn(
      'IGNORED_TRANSFER',
      FILE,
      0,
      `the rows of transfer_type 0 (${recommended}) only recommend a change: they are left out`,
    );
  return isUnusable ? undefined : transfers;
}

const isInSeat = (type: number): boolean => type === 4 || type === 5;

function tripProblem(row: CsvRow, type: number, trips: ReadonlySet<string>): string | undefined {
  const unknown = [row.get('from_trip_id'), row.get('to_trip_id')].find((id) =>
    id === '' ? isInSeat(type) : !trips.has(id),
  );
  return unknown === undefined ? undefined : `trip "${unknown}" is not in trips.txt`;
}

/** @returns the transfer, the reason why the row is invalid, or undefined for an in-seat transfer */
function transferOf(row: CsvRow, type: number, parts: Parts): FeedTransfer | string | undefined {
  if (isInSeat(type)) return undefined;
  if (type > 3) return `transfer_type "${row.get('transfer_type')}" is not one of 0 to 5`;
  const [from, to] = [endOf(row, 'from', type, parts), endOf(row, 'to', type, parts)];
  if (typeof from === 'string') return from;
  if (typeof to === 'string') return to;
  if (type === 3) return { from, to, neededS: undefined };
  const time = row.get('min_transfer_time');
  if (time === '') return type === 1 ? { from, to, neededS: 0 } : 'transfer_type 2 needs a min_transfer_time';
  const neededS = secondsOf(time);
  if (neededS !== undefined && neededS <= TRANSFER_S_MAX) return { from, to, neededS };
  // Leaving the row out would sell the change with the usual time, which may be shorter.
  return parts.findings.fail(
    'BAD_VALUE',
    FILE,
    row.line,
    `min_transfer_time "${time}" is not a number of seconds from 0 to ${TRANSFER_S_MAX}: write 40 minutes as 2400`,
  );
}

/** Also reads 00:40:00, and 2,400, which is no fraction because the seconds are whole. 40:00 and 60.000 are ambiguous. */
function secondsOf(text: string): number | undefined {
  if (/^\d+:\d\d:\d\d$/.test(text)) return gtfsTime(text);
  return wholeNumber(text.replace(/^([1-9]\d?)[.,](?!000)(\d{3})$/, '$1$2'));
}

function endOf(
  row: CsvRow,
  end: 'from' | 'to',
  type: number,
  { stations, routes }: Parts,
): TransferEnd | string {
  const [stopId, route, trip] = [
    row.get(`${end}_stop_id`),
    row.get(`${end}_route_id`),
    row.get(`${end}_trip_id`),
  ];
  const station = stations.get(stopId);
  if (station === undefined) return `stop "${stopId}" is not in stops.txt`;
  if (trip !== '') return { station: station.code, stopId: '', route: '', trip };
  if (route !== '' && !routes.has(route)) return `route "${route}" is not in routes.txt`;
  // A walking time applies to the whole station, because a large station has one for each of hundreds of pairs of platforms.
  return {
    station: station.code,
    stopId: type !== 2 && isOnePlatform(station, stopId) ? stopId : '',
    route,
    trip,
  };
}

const isOnePlatform = ({ platforms }: FeedStation, stopId: string): boolean =>
  platforms.size > 1 && platforms.has(stopId);
