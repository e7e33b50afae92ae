/**
 * Finds the number by which passengers know a train. GTFS defines trip_short_name for it, but some railways use trip_headsign or
 * name each route after its only train. A column that the user names takes precedence. If no number is found, the caller uses the
 * trip id.
 */
import type { CsvRow } from '../../text/table.js';
import type { FeedRoute } from './routes.js';

/** Matches train numbers such as 8471, ICE 1003, G1 and C2909/C2912, but not destinations or line names. */
const NUMBER = /^\p{Lu}{0,5}[ -]?\d{1,6}\p{Lu}?(?: ?\/ ?\p{Lu}{0,5}[ -]?\d{1,6}\p{Lu}?)*$/u;

/**
 * Takes the train number from the trip's row in trips.txt.
 * @param column The column given with --number-by, which takes precedence.
 * @returns an empty string if the row has no number
 */
export function numberOfTrip(trip: CsvRow, column: string | undefined): string {
  const named = column === undefined ? '' : trip.get(column);
  if (named !== '' || trip.get('trip_short_name') !== '') return named || trip.get('trip_short_name');
  const headsign = trip.get('trip_headsign');
  return NUMBER.test(headsign) ? headsign : '';
}

/**
 * Takes the train number from the route's name, for feeds in which no trip has a trip_short_name.
 * @returns an empty string if the route is not named after a train
 */
export function numberOfRoute({ shortName, longName }: FeedRoute): string {
  return [shortName, longName].find((name) => NUMBER.test(name)) ?? '';
}

/** Returns the name that passengers see. A trip id means nothing to them unless it looks like a number, so the line's name replaces it. */
export const displayNameOf = (number: string, tripId: string, lineName: string | undefined): string =>
  number || (NUMBER.test(tripId) ? tripId : (lineName ?? tripId));

const MONTH = '(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)';
const REWRITTEN = new RegExp(
  `^(?:\\d(?:[.,]\\d+)?E\\+\\d+|(?:0?[1-9]|[12]\\d|3[01])-${MONTH}|${MONTH}-\\d\\d)$`,
);

/** Detects a train number that a spreadsheet has mangled. For example, it saves 1E05 as 1.00E+05, and DEC3 as 03-Dec. */
export const isMangledBySpreadsheet = (train: string): boolean => REWRITTEN.test(train);
