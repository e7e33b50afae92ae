import { expect, it } from 'vitest';
import { TURN_TICKS } from './apply-turn.js';
import { Backlogs } from './caught-up.js';

/** Commits one entry in each tick, and returns whether a follower with a constant backlog was late at each of the last 100 ticks. */
function verdicts(tickMs: number, unapplied: number): Set<boolean> {
  const backlogs = new Backlogs();
  backlogs.reported.set(2, unapplied);
  const all = Array.from({ length: 1_000 }, (_, commit) => {
    backlogs.tick(commit, commit * tickMs, tickMs);
    return backlogs.isLate({ id: 2, match: commit });
  });
  return new Set(all.slice(-100));
}

it('a follower is late if its few unapplied entries are two seconds old', () => {
  expect(verdicts(100, 20)).toEqual(new Set([true]));
});

it('a follower is not late within one second, or while it waits for its turn', () => {
  expect(verdicts(5, 200)).toEqual(new Set([false]));
  expect(verdicts(10_000, TURN_TICKS)).toEqual(new Set([false]));
});
