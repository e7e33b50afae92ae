/**
 * Explains the placement of a group to an administrator: its desired state, the verdict of each checker, the nodes that could
 * take a replica, and what the group is waiting for. All functions are pure.
 */

import type { pb } from '../../proto/index.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { GroupId } from '../../raft/ids.js';
import { groupToWire } from '../descriptor.js';
import { runningRequest } from '../intent.js';
import { operatorToWire, planToWire } from '../operator.js';
import { allVerdicts } from './check-group.js';
import { takesFromLeaderZone } from './check-leader-zone.js';
import { tolerated } from './could-move.js';
import { checkSplit } from './hot-split.js';
import { colocation, sharesZone } from './isolation.js';
import type { PlacementFacts } from './live-view.js';
import type { LatestReports, Readiness } from './reports.js';
import type { WorkLists } from './round.js';
import type { NodeEntry, SchedulerView, ViewGroup } from './scheduler-view.js';
import { votersOf } from './steps.js';
import { isHealthy, places, tooSmallFor, whyNotNow, whyNoVoter } from './target.js';
import { blocked, describePin, fine, type PlacementVerdict, waits } from './verdict.js';

export interface ExplainParts {
  readonly facts: PlacementFacts;
  readonly cluster: SchedulerView;
  readonly workLists: WorkLists;
  readonly latestReports: Pick<LatestReports, 'group'>;
  readonly readiness: Readiness;
  /** Monotonic time. */
  readonly nowMs: number;
}

const HISTORY = 10;
const VERDICTS = ['', 'fine', 'wants', 'waits', 'blocked'];

/** @returns undefined when there is no such group */
export function explainGroup(
  parts: ExplainParts,
  id: GroupId,
): pb.ExplainGroupResponse.$Properties | undefined {
  const { facts, cluster, readiness } = parts;
  const placed = facts.view.group(id);
  const group = cluster.group(id);
  if (placed === undefined || group === undefined) return undefined;
  const operator = facts.operators.ofGroup(id);
  const ended = facts.operators.history().filter((each) => each.node === '' && each.group === id);
  return {
    group: groupToWire(placed),
    wantedReplicas: runningRequest(placed.intent)?.wanted.voters ?? group.wanted,
    heard: parts.latestReports.group(id) !== undefined,
    checkers: verdicts(parts, group).map(({ checker, outcome }) => ({
      checker,
      verdict: VERDICTS.indexOf(outcome.verdict),
      text: outcome.text,
      plan: outcome.verdict === 'wants' ? planToWire({ ...outcome.proposal, deadlineMs: 0 }) : null,
    })),
    nodes: cluster
      .nodes()
      .filter(({ node }) => node.state !== 'removed')
      .map((entry) => explainNode(parts, group, entry)),
    operator: operator === undefined ? null : operatorToWire(operator),
    history: ended.slice(0, HISTORY).map(operatorToWire),
    hearing: readinessToWire(readiness),
  };
}

export const readinessToWire = ({ enough, heard, groups, waitsFor }: Readiness): pb.Hearing => ({
  enough,
  groupsHeard: heard,
  groups,
  waitsFor,
});

interface CheckerVerdict {
  readonly checker: string;
  readonly outcome: PlacementVerdict;
}

function verdicts(parts: ExplainParts, group: ViewGroup): readonly CheckerVerdict[] {
  const { cluster, facts, workLists, nowMs } = parts;
  const hotSince = workLists.hot.get(group.group);
  const hotForMs = hotSince === undefined ? 0 : nowMs - hotSince;
  const cooling = workLists.cooling.get(group.group);
  const found: CheckerVerdict[] = [];
  if (cooling !== undefined && cooling > nowMs) {
    const left = Math.ceil((cooling - nowMs) / 1_000);
    found.push({
      checker: 'history',
      outcome: waits(`its last operator failed: the next attempt is in ${left} s`),
    });
  }
  found.push(...allVerdicts(cluster, group, facts.settings));
  found.push({ checker: 'balance-replica', outcome: balanceVerdict(parts, group, 'copies') });
  found.push({ checker: 'balance-leader', outcome: balanceVerdict(parts, group, 'leads') });
  found.push({ checker: 'split', outcome: checkSplit(cluster, group, facts.settings, hotForMs) });
  return found;
}

function balanceVerdict(
  { cluster, facts }: ExplainParts,
  group: ViewGroup,
  sum: 'copies' | 'leads',
): PlacementVerdict {
  const [one, several] = sum === 'copies' ? ['replica', 'replicas'] : ['leader', 'leaders'];
  const counted = (count: number): string => `${count} ${count === 1 ? one : several}`;
  if (group.group === PLACEMENT_GROUP) return fine('the placement driver is not moved for balance');
  if (group.pin !== undefined) return fine(describePin(group.pin));
  if (sum === 'copies' && votersOf(group).length === 1)
    return fine('its only replica is not moved for balance');
  const able = cluster.nodes().filter(({ node }) => node.state === 'active' && node.health === 'up');
  const own = able.filter((entry) => entry[sum].has(group.group));
  const [few] = [...able].sort((a, b) => a[sum].size - b[sum].size);
  const [many] = own.sort((a, b) => b[sum].size - a[sum].size);
  if (few === undefined || many === undefined)
    return blocked(`no active, reachable node ${sum === 'copies' ? 'hosts' : 'leads'} it`);
  const most = tolerated(many[sum].size, facts.settings.balancePercent);
  const difference = many[sum].size - few[sum].size;
  if (difference === 0)
    return fine(`no node has fewer ${several} than ${many.node.node}, which has ${many[sum].size}`);
  const text = `${many.node.node} has ${counted(many[sum].size)} and ${few.node.node}, which has fewest, ${few[sum].size}`;
  if (difference <= most) return fine(`${text}: a difference of up to ${most} is tolerated`);
  const targets = able.filter(
    (entry) => sum === 'leads' || (isHealthy(entry) && !cluster.relieved.has(entry.node.node)),
  );
  if (targets.every((to) => many[sum].size - to[sum].size <= most))
    return fine(
      `${text}, but ${isHealthy(few) ? 'its disk was full within the last hour' : whyNotNow(few, facts.settings)}`,
    );
  const couldMove = own.some((from) => targets.some((to) => couldGoTo(cluster, group, from, to, sum, most)));
  if (!couldMove && cluster.inLeaderZone(group, many.node.node))
    return fine(`${text}: the preference for zone ${group.leaderZone} takes priority over balance`);
  if (!couldMove)
    return fine(
      sum === 'copies'
        ? `${text}: moving one of its replicas to a node with fewer would worsen their isolation`
        : `${text}: none of its other voters leads few enough groups to take over`,
    );
  return waits(`${text}: this or another group may be moved to rebalance them`);
}

/**
 * Whether moving the group's replica or leadership from `from` to `to` is possible and would improve the balance of the two
 * nodes.
 */
function couldGoTo(
  cluster: SchedulerView,
  group: ViewGroup,
  from: NodeEntry,
  to: NodeEntry,
  sum: 'copies' | 'leads',
  most: number,
): boolean {
  if (from[sum].size - to[sum].size <= most) return false;
  if (takesFromLeaderZone(cluster, group, from.node.node, to.node.node)) return false;
  const member = group.members.find(({ node }) => node === to.node.node);
  if (sum === 'leads') return member?.learner === false;
  const staying = group.members.filter(({ learner, node }) => !learner && node !== from.node.node);
  const others = places(
    cluster,
    staying.map(({ node }) => node),
  );
  return member === undefined && colocation(to.node, others) <= colocation(from.node, others);
}

function explainNode({ cluster, facts }: ExplainParts, group: ViewGroup, entry: NodeEntry): pb.NodeWord {
  const { node } = entry.node;
  const held = group.members.find((member) => member.node === node);
  const others = places(
    cluster,
    group.members.filter((member) => !member.learner && member.node !== node).map((member) => member.node),
  );
  const sum = colocation(entry.node, others);
  const near =
    sum === 0
      ? ''
      : sharesZone(sum)
        ? 'it shares a zone with another replica'
        : 'it shares a host with another replica';
  const why =
    whyNotNow(entry, facts.settings) ||
    (tooSmallFor(cluster, group).includes(node) ? 'the replica does not fit on its disk' : '');
  if (held !== undefined) {
    const fault = held.learner ? whyNoVoter(cluster, node) : '';
    const role = held.learner ? 'a learner (does not vote)' : 'a replica';
    const text = [role, fault && `it is not promoted while ${fault}`, near].filter(Boolean).join('; ');
    return {
      nodeId: node,
      member: true,
      couldTake: false,
      text: group.leader === node ? `${text}; it leads` : text,
    };
  }
  const text = why || near || `it has ${entry.copies.size} replicas`;
  return { nodeId: node, member: false, couldTake: why === '', text };
}
