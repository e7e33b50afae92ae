/**
 * Matches train numbers against the patterns in layout files. `*` matches any number of characters, and `?` exactly one. A train
 * with two numbers (C2909/C2912) matches if either number does.
 */
import { foldLetters } from '../../../rules/stations/station-names.js';

export const isPattern = (name: string): boolean => /[*?]/.test(name);

/** @returns a predicate that matches whole train numbers, and ignores case and accents */
export function trainPattern(pattern: string): (train: string) => boolean {
  const source = foldLetters(pattern)
    .split('')
    .map((character) => (character === '*' ? '.*' : character === '?' ? '.' : RegExp.escape(character)))
    .join('');
  const expression = new RegExp(`^${source}$`, 'iu');
  return (train) =>
    foldLetters(train)
      .split('/')
      .some((number) => expression.test(number));
}
