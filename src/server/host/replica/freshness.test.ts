import { describe, expect, it } from 'vitest';
import { messageOf } from '../../../raft/testing/solo.js';
import { Freshness } from './freshness.js';

const at = (index: number, term = 1) => ({ index, term });
const heartbeat = (committed: number) => messageOf('heartbeat', 2, 1, { index: committed });
const append = (commit: number) => messageOf('app', 2, 1, { commit });

describe('how fresh a replica is', () => {
  it('is unknown before the first message from a leader, whatever the replica applies', () => {
    const fresh = new Freshness();
    fresh.applied(at(7));
    expect(fresh.freshMs).toBe(Number.NEGATIVE_INFINITY);
  });

  it('follows a leader message whose commit index is applied', () => {
    const fresh = new Freshness();
    fresh.onMessage(heartbeat(7), at(7), 1_000);
    expect(fresh.freshMs).toBe(1_000);
  });

  it('does not follow a late duplicate with an older commit index', () => {
    const fresh = new Freshness();
    fresh.onMessage(append(7), at(7), 1_000);
    fresh.onMessage(append(5), at(7), 2_000);
    expect(fresh.freshMs).toBe(1_000);
  });

  it('does not follow a late message that is older than the snapshot from which the replica started', () => {
    const fresh = new Freshness();
    fresh.onMessage(append(5), at(7), 2_000);
    expect(fresh.freshMs).toBe(Number.NEGATIVE_INFINITY);
  });

  it('is the time of the leader message, not the time of applying', () => {
    const fresh = new Freshness();
    fresh.onMessage(append(7), at(5), 1_000);
    fresh.applied(at(6));
    expect(fresh.freshMs).toBe(Number.NEGATIVE_INFINITY);
    fresh.applied(at(7));
    expect(fresh.freshMs).toBe(1_000);
  });

  it('advances even if the replica always lags a little', () => {
    const fresh = new Freshness();
    for (let index = 2; index < 100; index += 1) {
      fresh.onMessage(append(index), at(index - 2), 100 * index);
      fresh.applied(at(index - 1));
    }
    expect(9_900 - fresh.freshMs).toBeLessThanOrEqual(300);
  });

  it('ignores a new leader until an entry of its term is applied', () => {
    const fresh = new Freshness();
    fresh.onMessage({ ...append(7), term: 2 }, at(7), 1_000);
    fresh.applied(at(8));
    expect(fresh.freshMs).toBe(Number.NEGATIVE_INFINITY);
    fresh.applied(at(9, 2));
    expect(fresh.freshMs).toBe(1_000);
  });
});
