import { describe, expect, it } from 'vitest';
import { clusterOf, counts, crowd, voters } from '../testing/cluster-views.js';
import { simGroup, simMember, simNode } from '../testing/sim-cluster.js';
import { checkRepair } from './check-repair.js';

describe('repair', () => {
  const five = ['n1', 'n2', 'n3', 'n4', 'n5'].map((name) => simNode(name));

  it('replaces the replicas of a node that is down before any balancing', () => {
    const sim = clusterOf(five, crowd(5, ['n1', 'n2', 'n3']));
    sim.putNode(simNode('n3', { health: 'down' }));
    const decided = sim.decide({ checksMax: 3, decisionsMax: 100 });
    expect(decided.map(({ kind }) => kind)).toEqual(['repair', 'repair', 'repair']);
    sim.settle(100);
    expect(counts(sim, 'copies')[2]).toBe(0);
  });

  it('immediately replaces the replicas of a node that a recovery declared lost, and places none there', () => {
    const sim = clusterOf(five, crowd(2, ['n1', 'n2', 'n3']));
    sim.putNode(simNode('n3', { health: 'disconnected', lost: true }));
    sim.putNode(simNode('n4', { lost: true }));
    expect(sim.decide()).toMatchObject([{ kind: 'repair' }, { kind: 'repair' }]);
    sim.settle(10);
    expect(counts(sim, 'copies')).toEqual([2, 2, 0, 0, 2]);
    const blocked = clusterOf(five, crowd(1, ['n1', 'n2', 'n3']));
    blocked.putNode(simNode('n3', { health: 'disconnected', lost: true }));
    blocked.putNode(simNode('n2', { health: 'disconnected' }));
    expect(blocked.decide()).toEqual([]);
    expect(blocked.workLists.waiting.get(1)).toContain(
      'start n2; n3 was declared lost and must not come back',
    );
  });

  it.each([
    ['replaces', ['n1', 'n2', 'n3']],
    ['is one more than', ['n1', 'n2']],
  ])(
    'removes its own new replica that was corrupted before it voted, when it %s the existing ones',
    (_, on) => {
      const sim = clusterOf(five.slice(0, 4), []);
      sim.putNode(simNode('n3', { health: 'down' }));
      const { members, ...group } = simGroup(1, on, { wanted: 3, placementLearners: ['n4'] });
      const broken = simMember('n4', 4, { learner: true, damaged: true, caughtUp: false });
      sim.putGroup({ ...group, members: [...members, broken] });
      expect(sim.decide()).toMatchObject([{ kind: 'repair', steps: [{ kind: 'remove', node: 'n4' }] }]);
      sim.settle(20);
      expect(voters(sim.view.group(1))).toEqual(['n1', 'n2', 'n4']);
    },
  );

  it('does not advise starting a running node whose replica is corrupt', () => {
    const sim = clusterOf(five, []);
    const { members, ...group } = simGroup(1, ['n1', 'n2', 'n3']);
    const damaged = ['n2', 'n3'];
    sim.putGroup({
      ...group,
      members: members.map((each) => ({ ...each, damaged: damaged.includes(each.node) })),
    });
    expect(sim.decide()).toEqual([]);
    expect(sim.workLists.waiting.get(1)).toContain(
      '1 of 3 replicas respond and 2 are needed, so the group cannot be changed: the replicas on n2 and n3 are corrupt',
    );
    sim.putNode(simNode('n2', { health: 'disconnected' }));
    sim.decide();
    expect(sim.workLists.waiting.get(1)).toContain('start n2; the replica on n3 is corrupt');
  });

  it('says why it can do nothing when there is no other node', () => {
    const sim = clusterOf(five.slice(0, 3), crowd(1, ['n1', 'n2', 'n3']));
    sim.putNode(simNode('n3', { health: 'down' }));
    expect(sim.decide()).toEqual([]);
    expect(sim.workLists.waiting.get(1)).toContain('add a node, or start n3 again');
  });

  it('recreates a corrupt replica in place if there is no other node', () => {
    const group = simGroup(1, ['n1', 'n2', 'n3']);
    const members = group.members.map((member) => ({ ...member, damaged: member.node === 'n2' }));
    const sim = clusterOf(five.slice(0, 3), [{ ...group, members }]);
    expect(sim.decide()).toMatchObject([
      {
        kind: 'repair',
        steps: [
          { kind: 'joint', add: '', remove: 'n2' },
          { kind: 'addLearner', node: 'n2' },
          { kind: 'catchUp', node: 'n2' },
          { kind: 'joint', add: 'n2', remove: '' },
        ],
      },
    ]);
    sim.settle(10);
    expect(sim.view.group(1)?.members.some(({ damaged }) => damaged)).toBe(false);
  });

  it('reuses or removes a learner that a finished operator left behind', () => {
    const group = simGroup(1, ['n1', 'n2', 'n3']);
    const learner = simMember('n4', 9, { learner: true, caughtUp: false });
    const left = { ...group, members: [...group.members, learner], placementLearners: ['n4'] };
    const sim = clusterOf(five, [left]);
    expect(sim.decide()).toMatchObject([{ steps: [{ kind: 'remove', node: 'n4' }] }]);
    const other = clusterOf(five, [left]);
    other.putNode(simNode('n1', { health: 'down' }));
    expect(other.decide()).toMatchObject([
      {
        steps: [
          { kind: 'catchUp', node: 'n4' },
          { kind: 'joint', add: 'n4', remove: 'n1' },
        ],
      },
    ]);
  });

  it('leaves an administrator’s learners alone', () => {
    const group = simGroup(1, ['n1', 'n2', 'n3']);
    const learner = simMember('n4', 9, { learner: true, caughtUp: true });
    const sim = clusterOf(five, [{ ...group, members: [...group.members, learner] }]);
    expect(sim.decide()).toEqual([]);
  });

  it('removes any learner on a removed node', () => {
    const group = simGroup(1, ['n1', 'n2', 'n3']);
    const learner = simMember('n4', 9, { learner: true, caughtUp: false });
    const sim = clusterOf(five, [{ ...group, members: [...group.members, learner] }]);
    sim.putNode(simNode('n4', { state: 'removed' }));
    expect(sim.decide()).toMatchObject([{ kind: 'repair', steps: [{ kind: 'remove', node: 'n4' }] }]);
  });

  it('points out an administrator’s learner that occupies the only possible target', () => {
    const group = simGroup(1, ['n1', 'n2', 'n3']);
    const learner = simMember('n4', 9, { learner: true, caughtUp: true });
    const nodes = ['n2', 'n3', 'n4'].map((name) => simNode(name));
    const sim = clusterOf(
      [simNode('n1', { state: 'decommissioning' }), ...nodes],
      [{ ...group, members: [...group.members, learner] }],
    );
    expect(sim.decide()).toEqual([]);
    expect(sim.workLists.waiting.get(1)).toBe(
      'n1 is being decommissioned, and no other node can take a replica: add a node, or free n4, which hosts a learner (railkv group remove-replica 1 --node n4)',
    );
  });

  it('does nothing for a group without a majority, and lists the nodes to start', () => {
    const sim = clusterOf(five, crowd(1, ['n1', 'n2', 'n3']));
    sim.putNode(simNode('n3', { health: 'down' }));
    sim.putNode(simNode('n2', { health: 'disconnected' }));
    expect(sim.decide()).toEqual([]);
    expect(sim.workLists.waiting.get(1)).toContain('start n2 and n3');
  });

  it('replaces lost replicas one by one under a leader with an ack quorum of one, which commits alone', () => {
    const sim = clusterOf(five, [simGroup(1, ['n1', 'n2', 'n3'], { ackQuorum: 1 })]);
    sim.putNode(simNode('n2', { health: 'down' }));
    sim.putNode(simNode('n3', { health: 'down' }));
    expect(sim.decide()).toMatchObject([{ kind: 'repair' }]);
    sim.settle(10);
    expect(voters(sim.view.group(1)).sort()).toEqual(['n1', 'n4', 'n5']);
    const leaderless = simGroup(1, ['n1', 'n2', 'n3'], { ackQuorum: 1, leader: '' });
    const other = clusterOf(five, [leaderless]);
    other.putNode(simNode('n2', { health: 'down' }));
    other.putNode(simNode('n3', { health: 'down' }));
    expect(other.decide()).toEqual([]);
  });

  it('restores a recovered group’s ack quorum as soon as enough replicas have caught up, then adds the others', () => {
    const sim = clusterOf(five, [simGroup(1, ['n1'], { wanted: 3, ackQuorum: 1, wantedAckQuorum: 2 })]);
    const kinds: string[] = [];
    for (let turn = 0; turn < 4; turn += 1) {
      kinds.push(...sim.decide().map(({ steps }) => steps.map(({ kind }) => kind).join(' ')));
      sim.finish(1);
    }
    expect(kinds).toEqual(['addLearner catchUp joint', 'setAckQuorum', 'addLearner catchUp joint']);
    expect(sim.view.group(1)).toMatchObject({ ackQuorum: 2 });
    expect(voters(sim.view.group(1))).toHaveLength(3);
  });

  it('does not raise the ack quorum of a recovered group while replicas lag or there is no leader', () => {
    const group = simGroup(1, ['n1', 'n2', 'n3'], { ackQuorum: 1, wantedAckQuorum: 3 });
    const lagging = group.members.map((member) => ({ ...member, caughtUp: member.node !== 'n3' }));
    expect(clusterOf(five, [{ ...group, members: lagging }]).decide()).toEqual([]);
    expect(clusterOf(five, [{ ...group, leader: '' }]).decide()).toEqual([]);
    expect(clusterOf(five, [group]).decide()).toMatchObject([
      { kind: 'repair', steps: [{ kind: 'setAckQuorum', ackQuorum: 3 }] },
    ]);
  });

  it('removes a surplus voter, preferring a lost one', () => {
    const sim = clusterOf(five, [simGroup(1, ['n1', 'n2', 'n3', 'n4'], { wanted: 3, ackQuorum: 2 })]);
    sim.putNode(simNode('n2', { health: 'down' }));
    expect(sim.decide()).toMatchObject([{ steps: [{ kind: 'joint', add: '', remove: 'n2' }] }]);
  });

  it('removes one of two replicas of group 0, because its ack quorum follows its voters', () => {
    const sim = clusterOf(
      [simNode('n1', { state: 'decommissioning' }), simNode('n2')],
      [simGroup(0, ['n2', 'n1'], { wanted: 1 }), simGroup(1, ['n2', 'n1'], { wanted: 1 })],
    );
    expect(sim.decide()).toMatchObject([{ group: 0, steps: [{ kind: 'joint', add: '', remove: 'n1' }] }]);
    expect(sim.workLists.waiting.get(1)).toContain('set-ack-quorum 1 1 first');
  });

  it('asks for no command if a lower ack quorum is already wanted', () => {
    const group = simGroup(1, ['n1', 'n2'], { wanted: 1, ackQuorum: 2, wantedAckQuorum: 1 });
    const { view, settings } = clusterOf(five, [group]);
    const { verdict, text } = checkRepair(view, group, settings);
    expect(verdict).toBe('waits');
    expect(text).not.toContain('railkv');
  });
});
