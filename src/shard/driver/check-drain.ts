/**
 * The checker that empties nodes. It moves replicas off decommissioning nodes, and leaders off decommissioning and draining
 * nodes.
 */
import type { PlacementSettings } from '../placement-settings.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import { leads, ledElsewhere, relocation, successor, whyCannotStore } from './steps.js';
import { chooseVoter, noTarget } from './target.js';
import { blocked, fine, type PlacementVerdict, queued, waits, wants } from './verdict.js';

export function checkDrain(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): PlacementVerdict {
  const stateOf = (node: string): string => cluster.node(node)?.node.state ?? '';
  const leaving = group.members.filter(({ node }) => stateOf(node) === 'decommissioning');
  // Move a follower before the leader. If all replicas have to move, the moved follower is the only one that can take over
  // leadership.
  const going =
    leaving.find(({ node }) => !leads(group, node)) ??
    leaving.find(({ node }) => ledElsewhere(group, node)) ??
    leaving[0];
  if (going !== undefined)
    return going.learner
      ? wants(
          'drain',
          group,
          [{ kind: 'remove', node: going.node }],
          `${going.node} is being decommissioned, and its replica does not vote`,
        )
      : moveAway(cluster, group, going.node, settings);
  const drained = group.members.find(({ node }) => stateOf(node) === 'draining' && leads(group, node));
  if (drained === undefined) return fine('no drain or decommission requires a move');
  return handOver(cluster, group, drained.node, settings);
}

function moveAway(
  cluster: SchedulerView,
  group: ViewGroup,
  from: string,
  settings: PlacementSettings,
): PlacementVerdict {
  const staying = group.members.filter(({ node, learner }) => !learner && node !== from);
  const target = chooseVoter(
    cluster,
    group,
    staying.map(({ node }) => node),
    { ...settings, urgent: cluster.node(from)?.node.health !== 'up' },
  );
  const why = `${from} is being decommissioned`;
  const blocker = whyCannotStore(cluster, group);
  if (blocker !== '') return blocked(`${why}, but ${blocker}`);
  if (target.kind === 'none') return noTarget(why, target);
  const leaving = cluster.node(from)?.leaving ?? 0;
  if (leaving >= settings.leavingMax)
    return queued(`${why}: ${leaving} replicas are already leaving it, which is the limit`);
  const steps = relocation(cluster, group, from, target.node);
  if (steps === undefined)
    return waits(
      `${why}, but it is the leader and no other replica can take over yet: check them with railkv node list`,
    );
  return wants('drain', group, steps, `${why}: its replica moves to ${target.node}`);
}

function handOver(
  cluster: SchedulerView,
  group: ViewGroup,
  from: string,
  settings: PlacementSettings,
): PlacementVerdict {
  const next = successor(cluster, group, from);
  if (next === undefined) {
    const others = group.members.filter(({ node, learner }) => !learner && node !== from);
    return others.length === 0
      ? blocked(
          `${from} is draining and hosts the only replica: add one elsewhere (railkv group add-replica)`,
        )
      : waits(
          `${from} is draining and is the leader, and none of ${others.map(({ node }) => node).join(', ')} can take over now: check them with railkv node list, or run railkv node undrain ${from}`,
        );
  }
  const busy = [from, next].find((node) => (cluster.node(node)?.transfers ?? 0) >= settings.transfersMax);
  if (busy !== undefined) return queued(`${busy} has reached the limit of concurrent leader transfers`);
  return wants(
    'drain',
    group,
    [{ kind: 'transferLeader', node: next }],
    `${from} is draining: ${next} takes over`,
  );
}
