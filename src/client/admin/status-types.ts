/** The status that nodes and service processes report about themselves. */

import type { CredentialReport } from '../../env/credential-report.js';
import type { WithdrawalSummary } from '../../proto/withdrawal-summary.js';
import type { StatedCondition } from '../../rules/cluster/node-condition.js';
import type { ClusterNode, Epoch, KeyRange, Replica } from '../routing/cluster-types.js';
import type { ReportedGateway } from '../types/gateway-types.js';

/** The Raft configuration of a group. All lists hold replica ids. */
export interface Voters {
  /** The voters. In a joint configuration, these are the incoming voters. */
  readonly voters: readonly number[];
  /** How many replicas must have a write on disk before it is acknowledged. */
  readonly ackQuorum: number;
  /** The voters of the previous configuration. Empty unless the configuration is joint. */
  readonly votersOutgoing: readonly number[];
  /** The ack quorum of `votersOutgoing`. */
  readonly ackQuorumOutgoing: number;
  /** The replicas that receive the log but do not vote. */
  readonly learners: readonly number[];
  /** The voters that become learners when the joint configuration ends. */
  readonly learnersNext: readonly number[];
  /** True if the group leaves the joint configuration automatically once that is safe. */
  readonly autoLeave: boolean;
}

/** The status of one replica, as its node reports it. */
export interface GroupStatus {
  /** The id of the Raft group. */
  readonly group: number;
  /** The id of the replica, which is never reused within its group. */
  readonly replicaId: number;
  /** One of `leader`, `follower`, `candidate`, `pre-candidate`, `learner` and `damaged` (stopped because its data is corrupt). */
  readonly role: string;
  /** The replica id of the leader, or 0 if it is unknown. */
  readonly leaderReplicaId: number;
  /** The current Raft term. */
  readonly term: number;
  /** The highest log index that the replica knows to be committed. */
  readonly commit: number;
  /** The highest log index that the replica has applied. */
  readonly applied: number;
  /** The index of the oldest entry that is still in the log. */
  readonly firstIndex: number;
  /** The index of the newest entry in the log. */
  readonly lastIndex: number;
  /** The term of the entry at `lastIndex`. */
  readonly lastTerm: number;
  /** The epoch of the group's latest recovery from lost quorum, or 0 if there was none. */
  readonly recoveryEpoch: number;
  /** The log index up to which the replica's rows are written to disk. */
  readonly checkpointIndex: number;
  /** The range of encoded keys that the group holds. */
  readonly range: KeyRange;
  /** The versions of the group's membership and key range, by which stale routes are detected. */
  readonly epoch: Epoch;
  /** The voters, learners and ack quorum. */
  readonly configuration: Voters;
  /** The members of the group. */
  readonly replicas: readonly Replica[];
  /** True if the group is quiesced: it is idle and sends no heartbeats. */
  readonly asleep: boolean;
  /** Why the replica stopped as corrupt. Empty if it is healthy. */
  readonly damage: string;
  /**
   * Why the group rejects sales although it is running: its replicas have diverged, and no majority agrees on the rows. Usually
   * empty.
   */
  readonly dispute: string;
  /** The digest of the replica's rows at `applied`, in hex. Empty while the checkpoint is behind `applied`. */
  readonly digest: string;
  /** When the earliest active hold on this replica expires, in milliseconds since the epoch, or 0 if there is none. */
  readonly nextDeadlineMs: number;
  /**
   * The group's replicated clock, which decides when seat holds expire: the latest leader timestamp in its log, in milliseconds since
   * the epoch. It is 0 if the log has no timestamp or the value has not been loaded yet.
   */
  readonly timeMs: number;
  /**
   * True while the replica converts its key-value data to a newer storage format after an upgrade. The group serves requests
   * meanwhile, but cannot be split.
   */
  readonly migratingKeys?: boolean;
  /** Why the leader refuses commands that add data: too few replicas have disk space. Absent if it accepts them, and on other replicas. */
  readonly spaceRefusal?: string;
  /** Why the leader would refuse any command now. Absent if it would not, and on other replicas. */
  readonly refusal?: string;
  /** On the leader, the nodes of the reachable voters that must catch up before they can acknowledge a sale. Absent if there are none. */
  readonly lagging?: readonly string[];
  /** The splits in the replica's log that it has not applied, oldest first. Absent if there are none, or if they were not requested. */
  readonly pendingSplits?: readonly PendingSplit[];
  /** Set on the leader if a recovery has moved the group behind its record in group 0, which therefore ignores its reports. */
  readonly behindPlacement?: true;
  /** Set if a replica with the role `damaged` is sound, and only a recovery has stopped it. A later recovery can continue from it. */
  readonly discarded?: true;
}

/** The paid sales that a recovery of a group may have lost, as one replica stores them until the payments are reconciled. */
export interface GroupLoss {
  /** The id of the Raft group. */
  readonly group: number;
  /** The range of encoded keys that the group holds. */
  readonly range: KeyRange;
  /** The latest recovery that may have lost sales. */
  readonly recoveryEpoch: number;
  /** No sale before this time is lost, in milliseconds since the epoch. */
  readonly sinceMs: number;
  /** True if an operator has resumed the sale. Otherwise the group refuses every purchase. */
  readonly resumed: boolean;
  /** True if the replica leads the group. Any other may be out of date. */
  readonly leader: boolean;
  /** Present if the cluster takes no payments, so that resuming the sale also removes the loss. */
  readonly withoutPayments?: true;
}

/** A split in a replica's log that the replica has not applied. */
export interface PendingSplit {
  /** The id of the group that the split creates. */
  readonly child: number;
  /** The keys of that group. */
  readonly range: KeyRange;
  /** Its first replicas. */
  readonly replicas: readonly Replica[];
  /** The range version of both groups after the split. */
  readonly rangeVersion: number;
  /** The index of the entry, at which the child's log begins. */
  readonly index: number;
  /** The term of the entry. */
  readonly term: number;
}

/** One node's view of another node. */
export interface PeerStatus {
  /** The id of the node. */
  readonly nodeId: string;
  /** True if the peer's heartbeats are arriving now. */
  readonly heard: boolean;
  /** The time since the peer's last heartbeat, in milliseconds. It is 0 if none has arrived since this node started. */
  readonly silentMs: number;
  /** The difference between the two nodes' wall clocks, in milliseconds. */
  readonly clockOffsetMs: number;
  /** Set if the two nodes refuse each other, because they have worked with different copies of the data directory of this node. */
  readonly revertedNode?: string;
  /** Set if the peer's latest process was refused, because its data directory is an old copy. */
  readonly oldCopy?: true;
  /** What the peer stated in its last heartbeat. Absent if it is not heard. */
  readonly condition?: StatedCondition;
}

/** The status that a node reports about itself. */
export interface NodeStatus {
  /** The id of the cluster. */
  readonly clusterId: string;
  /** The id of the node. */
  readonly nodeId: string;
  /** A counter that increases each time the node starts. */
  readonly incarnation: number;
  /** The version of railkv that the node runs. */
  readonly version: string;
  /** The highest cluster level (the cluster-wide feature version) that the node supports. */
  readonly level: number;
  /** The cluster level as this node knows it. The level decides which features are enabled. */
  readonly clusterLevel: number;
  /** The time since the process started, in milliseconds. */
  readonly uptimeMs: number;
  /** The number of groups that the node leads. */
  readonly groupsLed: number;
  /** The number of groups that have a replica on the node. */
  readonly groupsHosted: number;
  /** The number of the node's replicas that are quiesced (idle). */
  readonly groupsAsleep: number;
  /** The number of the node's replicas that stopped because their data is corrupt. */
  readonly groupsDamaged: number;
  /** The status of each replica. Empty unless the `groups` option was set. */
  readonly groups: readonly GroupStatus[];
  /** The node's view of the other nodes. */
  readonly peers: readonly PeerStatus[];
  /** The path of the node's data directory. */
  readonly dataDirectory: string;
  /** The resident memory of the process, in bytes. */
  readonly rssBytes: number;
  /** The user and system CPU time since the process started, in seconds. */
  readonly cpuSeconds: number;
  /** True if the node is running out of disk space. */
  readonly lowOnDisk: boolean;
  /** What the node states about its own ability to work. */
  readonly condition?: StatedCondition;
  /** The free disk space, in bytes. */
  readonly diskFreeBytes: number;
  /** The estimated space of deleted rows that `cluster.compact` would free, in bytes. Absent if none is known. */
  readonly diskReclaimableBytes?: number;
  /** Present while the node has no disk space for new data. */
  readonly diskFull?: {
    /** The free space, in bytes, at which the node accepts new data again. */
    readonly neededBytes: number;
    /** True if the node has also stopped appending to its logs, so that it stores no payments, refunds or deletions either. */
    readonly exhausted: boolean;
  };
  /** The node's wall clock when it responded, in milliseconds since the epoch. */
  readonly wallClockMs: number;
  /**
   * The earliest expiry time among the node's certificates, in milliseconds since the epoch. The time comes from the clock of the
   * machine that signed the certificate. It is 0 if the node has no certificate.
   */
  readonly certificateUntilMs: number;
  /** Its certificates, and the credential files that it could not use in full. Absent without TLS. */
  readonly credentials?: CredentialReport;
  /** The epoch of the latest recovery from lost quorum in which the node took part, or 0 if there was none. */
  readonly recoveryEpoch: number;
  /** The nodes whose connections this node rejects, because a recovery declared them lost. */
  readonly lostNodes: readonly string[];
  /** The recoveries from lost quorum that the node knows about. */
  readonly recoveries: readonly { readonly epoch: number; readonly lostNodes: readonly string[] }[];
  /** The node's replicas whose group may have lost paid sales in a recovery. Absent if there are none. */
  readonly losses?: readonly GroupLoss[];
  /** The nodes of this cluster that have just tried to connect, but that this node does not know. Absent if there are none. */
  readonly unknownPeers?: readonly string[];
  /** The node's own addresses and labels. */
  readonly node?: ClusterNode;
  /** Outbox statistics for the groups that the node leads. */
  readonly owed: OutboxStats;
  /** The addresses of service processes whose stream to the node broke within the last day and has not been opened again. */
  readonly disconnectedServices?: readonly string[];
  /** The jobs and service processes that the deployment runs. Absent unless `railkv deploy` or the Helm chart has set the node up. */
  readonly deployed?: {
    /** When the list last changed, in milliseconds since the epoch. If nodes differ, the latest list is the valid one. */
    readonly changedMs: number;
    /** The Helm release that runs the processes. Absent if systemd does. */
    readonly release?: string;
    /** Each job, with the time of its deployment. */
    readonly jobs: readonly Readonly<Record<'name' | 'machine', string> & Record<'sinceMs', number>>[];
    /** Each service process, with its address for buyers and its systemd unit. */
    readonly services: readonly Readonly<Record<'address' | 'machine' | 'unit', string>>[];
  };
  /** The state of the row cache. */
  readonly cache?: CacheStatus;
  /** Absent unless the cluster expects a continuous backup. */
  readonly backup?: BackupStatus;
  /** Absent unless the node's limit of open files has lowered `limits.clientConnections`. */
  readonly loweredConnections?: {
    /** The value of `limits.clientConnections`. */
    readonly configured: number;
    /** The number of client connections that the node accepts. */
    readonly allowed: number;
    /** The limit of the node's process. */
    readonly openFilesLimit: number;
  };
  /** Absent unless the memory is too small for the node or its cache. It includes the remedy. */
  readonly memoryWarning?: string;
  /** Describes a corrupt table of LevelDB, beside which the node compacts nothing. */
  readonly corruptTable?: string;
  /** Present if compactions have failed for so long that deleted data outlasts its deadline. It is the start of the last complete one. */
  readonly erasureOverdueSinceMs?: number;
  /** Present if the size limit `limitBytes` has deleted the audit records up to `untilMs`, although they were not old enough. */
  readonly auditCut?: { readonly untilMs: number; readonly limitBytes: number };
  /** The absolute path of the node's cluster file. Absent if that is cluster.yaml in its working directory, or if it has none. */
  readonly clusterFile?: string;
  /** The gateways that have reported to the node within the last 10 seconds. Absent if there is none. */
  readonly gateways?: readonly ReportedGateway[];
  /** The list of withdrawn holders that the process uses. Absent without TLS. */
  readonly withdrawn?: WithdrawalSummary;
  /** Absent unless the node has refused requests as busy within the last 10 seconds. */
  readonly overload?: {
    /** The admission classes of the refused requests, such as `query` or `sale`. */
    readonly refused: readonly string[];
    /** The caller that has recently sent the most requests, including refused ones. */
    readonly busiestCaller: string;
  };
}

/** A node's record of the continuous backup. */
export interface BackupStatus {
  /** The age of the newest exact restore point. Absent if none is known. */
  readonly lagMs?: number;
  /** The time since the backup process last reported. Absent if it has not done so since the node started. */
  readonly reportAgeMs?: number;
  /** Why there is no newer point, or empty. */
  readonly cause: string;
  /** True if the target has objects that should have been deleted. */
  readonly retentionOverdue: boolean;
  /** Describes the missing or truncated objects that no operator has acknowledged. Absent if there are none. */
  readonly damage?: string;
  /** The clusters whose backup in the target is no longer written, and does not expire by itself. Absent if there are none. */
  readonly formerClusters?: readonly string[];
}

/** A node's cache of decoded rows. */
export interface CacheStatus {
  /** The current size of the cache, in bytes. */
  readonly bytes: number;
  /** The maximum size of the cache, in bytes. */
  readonly limitBytes: number;
  /**
   * The fraction of the last minute (0 to 1) that the node spent loading rows while the cache was evicting other rows. A high value
   * suggests that the cache is too small.
   */
  readonly reloadShare: number;
}

/** Counts the orders that have outbox tasks, by kind. */
export interface OutboxStats {
  /** The number of orders with an overdue payment to close or a refund to issue. */
  readonly money: number;
  /** The number of orders with a notification to send. */
  readonly messages: number;
  /** The number of orders with a failed refund, which needs an operator. */
  readonly failedMoney: number;
  /** The number of orders with a notification that was given up, which needs an operator. */
  readonly untold: number;
  /** The age of the oldest pending payment or refund task in milliseconds, or 0 if there is none. */
  readonly moneyWaitsMs: number;
  /** The age of the oldest pending notification in milliseconds, or 0 if there is none. */
  readonly messagesWaitMs: number;
  /** The number of consumer streams that services have open to the node. */
  readonly followers: number;
}

/** One of the busiest callers, lines or runs on a node. */
export interface HotName {
  /** The name of the caller or line, or a run as `line/train/date`. */
  readonly name: string;
  /** The request rate over roughly the last 30 seconds. */
  readonly perSecond: number;
}

/** The request statistics of one node. Counters start at 0 when the node starts, so subtract two samples to get a rate. */
export interface NodeTraffic {
  /** The id of the node. */
  readonly nodeId: string;
  /** A counter that increases each time the node starts. */
  readonly incarnation: number;
  /** The node's monotonic clock when it took the sample, in milliseconds. */
  readonly monotonicMs: number;
  /** Command counts, keyed by `DONE` or by the reason of the rejection. */
  readonly outcomes: Readonly<Record<string, number>>;
  /** The number of holds that were placed. It is absent if the node has not counted any. */
  readonly ordersHeld?: number;
  /** The number of orders that were sold, by a payment or without one. */
  readonly orders: number;
  /** The number of tickets in those orders. */
  readonly tickets: number;
  /** The number of queries. */
  readonly queries: number;
  /** The number of queries that failed. */
  readonly queriesFailed: number;
  /** A histogram of command latency. Bucket k counts commands that took up to 0.1 * 1.5^k ms, and the last bucket all slower ones. */
  readonly commandLatency: readonly number[];
  /** A histogram of query latency, with the same buckets as `commandLatency`. */
  readonly queryLatency: readonly number[];
  /** The busiest lines. */
  readonly lines: readonly HotName[];
  /** The busiest runs, estimated from a sample of the commands. */
  readonly trains: readonly HotName[];
  /** The busiest callers. */
  readonly callers: readonly HotName[];
  /** The number of groups that the node leads. */
  readonly groupsLed: number;
  /** The number of groups that have a replica on the node. */
  readonly groupsHosted: number;
  /** The largest apply backlog among the node's replicas: entries that are committed but not yet applied. */
  readonly behindMost: number;
  /** The resident memory of the process, in bytes. */
  readonly rssBytes: number;
  /** The user and system CPU time since the process started, in seconds. */
  readonly cpuSeconds: number;
}

/** The progress of a node's compaction. */
export interface CompactProgress {
  /** The part that is done, from 0 to 100. */
  readonly percent: number;
  /** True in the last report, which alone has the result. */
  readonly done: boolean;
  /** False if the node stopped, or its disk had no space for the next step. */
  readonly complete: boolean;
  /** By how many bytes the tables of the node's databases have shrunk. */
  readonly freedBytes: number;
  /** Describes the corrupt table that has prevented the compaction, if any. */
  readonly corruptTable?: string;
  /** Their size afterwards, in bytes. */
  readonly diskBytes: number;
}

/** The progress of a scrub in one group. */
export interface ScrubProgress {
  /** The id of the Raft group. */
  readonly group: number;
  /** The number of rows read. */
  readonly rows: number;
  /** The number of bytes read. */
  readonly bytes: number;
  /** True in the last report for the group. */
  readonly done: boolean;
  /** The log index of the checkpoint that was read. */
  readonly index: number;
  /** The digest of the rows in hex. Empty until the group has been verified successfully. */
  readonly digest: string;
  /** Why the replica stopped as corrupt. Empty if it is healthy. */
  readonly damage: string;
  /** Why the group was not read to the end, if the cause was not corruption. Otherwise empty. */
  readonly skipped: string;
}

/** The status that a service process reports about itself. */
export interface ServiceStatus {
  /** The services that the process runs: any of `orders`, `payments` and `notifications`. */
  readonly services: readonly string[];
  /** The release that the process runs. Absent before 0.10. */
  readonly version?: string;
  /** The faults that exist at this moment. */
  readonly faults: readonly ServiceFault[];
  /** When the process's certificate expires, in milliseconds since the epoch. Absent if it has none. */
  readonly certificateUntilMs?: number;
  /** Its certificates, and the credential files that it could not use in full. Absent without TLS. */
  readonly credentials?: CredentialReport;
  /** The list of withdrawn holders that the process uses. Absent without TLS. */
  readonly withdrawn?: WithdrawalSummary;
  /** Equal for processes that have the same fares and reduced fares. Absent if the process takes no orders. */
  readonly faresHash?: string;
}

/** A condition that keeps a service from doing its work. */
export interface ServiceFault {
  /** A stable name, such as `provider-unreachable`. */
  readonly kind: string;
  /** The fault, its cause and its effect. */
  readonly cause: string;
  /** The step that the operator should take. */
  readonly next: string;
  /** For the kind `node-unreachable`, the id of that node. */
  readonly node?: string;
}
