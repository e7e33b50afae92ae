import { expect, it } from 'vitest';
import { FIT } from '../peers/node-condition.js';
import { Backlogs } from '../replica/caught-up.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { Leadership, type LeadingNode } from './leadership.js';

/** A group that leads here and should lead on n2. */
function stray() {
  const parts = {
    nowMs: 0,
    group: 3,
    term: 4,
    inFlight: 0,
    last: 9,
    off: false,
    damaged: false,
    rests: true,
    zone: 'north',
  };
  const transfers: number[] = [];
  const replica = {
    get group() {
      return parts.group;
    },
    id: 1,
    isCurrentLeader: true,
    backlogs: new Backlogs(),
    meta: { host: new Uint8Array(0), configuration: { voters: [1, 2], ackQuorum: 2 } },
    members: new Map([
      [1, { node: 'n1' }],
      [2, { node: 'n2' }],
    ]),
    get term() {
      return parts.term;
    },
    get inFlight() {
      return { size: parts.inFlight };
    },
    raft: {
      get lastIndex() {
        return parts.last;
      },
      progress: [{ id: 2, learner: false, state: 'replicate', match: 9 }],
      transferLeader: () => {
        transfers.push(parts.nowMs);
        return 'ok';
      },
    },
    activate() {},
  } as unknown as HostedReplica;
  const node = {
    config: { nodeId: 'n1' },
    condition: FIT,
    env: { clock: { monotonicMs: () => parts.nowMs } },
    host: { replicas: () => [replica] },
    liveness: {
      isReachable: () => true,
      conditionOf: () => FIT,
      responds: (id: string) => id === 'n1' || !parts.damaged,
      clocks: { isPeerSuspect: () => parts.off },
      isSlow: () => false,
      incarnation: () => 1,
    },
    view: {
      group: () => ({ replicas: [{ node: 'n2' }] }),
      node: () => ({ state: 'active' }),
      get leaderZones() {
        return new Map([['', parts.zone]]);
      },
    },
    driving: {
      driver: {
        get isOperating() {
          return !parts.rests;
        },
      },
    },
  };
  const leadership = new Leadership(node as unknown as LeadingNode, node.driving);
  /** Looks once a second. @returns when a transfer was asked for */
  const spreadUntil = (endMs: number): number[] => {
    transfers.length = 0;
    for (; parts.nowMs <= endMs; parts.nowMs += 1_000) leadership.spread();
    return [...transfers];
  };
  return { parts, spreadUntil };
}

it('a failed transfer is retried after five seconds, not after a minute', () => {
  const { spreadUntil } = stray();
  expect(spreadUntil(11_000)).toEqual([0, 5_000, 10_000]);
});

it('a leadership that returned after a transfer stays for a minute', () => {
  const { parts, spreadUntil } = stray();
  expect(spreadUntil(1_000)).toEqual([0]);
  parts.term = 6; // led elsewhere in between
  expect(spreadUntil(61_000)).toEqual([60_000]);
});

it('the backoff grows if the leadership returns after every transfer', () => {
  const { parts, spreadUntil } = stray();
  const asked: number[] = [];
  for (let turn = 0; turn < 5; turn += 1) {
    const before = parts.nowMs;
    while (spreadUntil(parts.nowMs).length === 0);
    asked.push((parts.nowMs - before) / 1_000);
    parts.term += 2;
  }
  expect(asked).toEqual([1, 60, 120, 240, 480]);
});

it('a new preferred zone does not wait for the backoff of earlier transfers', () => {
  const { parts, spreadUntil } = stray();
  spreadUntil(1_000);
  parts.term = 6;
  expect(spreadUntil(10_000)).toEqual([]);
  parts.zone = 'east';
  expect(spreadUntil(11_000)).toEqual([11_000]);
});

it('a group that always has commands in flight is still transferred after a while', () => {
  const { parts, spreadUntil } = stray();
  parts.inFlight = 5;
  expect(spreadUntil(12_000)).toEqual([10_000]);
});

it('a leadership is not transferred to a replica that is far behind', () => {
  const { parts, spreadUntil } = stray();
  parts.last = 1_000;
  expect(spreadUntil(20_000)).toEqual([]);
});

it('a leadership is not transferred to a node whose clock is suspect', () => {
  const { parts, spreadUntil } = stray();
  parts.off = true;
  expect(spreadUntil(20_000)).toEqual([]);
});

it('a leadership is not transferred to a corrupt replica, even if its log is complete', () => {
  const { parts, spreadUntil } = stray();
  parts.damaged = true;
  expect(spreadUntil(20_000)).toEqual([]);
});

it('group 0 moves to its preferred leader once no operator is in progress', () => {
  const { parts, spreadUntil } = stray();
  parts.group = 0;
  parts.rests = false;
  expect(spreadUntil(20_000)).toEqual([]);
  parts.rests = true;
  expect(spreadUntil(21_000)).toEqual([21_000]);
});

it('operators in progress do not delay the transfers of other groups', () => {
  const { parts, spreadUntil } = stray();
  parts.rests = false;
  expect(spreadUntil(1_000)).toEqual([0]);
});
