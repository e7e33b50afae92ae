/** Summarises the wanted and the actual replication of all groups for administrators. */
import type { pb } from '../../proto/index.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { runningRequest } from '../intent.js';
import type { PlacementFacts } from './live-view.js';
import type { WorkLists } from './round.js';
import type { SchedulerView } from './scheduler-view.js';
import { votersOf } from './steps.js';

const LISTED_MAX = 32;
const GROUPS_PER_SHAPE_MAX = 8;

export interface ReplicationParts {
  readonly facts: PlacementFacts & { readonly defaultAckQuorum: number };
  readonly cluster: SchedulerView;
  readonly workLists: WorkLists;
  /** Monotonic time. */
  readonly nowMs: number;
}

export function replicationStatus({ facts, cluster, workLists, nowMs }: ReplicationParts): pb.Replication {
  const shapes = new Map<string, pb.ReplicationShape & { count: number; groups: number[] }>();
  const unexplained: pb.GroupLearner[] = [];
  for (const group of [...cluster.groups()].sort((a, b) => a.group - b.group)) {
    const asked = runningRequest(facts.view.group(group.group)?.intent)?.wanted;
    const askedAckQuorum = group.group === PLACEMENT_GROUP ? undefined : asked?.ackQuorum;
    const numbers = {
      voters: votersOf(group).length,
      ackQuorum: group.ackQuorum,
      wantedVoters: asked?.voters ?? group.wanted,
      wantedAckQuorum:
        askedAckQuorum ?? (group.wantedAckQuorum || group.unappliedAckQuorum || group.ackQuorum),
      keepsAckQuorum: group.unappliedAckQuorum !== 0,
    };
    const key = `${group.group === PLACEMENT_GROUP} ${Object.values(numbers).join()}`;
    const shape = shapes.getOrInsertComputed(key, () => ({ ...numbers, count: 0, groups: [] }));
    shape.count += 1;
    if (shape.groups.length < GROUPS_PER_SHAPE_MAX) shape.groups.push(group.group);
    for (const { node, learner } of group.members)
      if (learner && !group.placementLearners.includes(node) && !group.wantedLearners.includes(node))
        unexplained.push({ group: group.group, nodeId: node });
  }
  const stalled = [...workLists.stalled(nowMs)].sort(([a], [b]) => a - b);
  return {
    defaultReplicas: facts.defaultReplicas,
    defaultAckQuorum: facts.defaultAckQuorum,
    shapes: [...shapes.values()],
    stalled: stalled.slice(0, LISTED_MAX).map(([group, text]) => ({ group, text })),
    stalledCount: stalled.length,
    unexplainedLearners: unexplained.slice(0, LISTED_MAX),
    unexplainedCount: unexplained.length,
  };
}
