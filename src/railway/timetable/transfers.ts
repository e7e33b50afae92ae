/** Reads the changes that transfers.txt guarantees (type 1), gives a time (type 2) or forbids (type 3). See through-trains.ts for types 4 and 5. */

import { TRANSFER_S_MAX } from '../../proto/station-transfers.js';
import type { CsvRow } from '../../text/table.js';
import { wholeNumber } from '../../text/whole-number.js';
import { readTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import { Findings } from './finding.js';
import type { FeedRoute } from './routes.js';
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

interface Parts {
  readonly feed: FeedSource;
  readonly findings: Findings;
  readonly stations: ReadonlyMap<string, FeedStation>;
  readonly routes: ReadonlyMap<string, FeedRoute>;
}

/** @returns undefined if the feed has no transfers.txt */
export async function readTransfers(parts: Parts): Promise<FeedTransfer[] | undefined> {
  const { feed, findings } = parts;
  if (!feed.has(FILE)) return undefined;
  const trips = new Set<string>();
  // The faults in the syntax of both files are reported by their other readers.
  const unreported = new Findings();
  for await (const row of readTable(feed, 'trips.txt', { required: [] }, unreported))
    trips.add(row.get('trip_id'));
  const transfers: FeedTransfer[] = [];
  let recommended = 0;
  for await (const row of readTable(feed, FILE, { required: [] }, unreported)) {
    const type = wholeNumber(row.get('transfer_type') || '0');
    if (type === 0) recommended += 1;
    else {
      const found = tripProblem(row, type, trips) ?? transferOf(row, type, parts);
      if (typeof found === 'string')
        findings.warn('IGNORED_TRANSFER', FILE, row.line, `${found}: the row is left out`);
      else if (found !== undefined) transfers.push(found);
    }
  }
  if (recommended > 0)
    findings.warn(
      'IGNORED_TRANSFER',
      FILE,
      0,
      `the rows of transfer_type 0 (${recommended}) only recommend a change: they are left out`,
    );
  return transfers;
}

const isInSeat = (type: number | undefined): boolean => type === 4 || type === 5;

function tripProblem(row: CsvRow, type: number | undefined, trips: ReadonlySet<string>): string | undefined {
  const unknown = [row.get('from_trip_id'), row.get('to_trip_id')].find((id) =>
    id === '' ? isInSeat(type) : !trips.has(id),
  );
  return unknown === undefined ? undefined : `trip "${unknown}" is not in trips.txt`;
}

/** @returns the transfer, the reason why the row is invalid, or undefined for an in-seat transfer */
function transferOf(row: CsvRow, type: number | undefined, parts: Parts): FeedTransfer | string | undefined {
  if (isInSeat(type)) return undefined;
  if (type === undefined || type > 3)
    return `transfer_type "${row.get('transfer_type')}" is not one of 0 to 5`;
  const [from, to] = [endOf(row, 'from', type, parts), endOf(row, 'to', type, parts)];
  if (typeof from === 'string') return from;
  if (typeof to === 'string') return to;
  if (type === 3) return { from, to, neededS: undefined };
  const time = row.get('min_transfer_time');
  const neededS = time === '' && type === 1 ? 0 : wholeNumber(time);
  return neededS === undefined || neededS > TRANSFER_S_MAX
    ? `min_transfer_time "${time}" is not a number of seconds from 0 to ${TRANSFER_S_MAX}`
    : { from, to, neededS };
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
