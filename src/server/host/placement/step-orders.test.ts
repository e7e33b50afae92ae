import { expect, it } from 'vitest';
import { pb } from '../../../proto/index.js';
import type { GroupChanges } from '../membership/group-changes.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { type OrderedNode, StepOrders } from './step-orders.js';

const order: pb.StepOrder = new pb.StepOrder({
  operatorId: 1,
  group: 3,
  step: 0,
  what: { addLearner: { nodeId: 'n4' } },
});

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

it.each([
  ['an older operator', { operatorId: 1 }],
  ['the cancelled operator', { operatorId: 2 }],
  ['a later step of the cancelled operator', { operatorId: 2, step: 1 }],
])('a late order of %s does not run after a cancellation', (_, late) => {
  const { asked, orders: steps } = orders();
  steps.take([new pb.StepOrder({ ...order, operatorId: 2, cancelled: true })]);
  steps.take([new pb.StepOrder({ ...order, ...late })]);
  steps.tick();
  expect(asked).toEqual([]);
  expect(steps.answer(3)).toBeUndefined();
  steps.take([new pb.StepOrder({ ...order, operatorId: 3 })]);
  expect(asked).toEqual(['n4']);
});

it('a cancellation ends a later step than the one that group 0 has recorded', () => {
  const { orders: steps } = orders();
  steps.take([new pb.StepOrder({ ...order, step: 1 })]);
  steps.take([new pb.StepOrder({ ...order, cancelled: true })]);
  expect(steps.answer(3)).toBeUndefined();
});
