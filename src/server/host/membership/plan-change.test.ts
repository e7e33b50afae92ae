import { describe, expect, it } from 'vitest';
import { pb } from '../../../proto/index.js';
import { NODE_FAULTS, type NodeFaultReason } from '../../../rules/cluster/node-faults.js';
import { RANK, type Rank } from '../../../shard/replica-ranking.js';
import type { Member } from '../../../store/state/group-meta.js';
import { changeOrdered, type GroupChange } from './group-change.js';
import type { LeaderView } from './leader-view.js';
import { planChange } from './plan-change.js';

const LAST = 1_000;
interface Copy {
  readonly match?: number;
  readonly late?: boolean;
  readonly ready?: boolean;
  readonly heard?: boolean;
  readonly damaged?: boolean;
  readonly learner?: boolean;
  readonly rank?: Rank;
  readonly fault?: NodeFaultReason;
}

/** Copies on n1, n2 and so on, with replica ids in that order; n1 leads. */
function viewOf(ackQuorum: number, ...copies: readonly Copy[]): LeaderView {
  const members: Member[] = copies.map(({ learner = false }, at) => ({
    replica: at + 1,
    node: `n${at + 1}`,
    learner,
  }));
  const nodesThat = (holds: (copy: Copy) => boolean): string[] =>
    copies.flatMap((copy, at) => (holds(copy) ? [`n${at + 1}`] : []));
  const others = Array.from({ length: 9 - copies.length }, (_, at) => `n${copies.length + at + 1}`);
  return {
    group: 7,
    leader: 1,
    configuration: {
      voters: members.filter(({ learner }) => !learner).map(({ replica }) => replica),
      votersOutgoing: [],
      learners: members.filter(({ learner }) => learner).map(({ replica }) => replica),
      learnersNext: [],
      ackQuorum,
      ackQuorumOutgoing: 0,
      autoLeave: false,
    },
    confVersion: 6,
    members,
    lastIndex: LAST,
    progress: new Map(
      copies.map(({ match = LAST, ready = true, late = false }, at) => [
        at + 1,
        { match: at === 0 ? LAST : match, ready, late },
      ]),
    ),
    reachable: new Set([...nodesThat(({ heard }) => heard !== false), ...others]),
    damaged: new Set(nodesThat(({ damaged }) => damaged === true)),
    unknown: new Set(),
    removed: new Set(),
    leaving: new Set(),
    conditionOf: (node) => {
      const reason = copies[Number(node.slice(1)) - 1]?.fault;
      return reason && { faults: [{ reason }] };
    },
    lacksLinks: () => false,
    rank: (node) => {
      const { heard = true, damaged = false, rank = RANK.healthy } = copies[Number(node.slice(1)) - 1] ?? {};
      return damaged ? RANK.lost : heard ? rank : RANK.unreachable;
    },
    nextReplica: 99,
    split: undefined,
  };
}

const remove = (node: string): GroupChange => ({ kind: 'removeReplica', node, ackQuorum: 0 });
const SOUND: Copy = {};
const LAGGING: Copy = { match: LAST - 129 };

it('replaces one of two dead voters, although the group reaches its ack quorum only after the second replacement', () => {
  const dead: Copy = { heard: false, match: 0 };
  const move: GroupChange = { kind: 'moveReplica', from: 'n4', to: 'n6', ackQuorum: 0 };
  const group = viewOf(5, SOUND, SOUND, SOUND, dead, dead, { learner: true });
  expect(planChange({ ...group, leaving: new Set(['n4', 'n5']) }, move).kind).toBe('propose');
  // While n5 may return, the group could not leave the joint configuration.
  expect(planChange({ ...group, leaving: new Set(['n4']) }, move).kind).toBe('refused');
});

describe('faults of nodes', () => {
  const move: GroupChange = { kind: 'moveReplica', from: 'n3', to: 'n4', ackQuorum: 0 };
  const EXHAUSTED: Copy = { fault: 'disk-exhausted' };

  it.each(Object.keys(NODE_FAULTS) as NodeFaultReason[])(
    'keep a learner from being promoted: %s',
    (fault) => {
      const group = viewOf(2, SOUND, SOUND, SOUND, { learner: true, fault });
      const doing = expect.stringContaining(`n4 is not promoted while it ${NODE_FAULTS[fault].phrase}`);
      for (const change of [move, { kind: 'addReplica', node: 'n4', learner: false, ackQuorum: 0 } as const])
        expect(planChange(group, change)).toEqual({ kind: 'wait', doing });
    },
  );

  it('delay a change that too few of the present voters would store', () => {
    expect(planChange(viewOf(2, EXHAUSTED, SOUND, EXHAUSTED), move).kind).toBe('propose');
    expect(planChange({ ...viewOf(2, SOUND, EXHAUSTED, EXHAUSTED), group: 0 }, move).kind).toBe('propose');
    expect(planChange(viewOf(2, SOUND, EXHAUSTED, EXHAUSTED), move)).toEqual({
      kind: 'wait',
      doing: expect.stringContaining('(n2 has a full disk, n3 has a full disk)'),
    });
  });

  it('delay a joint configuration that the group could not leave', () => {
    const learner = { learner: true };
    expect(planChange(viewOf(3, SOUND, SOUND, EXHAUSTED, learner), move).kind).toBe('propose');
    expect(planChange(viewOf(3, SOUND, EXHAUSTED, SOUND, learner), move).kind).toBe('wait');
  });
});

describe('a replica that has nearly the whole log but applies it late', () => {
  const LATE: Copy = { late: true, match: LAST - 20 };
  const move: GroupChange = { kind: 'moveReplica', from: 'n3', to: 'n4', ackQuorum: 0 };
  const beside = (third: Copy) => viewOf(2, SOUND, SOUND, third, { ...LATE, learner: true });

  it('does not become the leader yet', () => {
    const group = viewOf(2, SOUND, LATE, SOUND);
    expect(planChange(group, { kind: 'transferLeader', node: 'n2' })).toMatchObject({ kind: 'wait' });
  });

  it.each([SOUND, { late: true }, { ready: false }])(
    'does not replace a voter that is ahead, with %j',
    (third) => {
      expect(planChange(beside(third), move)).toMatchObject({ kind: 'wait' });
    },
  );

  it.each([{ heard: false }, { damaged: true }, LAGGING, LATE])('replaces a voter with %j', (third) => {
    expect(planChange(beside(third), move)).toMatchObject({ kind: 'propose' });
  });
});

it('a removed node cannot get a replica, but its replica can be removed', () => {
  const group = { ...viewOf(2, SOUND, SOUND, SOUND), removed: new Set(['n3', 'n4']) };
  const add: GroupChange = { kind: 'addReplica', node: 'n4', learner: true, ackQuorum: 0 };
  expect(planChange(group, add)).toMatchObject({ reason: 'NODE_REMOVED' });
  expect(planChange(group, remove('n3'))).toMatchObject({ kind: 'propose' });
});

describe.each([
  ['a surplus voter', { joint: { removeNodeId: 'n3' } }],
  ['a stray learner', { remove: { nodeId: 'n3' } }],
])("the placement driver's removal of %s", (_name, step) => {
  const group = viewOf(2, SOUND, SOUND, SOUND);

  it('is refused if the group has changed since it was planned', () => {
    expect(planChange(group, changeOrdered(new pb.OperatorStep(step), { confVersion: 4 })!)).toMatchObject({
      reason: 'EPOCH_STALE',
    });
  });

  it('proceeds on the planned version, and for an older driver that sends none', () => {
    for (const confVersion of [6, 0])
      expect(
        planChange(group, changeOrdered(new pb.OperatorStep(step), { confVersion: confVersion })!),
      ).toMatchObject({
        kind: 'propose',
      });
  });

  it('is done once the replica is gone, although that has raised the version', () => {
    expect(
      planChange(viewOf(2, SOUND, SOUND), changeOrdered(new pb.OperatorStep(step), { confVersion: 4 })!),
    ).toEqual({
      kind: 'done',
    });
  });
});

describe('a voter is removed', () => {
  it('if an ack quorum of the other voters is caught up', () => {
    expect(planChange(viewOf(2, SOUND, SOUND, SOUND), remove('n3'))).toMatchObject({
      kind: 'propose',
      changes: [{ type: 'remove', replica: 3 }],
    });
  });

  it('only once an ack quorum of the others is caught up, because sales would stop', () => {
    expect(planChange(viewOf(2, SOUND, LAGGING, SOUND), remove('n3'))).toEqual({
      kind: 'wait',
      doing:
        'waiting until 2 of the 2 remaining voters are caught up, so that sales are not delayed: n2 is 129 entries behind',
    });
    const close = { match: LAST - 128 };
    expect(planChange(viewOf(2, SOUND, close, SOUND), remove('n3'))).toMatchObject({ kind: 'propose' });
  });

  it.each([
    ['a snapshot is on its way to one', { match: 0 }, 'n2 is being sent a snapshot'],
    ['one was not heard to go on yet', { ready: false }, 'n2 has not answered this leader yet'],
  ])('not while %s', (_, copy, why) => {
    const step = planChange(viewOf(2, SOUND, copy, SOUND), remove('n3'));
    expect(step).toMatchObject({ kind: 'wait', doing: expect.stringContaining(why) });
  });

  it('with the same wait if it is the leader, which transfers its leadership only afterwards', () => {
    expect(planChange(viewOf(2, SOUND, SOUND, LAGGING), remove('n1'))).toMatchObject({ kind: 'wait' });
    expect(planChange(viewOf(2, SOUND, SOUND, SOUND), remove('n1'))).toMatchObject({
      kind: 'transferLeader',
    });
  });

  it('after a wait that names all lagging replicas, including unresponsive ones', () => {
    const step = planChange(viewOf(3, SOUND, LAGGING, SOUND, { heard: false }, SOUND), remove('n5'));
    expect(step).toMatchObject({
      doing: expect.stringMatching(/: n2 is 129 entries behind, n4 does not respond$/),
    });
  });

  it('immediately if it lags itself, because two lagging voters would wait for each other', () => {
    expect(planChange(viewOf(3, SOUND, LAGGING, LAGGING, SOUND), remove('n3'))).toMatchObject({
      kind: 'propose',
    });
  });

  it('with a lower ack quorum as soon as that many are caught up', () => {
    const target: GroupChange = { kind: 'removeReplica', node: 'n3', ackQuorum: 1 };
    expect(planChange(viewOf(2, SOUND, LAGGING, SOUND), target)).toMatchObject({ kind: 'propose' });
  });
});

describe('a replica is moved', () => {
  const move: GroupChange = { kind: 'moveReplica', from: 'n3', to: 'n4', ackQuorum: 0 };

  it('once the new replica is caught up, even if others lag', () => {
    const learner = { learner: true };
    expect(planChange(viewOf(2, SOUND, LAGGING, SOUND, learner), move)).toMatchObject({ kind: 'propose' });
    expect(planChange(viewOf(2, SOUND, SOUND, SOUND, { ...learner, ...LAGGING }), move)).toEqual({
      kind: 'wait',
      doing: 'n4 is 129 entries behind',
    });
  });

  it('starting even while another replica lags', () => {
    expect(planChange(viewOf(2, SOUND, LAGGING, SOUND), move)).toMatchObject({
      kind: 'propose',
      changes: [{ type: 'addLearner', replica: 99 }],
    });
  });
});

describe('a leader that has outlived a majority of its voters', () => {
  const AWAY: Copy = { heard: false };
  const LEARNER: Copy = { learner: true };
  const replace: GroupChange = { kind: 'moveReplica', from: 'n2', to: 'n9', ackQuorum: 0 };

  it.each([
    [1, 4],
    [1, 5],
    [2, 6],
    [2, 7],
  ])('replaces, adds and removes voters one at a time, with ack quorum %i of %i', (ackQuorum, voters) => {
    const copies = Array.from({ length: voters }, (_, at) =>
      at === 0 || at > voters - ackQuorum ? SOUND : AWAY,
    );
    const group = viewOf(ackQuorum, ...copies, LEARNER);
    const node = `n${voters + 1}`;
    const promoted = { type: 'addVoter', replica: voters + 1 };
    const removed = { type: 'remove', replica: 2 };
    expect(planChange(group, { ...replace, to: node })).toMatchObject({ changes: [promoted, removed] });
    expect(planChange(group, { kind: 'addReplica', node, learner: false, ackQuorum: 0 })).toMatchObject({
      changes: [promoted],
    });
    expect(planChange(group, remove('n2'))).toMatchObject({ changes: [removed] });
  });

  it('still refuses to remove a working voter, or to require more acknowledgements than can arrive', () => {
    const group = viewOf(1, SOUND, AWAY, AWAY, AWAY, SOUND);
    expect(planChange(group, remove('n5'))).toMatchObject({ reason: 'NODE_AWAY' });
    expect(planChange(group, { ...replace, ackQuorum: 4 })).toMatchObject({ reason: 'NODE_AWAY' });
  });

  it('does not lower its ack quorum as part of a repair', () => {
    const change: GroupChange = { kind: 'removeReplica', node: 'n3', ackQuorum: 1 };
    expect(planChange(viewOf(2, SOUND, SOUND, AWAY, AWAY, AWAY), change)).toMatchObject({
      reason: 'NODE_AWAY',
    });
  });
});

describe('a corrupt replica on a live node', () => {
  const DAMAGED: Copy = { damaged: true };

  it('does not count as responding, so a change that needs it is rejected', () => {
    const toAll = planChange(viewOf(2, SOUND, SOUND, DAMAGED), { kind: 'setAckQuorum', ackQuorum: 3 });
    expect(toAll).toMatchObject({ kind: 'refused', reason: 'NODE_AWAY' });
    expect(toAll).toMatchObject({
      message: expect.stringContaining('the replica on n3 is damaged: move it'),
    });
    expect(planChange(viewOf(2, SOUND, SOUND, DAMAGED), remove('n2'))).toMatchObject({ kind: 'refused' });
    expect(planChange(viewOf(2, SOUND, SOUND, DAMAGED), remove('n3'))).toMatchObject({ kind: 'propose' });
    expect(planChange(viewOf(1, SOUND, SOUND, DAMAGED), remove('n2'))).toMatchObject({ kind: 'refused' });
  });

  it('(like a node without a replica) cannot lead, and the error for a non-member lists the voters in order', () => {
    const { members, ...rest } = viewOf(2, SOUND, SOUND, SOUND);
    const shuffled = { ...rest, members: [...members].reverse() };
    expect(planChange(shuffled, { kind: 'transferLeader', node: 'n9' })).toMatchObject({
      reason: 'NOT_A_MEMBER',
      message: expect.stringContaining('choose one of n1, n2, n3'),
    });
  });

  it('is never chosen to take over the leadership', () => {
    expect(planChange(viewOf(2, SOUND, DAMAGED, SOUND, SOUND), remove('n1'))).toMatchObject({
      kind: 'transferLeader',
      to: 3,
    });
    expect(
      planChange(viewOf(2, SOUND, DAMAGED, SOUND), { kind: 'transferLeader', node: 'n2' }),
    ).toMatchObject({
      kind: 'refused',
      reason: 'NODE_AWAY',
    });
  });
});

it('the placement driver does not restore an ack quorum that was changed after it planned that', () => {
  const restore = (ackQuorum: number, confVersion: number) =>
    planChange(
      viewOf(ackQuorum, SOUND, SOUND, SOUND),
      changeOrdered({ setAckQuorum: { ackQuorum: 2 } }, { confVersion: confVersion })!,
    );
  expect(restore(1, 6)).toMatchObject({ kind: 'propose', ackQuorum: 2 });
  expect(restore(3, 4)).toMatchObject({ reason: 'EPOCH_STALE' });
  expect(restore(2, 4)).toEqual({ kind: 'done' });
});
