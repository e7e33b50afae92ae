/**
 * Scenarios for the scheduler's benchmark and its short test: unbalanced clusters, each with a lower bound on the moves needed to
 * balance it. Every group is healthy, and the placement operations started in a round complete before the next round.
 */

import { seededRandom, type TestRandom } from '../../env/seeded-random.js';
import { compareText } from '../../env/sorted.js';
import { tolerated } from '../driver/could-move.js';
import { ROUND, type RoundLimits } from '../driver/round.js';
import { DEFAULT_SETTINGS } from '../placement-settings.js';
import { SimCluster, simGroup, simNode } from './sim-cluster.js';

export interface Scenario {
  readonly name: string;
  readonly sim: SimCluster;
  /** A lower bound on the number of replica moves that any scheduler needs to balance this cluster. */
  readonly leastMoves: number;
  readonly leastTransfers: number;
}

export interface Outcome {
  readonly rounds: number;
  readonly moves: number;
  readonly leastMoves: number;
  readonly transfers: number;
  readonly leastTransfers: number;
  readonly spread: number;
  readonly leaderSpread: number;
  /** The number of replicas that share a zone with another replica of their group. */
  readonly crowded: number;
}

const COPIES = 3;
const ZONES = ['a', 'b', 'c', 'd'];
const nameOf = (at: number): string => `n${String(at).padStart(4, '0')}`;

/**
 * Builds a balanced cluster, so that the scenario's own change is the only imbalance. Groups are spread over the nodes of each
 * zone in a varying order, so that any two nodes in different zones share some groups. Each group is led by the node with the
 * fewest leaders.
 */
function clusterOf(nodes: number, groups: number, zones: readonly string[]): SimCluster {
  const sim = new SimCluster();
  sim.settings = {
    ...DEFAULT_SETTINGS,
    operatorsMax: 1_024,
    arrivingMax: 16,
    leavingMax: 64,
    transfersMax: 64,
  };
  const byZone = zones.map(() => [] as string[]);
  for (let at = 0; at < nodes; at += 1) {
    sim.putNode(simNode(nameOf(at), { zone: zones[at % zones.length] ?? '' }));
    byZone[at % zones.length]?.push(nameOf(at));
  }
  const random = seededRandom(nodes);
  const left = zones.map(() => [] as string[]);
  const take = (zone: number, taken: readonly string[]): string => {
    const names = left[zone] ?? [];
    if (names.every((name) => taken.includes(name))) names.push(...shuffled(byZone[zone] ?? [], random));
    const at = names.findIndex((name) => !taken.includes(name));
    return names.splice(at, 1)[0] ?? '';
  };
  for (let group = 1; group <= groups; group += 1) {
    const chosen: string[] = [];
    for (let at = 0; at < COPIES; at += 1)
      chosen.push(take(zones.length === 1 ? 0 : (group + at) % zones.length, chosen));
    const led = (node: string): number => sim.view.node(node)?.leads.size ?? 0;
    sim.putGroup(
      simGroup(
        group,
        chosen.sort((a, b) => led(a) - led(b) || compareText(a, b)),
      ),
    );
  }
  return sim;
}

const shuffled = (names: readonly string[], random: TestRandom): string[] =>
  names
    .map((name) => ({ name, at: random.next() }))
    .sort((a, b) => a.at - b.at)
    .map(({ name }) => name);

export function fewNodesJoin(from: number, to: number, groups: number): Scenario {
  const sim = clusterOf(from, groups, ['']);
  for (let at = from; at < to; at += 1) sim.putNode(simNode(nameOf(at)));
  return {
    name: `${from} nodes become ${to}, ${groups} groups`,
    sim,
    leastMoves: leastMoves(sim),
    leastTransfers: leastTransfers(sim),
  };
}

export function manyNodesJoin(from: number, more: number, groups: number): Scenario {
  const sim = clusterOf(from, groups, ZONES);
  for (let at = from; at < from + more; at += 1)
    sim.putNode(simNode(nameOf(at), { zone: ZONES[at % ZONES.length] ?? '' }));
  return {
    name: `${more} nodes join ${from}, ${groups} groups`,
    sim,
    leastMoves: leastMoves(sim),
    leastTransfers: leastTransfers(sim),
  };
}

export function zoneIsLost(nodes: number, groups: number): Scenario {
  const sim = clusterOf(nodes, groups, ZONES);
  const lost = sim.view.nodes().filter(({ node }) => node.zone === 'a');
  for (const { node } of lost) sim.putNode({ ...node, health: 'down' });
  for (const group of sim.view.groups()) {
    const sound = group.members.find(({ node }) => sim.view.node(node)?.node.health === 'up')?.node ?? '';
    sim.putGroup({ ...group, leader: sound });
  }
  const leastMoves = lost.reduce((sum, { carried }) => sum + carried.size, 0);
  return {
    name: `a zone of ${lost.length} of ${nodes} nodes is lost, ${groups} groups`,
    sim,
    leastMoves,
    leastTransfers: leastTransfers(sim),
  };
}

export function nodesAreEmptied(nodes: number, emptied: number, groups: number): Scenario {
  const sim = clusterOf(nodes, groups, ZONES);
  const going = sim.view.nodes().slice(0, emptied);
  for (const { node } of going) sim.putNode({ ...node, state: 'decommissioning' });
  const leastMoves = going.reduce((sum, { carried }) => sum + carried.size, 0);
  return {
    name: `${emptied} of ${nodes} nodes are emptied, ${groups} groups`,
    sim,
    leastMoves,
    leastTransfers: leastTransfers(sim),
  };
}

/** This bound ignores zones, so it may be lower than what is achievable. */
const leastMoves = (sim: SimCluster): number =>
  fewest(
    sim.view.nodes().map(({ copies }) => copies.size),
    sim.settings.balancePercent,
  );

/**
 * Returns a lower bound on the leadership transfers. A node that is being decommissioned must transfer all its leaderships.
 * Replacing the leader on a failed node does not count as a transfer.
 */
function leastTransfers(sim: SimCluster): number {
  const able = sim.view.nodes().filter(({ node }) => node.state === 'active' && node.health === 'up');
  const emptied = sim.view.nodes().filter(({ node }) => node.state === 'decommissioning');
  return fewest(
    able.map(({ led }) => led.size),
    sim.settings.balancePercent,
    emptied.reduce((sum, { led }) => sum + led.size, 0),
  );
}

/**
 * Returns a lower bound on the moves needed to bring all `counts` within the balance tolerance of each other. Nodes above the
 * tolerated range must lose their excess, and nodes below it must gain their deficit.
 * @param homeless the number of leaders on nodes that are being emptied, which must move to the nodes in `counts` in any case
 */
function fewest(counts: readonly number[], percent: number, homeless = 0): number {
  const highest = Math.max(...counts) + homeless;
  let least = Number.POSITIVE_INFINITY;
  for (let high = 1; high <= highest; high += 1) {
    const low = high - tolerated(high, percent);
    const above = counts.reduce((sum, count) => sum + Math.max(0, count - high), 0);
    const below = counts.reduce((sum, count) => sum + Math.max(0, low - count), 0);
    least = Math.min(least, Math.max(above + homeless, below));
  }
  return least;
}

/**
 * Runs scheduling rounds until the cluster is stable.
 * @param timed Wraps each round, so that a benchmark can measure its time.
 */
export function bringToRest(
  { sim, leastMoves, leastTransfers }: Scenario,
  limits: RoundLimits = ROUND,
  timed: (round: () => void) => void = (round) => round(),
): Outcome {
  let rounds = 0;
  for (let resting = false; !resting;) {
    let decided = 0;
    timed(() => {
      decided = sim.decide(limits).length;
    });
    rounds += 1;
    resting = decided === 0 && sim.running.size === 0 && sim.workLists.dirty.size === 0;
    for (const group of [...sim.running.keys()]) sim.finish(group);
  }
  const able = sim.view
    .nodes()
    .filter(({ node }) => node.state === 'active' && node.health === 'up')
    .sort((a, b) => compareText(a.node.node, b.node.node));
  const spreadOf = (counts: readonly number[]): number => Math.max(...counts) - Math.min(...counts);
  let crowded = 0;
  for (const group of sim.view.groups()) {
    const zones = group.members.map(({ node }) => sim.view.node(node)?.node.zone ?? '');
    crowded += zones.length - new Set(zones).size;
  }
  return {
    rounds,
    moves: sim.moves,
    leastMoves,
    transfers: sim.transfers,
    leastTransfers,
    spread: spreadOf(able.map(({ copies }) => copies.size)),
    leaderSpread: spreadOf(able.map(({ leads }) => leads.size)),
    crowded,
  };
}
