/** Builds one node or one group of the `SchedulerView` from its replicated descriptor and its latest report. */

import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { ReplicaId } from '../../raft/ids.js';
import { type LeaderZones, leaderZoneOf } from '../../rules/cluster/leader-zones.js';
import { conditionFromWire } from '../../rules/cluster/node-condition.js';
import { type PlacedGroup, type PlacedNode, wantedOf } from '../descriptor.js';
import { type GroupIntent, runningRequest } from '../intent.js';
import { departures, type PlacedOperator, targets } from '../operator.js';
import { placementReplicaCount } from '../placement-replicas.js';
import type { LatestReports } from './reports.js';
import type { ViewGroup, ViewMember, ViewNode, ViewPin } from './scheduler-view.js';

/** @param lost the nodes that a recovery from a lost quorum declared lost */
export function viewNode(
  node: PlacedNode,
  latestReports: Pick<LatestReports, 'node'>,
  lost: ReadonlySet<string>,
): ViewNode {
  return {
    node: node.node,
    zone: node.labels.get('zone') ?? '',
    host: node.labels.get('host') ?? '',
    state: node.state,
    health: node.health,
    lowOnDisk: latestReports.node(node.node)?.report.lowOnDisk === true,
    oversized: latestReports.node(node.node)?.report.oversizedGroups ?? [],
    condition: conditionFromWire(latestReports.node(node.node)?.report.condition),
    lost: lost.has(node.node) || (node.lost && node.health !== 'up'),
  };
}

export interface GroupParts {
  readonly latestReports: Pick<LatestReports, 'group'>;
  readonly nodeOf: (id: string) => PlacedNode | undefined;
  readonly isDamaged: (node: string, group: number) => boolean;
  readonly receivesSnapshot: (node: string) => boolean;
  readonly defaultReplicas: number;
  readonly leaderZones: LeaderZones;
  /** The number of nodes that are neither removed nor being decommissioned. */
  readonly staying: number;
  readonly wallMs: number;
}

export function viewGroup(
  placed: PlacedGroup,
  operator: ViewGroup['operator'],
  {
    latestReports,
    nodeOf,
    isDamaged,
    receivesSnapshot,
    defaultReplicas,
    leaderZones,
    staying,
    wallMs,
  }: GroupParts,
): ViewGroup {
  const received = latestReports.group(placed.group);
  // A checker can act beside a running request only by superseding it, which brings back the state before the request.
  const request = runningRequest(placed.intent);
  const wanted = request?.before ?? wantedOf(placed, defaultReplicas);
  const isPlacement = placed.group === PLACEMENT_GROUP;
  const changesAckQuorum =
    wanted.ackQuorum > placed.ackQuorum || (wanted.ackQuorum < placed.ackQuorum && wanted.mayLower);
  const keepsAckQuorum = wanted.ackQuorum < placed.ackQuorum && !wanted.mayLower && request === undefined;
  const figures =
    received !== undefined && received.figures.leaderTerm >= placed.leader.term
      ? received.figures
      : undefined;
  const leading = figures?.leaderReplicaId ?? placed.leader.replica;
  const leader = placed.replicas.find(({ replica }) => replica === leading)?.node ?? '';
  const isLed = nodeOf(leader)?.health === 'up';
  const behind = figures?.notCaughtUp ?? [];
  const unreachable = (isLed && figures?.unreachable) || [];
  const isCaughtUp = (replica: ReplicaId): boolean => figures !== undefined && !behind.includes(replica);
  const members = placed.replicas.map(
    ({ replica, node, learner }): ViewMember => ({
      node,
      replica,
      learner,
      damaged: isDamaged(node, placed.group),
      caughtUp: isCaughtUp(replica),
      unreachable: unreachable.includes(replica),
      // A new leader needs several seconds to find that a voter lags, because a replica is closed while it installs a snapshot.
      lagging:
        figures?.lagging?.includes(node) === true ||
        (!learner && !isCaughtUp(replica) && receivesSnapshot(node)),
    }),
  );
  return {
    group: placed.group,
    members,
    leader: isLed ? leader : '',
    preferred: placed.replicas[0]?.node ?? '',
    leaderZone: leaderZoneOf(leaderZones, placed.range)?.zone ?? '',
    wanted: isPlacement ? placementReplicaCount(wanted.voters, staying) : wanted.voters,
    ackQuorum: placed.ackQuorum,
    wantedAckQuorum: changesAckQuorum && !isPlacement ? wanted.ackQuorum : 0,
    unappliedAckQuorum: keepsAckQuorum && !isPlacement ? wanted.ackQuorum : 0,
    wantedLearners: wanted.learners,
    pin: placed.intent && pinOf(placed.intent, wallMs),
    confVersion: placed.epoch.confVersion,
    joint: figures?.joint === true && figures.confVersion >= placed.epoch.confVersion,
    current: figures?.confVersion === placed.epoch.confVersion,
    placementLearners: placed.placementLearners.filter((node) => !wanted.learners.includes(node)),
    commandsPerSecond: figures?.commandsPerSecond ?? 0,
    keyReadsPerSecond: figures?.keyReadsPerSecond ?? 0,
    splitKey: figures?.splitKey ?? NO_KEY,
    oversizedBytes: figures?.oversizedBytes ?? 0,
    operator,
  };
}

function pinOf({ pinnedUntilMs: untilMs, requests }: GroupIntent, wallMs: number): ViewPin | undefined {
  if (untilMs <= wallMs) return undefined;
  const steps = requests.flatMap(({ result, steps }) => (result === 'done' ? steps : []));
  return { untilMs, chosen: targets(steps), avoided: departures(steps) };
}

const NO_KEY = new Uint8Array(0);

export const viewOperator = (operator: PlacedOperator): ViewGroup['operator'] => ({
  id: operator.id,
  kind: operator.kind,
  steps: operator.steps,
  doing: operator.waitsFor || operator.doing,
});
