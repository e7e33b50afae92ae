import { expect, it } from 'vitest';
import { testEnv } from '../../../store/testing/world.js';
import { HOST_LIMITS } from '../node-config.js';
import type { NodeView } from '../node-view.js';
import { FIT } from '../peers/node-condition.js';
import { DigestTurn } from '../replica/digest-turn.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { Digests } from './digests.js';

/** A group led here with a change that is old enough to be compared, and nothing else to do. */
function quiet() {
  let nowMs = 0;
  const digestTurn = new DigestTurn({ monotonicMs: () => nowMs }, HOST_LIMITS);
  digestTurn.applied(1);
  nowMs = HOST_LIMITS.digestAgeMs;
  const world = { clockSuspect: false, answer: 'ok', proposed: 0 };
  const replica = {
    group: 2,
    asleep: false,
    meta: { recoveryEpoch: 0 },
    isCurrentLeader: true,
    digestTurn,
    raft: { configuration: { voters: [1], votersOutgoing: [], ackQuorum: 1 } },
    members: new Map([[1, { node: 'n1' }]]),
    machine: { expireEntry: () => new Uint8Array(0) },
    propose: () => {
      if (world.answer === 'ok') world.proposed += 1;
      return world.answer;
    },
  } as unknown as HostedReplica;
  const node = {
    env: { ...testEnv(), clock: { monotonicMs: () => nowMs, wallMs: () => nowMs } },
    view: {},
    host: { get: () => replica, replicas: () => [replica] },
    liveness: {
      responds: () => true,
      conditionOf: () => FIT,
      clocks: { isOwnSuspect: () => world.clockSuspect },
    },
  };
  const digests = new Digests(node as unknown as NodeView, { send: () => true });
  const sweepAfter = (ms: number): void => {
    nowMs += ms;
    digests.sweep();
  };
  return { world, digests, replica, sweepAfter };
}

it('the last change of an idle group is compared once the clock is trusted and the log accepts an entry', () => {
  const { world, digests } = quiet();
  world.clockSuspect = true;
  digests.sweep();
  world.clockSuspect = false;
  world.answer = 'busy';
  digests.sweep();
  expect(world.proposed).toBe(0);
  world.answer = 'ok';
  digests.sweep();
  expect(world.proposed).toBe(1);
  digests.sweep();
  expect(world.proposed).toBe(1);
});

it('the leader of a disputed group proposes another comparison only after it has applied the previous one', () => {
  const { world, digests, replica, sweepAfter } = quiet();
  sweepAfter(0);
  const inFlight = { unapplied: 1 };
  Object.assign(replica, { id: 1, isLeader: true, divergence: 'the rows differ', inFlight });
  digests.took(replica, 1, { high: 1, low: 1 });
  sweepAfter(60_000);
  expect(world.proposed).toBe(1);
  inFlight.unapplied = 0;
  sweepAfter(60_000);
  expect(world.proposed).toBe(2);
});
