/** Tests common mistakes of Raft implementations in elections, with one test for each mistake. */
import { describe, expect, test } from 'vitest';
import { changeOf, configurationOf, encodeConfChange } from './testing/conf-change-codec.js';
import { Network } from './testing/network.js';
import { entryOf, messageOf, Solo } from './testing/solo.js';

describe('a replica with a committed but unapplied configuration change', () => {
  /** A follower that knows a configuration entry to be committed and has not applied it. */
  function unaware(preVote: boolean): Solo {
    const solo = new Solo(configurationOf([1, 2, 3], 2), { preVote });
    const data = encodeConfChange(changeOf('v4'));
    solo.step('app', 2, {
      index: 1,
      logTerm: 1,
      entries: [{ ...entryOf(2, 1, '', 'confChange'), data }],
      commit: 2,
    });
    solo.replica.sync();
    return solo;
  }

  test.each([
    ['by a timeout with pre-vote', true, (solo: Solo) => solo.tick(40)],
    ['by a timeout without', false, (solo: Solo) => solo.tick(40)],
    ['by the word of the host', true, (solo: Solo) => solo.node.campaign()],
    ['by a transfer of leadership', true, (solo: Solo) => solo.step('timeoutNow', 2)],
  ])('does not campaign %s', (_, preVote, provoke) => {
    const solo = unaware(preVote);
    provoke(solo);
    expect(solo.sent().filter(({ type }) => type === 'vote' || type === 'preVote')).toEqual([]);
    expect(solo.node.role).toBe('follower');
    solo.settle();
    solo.tick(40);
    expect(
      solo.sent('vote').length + solo.sent('preVote').length + (solo.node.role === 'follower' ? 0 : 1),
    ).toBeGreaterThan(0);
  });

  test('does not campaign either while it cannot read its log to check for one', () => {
    const solo = unaware(true);
    solo.replica.storage.evict(9);
    solo.node.campaign();
    expect(solo.node.role).toBe('follower');
  });
});

test('a vote is durable before it is sent, so that it cannot be given twice', () => {
  const solo = new Solo();
  solo.step('vote', 2, { term: 2, index: 1, logTerm: 1 });
  expect(solo.sent()).toEqual([]);
  solo.replica.crash();
  solo.replica.restart();
  solo.step('vote', 3, { term: 2, index: 1, logTerm: 1 });
  solo.settle();
  expect(solo.sent('voteResp')).toMatchObject([{ to: 3, reject: false }]);
  solo.replica.crash();
  solo.replica.restart();
  solo.step('vote', 2, { term: 2, index: 1, logTerm: 1 });
  solo.settle();
  expect(solo.sent('voteResp')).toMatchObject([{ to: 2, reject: true }]);
});

test('a candidate does not become leader before its own vote is durable', () => {
  const solo = new Solo(configurationOf([1], 1), { preVote: false });
  solo.node.campaign();
  solo.replica.pump();
  expect(solo.node.role).toBe('candidate');
  solo.replica.sync();
  expect(solo.node.role).toBe('leader');
});

test('a learner votes when asked, because it may have been promoted', () => {
  const solo = new Solo(configurationOf([2, 3], 2, [1]));
  solo.step('vote', 2, { term: 5, index: 1, logTerm: 1 });
  solo.settle();
  expect(solo.sent('voteResp')).toMatchObject([{ to: 2, reject: false, term: 5 }]);
  solo.tick(100);
  expect(solo.sent()).toEqual([]);
});

test('votes of removed replicas do not count', () => {
  const solo = new Solo(configurationOf([1, 2, 3, 4, 5], 3), { preVote: false });
  solo.node.campaign();
  solo.settle();
  for (const from of [7, 8, 9]) solo.step('voteResp', from);
  solo.step('voteResp', 2);
  solo.step('voteResp', 2);
  expect(solo.node.role).toBe('candidate');
  solo.step('voteResp', 3);
  expect(solo.node.role).toBe('leader');
});

describe('a partitioned or removed replica does not depose the leader', () => {
  test('with pre-vote, its return changes no term', () => {
    const network = new Network({ voters: 3 });
    network.elect(1);
    const { term } = network.node(1);
    network.partition([1, 2]);
    network.tick(60);
    expect(network.node(3).term).toBe(term);
    network.heal();
    network.tick(30);
    expect(network.leader?.id).toBe(1);
    expect(network.node(1).term).toBe(term);
  });

  test('voters with a current leader ignore it, whatever its term', () => {
    const network = new Network({ voters: 3 });
    network.elect(1);
    const { term } = network.node(1);
    for (const type of ['vote', 'preVote'] as const) {
      network.deliver(messageOf(type, 3, 2, { term: term + 5, index: 99, logTerm: term + 4 }));
    }
    network.settle();
    expect(network.node(2).term).toBe(term);
    expect(network.leader?.id).toBe(1);
  });
});

describe('a replica with a higher term can rejoin the group', () => {
  test('a leader of a lower term is told the higher term', () => {
    const solo = new Solo();
    solo.step('vote', 3, { term: 7, index: 1, logTerm: 1 });
    solo.settle();
    solo.sent();
    solo.step('heartbeat', 2, { term: 3 });
    solo.settle();
    expect(solo.sent()).toMatchObject([{ type: 'appResp', to: 2, term: 7 }]);
  });

  test('a pre-vote from a lower term is rejected with the higher term', () => {
    const solo = new Solo();
    solo.step('vote', 3, { term: 7, index: 1, logTerm: 1 });
    solo.settle();
    solo.sent();
    solo.step('preVote', 2, { term: 3, index: 9, logTerm: 2 });
    solo.settle();
    expect(solo.sent()).toMatchObject([{ type: 'preVoteResp', to: 2, term: 7, reject: true }]);
  });

  test('a long log with a low term and a short log with a high term still elect a leader', () => {
    const network = new Network({ voters: 3 });
    network.elect(1);
    network.partition([1, 2]);
    network.propose(1, 'only here');
    network.settle();
    network
      .get(3)
      .storage.write({ hardState: { term: 40, vote: 3, commit: 1 }, entries: [], snapshot: undefined });
    network.get(3).crash();
    network.get(3).restart();
    network.get(2).crash();
    network.heal();
    network.tick(80);
    expect(network.leader?.id).toBe(1);
    expect(network.node(1).term).toBeGreaterThan(40);
  });
});

describe('CheckQuorum', () => {
  test('a leader that hears from too few voters steps down', () => {
    const network = new Network({ voters: 3 });
    network.elect(1);
    network.partition([1], [2, 3]);
    network.tick(25);
    expect(network.node(1).role).not.toBe('leader');
  });

  test('a leader whose ack quorum still responds stays, because no other can be elected', () => {
    const network = new Network({ voters: 5, ackQuorum: 2 });
    network.elect(1);
    network.partition([1, 2], [3, 4, 5]);
    network.tick(60);
    expect(network.node(1).role).toBe('leader');
    const index = network.propose(1, 'sold');
    network.settle();
    expect(network.node(1).answerable).toBe(index);
    expect(network.all.filter(({ node }) => node.role === 'leader')).toHaveLength(1);
  });
});

test('if an election needs nearly all votes, a shorter log yields to a longer one', () => {
  const solo = new Solo(configurationOf([1, 2, 3, 4, 5], 2));
  const before = solo.node.status().electionTimeout;
  solo.node.campaign();
  solo.settle();
  const term = solo.node.term;
  solo.step('preVoteResp', 2, { term, reject: true, logTerm: 1, index: 9 });
  expect(solo.node.status().electionTimeout).toBe(before + 10);
  solo.step('preVoteResp', 3, { term, reject: true, logTerm: 1, index: 9 });
  expect(solo.node.role).toBe('follower');
  expect(solo.node.status().electionTimeout).toBe(before + 10);
});

test('an ack quorum above the majority does not let two candidates win one term', () => {
  const solo = new Solo(configurationOf([1, 2, 3], 3), { preVote: false });
  solo.node.campaign();
  solo.settle();
  expect(solo.node.role).toBe('candidate');
  solo.step('voteResp', 2);
  expect(solo.node.role).toBe('leader');
});

test('a pre-vote from an earlier campaign does not count', () => {
  const solo = new Solo();
  solo.step('vote', 2, { term: 6, index: 0, logTerm: 0 });
  solo.settle();
  solo.node.campaign();
  solo.settle();
  expect(solo.node.role).toBe('preCandidate');
  solo.step('preVoteResp', 2, { term: 6 });
  expect(solo.node.role).toBe('preCandidate');
  solo.step('preVoteResp', 2, { term: 7 });
  expect(solo.node.role).toBe('candidate');
});

describe('two concurrent pre-candidates', () => {
  test('the higher id withdraws only once per term, because the lower may be unable to receive', () => {
    const solo = new Solo(undefined, {}, 2);
    const term = solo.node.term + 1;
    const meetsTheLower = (): string => {
      solo.node.campaign();
      solo.settle();
      solo.step('preVote', 1, { term, index: solo.node.lastIndex, logTerm: solo.node.term });
      return solo.node.role;
    };
    expect([meetsTheLower(), meetsTheLower()]).toEqual(['follower', 'preCandidate']);
    solo.step('preVoteResp', 3, { term });
    expect(solo.node.role).toBe('candidate');
  });
});

test('a follower does not hold the lease of a leader that campaigns again', () => {
  const solo = new Solo(configurationOf([1, 2, 3], 2), { preVote: true, checkQuorum: true });
  solo.step('heartbeat', 2, { term: 2 });
  solo.settle();
  const granted = (from: number, term: number): boolean => {
    solo.step('preVote', from, { term, index: 1, logTerm: 1 });
    solo.settle();
    return solo.sent('preVoteResp').some(({ reject }) => !reject);
  };
  // The first request is a delayed one from the campaign that made replica 2 the leader.
  expect([granted(2, 2), granted(3, 3), granted(2, 3)]).toEqual([false, false, true]);
});
