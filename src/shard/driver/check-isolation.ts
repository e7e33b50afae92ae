/**
 * The checker that separates replicas which share a zone or a host. It moves one replica at a time, and only if that improves
 * isolation.
 */
import type { PlacementSettings } from '../placement-settings.js';
import { colocation, colocationOf, sharesZone } from './isolation.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import { relocation } from './steps.js';
import { chooseTarget, couldTake, places, tooSmallFor } from './target.js';
import { blocked, describePin, fine, type PlacementVerdict, queued, waits, wants } from './verdict.js';

export function checkIsolation(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): PlacementVerdict {
  const nodes = group.members.filter(({ learner }) => !learner).map(({ node }) => node);
  const sum = colocationOf(places(cluster, nodes));
  if (sum === 0) return fine('every replica has a zone and a host of its own');
  const taken = new Set([...group.members.map(({ node }) => node), ...tooSmallFor(cluster, group)]);
  let best: { from: string; to: string; gain: number } | undefined;
  let later = '';
  for (const from of nodes) {
    const entry = cluster.node(from);
    if (entry === undefined) continue;
    const staying = nodes.filter((node) => node !== from);
    const now = colocation(entry.node, places(cluster, staying));
    if (now === 0) continue;
    const target = chooseTarget(cluster, taken, staying, settings);
    if (target.kind === 'none') {
      if (target.cause !== 'missing' && later === '') later = target.why;
      continue;
    }
    const gain = now - target.colocation;
    if (gain > 0 && (best === undefined || gain > best.gain)) best = { from, to: target.node, gain };
  }
  if (best !== undefined) return apart(cluster, group, best.from, best.to, sum);
  if (later !== '' && couldBeBetter(cluster, nodes)) return waits(later);
  return asGoodAsCanBe(cluster, group, sum);
}

function apart(
  cluster: SchedulerView,
  group: ViewGroup,
  from: string,
  to: string,
  sum: number,
): PlacementVerdict {
  if (group.pin !== undefined)
    return queued(`the replica on ${from} should move to ${to}, but ${describePin(group.pin)}`);
  const steps = relocation(cluster, group, from, to);
  if (steps === undefined)
    return waits(
      `the replica on ${from} should move to ${to}, but it is the leader and no other replica can take over yet`,
    );
  return wants(
    'zone',
    group,
    steps,
    `replicas share a ${sharesZone(sum) ? 'zone' : 'host'}: the one on ${from} moves to ${to}`,
  );
}

/** Whether moving a replica to any eligible node, even one that is busy now, would improve isolation. */
function couldBeBetter(cluster: SchedulerView, nodes: readonly string[]): boolean {
  return nodes.some((from) => {
    const entry = cluster.node(from);
    const others = places(
      cluster,
      nodes.filter((node) => node !== from),
    );
    if (entry === undefined) return false;
    const now = colocation(entry.node, others);
    return cluster
      .nodes()
      .some(
        (other) =>
          couldTake(other) && !nodes.includes(other.node.node) && colocation(other.node, others) < now,
      );
  });
}

function asGoodAsCanBe(cluster: SchedulerView, group: ViewGroup, sum: number): PlacementVerdict {
  const able = cluster.nodes().filter(couldTake);
  const zones = new Set(able.map(({ node }) => node.zone));
  if (!sharesZone(sum))
    return blocked('replicas share a host, and no node on another host can take one: add one');
  if (zones.size === 1 && zones.has('')) return fine('no node has a zone label, so all count as one zone');
  if (zones.size < group.wanted)
    return blocked(
      `${group.wanted} replicas are wanted in different zones, and only ${zones.size} ${zones.size === 1 ? 'zone has nodes' : 'zones have nodes'}: add a node with another zone label`,
    );
  return blocked('replicas share a zone, and no node in another zone can take one: add one there');
}
