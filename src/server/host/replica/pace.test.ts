import { expect, it } from 'vitest';
import { HOST_LIMITS } from '../node-config.js';
import type { HostedReplica } from './hosted-replica.js';
import { paceOf } from './pace.js';
import type { ReplicaNode } from './replica-host.js';

/** @param factor with each other member; who is not named is silent */
function paceWith(
  factor: Readonly<Record<string, number>>,
  leaderNode: string | undefined,
  disk = 1,
  states: readonly string[] = [],
) {
  const members = new Map(['self', 'a', 'b', 'learner'].map((node, at) => [at, { node }]));
  const raft = {
    configuration: { voters: [0, 1, 2], ackQuorum: 2 },
    progress: states.map((state, id) => ({ id, state })),
  };
  const liveness = {
    timeoutFactor: (id: string) => factor[id],
    voteTimeoutFactor: (id: string) => factor[`vote of ${id}`] ?? factor[id],
  };
  const node = { config: { limits: HOST_LIMITS }, liveness };
  return paceOf(
    { members, leaderNode, raft, isLeader: leaderNode === 'self' } as unknown as HostedReplica,
    node as unknown as ReplicaNode,
    disk,
  );
}

it('elections wait for a slow voter only where it leads or its vote is needed, and never for a learner', () => {
  expect(paceWith({ a: 1, b: 4, learner: 6 }, 'a').election).toBe(1);
  expect(paceWith({ a: 1, b: 4 }, 'b').election).toBe(1 / 4);
  expect(paceWith({ b: 4, learner: 1 }, undefined).election).toBe(1 / 4);
});

it("an election waits for a needed voter's slow disk, but the timeout for a leader does not", () => {
  expect(paceWith({ b: 1, 'vote of b': 6 }, undefined).election).toBe(1 / 6);
  expect(paceWith({ b: 1, 'vote of b': 6 }, 'b').election).toBe(1);
});

it('heartbeats are sent twice in an election timeout, however slow the peers are', () => {
  const { heartbeat } = paceWith({ a: 6, b: 6 }, 'a');
  expect(HOST_LIMITS.heartbeatTicks / heartbeat).toBe(HOST_LIMITS.electionTicks / 2);
});

it('a slow disk counts only without a leader, and an unresponsive peer not at all', () => {
  expect([paceWith({}, 'a', 5).election, paceWith({}, undefined, 5).election]).toEqual([1, 1 / 5]);
});

it.each([
  ['replicate', 1],
  ['probe', 1 / 4],
  ['snapshot', 1 / 4],
])('a leader counts on a quick voter only while it replicates: %s', (state, election) => {
  const pace = paceWith({ a: 1, b: 4 }, 'self', 1, ['replicate', state, 'replicate']);
  expect(pace).toEqual({ election, heartbeat: 1 });
});

it('a new leader waits for a slow voter before any voter has responded', () => {
  expect(paceWith({ a: 1, b: 4 }, 'self', 1, ['replicate', 'probe', 'probe']).election).toBe(1 / 4);
});
