/** Maps a GTFS route_type to a transport mode, including the extended route types that railways use (100 to 1702). */
import { wholeNumber } from '../../text/whole-number.js';

export const MODES = ['rail', 'bus', 'tram', 'metro', 'ferry', 'other'] as const;
export type Mode = (typeof MODES)[number];

const BASIC: ReadonlyMap<number, Mode> = new Map([
  [0, 'tram'],
  [1, 'metro'],
  [2, 'rail'],
  [3, 'bus'],
  [4, 'ferry'],
  [5, 'tram'],
  [11, 'bus'],
  [12, 'metro'],
]);

/** The extended route types, keyed by route_type divided by 100. */
const EXTENDED: ReadonlyMap<number, Mode> = new Map([
  [1, 'rail'],
  [2, 'bus'],
  [3, 'rail'],
  [4, 'metro'],
  [5, 'metro'],
  [6, 'metro'],
  [7, 'bus'],
  [8, 'bus'],
  [9, 'tram'],
  [10, 'ferry'],
  [12, 'ferry'],
]);

/** @param routeType The unparsed route_type. An empty value counts as rail, because a railway's own feed may omit it. */
export function modeOf(routeType: string): Mode {
  if (routeType === '') return 'rail';
  const type = wholeNumber(routeType) ?? Number.NaN;
  return (type < 100 ? BASIC.get(type) : EXTENDED.get(Math.floor(type / 100))) ?? 'other';
}
