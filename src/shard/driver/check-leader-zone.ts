/**
 * The checker that brings a group's leader into its preferred zone, after moving a replica there if the zone has none.
 *
 * It checks the preferred leader, not the current one. Nodes return a leadership to the preferred leader by themselves, and back
 * off if that node is slow or gives the leadership up again, which the placement driver cannot see.
 */

import { compareText } from '../../env/sorted.js';
import type { PlacementSettings } from '../placement-settings.js';
import { colocation } from './isolation.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import { couldElect, couldLead, leads, relocation, successor } from './steps.js';
import { chooseTarget, places } from './target.js';
import { blocked, describePin, fine, type PlacementVerdict, queued, waits, wants } from './verdict.js';

export function checkLeaderZone(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): PlacementVerdict {
  const { leaderZone, preferred, leader } = group;
  if (leaderZone === '') return fine('no zone is preferred for its leader');
  const why = `zone ${leaderZone} is preferred for its leader`;
  const isInside = (node: string): boolean => cluster.inLeaderZone(group, node);
  const inside = votersOf(group).filter(isInside);
  if (inside.length === 0) return moveReplicaIn(cluster, group, settings, why);
  const node = cluster.node(preferred)?.node;
  const couldLeadInside = inside.some((each) => couldLead(cluster, group, each));
  const cannotLead = blocked(`${why}, but ${inside.join(', ')} cannot lead now: see railkv node list`);
  if (inside.includes(preferred) && node?.health === 'up' && !node.lowOnDisk)
    return fine(`${why}, and ${preferred} ${leader === preferred ? 'leads' : 'takes over once it is ready'}`);
  if (leader === '' || !couldElect(cluster, group))
    return couldLeadInside ? waits(`${why}, but too few of its voters respond`) : cannotLead;
  const best = successor(cluster, group, preferred);
  // A node that is low on disk stops being the preferred leader in any case, because it gives up every leadership that it gets.
  if (best === undefined || !(isInside(best) || node?.lowOnDisk === true)) return cannotLead;
  const next = isInside(leader) === isInside(best) && couldLead(cluster, group, leader) ? leader : best;
  const busy = [leader, next].find((each) => (cluster.node(each)?.transfers ?? 0) >= settings.transfersMax);
  if (busy !== undefined) return waits(`${busy} has reached the limit of concurrent leader transfers`);
  const reason = isInside(next) ? why : `${preferred} is low on disk`;
  return wants(
    'balance-leader',
    group,
    [{ kind: 'transferLeader', node: next }],
    `${reason}: ${next} takes over`,
  );
}

/** Whether moving the replica on `from` would take the leader, or the last voter, out of the preferred zone. */
export function takesFromLeaderZone(
  cluster: SchedulerView,
  group: ViewGroup,
  from: string,
  to: string,
): boolean {
  if (!cluster.leavesLeaderZone(group, from, to)) return false;
  return (
    leads(group, from) || !votersOf(group).some((node) => node !== from && cluster.inLeaderZone(group, node))
  );
}

const votersOf = ({ members }: ViewGroup): string[] =>
  members.filter(({ learner }) => !learner).map(({ node }) => node);

/** Moves the follower on the fullest node. The move must not worsen isolation, because the isolation checker would undo it. */
function moveReplicaIn(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
  why: string,
): PlacementVerdict {
  const load = (node: string): number => (leads(group, node) ? 0 : (cluster.node(node)?.copies.size ?? 0));
  const [from = '', ...staying] = votersOf(group).sort((a, b) => load(b) - load(a) || compareText(a, b));
  const excluded = cluster
    .nodes()
    .filter(({ node, carried }) => node.zone !== group.leaderZone || carried.has(group.group))
    .map(({ node }) => node.node);
  const target = chooseTarget(cluster, new Set(excluded), staying, settings);
  const source = cluster.node(from);
  if (target.kind === 'none' && target.cause !== 'missing') return waits(`${why}, and ${target.why}`);
  if (
    target.kind === 'none' ||
    source === undefined ||
    target.colocation > colocation(source.node, places(cluster, staying))
  )
    return blocked(`${why}, but no node there can take a replica: add one, or run railkv leaders clear`);
  if (group.pin !== undefined) return queued(`${why}, but ${describePin(group.pin)}`);
  const steps = relocation(cluster, group, from, target.node);
  if (steps === undefined || source.leaving >= settings.leavingMax)
    return waits(`${why}, but the replica on ${from} cannot move there yet`);
  return wants('zone', group, steps, `${why}: the replica on ${from} moves to ${target.node}`);
}
