import { expect, it } from 'vitest';
import { VERSIONS } from '../../../proto/versions.js';
import type { ApplyContext } from '../../../store/state/state-machine.js';
import { APPLY_MS_MAX, ApplyTime } from './apply-time.js';
import { DEFERRED_MAX } from './apply-turn.js';
import { Applier, type ApplyingReplica } from './applying.js';
import { BACKLOG_MS_MIN, BacklogTime } from './backlog-time.js';
import { InFlight } from './in-flight.js';
import type { ReplicaHost } from './replica-host.js';

interface Applying {
  readonly applier: Applier<never>;
  readonly take: (index: number) => void;
  /** The indexes of the entries that were allowed to defer their work. */
  readonly deferring: number[];
  readonly runTurn: () => void;
}

/** A replica that has applied nothing up to `commit`, and whose entries each take a whole turn of a backlog. */
function replicaWith(commit: number, isLeader = false): Applying {
  let nowMs = 0;
  const clock = { monotonicMs: () => nowMs };
  const backlogTime = new BacklogTime(clock);
  const applyTime = new ApplyTime();
  const host = {
    backlogTime,
    wake: () => {},
    afterTurn: () => {},
    applyTime,
    node: {
      env: { clock },
      config: { versions: VERSIONS, limits: { longEntryBytes: 0 } },
      disk: { needsExactRows: () => false },
      checkpointGate: { holds: () => false },
    },
  };
  const deferring: number[] = [];
  const apply = ({ index, defersWork }: ApplyContext): [] => {
    if (defersWork) deferring.push(index);
    nowMs += BACKLOG_MS_MIN;
    return [];
  };
  const replica = {
    group: 2,
    id: 1,
    raft: { commit },
    isLeader,
    applied: { index: 0, term: 1 },
    machine: { missing: () => [], apply },
    inFlight: Object.assign(new InFlight(), { awaits: () => isLeader }),
    digestTurn: { applied: () => {} },
    halt: expect.unreachable,
  };
  const applier = new Applier(
    replica as unknown as ApplyingReplica<never>,
    host as unknown as ReplicaHost,
    replica.applied,
  );
  return {
    applier,
    deferring,
    take: (index) => applier.take([{ index, term: 1, type: 'normal', data: new Uint8Array(0) }]),
    runTurn() {
      backlogTime.nextTurn();
      applyTime.nextTurn([]);
      applier.run();
      replica.applied = applier.applied;
    },
  };
}

it('a follower applies its backlog in short turns up to the last entry', () => {
  const commit = DEFERRED_MAX.entries + 5;
  const { applier, take, runTurn } = replicaWith(commit);
  for (let index = 1; index <= commit; index += 1) take(index);
  for (let turn = 1; turn <= commit; turn += 1) {
    runTurn();
    expect(applier.applied.index).toBe(turn);
  }
});

it('a follower defers no entries between the reads of its backlog from disk', () => {
  const { applier, take, runTurn } = replicaWith(DEFERRED_MAX.entries + 2);
  const isDueAfterRead = (index: number): boolean => {
    take(index);
    runTurn();
    return applier.turn.isDue;
  };
  expect([1, 2, 3].map(isDueAfterRead)).toEqual([true, true, false]);
});

it.each([true, false])('heavy entries that commit together take several turns (leader: %s)', (isLeader) => {
  const perTurn = APPLY_MS_MAX / BACKLOG_MS_MIN;
  const { applier, take, runTurn } = replicaWith(2 * perTurn, isLeader);
  for (let index = 1; index <= 2 * perTurn; index += 1) take(index);
  runTurn();
  expect(applier.applied.index).toBe(perTurn);
  runTurn();
  expect(applier.applied.index).toBe(2 * perTurn);
});

it('a leader defers the work of only the last entry, so that the work of many does not add up in one turn', () => {
  const { take, runTurn, deferring } = replicaWith(3, true);
  for (const index of [1, 2, 3]) take(index);
  runTurn();
  expect(deferring).toEqual([3]);
});

it('a replica that got no time in one turn is the first in the next', () => {
  const time = new ApplyTime<string>();
  time.passOver('quiet');
  expect(time.nextTurn(['busy', 'quiet'])).toEqual(['quiet', 'busy']);
  expect(time.nextTurn(['busy', 'quiet'])).toEqual(['busy', 'quiet']);
});
