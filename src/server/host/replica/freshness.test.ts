import { describe, expect, it } from 'vitest';
import { messageOf } from '../../../raft/testing/solo.js';
import { Freshness } from './freshness.js';

const at = (index: number, term = 1) => ({ index, term });
const heartbeat = (committed: number) => messageOf('heartbeat', 2, 1, { index: committed });
const append = (commit: number) => messageOf('app', 2, 1, { commit });

describe('how fresh a replica is', () => {
  it('is not known before a leader spoke, whatever it applies of its own log', () => {
    const fresh = new Freshness();
    fresh.applied(at(7));
    expect(fresh.freshMs).toBe(Number.NEGATIVE_INFINITY);
  });

  it('follows the word of a leader of which it has applied everything', () => {
    const fresh = new Freshness();
    fresh.heard(heartbeat(7), at(7), 1_000);
    expect(fresh.freshMs).toBe(1_000);
  });

  it('is the time of the word, not that of applying what it told of', () => {
    const fresh = new Freshness();
    fresh.heard(append(7), at(5), 1_000);
    fresh.applied(at(6));
    expect(fresh.freshMs).toBe(Number.NEGATIVE_INFINITY);
    fresh.applied(at(7));
    expect(fresh.freshMs).toBe(1_000);
  });

  it('goes on where words never cease and it always lags a little', () => {
    const fresh = new Freshness();
    for (let index = 2; index < 100; index += 1) {
      fresh.heard(append(index), at(index - 2), 100 * index);
      fresh.applied(at(index - 1));
    }
    expect(9_900 - fresh.freshMs).toBeLessThanOrEqual(300);
  });

  it('owes nothing to a new leader before an entry of its term is applied: it may not know all that is committed', () => {
    const fresh = new Freshness();
    fresh.heard({ ...append(7), term: 2 }, at(7), 1_000);
    fresh.applied(at(8));
    expect(fresh.freshMs).toBe(Number.NEGATIVE_INFINITY);
    fresh.applied(at(9, 2));
    expect(fresh.freshMs).toBe(1_000);
  });
});
