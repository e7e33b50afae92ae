import { describe, expect, it } from 'vitest';
import { pb } from '../../proto/index.js';
import { conditionFromWire } from '../../rules/cluster/node-condition.js';
import type { NodeFaultReason } from '../../rules/cluster/node-faults.js';
import { clusterOf, counts, crowd, voters } from '../testing/cluster-views.js';
import { type SimCluster, simGroup, simNode } from '../testing/sim-cluster.js';
import { allVerdicts } from './check-group.js';
import { RELIEVED_MS } from './round.js';
import type { ViewNode } from './scheduler-view.js';

const OLD = ['n1', 'n2', 'n3'];

const faulty = (node: string, reason: NodeFaultReason, rest: Partial<ViewNode> = {}): ViewNode =>
  simNode(node, {
    lowOnDisk: reason === 'disk-full' || reason === 'disk-exhausted',
    condition: conditionFromWire(new pb.NodeCondition({ faults: [{ reason }] })),
    ...rest,
  });
const full = (node: string, rest: Partial<ViewNode> = {}): ViewNode => faulty(node, 'disk-full', rest);
const empty = (...nodes: string[]): ViewNode[] => nodes.map((node) => simNode(node));
const verdictOf = (sim: SimCluster, name: string) =>
  allVerdicts(sim.view, sim.view.group(1)!, sim.settings).find(({ checker }) => checker === name)?.outcome;

describe('a group with full disks', () => {
  it.each([
    { fullDisks: 3, ackQuorum: 1, moves: 1 },
    { fullDisks: 3, ackQuorum: 2, moves: 2 },
    { fullDisks: 3, ackQuorum: 3, moves: 3 },
    { fullDisks: 2, ackQuorum: 2, moves: 1 },
    { fullDisks: 1, ackQuorum: 3, moves: 1 },
    { fullDisks: 1, ackQuorum: 2, moves: 0 },
  ])('moves only the voters that its ack quorum lacks: %j', ({ fullDisks, ackQuorum, moves }) => {
    const old = OLD.map((node, at) => (at < fullDisks ? full(node) : simNode(node)));
    const sim = clusterOf([...old, ...empty('n4', 'n5', 'n6')], [simGroup(1, OLD, { ackQuorum })]);
    sim.settle(20);
    expect(sim.moves).toBe(moves);
    expect(voters(sim.view.group(1))).toHaveLength(3);
    expect(verdictOf(sim, 'space')?.verdict).toBe('fine');
  });

  it('moves nothing while that would not let it write, and says how many nodes are missing', () => {
    const sim = clusterOf(
      [...OLD.map((node) => full(node)), simNode('n4'), faulty('n5', 'clock')],
      crowd(6, OLD),
    );
    sim.settle(20);
    expect(sim.moves).toBe(0);
    expect(verdictOf(sim, 'space')).toEqual({
      verdict: 'blocked',
      text: expect.stringMatching(/\(n5: it has a wrong clock\): free some space, or add a node$/),
    });
    expect(sim.workLists.stalled(RELIEVED_MS).size).toBe(0);
    sim.putNode(simNode('n5'));
    sim.settle(50);
    expect([sim.moves, counts(sim, 'copies').slice(3)]).toEqual([12, [6, 6]]);
  });

  it('gets no replicas back for an hour', () => {
    const sim = clusterOf([...OLD.map((node) => full(node)), ...empty('n4', 'n5')], crowd(6, OLD));
    sim.settle(50);
    for (const node of empty(...OLD)) sim.putNode(node);
    sim.settle(50);
    expect(sim.moves).toBe(12);
    sim.nowMs += RELIEVED_MS;
    sim.settle(50);
    expect(Math.max(...counts(sim, 'copies'))).toBe(4);
  });

  it('goes to a node that was just relieved only if no other can take it', () => {
    const sim = clusterOf([...OLD.map((node) => full(node)), ...empty('n4', 'n5')], crowd(2, OLD));
    sim.settle(20);
    for (const node of [simNode('n2'), full('n6'), full('n7')]) sim.putNode(node);
    sim.putGroup(simGroup(3, ['n5', 'n6', 'n7']));
    sim.putGroup(simGroup(4, ['n5', 'n4', 'n7'], { ackQuorum: 3 }));
    expect(sim.decide().map(({ steps }) => steps.at(-1))).toMatchObject([{ add: 'n4' }, { add: 'n2' }]);
  });

  it('keeps its voters in different zones', () => {
    const old = OLD.map((node, at) => full(node, { zone: 'abc'[at]! }));
    const sim = clusterOf(
      [...old, simNode('n4', { zone: 'c' }), simNode('n5', { zone: 'b' })],
      crowd(1, OLD),
    );
    sim.settle(20);
    expect([sim.moves, voters(sim.view.group(1)).sort()]).toEqual([2, ['n1', 'n4', 'n5']]);
  });

  it('does not move for a voter that restarts, but does for one that stays away', () => {
    const group = simGroup(1, OLD);
    const members = group.members.map((member) => ({ ...member, unreachable: member.node === 'n3' }));
    const sim = clusterOf([full('n2'), ...empty('n1', 'n3', 'n4')], [{ ...group, members }]);
    expect(sim.decide()).toEqual([]);
    sim.putNode(simNode('n3', { health: 'disconnected' }));
    expect(sim.decide()[0]?.steps.at(-1)).toEqual({ kind: 'joint', add: 'n4', remove: 'n2' });
  });

  it('moves a voter that has stopped appending first, and says so if too many have', () => {
    const nodes = [full('n1'), full('n2'), faulty('n3', 'disk-exhausted'), ...empty('n4', 'n5')];
    expect(clusterOf(nodes, crowd(1, OLD)).decide()[0]?.steps.at(-1)).toMatchObject({ remove: 'n3' });
    const sim = clusterOf(
      [...nodes, faulty('n2', 'disk-exhausted', { state: 'decommissioning' })],
      crowd(1, OLD),
    );
    expect(sim.decide()).toEqual([]);
    for (const checker of ['space', 'drain'])
      expect(verdictOf(sim, checker)).toEqual({
        verdict: 'blocked',
        text: expect.stringContaining(
          'stopped appending to their logs (n2 has a full disk, n3 has a full disk)',
        ),
      });
  });
});

it('a repair that waits for a faulty learner goes to another node once there is one', () => {
  const group = simGroup(1, OLD, { wanted: 3, placementLearners: ['n3'] });
  const members = group.members.map((member) => ({ ...member, learner: member.node === 'n3' }));
  const steps = [{ kind: 'joint', add: 'n3', remove: '' }] as const;
  const operator = { id: 7, kind: 'repair', steps, doing: '' } as const;
  const sim = clusterOf([...empty('n1', 'n2'), faulty('n3', 'clock')], [{ ...group, members, operator }]);
  expect(sim.decide()).toEqual([]);
  expect(verdictOf(sim, 'repair')?.text).toContain('the learner on n3 is not promoted: it has a wrong clock');
  sim.putNode(simNode('n4'));
  expect(sim.decide()).toMatchObject([{ replaces: 7, steps: [{ kind: 'addLearner', node: 'n4' }, {}, {}] }]);
});

it('a group that cannot be changed names the hung disks, and advises starting only a stopped node', () => {
  const nodes = [
    faulty('n1', 'disk-hung'),
    faulty('n2', 'disk-hung', { health: 'disconnected' }),
    simNode('n3'),
  ];
  expect(verdictOf(clusterOf(nodes, crowd(1, OLD)), 'repair')?.text).toMatch(
    /changed: n1 has a disk that does not complete its writes .*; start n2$/,
  );
});
