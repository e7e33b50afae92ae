/**
 * Predicts how draining or decommissioning a node affects the quorums of its groups, and describes the result for the
 * administrator before the change is made. All functions are pure.
 */

import { compareText } from '../../env/sorted.js';
import type { pb } from '../../proto/index.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { faultRowsOf, sellsAsLeader } from '../../rules/cluster/node-faults.js';
import {
  type ClusterFacts,
  type GroupFacts,
  sellsNow,
  sellsWithout,
} from '../../rules/cluster/selling-quorum.js';
import { placementReplicaCount, stays } from '../placement-replicas.js';
import type { PlacementSettings } from '../placement-settings.js';
import { electionQuorum, isLive } from '../replica-ranking.js';
import type { NodeEntry, SchedulerView, ViewGroup, ViewMember } from './scheduler-view.js';
import { leads, memberRank, successor, votersOf } from './steps.js';
import { chooseVoter, type Target } from './target.js';
import { listed } from './verdict.js';

const GROUPS_MAX = 32;

/** @param going `drained` moves the node's leaders so that it can be stopped. `decommissioned` moves its replicas and removes it. */
export function quorumImpact(
  cluster: SchedulerView,
  settings: PlacementSettings,
  node: string,
  going: 'drained' | 'decommissioned',
): pb.QuorumArithmetic.$Properties {
  const entry = cluster.node(node);
  if (entry === undefined) return {};
  const sums = groupImpacts(cluster, settings, node, going);
  const led = sums.filter(({ group }) => entry.leads.has(group) || entry.led.has(group));
  const moving = going === 'drained' ? led : sums;
  const blocked = moving.filter(isBlocked);
  const stopping = sums.filter(({ goesOn }) => !goesOn);
  return {
    leaders: led.length,
    copies: entry.carried.size,
    blocked: blocked.length,
    groups: sums.slice(0, GROUPS_MAX),
    outage: going === 'drained' ? describeOutage(cluster, node, stopping) : '',
    text:
      going === 'drained'
        ? describeDrain(entry, led.length, blocked, stopping)
        : describeDecommission(entry, describeTargets(cluster, settings, node, blocked)),
  };
}

export interface GroupImpact extends pb.GroupArithmetic {
  readonly group: number;
  readonly votersAlive: number;
  readonly needed: number;
  readonly goesOn: boolean;
  /** The node that would take over the leadership or the replica, or '' if there is none. */
  readonly targetNodeId: string;
  /** The group's reduced number of replicas if the node's replica is removed without a replacement, or 0 if the number is unchanged. */
  readonly wantedAfter: number;
}

const isBlocked = ({ targetNodeId, wantedAfter }: GroupImpact): boolean =>
  targetNodeId === '' && wantedAfter === 0;

/**
 * Returns the impact on every group that has a replica on the node. Groups whose leader or replica has no node to move to come
 * first, then groups that would lose their quorum, then the rest. Within each of these sets, groups with the fewest spare voters
 * come first.
 */
export function groupImpacts(
  cluster: SchedulerView,
  settings: PlacementSettings,
  node: string,
  going: 'drained' | 'decommissioned',
): GroupImpact[] {
  const facts = clusterFacts(cluster);
  const sums = [...(cluster.node(node)?.carried ?? [])].flatMap((id) => {
    const group = cluster.group(id);
    return group === undefined ? [] : [sum(cluster, settings, group, node, going, facts)];
  });
  const rank = (each: GroupImpact): number => (isBlocked(each) ? 0 : each.goesOn ? 2 : 1);
  const spare = ({ votersAlive, needed }: GroupImpact): number => votersAlive - needed;
  return sums.sort((a, b) => rank(a) - rank(b) || spare(a) - spare(b) || a.group - b.group);
}

function sum(
  cluster: SchedulerView,
  settings: PlacementSettings,
  group: ViewGroup,
  node: string,
  going: 'drained' | 'decommissioned',
  facts: ClusterFacts,
): GroupImpact {
  const stopped = going === 'drained' ? withDrained(cluster, node) : [node];
  const voters = votersOf(group);
  const counts = (member: ViewMember): boolean =>
    going === 'drained' ? keepsRunning(cluster, member) : isLive(memberRank(cluster, member));
  const alive = voters.filter((member) => member.node !== node && counts(member)).length;
  const needed = group.ackQuorum;
  const election = electionQuorum({ voters: voters.length, ackQuorum: needed });
  const goesOn = sellsWithout(facts, groupFacts(cluster, group), stopped, true);
  const wantedAfter = going === 'decommissioned' ? reducedReplicas(cluster, group, node, voters.length) : 0;
  const targetNodeId =
    going === 'drained'
      ? nextLeader(cluster, group, node)
      : wantedAfter > 0
        ? ''
        : nodeOf(replicaTarget(cluster, settings, group, node));
  const fewer = wantedAfter > 0 ? `; it continues with ${wantedAfter} replicas on the remaining nodes` : '';
  const unfit = goesOn ? '' : ', because too few of them are fit';
  const caveat =
    alive < election
      ? `, ${goesOn ? 'but' : 'because'} no leader can be elected (that needs ${election} voters)`
      : unfit;
  const text = `group ${group.group}: ${alive} of ${voters.length} voters are reachable without ${node}, and a sale needs ${needed}: selling ${goesOn ? 'continues' : 'stops'} while it is unavailable${alive >= needed ? caveat : ''}${fewer}`;
  return {
    group: group.group,
    voters: voters.length,
    votersAlive: alive,
    ackQuorum: group.ackQuorum,
    needed,
    goesOn,
    targetNodeId,
    wantedAfter,
    text,
  };
}

/**
 * Returns how many replicas group 0 will have if it has to shrink because too few nodes remain without `node`. Returns 0 for any
 * other group, and if the node's replica will be moved to another node instead.
 */
function reducedReplicas(cluster: SchedulerView, group: ViewGroup, node: string, voters: number): number {
  if (group.group !== PLACEMENT_GROUP) return 0;
  const staying = cluster.nodes().filter((entry) => entry.node.node !== node && stays(entry.node.state));
  const wanted = placementReplicaCount(group.wanted, staying.length);
  return wanted < voters ? wanted : 0;
}

/** Returns the node that would lead the group instead of `node`. That is the current leader if `node` does not lead. */
function nextLeader(cluster: SchedulerView, group: ViewGroup, node: string): string {
  return leads(group, node) ? (successor(cluster, group, node) ?? '') : group.leader || group.preferred;
}

const nodeOf = (target: Target): string => (target.kind === 'node' ? target.node : '');

function replicaTarget(
  cluster: SchedulerView,
  settings: PlacementSettings,
  group: ViewGroup,
  node: string,
): Target {
  const staying = group.members
    .filter((member) => !member.learner && member.node !== node)
    .map((member) => member.node);
  const target = chooseVoter(cluster, group, staying, { arrivingMax: settings.arrivingMax });
  if (target.kind === 'node') return target;
  // A node that is only busy at the moment can take the replica later.
  return chooseVoter(cluster, group, staying, { arrivingMax: Number.MAX_SAFE_INTEGER });
}

/** A voter on a drained node does not count, because that node may be stopped at any time. */
const keepsRunning = (cluster: SchedulerView, member: ViewMember): boolean =>
  isLive(memberRank(cluster, member)) && cluster.node(member.node)?.node.state !== 'draining';

const withDrained = (cluster: SchedulerView, node: string): string[] => [
  node,
  ...cluster.nodes().flatMap((entry) => (entry.node.state === 'draining' ? [entry.node.node] : [])),
];

function clusterFacts(cluster: SchedulerView): ClusterFacts {
  return {
    running: cluster
      .nodes()
      .flatMap(({ node }) => (node.health === 'up' && node.state !== 'removed' ? [node.node] : [])),
    conditionOf: (node) => cluster.node(node)?.node.condition,
  };
}

function groupFacts(cluster: SchedulerView, group: ViewGroup): GroupFacts {
  const nodesOf = (has: (member: ViewMember) => boolean): string[] =>
    votersOf(group)
      .filter(has)
      .map(({ node }) => node);
  return {
    voters: nodesOf(() => true),
    ackQuorum: group.ackQuorum,
    leader: group.leader || undefined,
    halted: nodesOf((member) => !isLive(memberRank(cluster, member))),
    lagging: nodesOf(({ lagging }) => lagging === true),
  };
}

/** Whether a voter may be working. A node whose reports do not reach group 0 still works with the nodes that reach it. */
function mayWork(cluster: SchedulerView, member: ViewMember): boolean {
  if (isLive(memberRank(cluster, member))) return true;
  const isReached = cluster
    .nodes()
    .some(
      ({ node }) =>
        node.node !== member.node &&
        node.health === 'up' &&
        node.condition?.unreachable.includes(member.node) === false,
    );
  return isReached && !member.damaged;
}

/** Says why a voter cannot take the place of a node that is stopped. Returns undefined if it can. */
function whyNoSpare(cluster: SchedulerView, member: ViewMember): string | undefined {
  const { condition, state } = cluster.node(member.node)?.node ?? {};
  const fault = faultRowsOf(condition).find((row) => !sellsAsLeader(row));
  if (fault?.votes === false) return fault.phrase;
  if (!isLive(memberRank(cluster, member))) return 'is unavailable';
  if (state === 'draining') return 'is drained';
  if (fault !== undefined) return fault.phrase;
  if (member.lagging) return 'has not caught up';
  const [missed] = condition?.unreachable.filter((peer) => cluster.node(peer)?.node.health === 'up') ?? [];
  return missed === undefined ? undefined : `cannot reach ${missed}`;
}

/** Says which groups need the node in order to sell, and why. Returns '' if none does. */
function describeOutage(cluster: SchedulerView, node: string, stopping: readonly GroupImpact[]): string {
  const facts = clusterFacts(cluster);
  // Even a node without a replica helps to outvote a wrong clock.
  const losesItsClock = (group: ViewGroup): boolean =>
    !group.members.some((member) => member.node === node) &&
    sellsNow(facts, groupFacts(cluster, group)) &&
    !sellsWithout(facts, groupFacts(cluster, group), [node]);
  const clocksDiffer = facts.running.some((each) => facts.conditionOf(each)?.clockDiffers.length);
  const needing = [
    ...stopping
      .flatMap(({ group }) => cluster.group(group) ?? [])
      .filter((group) => votersOf(group).some((member) => member.node === node && mayWork(cluster, member))),
    ...(clocksDiffer ? [...cluster.groups()].filter(losesItsClock) : []),
  ];
  const [first] = needing;
  if (first === undefined) return '';
  const states = new Map<string, string>();
  for (const member of needing.flatMap(votersOf)) {
    const state = member.node === node ? undefined : whyNoSpare(cluster, member);
    if (state !== undefined) states.set(member.node, state);
  }
  const why =
    states.size > 0
      ? listed([...states].map(([name, state]) => `${name} ${state}`).sort(compareText))
      : `group ${first.group} has ${votersOf(first).length === 1 ? 'no other voter' : `an ack quorum of ${first.ackQuorum}`}`;
  return `stopping ${node} would stop ${needing.length === 1 ? `group ${first.group}` : `${needing.length} groups`}, because ${why}`;
}

function describeDrain(
  { node, carried }: NodeEntry,
  led: number,
  blocked: readonly GroupImpact[],
  stopping: readonly GroupImpact[],
): string[] {
  const text = [
    led === 0
      ? `${node.node} leads nothing`
      : `${node.node} leads ${led} ${led === 1 ? 'group' : 'groups'}: ${blocked.length === 0 ? 'each has another replica that can lead' : `${blocked.length} of them have no other replica that can lead now`}`,
  ];
  if (carried.size > 0)
    text.push(
      stopping.length === 0
        ? `while it is stopped, all ${carried.size} groups that it hosts continue selling`
        : `while it is stopped, ${stopping.length} of the ${carried.size} groups that it hosts cannot sell, because too few of their other replicas are reachable and fit`,
    );
  return text;
}

/** Asks for another node only if none is eligible, because a node that has just joined may not have reported yet. */
function describeTargets(
  cluster: SchedulerView,
  settings: PlacementSettings,
  node: string,
  blocked: readonly GroupImpact[],
): string {
  const obstacles = blocked
    .flatMap(({ group }) => cluster.group(group) ?? [])
    .map((group) => replicaTarget(cluster, settings, group, node))
    .filter((target) => target.kind === 'none');
  const [first] = obstacles;
  if (first === undefined) return 'each has somewhere to go';
  return obstacles.some(({ cause }) => cause === 'missing')
    ? `${blocked.length} of them have nowhere to go: add a node`
    : `${blocked.length} of them must wait (${first.why})`;
}

function describeDecommission({ node, carried }: NodeEntry, targets: string): string[] {
  if (carried.size === 0) return [`${node.node} has no replicas: it is removed immediately`];
  return [
    `${node.node} has ${carried.size} ${carried.size === 1 ? 'replica' : 'replicas'}: ${targets}`,
    'once they have moved, the node is removed permanently and its id cannot be reused',
  ];
}
