import { expect, it } from 'vitest';
import { BACKLOG_MS_MIN, BacklogTime } from './backlog-time.js';

/** Entries take a millisecond each. @returns how many are applied in each turn */
function applied(turns: readonly { readonly otherMs: number; readonly entries: number }[]): number[] {
  let nowMs = 0;
  const time = new BacklogTime({ monotonicMs: () => nowMs });
  return turns.map(({ otherMs, entries }) => {
    nowMs += otherMs;
    time.nextTurn();
    let done = 0;
    for (; done < entries && time.isLeft(); done += 1) nowMs += 1;
    return done;
  });
}

it('the time for backlogs is short on an idle node, and half of the time on a busy one', () => {
  const turns = [0, 1, 70, 2].map((otherMs) => ({ otherMs, entries: 1_000 }));
  expect(applied(turns)).toEqual([BACKLOG_MS_MIN, BACKLOG_MS_MIN, 70, BACKLOG_MS_MIN]);
});

it.each([3, 0])('is not saved up once a backlog has ended with %i more entries', (entries) => {
  const turns = [
    { otherMs: 0, entries: 1_000 },
    { otherMs: 0, entries },
    { otherMs: 60_000, entries: 1_000 },
  ];
  expect(applied(turns)).toEqual([BACKLOG_MS_MIN, entries, BACKLOG_MS_MIN]);
});
