import { describe, expect, it } from 'vitest';
import type { OperatorKind } from '../../proto/placement-names.js';
import { clusterOf, crowd } from '../testing/cluster-views.js';
import { simGroup, simNode } from '../testing/sim-cluster.js';
import { moveSteps } from './steps.js';

const nodes = (count: number) => Array.from({ length: count }, (_, at) => simNode(`n${at + 1}`));
const THREE = ['n1', 'n2', 'n3'];

/** Group 1 is on n1 to n3, and an operator is moving its replica on n2 to n4. */
const moving = (kind: OperatorKind) =>
  clusterOf(nodes(5), [
    simGroup(1, THREE, { operator: { id: 7, kind, steps: moveSteps('n4', 'n2'), doing: '' } }),
  ]);

describe('a running operator', () => {
  it.each([
    ['balance-replica', 7],
    ['zone', 7],
    ['drain', 7],
    ['repair', undefined],
    ['admin', undefined],
  ] as const)('of the kind %s yields to a repair only if it is less urgent', (kind, replaces) => {
    const sim = moving(kind);
    sim.putNode(simNode('n3', { health: 'down' }));
    expect(sim.decide()[0]?.replaces).toBe(replaces);
  });

  it.each(['repair', 'admin'] as const)('of the kind %s yields while its target does not respond', (kind) => {
    const sim = moving(kind);
    sim.putNode(simNode('n4', { health: 'disconnected' }));
    expect(sim.decide()).toEqual([]);
    sim.putNode(simNode('n1', { state: 'draining' }));
    expect(sim.decide()).toMatchObject([{ kind: 'drain', replaces: 7 }]);
  });

  it.each([
    [[{ kind: 'setAckQuorum', ackQuorum: 3 }], 7],
    [[{ kind: 'joint', add: 'n5', remove: '', ackQuorum: 4 }], 7],
    [[{ kind: 'joint', add: 'n5', remove: '', ackQuorum: 3 }], undefined],
  ] as const)(
    'with the steps %j yields to a repair if its ack quorum needs a lost voter',
    (steps, replaces) => {
      const operator = { id: 7, kind: 'admin', steps, doing: '' } as const;
      const sim = clusterOf(nodes(5), [simGroup(1, THREE, { operator })]);
      sim.putNode(simNode('n3', { health: 'down' }));
      expect(sim.decide()[0]?.replaces).toBe(replaces);
    },
  );

  it.each([
    [4, [{ kind: 'repair', replaces: 7, steps: moveSteps('n6', 'n5') }]],
    [3, []],
  ])(
    'that removes a corrupt voter yields only if an ack quorum of %i would not remain',
    (ackQuorum, next) => {
      const steps = [{ kind: 'joint', add: '', remove: 'n5' } as const, ...moveSteps('n5', '')];
      const operator = { id: 7, kind: 'repair', steps, doing: '' } as const;
      const group = simGroup(1, [...THREE, 'n4', 'n5'], { ackQuorum, operator });
      const members = group.members.map((member) => ({ ...member, damaged: member.node === 'n5' }));
      const sim = clusterOf(nodes(6), [{ ...group, members }]);
      expect(sim.decide()).toEqual([]);
      sim.putNode(simNode('n3', { health: 'down' }));
      expect(sim.decide()).toMatchObject(next);
    },
  );

  it('that lowers the ack quorum with its removal does not yield', () => {
    const steps = [{ kind: 'joint', add: '', remove: 'n5', ackQuorum: 3 } as const];
    const operator = { id: 7, kind: 'admin', steps, doing: '' } as const;
    const sim = clusterOf(nodes(6), [simGroup(1, [...THREE, 'n4', 'n5'], { ackQuorum: 4, operator })]);
    sim.putNode(simNode('n3', { health: 'down' }));
    expect(sim.decide()).toEqual([]);
  });

  it('that removes a chosen voter does not yield to the removal of one that restarts', () => {
    const operator = {
      id: 7,
      kind: 'admin',
      steps: [{ kind: 'joint', add: '', remove: 'n4' }],
      doing: '',
    } as const;
    const sim = clusterOf(nodes(4), [simGroup(1, [...THREE, 'n4'], { wanted: 3, ackQuorum: 3, operator })]);
    sim.putNode(simNode('n3', { health: 'disconnected' }));
    expect(sim.decide()).toEqual([]);
  });

  it('that moves a working voter yields to the repair without which it cannot finish', () => {
    const operator = { id: 7, kind: 'admin', steps: moveSteps('n4', 'n2'), doing: '' } as const;
    const sim = clusterOf(nodes(5), [simGroup(1, THREE, { ackQuorum: 3, operator })]);
    sim.putNode(simNode('n3', { health: 'down' }));
    expect(sim.decide()).toMatchObject([{ kind: 'repair', replaces: 7 }]);
  });
});

describe('a repair', () => {
  const zoned = ['a', 'b', 'c', 'a', 'b', 'c'].map((zone, at) => simNode(`n${at + 1}`, { zone }));

  it('accepts a shared zone rather than wait for a node that is low on disk', () => {
    const sim = clusterOf(zoned, [simGroup(1, THREE)]);
    sim.putNode(simNode('n3', { zone: 'c', health: 'down' }));
    sim.putNode(simNode('n6', { zone: 'c', lowOnDisk: true }));
    expect(sim.decide()).toMatchObject([{ kind: 'repair', steps: moveSteps('n4', 'n3') }]);
  });

  it('accepts a shared zone rather than rebuild a corrupt replica without an ack quorum', () => {
    const six = ['a', 'b', 'c', 'd', 'e', 'a'].map((zone, at) => simNode(`n${at + 1}`, { zone }));
    const group = simGroup(1, [...THREE, 'n4', 'n5'], { ackQuorum: 4 });
    const members = group.members.map((member) => ({
      ...member,
      damaged: member.node === 'n5',
      unreachable: member.node === 'n3',
    }));
    expect(clusterOf(six, [{ ...group, members }]).decide()).toMatchObject([
      { steps: moveSteps('n6', 'n5') },
    ]);
  });

  it('promotes a learner of unknown purpose only if no other node is free, and never a wanted one', () => {
    const group = simGroup(1, [...THREE, 'n4'], { wanted: 3, ackQuorum: 2 });
    const members = group.members.map((member) => ({ ...member, learner: member.node === 'n4' }));
    const steps = (count: number, wantedLearners: string[]) => {
      const sim = clusterOf(nodes(count), [{ ...group, members, wantedLearners }]);
      sim.putNode(simNode('n3', { health: 'down' }));
      return sim.decide()[0]?.steps;
    };
    expect(steps(5, [])).toEqual(moveSteps('n5', 'n3'));
    expect(steps(4, [])).toEqual(moveSteps('n4', 'n3', { begun: true }));
    expect(steps(4, ['n4'])).toBeUndefined();
  });

  it("removes an unreachable voter before an administrator's choice, and any other voter before a working choice", () => {
    const pin = { untilMs: 1, chosen: ['n4'], avoided: [] };
    const removed = (health: 'up' | 'disconnected') => {
      const sim = clusterOf(nodes(4), [simGroup(1, [...THREE, 'n4'], { wanted: 3, ackQuorum: 2, pin })]);
      sim.putNode(simNode('n4', { health }));
      return sim.decide()[0]?.steps.at(-1);
    };
    expect(removed('up')).toMatchObject({ remove: 'n3' });
    expect(removed('disconnected')).toMatchObject({ remove: 'n4' });
  });
});

it('a higher ack quorum waits for the missing voters, even if no node can take them', () => {
  const sim = clusterOf(nodes(3), [simGroup(1, THREE, { wanted: 5, wantedAckQuorum: 3 })]);
  expect(sim.decide()).toEqual([]);
  expect(sim.workLists.stalled(0).get(1)).toContain('add a node');
});

describe('a wait', () => {
  const MINUTE_MS = 60_000;

  it('without a limit is reported after five minutes, and one with a limit never', () => {
    const sim = clusterOf(nodes(4), [
      simGroup(1, THREE, { wanted: 4 }),
      simGroup(2, ['n1', 'n2', 'n3', 'n4']),
    ]);
    sim.putNode(simNode('n4', { health: 'disconnected' }));
    for (sim.nowMs = 0; sim.nowMs < 5 * MINUTE_MS; sim.nowMs += MINUTE_MS) {
      sim.decide();
      expect(sim.workLists.stalled(sim.nowMs).size).toBe(0);
    }
    expect([...sim.workLists.stalled(sim.nowMs).keys()]).toEqual([1]);
    sim.putNode(simNode('n4'));
    sim.settle(10);
    expect(sim.workLists.stalled(sim.nowMs).size).toBe(0);
  });

  it('for a repair that keeps failing is reported', () => {
    const { workLists } = clusterOf(nodes(3), [simGroup(1, THREE)]);
    for (let times = 0; times < 5; times += 1) workLists.failed(1, 0, 'NODE_AWAY: n4 does not respond');
    expect(workLists.stalled(0).get(1)).toContain('n4 does not respond');
  });
});

it('pinned groups are rebalanced only once their pins end', () => {
  const groups = crowd(6, THREE);
  const pin = { untilMs: 1, chosen: [], avoided: [] };
  const sim = clusterOf(
    nodes(5),
    groups.map((group) => ({ ...group, pin })),
  );
  expect(sim.decide()).toEqual([]);
  for (const group of groups) sim.putGroup(group);
  expect(sim.decide()).not.toEqual([]);
});
