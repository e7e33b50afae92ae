import { expect, it } from 'vitest';
import type { pb } from '../../../proto/index.js';
import type { GroupChanges } from '../membership/group-changes.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { type OrderedNode, StepOrders } from './step-orders.js';

const order: pb.StepOrder.$Properties = {
  operatorId: 1,
  group: 3,
  step: 0,
  what: { addLearner: { nodeId: 'n4' } },
};

/** A group in which another caller removes the replica that was added. */
function orders() {
  const members = new Map<number, { node: string }>();
  const asked: string[] = [];
  const replica = { isLeader: true, isCurrentLeader: true, members } as unknown as HostedReplica;
  const changes = {
    ask: () => {
      asked.push('n4');
      return { done: false, doing: 'n4 gets a copy' };
    },
    drop() {},
  } as unknown as GroupChanges;
  const node = { host: { get: () => replica }, changes, reports: { changed() {} } };
  return { members, asked, orders: new StepOrders(node as unknown as OrderedNode) };
}

it('a repeated order performs a step again if it was undone in the meantime', () => {
  const { members, asked, orders: steps } = orders();
  steps.take([order]);
  members.set(2, { node: 'n4' });
  steps.tick();
  expect(steps.answer(3)).toMatchObject({ done: true });
  members.delete(2);
  asked.length = 0;
  steps.take([order]);
  expect(asked).toEqual(['n4']);
  expect(steps.answer(3)).toMatchObject({ done: false, doing: 'n4 gets a copy' });
});

it('a step that is done stays done, however often it is ordered', () => {
  const { members, orders: steps } = orders();
  members.set(2, { node: 'n4' });
  for (let times = 0; times < 3; times += 1) steps.take([order]);
  expect(steps.answer(3)).toMatchObject({ done: true });
});

const BRINGS: readonly [string, pb.OperatorStep.$Properties][] = [
  ['a new copy', { addLearner: { nodeId: 'n4' } }],
  ['its catching up', { catchUp: { nodeId: 'n4' } }],
  ['its vote', { joint: { addNodeId: 'n4' } }],
  ['a move to there', { joint: { addNodeId: 'n4', removeNodeId: 'n1' } }],
];

it.each(BRINGS)(
  'an administrator who removes a replica that is being added fails the order: %s',
  (_name, what) => {
    const { asked, orders: steps } = orders();
    steps.take([{ ...order, what }]);
    steps.overrule(3, { kind: 'removeReplica', node: 'n4', ackQuorum: 0 });
    expect(steps.answer(3)).toMatchObject({ done: false, refusedReason: 'CHANGE_PENDING' });
    asked.length = 0;
    steps.take([{ ...order, what }]);
    steps.tick();
    expect(asked).toEqual([]);
  },
);

it('an administrator who removes a replica that was just added ends the operator too', () => {
  const { members, orders: steps } = orders();
  members.set(2, { node: 'n4' });
  steps.take([order]);
  expect(steps.answer(3)).toMatchObject({ done: true });
  steps.overrule(3, { kind: 'removeReplica', node: 'n4', ackQuorum: 0 });
  expect(steps.answer(3)).toMatchObject({ done: false, refusedReason: 'CHANGE_PENDING' });
});

it('an administrator overrules an ordered removal or leadership transfer', () => {
  const { orders: steps } = orders();
  steps.take([{ ...order, what: { remove: { nodeId: 'n4' } } }]);
  steps.overrule(3, { kind: 'addReplica', node: 'n4', learner: false, ackQuorum: 0 });
  expect(steps.answer(3)?.refusedReason).toBe('CHANGE_PENDING');
  steps.take([{ ...order, operatorId: 2, what: { transferLeader: { nodeId: 'n4' } } }]);
  steps.overrule(3, { kind: 'transferLeader', node: 'n2' });
  expect(steps.answer(3)?.refusedReason).toBe('CHANGE_PENDING');
});

it('an unrelated change by an administrator does not affect the order', () => {
  const { orders: steps } = orders();
  steps.take([order]);
  steps.overrule(3, { kind: 'removeReplica', node: 'n5', ackQuorum: 0 });
  steps.overrule(3, { kind: 'transferLeader', node: 'n2' });
  steps.overrule(7, { kind: 'removeReplica', node: 'n4', ackQuorum: 0 });
  expect(steps.answer(3)).toMatchObject({ refused: '' });
});
