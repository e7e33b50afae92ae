import { describe, expect, it } from 'vitest';
import { DEFAULT_SETTINGS } from '../placement-settings.js';
import { DrivenCluster } from '../testing/driven-cluster.js';
import { apply, bootstrapped, line } from '../testing/machine.js';
import { SimCluster, simGroup, simNode } from '../testing/sim-cluster.js';
import { explainGroup } from './explain-group.js';
import { placedNodeStatuses } from './node-status.js';
import { quorumImpact } from './quorum-impact.js';

function simOf(names: readonly string[], zones: (name: string) => string = () => ''): SimCluster {
  const sim = new SimCluster();
  for (const name of names) sim.putNode(simNode(name, { zone: zones(name) }));
  return sim;
}

describe('the quorum impact of removing a node', () => {
  it('says that a drained node of three can be stopped without stopping sales', () => {
    const sim = simOf(['n1', 'n2', 'n3']);
    sim.putGroup(simGroup(1, ['n1', 'n2', 'n3']));
    sim.putGroup(simGroup(2, ['n2', 'n1', 'n3']));
    const sums = quorumImpact(sim.view, DEFAULT_SETTINGS, 'n1', 'drained');
    expect(sums).toMatchObject({ leaders: 1, copies: 2, blocked: 0 });
    expect(sums.text).toEqual([
      'n1 leads 1 group: each has another replica that can lead',
      'while it is stopped, all 2 groups that it hosts continue selling',
    ]);
    expect(sums.groups?.[0]).toMatchObject({ voters: 3, votersAlive: 2, needed: 2, goesOn: true });
  });

  it('puts first what would stop, and counts an ack quorum above the majority', () => {
    const sim = simOf(['n1', 'n2', 'n3']);
    sim.putGroup(simGroup(1, ['n1', 'n2', 'n3']));
    sim.putGroup(simGroup(2, ['n1', 'n2', 'n3'], { ackQuorum: 3 }));
    const sums = quorumImpact(sim.view, DEFAULT_SETTINGS, 'n1', 'drained');
    expect(sums.groups?.[0]).toMatchObject({ group: 2, needed: 3, votersAlive: 2, goesOn: false });
    expect(sums.text?.[1]).toContain('1 of the 2 groups that it hosts cannot sell');
  });

  it('says when sales can continue but no leader could be elected', () => {
    const sim = simOf(['n1', 'n2', 'n3', 'n4', 'n5']);
    sim.putGroup(simGroup(1, ['n1', 'n2', 'n3', 'n4', 'n5'], { ackQuorum: 2 }));
    const sums = quorumImpact(sim.view, DEFAULT_SETTINGS, 'n5', 'drained');
    expect(sums.groups?.[0]?.text).not.toContain('elected');
    sim.putNode(simNode('n4', { health: 'disconnected' }));
    const worse = quorumImpact(sim.view, DEFAULT_SETTINGS, 'n5', 'drained');
    expect(worse.groups?.[0]).toMatchObject({ votersAlive: 3, goesOn: true });
    expect(worse.groups?.[0]?.text).toContain('no leader can be elected (that needs 4 voters)');
  });

  it('needs only the ack quorum for sales to continue, unless a leader has to be elected', () => {
    const sim = simOf(['n1', 'n2', 'n3']);
    sim.putGroup(simGroup(1, ['n1', 'n2', 'n3'], { ackQuorum: 1 }));
    sim.putNode(simNode('n3', { health: 'disconnected' }));
    const without = (node: string) => quorumImpact(sim.view, DEFAULT_SETTINGS, node, 'drained').groups?.[0];
    expect(without('n2')).toMatchObject({ votersAlive: 1, needed: 1, goesOn: true });
    expect(without('n1')).toMatchObject({ votersAlive: 1, needed: 1, goesOn: false });
    expect(without('n1')?.text).toContain('because no leader can be elected');
  });

  it('expects fewer replicas of group 0 if fewer nodes remain', () => {
    const names = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const sim = simOf(names);
    sim.putGroup(simGroup(0, names));
    sim.putGroup(simGroup(1, ['n1', 'n2', 'n3']));
    const sums = quorumImpact(sim.view, DEFAULT_SETTINGS, 'n2', 'decommissioned');
    expect(sums).toMatchObject({ copies: 2, blocked: 0 });
    expect(sums.groups).toMatchObject([
      { group: 1, targetNodeId: 'n4', wantedAfter: 0 },
      { group: 0, targetNodeId: '', wantedAfter: 3 },
    ]);
    expect(sums.groups?.[1]?.text).toContain('it continues with 3 replicas on the remaining nodes');
    sim.putNode(simNode('n6'));
    const more = quorumImpact(sim.view, DEFAULT_SETTINGS, 'n2', 'decommissioned');
    expect(more.groups).toMatchObject([{ group: 1 }, { group: 0, targetNodeId: 'n6', wantedAfter: 0 }]);
  });

  it('counts the replicas of a decommissioned node that no other node can take', () => {
    const sim = simOf(['n1', 'n2', 'n3']);
    sim.putGroup(simGroup(1, ['n1', 'n2', 'n3']));
    const sums = quorumImpact(sim.view, DEFAULT_SETTINGS, 'n1', 'decommissioned');
    expect(sums).toMatchObject({ copies: 1, blocked: 1 });
    expect(sums.text?.[0]).toContain('nowhere to go: add a node');
    sim.putNode(simNode('n4', { health: 'disconnected' }));
    expect(quorumImpact(sim.view, DEFAULT_SETTINGS, 'n1', 'decommissioned').text?.[0]).toBe(
      'n1 has 1 replica: 1 of them must wait (n4 would be the best place: it has not reported recently)',
    );
    sim.putNode(simNode('n4'));
    const better = quorumImpact(sim.view, DEFAULT_SETTINGS, 'n1', 'decommissioned');
    expect(better).toMatchObject({ blocked: 0, groups: [{ targetNodeId: 'n4' }] });
  });
});

describe('explaining a group', () => {
  function startDriven(): DrivenCluster {
    const machine = bootstrapped();
    apply(machine, { registerLines: { lines: [line('a')] } });
    const driven = new DrivenCluster(machine);
    driven.run(20);
    return driven;
  }
  function explain(driven: DrivenCluster, group: number) {
    const { cluster, workLists } = driven.driver;
    if (cluster === undefined || workLists === undefined) throw new Error('the driver rests');
    return explainGroup(
      {
        facts: driven.machine,
        cluster,
        workLists,
        latestReports: driven,
        readiness: driven.driver.readiness(driven.nowMs),
        nowMs: driven.nowMs,
      },
      group,
    );
  }

  it('returns every checker’s verdict, each node’s suitability and the running operator', () => {
    const driven = startDriven();
    const said = explain(driven, 2);
    expect(said?.checkers?.map(({ checker }) => checker)).toEqual([
      'joint',
      'ack-quorum',
      'repair',
      'drain',
      'space',
      'isolation',
      'leader-zone',
      'balance-replica',
      'balance-leader',
      'split',
    ]);
    expect(said?.checkers?.slice(0, 5).map(({ verdict }) => verdict)).toEqual([1, 1, 1, 1, 1]);
    expect(said).toMatchObject({ wantedReplicas: 3, heard: true, hearing: { enough: true } });
    expect(said?.nodes).toHaveLength(4);
    expect(explain(driven, 99)).toBeUndefined();
  });

  it('gets the reason when three zones are wanted and two have nodes', () => {
    const driven = startDriven();
    driven.apply({ setNodeLabels: { nodeId: 'n3', labels: { zone: 'a' } } });
    driven.run(5);
    const outcome = explain(driven, 2)?.checkers?.find(({ checker }) => checker === 'isolation');
    expect(outcome).toMatchObject({
      verdict: 4,
      text: '3 replicas are wanted in different zones, and only 2 zones have nodes: add a node with another zone label',
    });
  });

  it('does not wait for rebalancing that zones prevent, and uses the singular for one leader', () => {
    const machine = bootstrapped();
    apply(machine, { setNodeLabels: { nodeId: 'n4', labels: { zone: 'b' } } });
    for (let at = 0; at < 8; at += 1) apply(machine, { registerLines: { lines: [line(`l${at}`)] } });
    const driven = new DrivenCluster(machine);
    driven.run(120);
    expect(machine.operators.size).toBe(0);
    const copies = (node: string): number => machine.view.groupsOn(node).length;
    expect(copies('n1') - copies('n4')).toBeGreaterThan(3);
    const said = machine.view
      .groups()
      .flatMap(({ group }) => explain(driven, group)?.checkers ?? [])
      .filter(({ checker }) => checker?.startsWith('balance'));
    expect(said.filter(({ verdict }) => verdict !== 1)).toEqual([]);
    const texts = said.map(({ text }) => text ?? '');
    expect(texts.filter((text) => text.includes('would worsen their isolation'))).not.toEqual([]);
    expect(texts.filter((text) => / 1 (leaders|replicas)\b/.test(text))).toEqual([]);
  });

  it('gets the reason when a replica is lost and no other node can take one', () => {
    const driven = startDriven();
    driven.silent.add('n4');
    driven.silent.add('n1');
    driven.run(40 * 60);
    const outcome = explain(driven, 0)?.checkers?.find(({ checker }) => checker === 'repair');
    expect(outcome).toMatchObject({ verdict: 4 });
    expect(outcome?.text).toContain('add a node, or start n1 again');
  });

  it('shows each node’s replicas and why it gets no new ones', () => {
    const driven = startDriven();
    driven.silent.add('n4');
    driven.run(60);
    const { cluster } = driven.driver;
    if (cluster === undefined) throw new Error('the driver rests');
    const times = { nowMs: driven.nowMs, sinceMs: 0, wallMs: driven.wallMs };
    const nodes = placedNodeStatuses({ facts: driven.machine, cluster, latestReports: driven, times }, false);
    expect(nodes).toHaveLength(4);
    expect(nodes[3]).toMatchObject({ node: { nodeId: 'n4', health: 1 }, leaders: 0 });
    expect(nodes[3]?.notes?.[0]).toContain('it has not reported recently');
    expect(nodes[3]?.silentMs).toBeGreaterThan(50_000);
  });
});
