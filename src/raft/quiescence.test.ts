import { describe, expect, test } from 'vitest';
import type { ReplicaLiveness } from './quiescence.js';
import { changeOf } from './testing/conf-change-codec.js';
import { Network } from './testing/network.js';
import { entryOf, Solo } from './testing/solo.js';

function quiet(): Network {
  const network = new Network({ voters: 3 });
  network.elect(1);
  network.propose(1, 'a');
  network.settle();
  network.tick();
  return network;
}

/** The liveness view of a host that, by default, has waited long enough to leave the unresponsive replicas behind. */
const silent = (...ids: number[]): ReplicaLiveness => ({
  isUnresponsive: (id) => ids.includes(id),
  mayLeaveUnresponsiveBehind: true,
});
const asleep = (network: Network) => network.all.filter(({ node }) => node.asleep).map(({ id }) => id);

test('an idle group quiesces, and ticks then change and send nothing', () => {
  const network = quiet();
  expect(network.node(1).quiesce()).toBe(true);
  network.settle();
  expect(asleep(network)).toEqual([1, 2, 3]);
  for (const { node } of network.all) {
    for (let i = 0; i < 100; i++) node.tick();
    expect(node.hasReady()).toBe(false);
  }
  expect(network.leader?.id).toBe(1);
});

describe('a leader stays awake', () => {
  test('while something is not committed, not applied, or not known everywhere', () => {
    const solo = new Solo();
    solo.lead([2, 3]);
    solo.propose('a');
    expect(solo.node.quiesce()).toBe(false);
    solo.settle();
    solo.ack(2);
    expect(solo.node.commit).toBe(3);
    expect(solo.node.quiesce()).toBe(false);
    solo.ack(3);
    expect(solo.node.quiesce()).toBe(false);
    solo.settle();
    expect(solo.node.quiesce()).toBe(true);
  });

  test('while a read, a transfer or a joint configuration is pending', () => {
    const solo = new Solo();
    solo.lead();
    solo.node.readIndex(1);
    expect(solo.node.quiesce()).toBe(false);
    solo.sent();
    solo.step('heartbeatResp', 2, { readPosition: 1 });
    solo.node.transferLeader(2);
    expect(solo.node.quiesce()).toBe(false);
    const joint = new Network({ voters: 3 });
    joint.elect(1);
    joint.change(1, changeOf('d1', 'explicit'));
    joint.settle();
    expect(joint.node(1).quiesce()).toBe(false);
  });

  test('while the unresponsive voters could elect another leader, even if they are caught up', () => {
    const { node } = quiet().get(1);
    expect(node.quiesce({ isUnresponsive: (id) => id !== 1, mayLeaveUnresponsiveBehind: false })).toBe(false);
    expect(node.quiesce(silent(2, 3))).toBe(false);
    expect(node.quiesce(silent(2))).toBe(true);
  });

  test('and a replica that is not the leader cannot quiesce the group', () => {
    expect(quiet().node(2).quiesce()).toBe(false);
  });
});

describe('a follower quiesces only if its log and commit index equal the leader’s', () => {
  test('otherwise it stays awake, rejects the request and wakes the leader', () => {
    const solo = new Solo();
    solo.step('app', 2, { index: 1, logTerm: 1, entries: [entryOf(2, 1)] });
    solo.settle();
    solo.sent();
    solo.step('quiesce', 2, { index: 3, commit: 3 });
    expect(solo.node.asleep).toBe(false);
    expect(solo.sent()).toMatchObject([{ type: 'quiesce', reject: true, to: 2 }]);
    const leader = new Solo();
    leader.lead();
    leader.node.quiesce();
    leader.step('quiesce', 2, { reject: true });
    expect(leader.node.asleep).toBe(false);
  });

  test('it adopts the commit index of the quiesce request', () => {
    const solo = new Solo();
    solo.step('app', 2, { index: 1, logTerm: 1, entries: [entryOf(2, 1)] });
    solo.settle();
    solo.step('quiesce', 2, { index: 2, commit: 2 });
    expect(solo.node).toMatchObject({ asleep: true, commit: 2 });
  });

  test('it stays awake while a forwarded read is pending, because a lost request would not be repeated', () => {
    const solo = new Solo();
    solo.step('heartbeat', 2);
    solo.node.readIndex(1);
    expect(solo.sent('readIndex')).toHaveLength(1);
    solo.step('quiesce', 2, { index: 1, commit: 1 });
    expect(solo.node.asleep).toBe(false);
    expect(solo.sent('quiesce')).toMatchObject([{ reject: true, to: 2 }]);
  });

  test('it stays awake if the request is from an old term or a write is pending', () => {
    const solo = new Solo();
    solo.step('heartbeat', 2, { term: 5 });
    solo.step('quiesce', 3, { term: 4, index: 1, commit: 1 });
    expect(solo.node.asleep).toBe(false);
    solo.step('app', 2, { index: 1, logTerm: 1, entries: [entryOf(2, 5)], commit: 2 });
    solo.step('quiesce', 2, { index: 2, commit: 2 });
    expect(solo.node.asleep).toBe(false);
  });
});

describe('the group wakes', () => {
  function sleeping(): Network {
    const network = quiet();
    network.node(1).quiesce();
    network.settle();
    return network;
  }

  test('when something is proposed', () => {
    const network = sleeping();
    const index = network.propose(1, 'b');
    network.settle();
    expect(asleep(network)).toEqual([]);
    expect(network.node(3).commit).toBe(index);
  });

  test('when a read is requested, also on a follower', () => {
    const network = sleeping();
    const id = network.read(3);
    network.settle();
    expect(network.get(3).answeredReads.has(id)).toBe(true);
    network.tick();
    expect(asleep(network)).toEqual([]);
  });

  test('when its leader is gone: the host wakes a follower, which is elected', () => {
    const network = sleeping();
    network.get(1).crash();
    network.node(2).wake();
    network.tick(60);
    expect([2, 3]).toContain(network.leader?.id);
  });

  test('without deposing its leader, when a follower missed the quiesce request', () => {
    const network = quiet();
    const { term } = network.node(1);
    network.passes = ({ type, to }) => !(type === 'quiesce' && to === 3);
    network.node(1).quiesce();
    network.settle();
    expect(asleep(network)).toEqual([1, 2]);
    network.tick(60);
    expect(network.leader?.id).toBe(1);
    expect(network.node(1).term).toBe(term);
  });

  test('with a full election timeout for every replica', () => {
    const network = sleeping();
    for (const { node } of network.all) node.wake();
    network.tick(30);
    expect(network.leader?.id).toBe(1);
    expect(network.node(1).term).toBe(2);
  });
});

test('a late heartbeat response does not wake a leader', () => {
  const solo = new Solo();
  solo.lead();
  solo.node.quiesce();
  solo.step('heartbeatResp', 2);
  expect(solo.node.asleep).toBe(true);
  solo.step('appResp', 2, { index: 2 });
  expect(solo.node.asleep).toBe(false);
});

describe('a dead follower', () => {
  /** Three replicas. Replica 3 has been unresponsive for two quorum checks and lacks an entry. */
  function leaderWithout3(): Solo {
    const solo = new Solo();
    solo.lead([2, 3]);
    solo.propose('a');
    solo.settle();
    solo.ack(2);
    for (let i = 0; i < 31; i++) {
      solo.node.tick();
      solo.step('heartbeatResp', 2, {});
    }
    solo.settle();
    return solo;
  }

  test('keeps its leader awake, until the host says that it may be left behind', () => {
    const { node } = leaderWithout3();
    expect(node.quiesce()).toBe(false);
    expect(node.quiesce({ ...silent(3), mayLeaveUnresponsiveBehind: false })).toBe(false);
    expect(node.quiesce(silent(2))).toBe(false);
    expect(node.quiesce(silent(3))).toBe(true);
  });

  test('is waited for while the host considers it responsive', () => {
    const solo = leaderWithout3();
    solo.step('heartbeatResp', 3, {});
    expect(solo.node.quiesce(silent(3))).toBe(false);
  });

  test('wakes its leader with any message, and is then caught up', () => {
    const solo = leaderWithout3();
    solo.node.quiesce(silent(3));
    solo.sent();
    solo.step('preVote', 3, { term: solo.node.term + 1 });
    expect(solo.node.asleep).toBe(false);
    solo.node.tick();
    solo.step('heartbeatResp', 3, {});
    expect(solo.sent().some(({ type, to }) => type === 'app' && to === 3)).toBe(true);
  });

  test('that receives but cannot send does not commit its diverged log on a quiesce request', () => {
    const network = quiet();
    network.partition([2, 3]);
    const lost = network.propose(1, 'lost');
    network.settle();
    network.tick(80);
    const { node, id: leader } = [network.get(2), network.get(3)].find(
      (each) => each.node.role === 'leader',
    )!;
    // As long a log, another last entry.
    expect(node.lastIndex).toBe(lost);
    expect(network.node(1).lastIndex).toBe(lost);
    network.passes = ({ from, to }) => (from !== 1 && to !== 1) || from === leader;
    expect(node.quiesce(silent(1))).toBe(true);
    network.settle();
    expect(network.node(1)).toMatchObject({ asleep: false, commit: lost - 1 });
    network.heal();
    network.tick(80);
    expect(network.node(1).commit).toBe(network.leader?.node.lastIndex);
  });

  test('is not left behind if the remaining voters could be outvoted', () => {
    const solo = new Solo();
    solo.lead([2, 3]);
    for (let i = 0; i < 9; i++) solo.node.tick();
    solo.settle();
    const { node } = solo;
    solo.propose('a');
    solo.settle();
    expect(node.quiesce(silent(2, 3))).toBe(false);
  });
});
