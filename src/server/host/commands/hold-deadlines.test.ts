import { expect, it } from 'vitest';
import { FIT } from '../peers/node-condition.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { type ExpiringNode, HoldDeadlines } from './hold-deadlines.js';

/** A group led here with a hold that is due at 10 s of the wall clock, which may be wrong. */
function group() {
  const clock = { nowMs: 0, aheadMs: 0 };
  const expired: number[] = [];
  const replica = {
    group: 3,
    isLeader: true,
    raft: { configuration: { voters: [1], votersOutgoing: [], ackQuorum: 1 } },
    members: new Map([[1, { node: 'n1' }]]),
    inFlight: { unapplied: 0 },
    meta: { recoveryEpoch: 0 },
    machine: { nextDeadlineMs: () => 10_000, expireEntry: (wallMs: number) => wallMs },
    propose: (wallMs: number) => {
      expired.push(wallMs);
      return 'ok';
    },
  } as unknown as HostedReplica;
  const timers: (() => void)[] = [];
  const queue = { replica, size: 0 };
  const node = {
    env: {
      clock: {
        monotonicMs: () => clock.nowMs,
        wallMs: () => clock.nowMs + clock.aheadMs,
        after: (_: number, run: () => void) => timers.push(run),
      },
    },
    registry: { tickets: () => queue },
    config: { nodeId: 'n1' },
    view: {},
    disk: { exhausted: false },
    host: { get: () => replica },
    liveness: {
      responds: () => true,
      conditionOf: () => FIT,
      clocks: { isOwnSuspect: () => clock.aheadMs > 0 },
    },
  };
  const deadlines = new HoldDeadlines(node as unknown as ExpiringNode);
  deadlines.tick([replica]);
  const run = (untilMs: number): void => {
    for (; clock.nowMs <= untilMs; clock.nowMs += 500) deadlines.tick([]);
  };
  const pause = (): void => timers.shift()?.();
  return { clock, expired, deadlines, run, pause, queue };
}

it('due work continues without a tick, but not ahead of a waiting command', () => {
  const { expired, run, pause, queue } = group();
  run(10_000);
  pause();
  expect(expired).toHaveLength(2);
  queue.size = 1;
  pause();
  expect(expired).toHaveLength(2);
  queue.size = 0;
  pause();
  expect(expired).toHaveLength(3);
});

it('an expiry delayed by a clock an hour ahead is retried after a second, not after an hour', () => {
  const { clock, expired, run } = group();
  run(8_000);
  clock.aheadMs = 3_600_000;
  run(12_000);
  expect(expired).toEqual([]);
  clock.aheadMs = 0;
  run(14_000);
  expect(expired).toHaveLength(1);
});

it('an expiry entry requested while the clock was suspect is proposed once it is trusted', () => {
  const { clock, expired, deadlines, run } = group();
  clock.aheadMs = 3_600_000;
  deadlines.order(3);
  run(2_000);
  expect(expired).toEqual([]);
  clock.aheadMs = 0;
  run(4_000);
  expect(expired).toHaveLength(1);
});
