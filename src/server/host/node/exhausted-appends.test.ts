import { expect, it } from 'vitest';
import type { Message } from '../../../raft/message.js';
import { withoutNewData } from './exhausted-appends.js';

/** The terms of the follower's entries from index 0 on. */
const TERMS = [0, 1, 1, 3, 3];

it.each([
  { name: 'drops new data', index: 4, logTerm: 3, entries: ['3 data'], taken: undefined },
  { name: "takes a new leader's empty entry", index: 4, logTerm: 3, entries: ['4', '4 data'], taken: 1 },
  { name: 'takes an empty entry that truncates', index: 2, logTerm: 1, entries: ['4', '4 data'], taken: 1 },
  {
    name: 'takes one entry of data that truncates',
    index: 1,
    logTerm: 1,
    entries: ['1 data', '1 data', '1 data'],
    taken: 2,
  },
  { name: 'rejects an append with another term', index: 4, logTerm: 2, entries: ['2 data'], taken: 0 },
  { name: 'rejects an append beyond its log', index: 9, logTerm: 4, entries: ['4 data'], taken: 0 },
])('an exhausted follower $name', ({ index, logTerm, entries, taken }) => {
  const message = {
    index,
    logTerm,
    entries: entries.map((text, at) => {
      const [term, data = ''] = text.split(' ');
      return { index: index + 1 + at, term: Number(term), data: Buffer.from(data) };
    }),
  };
  const kept = withoutNewData({ term: (at) => TERMS[at] }, message as unknown as Message);
  expect(kept?.entries.length).toBe(taken);
});
