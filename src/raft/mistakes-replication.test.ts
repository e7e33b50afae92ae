/** Tests common mistakes of Raft implementations in catching up a follower, with one test for each mistake. */
import { describe, expect, test } from 'vitest';
import type { AppendRequest } from './ready.js';
import { changeOf, configurationOf, encodeConfChange } from './testing/conf-change-codec.js';
import { Network } from './testing/network.js';
import { entryOf, Solo } from './testing/solo.js';

describe('a diverged log is not probed entry by entry', () => {
  /** The probes a leader with `own` terms needs to match a follower with `other` terms, from index 2 on. */
  function probes(own: readonly number[], other: readonly number[]): number {
    const network = new Network({ voters: 3, preVote: false });
    const write = (id: number, terms: readonly number[]): void => {
      const { storage } = network.get(id);
      const request: Omit<AppendRequest, 'responses'> = {
        hardState: { term: 10, vote: 0, commit: 1 },
        entries: terms.map((term, i) => entryOf(i + 2, term, `${i + 2}/${term}`)),
        snapshot: undefined,
      };
      storage.write(request);
      network.get(id).crash();
      network.get(id).restart();
    };
    write(1, own);
    write(3, own);
    write(2, other);
    let refused = 0;
    network.passes = (message) => {
      if (message.from === 2 && message.reject) refused++;
      return true;
    };
    network.elect(1);
    expect(network.node(2).lastIndex).toBe(network.node(1).lastIndex);
    return refused;
  }

  const times = (count: number, term: number): number[] => new Array(count).fill(term);

  test('the leader skips the terms that the follower cannot have', () => {
    expect(probes([1, ...times(50, 3), ...times(50, 5)], [1, 1, 1, 2, 2])).toBeLessThanOrEqual(2);
  });

  test('the follower skips the terms that the leader cannot have', () => {
    expect(
      probes([1, ...times(50, 3), 7], [1, 3, 3, ...times(20, 4), ...times(20, 5), ...times(9, 6)]),
    ).toBeLessThanOrEqual(2);
  });

  test('a log that is only shorter takes one probe', () => {
    expect(probes(times(80, 2), times(5, 2))).toBe(1);
  });
});

test('a late append below the commit index does not end the process', () => {
  const solo = new Solo();
  solo.step('app', 2, { index: 1, logTerm: 1, entries: [entryOf(2, 1), entryOf(3, 1)], commit: 3 });
  solo.settle();
  solo.sent();
  solo.step('app', 2, { index: 1, logTerm: 1, entries: [entryOf(2, 1)], commit: 2 });
  expect(solo.sent()).toMatchObject([{ type: 'appResp', index: 3, reject: false }]);
});

test('if a whole window of appends is lost, a heartbeat response allows another probe', () => {
  const solo = new Solo(configurationOf([1, 2, 3], 2), { maxInflightMessages: 2 });
  solo.lead();
  for (const text of ['a', 'b', 'c']) solo.propose(text);
  solo.settle();
  expect(solo.sent('app').filter(({ to }) => to === 2)).toHaveLength(2);
  solo.step('heartbeatResp', 2);
  const [probe] = solo.sent('app');
  expect(probe).toMatchObject({ to: 2, index: 4, entries: [] });
  solo.step('appResp', 2, { reject: true, index: 4, rejectHint: 2, logTerm: 2 });
  expect(solo.sent('app')).toMatchObject([{ to: 2, index: 2 }]);
});

test('a follower that is caught up leaves the probe state', () => {
  const solo = new Solo();
  solo.lead();
  solo.node.reportUnreachable(2);
  expect(solo.node.status().progress[1]).toMatchObject({ id: 2, state: 'probe' });
  solo.step('heartbeatResp', 2);
  expect(solo.sent('app')).toMatchObject([{ to: 2, entries: [] }]);
  solo.ack(2);
  expect(solo.node.status().progress[1]).toMatchObject({ id: 2, state: 'replicate' });
});

test('a late rejection does not move a follower back below its match index', () => {
  const solo = new Solo();
  solo.lead();
  const { match } = solo.node.status().progress[1] ?? { match: 0 };
  solo.step('appResp', 2, { reject: true, index: match, rejectHint: 0, logTerm: 0 });
  expect(solo.node.status().progress[1]).toMatchObject({ match, next: match + 1, state: 'replicate' });
});

test('a replica that claims more than the leader has ends the process', () => {
  const solo = new Solo();
  solo.lead();
  expect(() => solo.ack(2, 99)).toThrow();
});

describe('entries that are not in memory', () => {
  test('are sent once they are fetched', () => {
    const solo = new Solo();
    solo.lead([2]);
    solo.propose('a');
    solo.settle();
    solo.ack(2);
    solo.sent();
    solo.replica.storage.evict(9);
    solo.step('heartbeatResp', 3);
    expect(solo.sent('app')).toEqual([]);
    solo.replica.storage.fetch();
    solo.node.entriesFetched();
    expect(solo.sent('app')).toMatchObject([{ to: 3, index: 1, entries: [{ index: 2 }, { index: 3 }] }]);
  });
});

describe('a snapshot', () => {
  /** A leader whose log begins behind what replica 3 has. */
  function compacted(): Solo {
    const solo = new Solo();
    solo.lead([2]);
    solo.propose('a');
    solo.settle();
    solo.ack(2);
    solo.settle();
    solo.replica.checkpoint();
    solo.replica.storage.compact(3);
    solo.sent();
    return solo;
  }

  test('is offered to an active follower whose next entries are compacted', () => {
    const solo = compacted();
    solo.tick();
    expect(solo.sent('snap')).toEqual([]);
    solo.step('heartbeatResp', 3);
    expect(solo.sent('snap')).toMatchObject([
      { to: 3, snapshot: { index: 3, configuration: { voters: [1, 2, 3] } } },
    ]);
    solo.step('heartbeatResp', 3);
    expect(solo.sent('snap')).toEqual([]);
  });

  test('is offered again in case the offer was lost', () => {
    const solo = compacted();
    solo.step('heartbeatResp', 3);
    solo.sent();
    solo.step('heartbeatResp', 2);
    solo.tick(10);
    expect(solo.sent('snap')).toMatchObject([{ to: 3 }]);
  });

  test('is not offered while storage has none available', () => {
    const solo = compacted();
    solo.replica.storage.snapshotUnavailable = true;
    solo.step('heartbeatResp', 3);
    expect(solo.sent('snap')).toEqual([]);
    solo.replica.storage.snapshotUnavailable = false;
    solo.step('heartbeatResp', 3);
    expect(solo.sent('snap')).toHaveLength(1);
  });

  test('that failed is not counted as installed, and probing resumes at the match index', () => {
    const solo = compacted();
    solo.step('heartbeatResp', 3);
    solo.node.reportSnapshot(3, false);
    expect(solo.node.status().progress[2]).toMatchObject({ state: 'probe', next: 1, pendingSnapshot: 0 });
  });

  test('that is installed lets replication continue, whatever its index', () => {
    const solo = compacted();
    solo.propose('b');
    solo.settle();
    solo.step('heartbeatResp', 3);
    solo.sent();
    solo.ack(3, 3);
    expect(solo.node.status().progress[2]).toMatchObject({ state: 'replicate', match: 3 });
    expect(solo.sent('app')).toMatchObject([{ to: 3, index: 3, entries: [{ index: 4 }] }]);
  });

  test('that is older than the leader’s log leaves the follower in the snapshot state', () => {
    const solo = compacted();
    solo.step('heartbeatResp', 3);
    solo.ack(3, 1);
    expect(solo.node.status().progress[2]).toMatchObject({ state: 'snapshot', match: 1 });
  });

  const offer = (index: number, term: number, voters = [1, 2, 3]) => ({
    snapshot: { index, term, configuration: configurationOf(voters, 2) },
  });

  test('at or below the commit index is ignored', () => {
    const solo = new Solo();
    solo.step('app', 2, { index: 1, logTerm: 1, entries: [entryOf(2, 1), entryOf(3, 1)], commit: 3 });
    solo.settle();
    solo.sent();
    solo.step('snap', 2, offer(2, 1));
    solo.step('snap', 2, offer(3, 1));
    expect(solo.sent()).toMatchObject([{ index: 3 }, { index: 3 }]);
    expect(solo.node.lastIndex).toBe(3);
  });

  test('whose last entry is in the log only advances the commit index', () => {
    const solo = new Solo();
    solo.step('app', 2, { index: 1, logTerm: 1, entries: [entryOf(2, 1), entryOf(3, 1), entryOf(4, 1)] });
    solo.settle();
    solo.sent();
    solo.step('snap', 2, offer(3, 1));
    solo.settle();
    expect(solo.node.status()).toMatchObject({ commit: 3, lastIndex: 4 });
    expect(solo.sent()).toMatchObject([{ index: 3 }]);
  });

  test('is ignored if its configuration does not include the receiver', () => {
    const solo = new Solo();
    solo.step('snap', 2, offer(9, 1, [2, 3]));
    solo.settle();
    expect(solo.node.status()).toMatchObject({ commit: 1, lastIndex: 1 });
  });

  test('brings its configuration, is acknowledged when durable, and blocks campaigns and apply until then', () => {
    const solo = new Solo();
    solo.step('snap', 2, { ...offer(9, 1, [1, 2, 4]), term: 1 });
    expect(solo.node.configuration.voters).toEqual([1, 2, 4]);
    expect(solo.node.appliedConfiguration.voters).toEqual([1, 2, 3]);
    expect(solo.sent()).toEqual([]);
    solo.tick(40);
    expect(solo.node.role).toBe('follower');
    solo.settle();
    expect(solo.sent('appResp')).toMatchObject([{ index: 9 }]);
    expect(solo.node.status()).toMatchObject({ applied: 9, commit: 9, firstIndex: 10 });
    expect(solo.node.appliedConfiguration.voters).toEqual([1, 2, 4]);
  });

  test('keeps its configuration when an older change is applied after it arrives', () => {
    const solo = new Solo();
    const data = encodeConfChange(changeOf('l4'));
    solo.step('app', 2, {
      index: 1,
      logTerm: 1,
      entries: [{ ...entryOf(2, 1, '', 'confChange'), data }],
      commit: 2,
    });
    solo.replica.sync();
    solo.replica.pump();
    solo.step('snap', 2, offer(9, 1, [1, 2, 5]));
    solo.replica.applyOne();
    expect(solo.node.configuration).toMatchObject({ voters: [1, 2, 5], learners: [] });
    expect(solo.node.appliedConfiguration).toMatchObject({ voters: [1, 2, 3], learners: [4] });
    solo.settle();
    expect(solo.node.appliedConfiguration).toMatchObject({ voters: [1, 2, 5], learners: [] });
  });

  test('from before the receiver became a member is not offered', () => {
    const solo = compacted();
    solo.node.proposeConfChange({
      transition: 'auto',
      changes: [{ type: 'addLearner', replica: 4 }],
      ackQuorum: 0,
      context: new Uint8Array(0),
    });
    solo.settle();
    solo.ack(2);
    solo.settle();
    solo.step('appResp', 4, { reject: true, index: 3, rejectHint: 1, logTerm: 1 });
    expect(solo.sent('snap')).toEqual([]);
    solo.replica.checkpoint();
    solo.step('heartbeatResp', 4);
    expect(solo.sent('snap')).toMatchObject([{ to: 4, snapshot: { configuration: { learners: [4] } } }]);
  });
});

test('heartbeats carry the leader’s commit index, so that a follower knows that it is behind', () => {
  const solo = new Solo();
  solo.lead();
  solo.propose('a');
  solo.settle();
  solo.ack(2);
  solo.sent();
  solo.tick();
  const { commit } = solo.node;
  const [whole, behind] = solo.sent('heartbeat');
  expect(whole).toMatchObject({ to: 2, commit, index: commit });
  expect(behind).toMatchObject({ to: 3, index: commit });
  expect(behind?.commit).toBeLessThan(commit);
});
