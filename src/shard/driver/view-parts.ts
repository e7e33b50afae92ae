/** Builds one node or one group of the `SchedulerView` from its replicated descriptor and its latest report. */
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { type LeaderZones, leaderZoneOf } from '../../proto/leader-zones.js';
import type { PlacedGroup, PlacedNode } from '../descriptor.js';
import type { PlacedOperator } from '../operator.js';
import { placementReplicaCount } from '../placement-replicas.js';
import type { LatestReports } from './reports.js';
import type { ViewGroup, ViewMember, ViewNode } from './scheduler-view.js';

/** @param lost the nodes that a recovery from a lost quorum declared lost */
export function viewNode(
  node: PlacedNode,
  hearing: Pick<LatestReports, 'node'>,
  lost: ReadonlySet<string>,
): ViewNode {
  return {
    node: node.node,
    zone: node.labels.get('zone') ?? '',
    host: node.labels.get('host') ?? '',
    state: node.state,
    health: node.health,
    lowOnDisk: hearing.node(node.node)?.report.lowOnDisk === true,
    lost: lost.has(node.node),
  };
}

export interface GroupParts {
  readonly hearing: Pick<LatestReports, 'group'>;
  readonly nodeOf: (id: string) => PlacedNode | undefined;
  readonly isDamaged: (node: string, group: number) => boolean;
  readonly defaultReplicas: number;
  readonly leaderZones: LeaderZones;
  /** The number of nodes that are neither removed nor being decommissioned. */
  readonly staying: number;
}

export function viewGroup(
  placed: PlacedGroup,
  operator: ViewGroup['operator'],
  { hearing, nodeOf, isDamaged, defaultReplicas, leaderZones, staying }: GroupParts,
): ViewGroup {
  const heard = hearing.group(placed.group);
  const asked = placed.wantedReplicas === 0 ? defaultReplicas : placed.wantedReplicas;
  const figures =
    heard !== undefined && (heard.figures.leaderTerm ?? 0) >= placed.leader.term ? heard.figures : undefined;
  const leading = figures?.leaderReplicaId ?? placed.leader.replica;
  const leader = placed.replicas.find(({ replica }) => replica === leading)?.node ?? '';
  const behind = figures?.notCaughtUp ?? [];
  const members = placed.replicas.map(
    ({ replica, node, learner }): ViewMember => ({
      node,
      replica,
      learner,
      damaged: isDamaged(node, placed.group),
      caughtUp: figures !== undefined && !behind.includes(replica),
    }),
  );
  return {
    group: placed.group,
    members,
    leader: nodeOf(leader)?.health === 'up' ? leader : '',
    preferred: placed.replicas[0]?.node ?? '',
    leaderZone: leaderZoneOf(leaderZones, placed.range)?.zone ?? '',
    wanted: placed.group === PLACEMENT_GROUP ? placementReplicaCount(asked, staying) : asked,
    ackQuorum: placed.ackQuorum,
    keptAckQuorum: placed.keptAckQuorum ?? 0,
    confVersion: placed.epoch.confVersion,
    joint: figures?.joint === true && (figures.confVersion ?? 0) >= placed.epoch.confVersion,
    placementLearners: placed.placementLearners,
    commandsPerSecond: figures?.commandsPerSecond ?? 0,
    keyReadsPerSecond: figures?.keyReadsPerSecond ?? 0,
    splitKey: figures?.splitKey ?? NO_KEY,
    operator,
  };
}

const NO_KEY = new Uint8Array(0);

export const viewOperator = (operator: PlacedOperator): ViewGroup['operator'] => ({
  id: operator.id,
  kind: operator.kind,
  steps: operator.steps,
  doing: operator.waitsFor || operator.doing,
});
