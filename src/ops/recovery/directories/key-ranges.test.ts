import { expect, it } from 'vitest';
import { uncovered } from './key-ranges.js';

/** 'ad' is the range from a to d, and 'a' has no end. */
const rangeOf = (text: string) => ({ start: Buffer.from(text.slice(0, 1)), end: Buffer.from(text.slice(1)) });

it.each([
  [['ad'], ['ab', 'bd'], []],
  [['ab', 'bd'], ['a'], []],
  [['af'], ['de', 'bc'], ['ab', 'cd', 'ef']],
  [
    ['ac', 'ce', 'x'],
    ['bd', 'mn', 'xy'],
    ['ab', 'de', 'y'],
  ],
])('finds that of %j, the ranges %j leave %j uncovered', (groups, covered, gaps) => {
  const found = uncovered(
    groups.map((text) => ({ range: rangeOf(text) })),
    covered.map(rangeOf),
  );
  expect(found.map(({ range }) => Buffer.concat([range.start, range.end]).toString())).toEqual(gaps);
});
