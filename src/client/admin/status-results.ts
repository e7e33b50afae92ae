/** Converts a node's status, traffic and exported rows from protobuf messages to the SDK's plain types. */

import { type CredentialReport, FINDING_STATES } from '../../env/credential-report.js';
import type { pb } from '../../proto/index.js';
import { withdrawnFromWire } from '../../proto/withdrawal-summary.js';
import { conditionFromWire, type StatedCondition } from '../../rules/cluster/node-condition.js';
import { copyOf, epochFrom, nodeFrom, rangeFrom, replicaFrom } from '../routing/cluster-results.js';
import type { ReplicaChunk } from '../types/export-types.js';
import type { ReportedGateway } from '../types/gateway-types.js';
import type {
  BackupStatus,
  GroupLoss,
  GroupStatus,
  HotName,
  NodeStatus,
  NodeTraffic,
  PendingSplit,
  Voters,
} from './status-types.js';

const backupFrom = ({ report, reportAgeMs }: pb.BackupStatus): BackupStatus => ({
  ...(report?.restorable && { lagMs: report.lagMs }),
  ...(report && { reportAgeMs }),
  cause: report?.cause ?? '',
  retentionOverdue: report?.retentionOverdue ?? false,
  ...(report?.damage && { damage: report.damage }),
  ...(report?.formerClusters?.length && { formerClusters: [...report.formerClusters] }),
});

function conditionField(wire: pb.NodeCondition | null | undefined): {
  condition?: StatedCondition;
} {
  const condition = conditionFromWire(wire);
  return condition === undefined ? {} : { condition };
}

/** A state that this version does not know counts as doubtful. */
export const credentialReportFrom = ({ certificates, findings }: pb.CredentialReport): CredentialReport => ({
  certificates: certificates.map(({ use, file, notBeforeMs, notAfterMs, limitedBy }) => ({
    use,
    file,
    ...(notBeforeMs > 0 && { notBeforeMs }),
    notAfterMs,
    limitedBy,
  })),
  findings: findings.map(({ use, file, state, why }) => ({
    use,
    file,
    state: FINDING_STATES.find((known) => known === state) ?? 'doubtful',
    why,
  })),
});

export function nodeStatusFrom(status: pb.NodeStatusResponse): NodeStatus {
  return {
    clusterId: status.clusterId,
    nodeId: status.nodeId,
    incarnation: status.incarnation,
    version: status.version,
    level: status.level,
    clusterLevel: status.clusterLevel,
    uptimeMs: status.uptimeMs,
    groupsLed: status.groupsLed,
    groupsHosted: status.groupsHosted,
    groupsAsleep: status.groupsAsleep,
    groupsDamaged: status.groupsDamaged,
    groups: status.groups.map(groupFrom),
    peers: status.peers.map((peer) => ({
      nodeId: peer.nodeId,
      heard: peer.heard,
      silentMs: peer.silentMs,
      clockOffsetMs: peer.clockOffsetMs,
      ...conditionField(peer.condition),
      ...(peer.revertedNode !== '' && { revertedNode: peer.revertedNode }),
      ...(peer.oldCopy && { oldCopy: true }),
    })),
    dataDirectory: status.dataDirectory,
    rssBytes: status.rssBytes,
    cpuSeconds: status.cpuSeconds,
    lowOnDisk: status.lowOnDisk,
    ...conditionField(status.condition),
    diskFreeBytes: status.diskFreeBytes,
    ...(status.diskReclaimableBytes > 0 && { diskReclaimableBytes: status.diskReclaimableBytes }),
    ...(status.diskFull && {
      diskFull: { neededBytes: status.diskNeededBytes, exhausted: status.diskExhausted },
    }),
    wallClockMs: status.wallClockMs,
    certificateUntilMs: status.certificateUntilMs,
    ...(status.credentials && { credentials: credentialReportFrom(status.credentials) }),
    ...(status.deployed && { deployed: deployedOf(status.deployed) }),
    disconnectedServices: status.disconnectedServices,
    owed: {
      money: status.owed?.money ?? 0,
      messages: status.owed?.messages ?? 0,
      failedMoney: status.owed?.failedMoney ?? 0,
      untold: status.owed?.untold ?? 0,
      moneyWaitsMs: status.owed?.moneyWaitsMs ?? 0,
      messagesWaitMs: status.owed?.messagesWaitMs ?? 0,
      followers: status.owed?.followers ?? 0,
    },
    ...(status.backup && { backup: backupFrom(status.backup) }),
    ...(status.loweredConnections && {
      loweredConnections: {
        configured: status.loweredConnections.configured,
        allowed: status.loweredConnections.allowed,
        openFilesLimit: status.loweredConnections.openFilesLimit,
      },
    }),
    ...withdrawnFromWire(status.withdrawn),
    ...(status.gateways.length > 0 && { gateways: status.gateways.map(gatewayFrom) }),
    ...(status.memoryWarning ? { memoryWarning: status.memoryWarning } : {}),
    ...(status.corruptTable ? { corruptTable: status.corruptTable } : {}),
    ...(typeof status.erasureOverdueSinceMs === 'number' && {
      erasureOverdueSinceMs: status.erasureOverdueSinceMs,
    }),
    ...(status.auditCut && {
      auditCut: { untilMs: status.auditCut.untilMs, limitBytes: status.auditCut.limitBytes },
    }),
    ...(status.clusterFile ? { clusterFile: status.clusterFile } : {}),
    ...(status.overload && {
      overload: { refused: [...status.overload.refused], busiestCaller: status.overload.busiestCaller },
    }),
    ...(status.cache && {
      cache: {
        bytes: status.cache.bytes,
        limitBytes: status.cache.limitBytes,
        reloadShare: status.cache.reloadShare,
      },
    }),
    recoveryEpoch: status.recoveryEpoch,
    lostNodes: [...status.lostNodes],
    ...(status.losses.length > 0 && { losses: status.losses.map(lossFrom) }),
    ...(status.unknownPeers.length > 0 && { unknownPeers: [...status.unknownPeers] }),
    ...(status.descriptor && { node: nodeFrom(status.descriptor) }),
    recoveries: status.recoveries.map(({ recoveryEpoch, lostNodes }) => ({
      epoch: recoveryEpoch,
      lostNodes: [...lostNodes],
    })),
  };
}

const lossFrom = ({ group, range, loss, leader, withoutPayments }: pb.GroupLoss): GroupLoss => ({
  group,
  range: rangeFrom(range),
  recoveryEpoch: loss?.recoveryEpoch ?? 0,
  sinceMs: loss?.sinceMs ?? 0,
  resumed: loss?.resumed ?? false,
  leader,
  ...(withoutPayments && { withoutPayments }),
});

const pendingSplitFrom = ({ birth, index, term }: pb.PendingSplit): PendingSplit => ({
  child: birth?.child ?? 0,
  range: rangeFrom(birth?.range),
  replicas: (birth?.replicas ?? []).map(replicaFrom),
  rangeVersion: birth?.rangeVersion ?? 0,
  index,
  term,
});

function groupFrom(group: pb.GroupStatus): GroupStatus {
  return {
    group: group.group,
    replicaId: group.replicaId,
    role: group.role,
    leaderReplicaId: group.leaderReplicaId,
    term: group.term,
    commit: group.commit,
    applied: group.applied,
    firstIndex: group.firstIndex,
    lastIndex: group.lastIndex,
    lastTerm: group.lastTerm,
    recoveryEpoch: group.recoveryEpoch,
    checkpointIndex: group.checkpointIndex,
    range: rangeFrom(group.range),
    epoch: epochFrom(group.epoch),
    configuration: votersFrom(group.configuration),
    replicas: group.replicas.map(replicaFrom),
    asleep: group.asleep,
    damage: group.damage,
    dispute: group.dispute,
    digest: group.digest,
    nextDeadlineMs: group.nextDeadlineMs,
    timeMs: group.timeMs,
    ...(group.migratingKeys && { migratingKeys: true }),
    ...(group.refusal && { refusal: group.refusal }),
    ...(group.lagging.length > 0 && { lagging: [...group.lagging] }),
    ...(group.pendingSplits.length > 0 && { pendingSplits: group.pendingSplits.map(pendingSplitFrom) }),
    ...(group.behindPlacement && { behindPlacement: true }),
    ...(group.discarded && { discarded: true }),
    ...(group.spaceRefusal && { spaceRefusal: group.spaceRefusal }),
  };
}

function votersFrom(configuration: pb.Configuration | null | undefined): Voters {
  return {
    voters: [...(configuration?.voters ?? [])],
    ackQuorum: configuration?.ackQuorum ?? 0,
    votersOutgoing: [...(configuration?.votersOutgoing ?? [])],
    ackQuorumOutgoing: configuration?.ackQuorumOutgoing ?? 0,
    learners: [...(configuration?.learners ?? [])],
    learnersNext: [...(configuration?.learnersNext ?? [])],
    autoLeave: configuration?.autoLeave ?? false,
  };
}

export function chunkFrom(chunk: pb.SnapshotChunk): ReplicaChunk {
  const { header, footer } = chunk;
  return {
    rows: chunk.rows.map((row) => ({ key: copyOf(row.key), value: copyOf(row.value) })),
    ...(header && {
      header: {
        group: header.group,
        index: header.metadata?.index ?? 0,
        term: header.metadata?.term ?? 0,
        range: rangeFrom(header.range),
        epoch: epochFrom(header.epoch),
        format: header.format,
      },
    }),
    ...(footer && {
      footer: {
        rows: footer.rows,
        bytes: footer.bytes,
        digest: hex(footer.digestHigh) + hex(footer.digestLow),
      },
    }),
  };
}

function hex(lane: number): string {
  return lane.toString(16).padStart(8, '0');
}

export function nodeTrafficFrom(traffic: pb.NodeTrafficResponse): NodeTraffic {
  const hot = (names: readonly pb.HotName[]): HotName[] =>
    names.map(({ name, milliPerSecond }) => ({
      name,
      perSecond: milliPerSecond / 1_000,
    }));
  return {
    nodeId: traffic.nodeId,
    incarnation: traffic.incarnation,
    monotonicMs: traffic.monotonicMs,
    outcomes: { ...traffic.outcomes },
    ...(traffic.ordersHeld > 0 && { ordersHeld: traffic.ordersHeld }),
    orders: traffic.orders,
    tickets: traffic.tickets,
    queries: traffic.queries,
    queriesFailed: traffic.queriesFailed,
    commandLatency: [...traffic.commandLatency],
    queryLatency: [...traffic.queryLatency],
    lines: hot(traffic.lines),
    trains: hot(traffic.trains),
    callers: hot(traffic.callers),
    groupsLed: traffic.groupsLed,
    groupsHosted: traffic.groupsHosted,
    behindMost: traffic.behindMost,
    rssBytes: traffic.rssBytes,
    cpuSeconds: traffic.cpuSeconds,
  };
}

function deployedOf({
  changedMs,
  release,
  jobs,
  services,
}: pb.DeployedProcesses): NonNullable<NodeStatus['deployed']> {
  return {
    changedMs,
    ...(release && { release }),
    jobs: jobs.map(({ name, machine, sinceMs }) => ({
      name,
      machine,
      sinceMs,
    })),
    services: services.map(({ address, machine, unit }) => ({
      address,
      machine,
      unit,
    })),
  };
}

const gatewayFrom = ({ name, caller, ageMs, credentials, withdrawn }: pb.GatewayReport): ReportedGateway => ({
  name,
  caller,
  ageMs,
  credentials: credentials ? credentialReportFrom(credentials) : { certificates: [], findings: [] },
  ...withdrawnFromWire(withdrawn),
});
