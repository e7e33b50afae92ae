/** Tests common mistakes of Raft implementations with ReadIndex, with one test for each mistake. */
import { describe, expect, test } from 'vitest';
import { configurationOf } from './testing/conf-change-codec.js';
import { Network } from './testing/network.js';
import { entryOf, Solo } from './testing/solo.js';

test('a read is held until an entry of the term is committed, so that it sees the commits of earlier leaders', () => {
  const solo = new Solo(configurationOf([1, 2, 3], 2), { preVote: false });
  solo.step('app', 2, { index: 1, logTerm: 1, entries: [entryOf(2, 1, 'sold')] });
  solo.settle();
  solo.node.campaign();
  solo.settle();
  solo.step('voteResp', 2);
  solo.settle();
  solo.node.readIndex(7);
  solo.step('heartbeatResp', 2, { readPosition: 1 });
  solo.step('heartbeatResp', 3, { readPosition: 1 });
  expect(solo.replica.answeredReads.size).toBe(0);
  solo.sent();
  solo.ack(2);
  expect(solo.sent('heartbeat')).toMatchObject([{ readPosition: 1 }, { readPosition: 1 }]);
  solo.step('heartbeatResp', 3, { readPosition: 1 });
  expect(solo.replica.answeredReads.get(7)).toBe(3);
});

test('a single-voter leader also holds reads after a restart', () => {
  const solo = new Solo(configurationOf([1], 1));
  solo.lead([]);
  const index = solo.propose('a');
  solo.settle();
  solo.replica.crash();
  solo.replica.restart();
  solo.node.campaign();
  while (solo.node.role !== 'leader') {
    solo.replica.pump();
    solo.replica.sync();
  }
  solo.node.readIndex(1);
  solo.replica.pump();
  expect(solo.replica.answeredReads.size).toBe(0);
  solo.settle();
  expect(solo.replica.answeredReads.get(1)).toBeGreaterThan(index);
});

describe('a stale acknowledgement does not confirm a later read with the same request id', () => {
  test('a late response to an earlier round confirms only that round', () => {
    const solo = new Solo();
    solo.lead();
    solo.node.readIndex(7);
    solo.sent();
    solo.step('heartbeatResp', 2, { readPosition: 1 });
    expect(solo.replica.answeredReads.has(7)).toBe(true);
    solo.replica.answeredReads.clear();
    solo.node.readIndex(7);
    solo.sent();
    solo.step('heartbeatResp', 3, { readPosition: 1 });
    solo.step('heartbeatResp', 2, { readPosition: 1 });
    expect(solo.replica.answeredReads.has(7)).toBe(false);
    solo.step('heartbeatResp', 3, { readPosition: 2 });
    expect(solo.replica.answeredReads.has(7)).toBe(true);
  });

  test.each([
    ['higher', 0.1, 0.9],
    ['lower', 0.9, 0.1],
  ])(
    'a response to a follower’s earlier process confirms nothing if the new positions are %s',
    (_, first, second) => {
      let drawn = first;
      // A node passes no first position, so each start draws one.
      const solo = new Solo(undefined, { random: () => drawn, firstReadPosition: undefined });
      solo.step('heartbeat', 2);
      solo.node.readIndex(7);
      const position = solo.sent('readIndex')[0]?.readPosition ?? 0;
      solo.replica.crash();
      drawn = second;
      solo.replica.restart();
      solo.step('heartbeat', 2);
      solo.node.readIndex(7);
      solo.replica.pump();
      solo.step('readIndexResp', 2, { index: 1, readPosition: position });
      expect(solo.replica.answeredReads.size).toBe(0);
    },
  );

  test('an acknowledgement from an earlier term of the same leader confirms nothing', () => {
    const solo = new Solo();
    solo.lead();
    const { term } = solo.node;
    solo.step('heartbeat', 2, { term: term + 1 });
    solo.step('appResp', 3, { term: term + 1 });
    solo.node.forgetLeader();
    solo.lead();
    solo.node.readIndex(8);
    solo.sent();
    solo.step('heartbeatResp', 2, { term, readPosition: 1 });
    expect(solo.replica.answeredReads.size).toBe(0);
  });
});

test('a removed replica does not confirm reads', () => {
  const solo = new Solo();
  solo.lead();
  solo.node.readIndex(7);
  solo.sent();
  solo.step('heartbeatResp', 9, { readPosition: 1 });
  expect(solo.replica.answeredReads.size).toBe(0);
});

test('with a commit quorum of one, the leader alone confirms a read', () => {
  const solo = new Solo(configurationOf([1, 2, 3], 1));
  solo.lead();
  solo.node.readIndex(7);
  solo.replica.pump();
  expect(solo.replica.answeredReads.has(7)).toBe(true);
  expect(solo.sent('heartbeat')).toEqual([]);
});

test('one round serves all waiting reads, and the next round serves those that arrived meanwhile', () => {
  const solo = new Solo();
  solo.lead();
  for (const id of [1, 2, 3]) solo.node.readIndex(id);
  expect(solo.sent('heartbeat')).toHaveLength(2);
  for (const id of [4, 5]) solo.node.readIndex(id);
  expect(solo.sent('heartbeat')).toHaveLength(0);
  solo.step('heartbeatResp', 2, { readPosition: 3 });
  expect([...solo.replica.answeredReads.keys()]).toEqual([1, 2, 3]);
  expect(solo.sent('heartbeat')).toMatchObject([{ readPosition: 5 }, { readPosition: 5 }]);
});

test('heartbeats repeat a lost round', () => {
  const solo = new Solo();
  solo.lead();
  solo.node.readIndex(1);
  solo.sent();
  solo.tick();
  const [beat] = solo.sent('heartbeat');
  solo.step('heartbeatResp', 2, { readPosition: beat?.readPosition ?? 0 });
  expect(solo.replica.answeredReads.has(1)).toBe(true);
});

describe('a leader that steps down serves no pending reads', () => {
  test('it drops both the waiting and the held reads', () => {
    const solo = new Solo();
    solo.lead();
    solo.node.readIndex(1);
    solo.node.readIndex(2);
    solo.step('heartbeat', 2, { term: solo.node.term + 1 });
    solo.replica.pump();
    expect(solo.replica.droppedReads).toEqual([1, 2]);
    expect(solo.node.readIndex(3)).toBe('ok');
    solo.node.forgetLeader();
    solo.replica.pump();
    expect(solo.replica.droppedReads).toEqual([1, 2, 3]);
    expect(solo.node.readIndex(4)).toBe('noLeader');
  });
});

describe('a follower', () => {
  test('reads through its leader, with several concurrent reads', () => {
    const network = new Network({ voters: 3 });
    network.elect(1);
    const index = network.propose(1, 'a');
    network.settle();
    const ids = [network.read(2), network.read(2)];
    network.settle();
    for (const id of ids) expect(network.get(2).answeredReads.get(id)).toBe(index);
  });

  test('repeats a read request that was lost', () => {
    const network = new Network({ voters: 3 });
    network.elect(1);
    network.passes = ({ type }) => type !== 'readIndex';
    const id = network.read(2);
    network.settle();
    network.heal();
    network.tick(4);
    expect(network.get(2).answeredReads.has(id)).toBe(true);
  });
});
