import { expect, it } from 'vitest';
import { VERSIONS } from '../../../proto/versions.js';
import { DEFERRED_MAX } from './apply-turn.js';
import { Applier, type ApplyingReplica } from './applying.js';
import { BACKLOG_MS_MIN, BacklogTime } from './backlog-time.js';
import { InFlight } from './in-flight.js';
import type { ReplicaHost } from './replica-host.js';

interface Follower {
  readonly applier: Applier<never>;
  readonly take: (index: number, bytes?: number) => void;
  readonly runTurn: () => void;
}

/** A follower that has applied nothing up to `commit`, and whose entries each take a whole turn. */
function follower(commit: number, state = { dirtyBytes: 0 }, dirtyBytesMax = Infinity): Follower {
  let nowMs = 0;
  const clock = { monotonicMs: () => nowMs };
  const backlogTime = new BacklogTime(clock);
  const host = {
    backlogTime,
    wake: () => {},
    node: { env: { clock }, config: { versions: VERSIONS }, disk: { dirtyBytesMax } },
  };
  const apply = (): [] => {
    nowMs += BACKLOG_MS_MIN;
    state.dirtyBytes += 100;
    return [];
  };
  const replica = {
    group: 2,
    id: 1,
    raft: { commit },
    state,
    applied: { index: 0, term: 1 },
    machine: { missing: () => [], apply },
    inFlight: new InFlight(),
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
    take: (index, bytes = 0) =>
      applier.take([{ index, term: 1, type: 'normal', data: new Uint8Array(bytes) }]),
    runTurn() {
      backlogTime.nextTurn();
      applier.run();
      replica.applied = applier.applied;
    },
  };
}

it('a follower applies its backlog in short turns up to the last entry', () => {
  const commit = DEFERRED_MAX.entries + 5;
  const { applier, take, runTurn } = follower(commit);
  for (let index = 1; index <= commit; index += 1) take(index);
  for (let turn = 1; turn <= commit; turn += 1) {
    runTurn();
    expect(applier.applied.index).toBe(turn);
  }
});

it('a follower defers no entries between the reads of its backlog from disk', () => {
  const { applier, take, runTurn } = follower(DEFERRED_MAX.entries + 2);
  const isDueAfterRead = (index: number): boolean => {
    take(index);
    runTurn();
    return applier.turn.isDue;
  };
  expect([1, 2, 3].map(isDueAfterRead)).toEqual([true, true, false]);
});

it('a follower on a low disk applies only as much as one checkpoint may write', () => {
  const state = { dirtyBytes: 0 };
  const { applier, take, runTurn } = follower(5, state, 250);
  for (let index = 1; index <= 5; index += 1) take(index);
  runTurn();
  runTurn();
  expect(applier.applied.index).toBe(3);
  state.dirtyBytes = 0;
  runTurn();
  expect(applier.applied.index).toBe(5);
});

it('a follower on a low disk counts the applied entries too, because their rows may not be encoded yet', () => {
  const { applier, take, runTurn } = follower(5, { dirtyBytes: 0 }, 2_500);
  for (let index = 1; index <= 5; index += 1) take(index, 1_000);
  runTurn();
  expect(applier.applied.index).toBe(3);
  applier.checkpointBegins();
  runTurn();
  expect(applier.applied.index).toBe(5);
});
