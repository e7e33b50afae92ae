/** Compares the class names of fare tables with those of seat layouts. */
import { foldName } from '../../rules/stations/station-names.js';

/** China Railway's names for the classes of the built-in seat layout. */
const CHINESE: ReadonlyMap<string, string> = new Map([
  ['二等', 'second'],
  ['一等', 'first'],
  ['商务', 'business'],
]);

/** Normalises a class name, so that `second`, `Second Class` and `二等座` are equal. */
export function classKey(name: string): string {
  const key = foldName(name).replace(/ class$/, '');
  return CHINESE.get(key.replace(/座$/, '')) ?? key;
}
