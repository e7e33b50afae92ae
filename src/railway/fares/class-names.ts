/** Compares the class names of fare tables with those of seat layouts. */
import { editDistance } from '../../rules/stations/near-names.js';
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

/** Whether two different results of `classKey` are so similar that one may be a misspelling. Two swapped letters count as two edits. */
export const areSpeltAlike = (a: string, b: string): boolean =>
  editDistance(a, b) <= Math.min(2, Math.floor(Math.max(a.length, b.length) / 2));
