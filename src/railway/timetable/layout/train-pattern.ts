/**
 * Matches train numbers against the patterns in layout files. `*` matches any number of characters, and `?` exactly one. A train
 * with two numbers (C2909/C2912) matches if either number does.
 */

/** @returns a case-insensitive predicate that matches whole train numbers */
export function trainPattern(pattern: string): (train: string) => boolean {
  const source = pattern
    .split('')
    .map((character) => (character === '*' ? '.*' : character === '?' ? '.' : RegExp.escape(character)))
    .join('');
  const expression = new RegExp(`^${source}$`, 'iu');
  return (train) => train.split('/').some((number) => expression.test(number));
}
