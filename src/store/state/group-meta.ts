/**
 * A group's metadata on this node: its replica id, key range, members and applied index. It is written in the same batch as the
 * rows that it describes, so the two always agree.
 */

import type { Epoch } from '../../proto/epoch.js';
import { pb } from '../../proto/index.js';
import type { GroupId, LogIndex, ReplicaId, Term } from '../../raft/ids.js';
import type { Configuration } from '../../raft/message.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';
import type { Digest } from './digest.js';

export interface Member {
  readonly replica: ReplicaId;
  readonly node: string;
  readonly learner: boolean;
}

export interface GroupMeta {
  readonly group: GroupId;
  /** This node's replica. */
  readonly replica: ReplicaId;
  readonly range: KeyRange;
  readonly epoch: Epoch;
  /** Sorted by replica id. */
  readonly members: readonly Member[];
  /**
   * The highest counter value used so far in this group's replica ids. A replica id combines that counter with the recovery
   * epoch.
   */
  readonly replicaCounter: number;
  readonly recoveryEpoch: number;
  readonly configuration: Configuration;
  readonly applied: { readonly index: LogIndex; readonly term: Term };
  /** The digest of the rows as of `applied`. The store computes it and ignores a value that a caller passes. */
  readonly digest: Digest;
  /** The log's running checksum at `applied`, set by the store. Recovery uses it to check that the log and the rows belong together. */
  readonly chain: number;
  /** The format version of the rows. */
  readonly format: number;
  /** Data of the group's host, which the store does not interpret. */
  readonly host: Uint8Array;
}

/** The metadata of a new group. The store fills in the digest of the rows and the log's running checksum (`chain`). */
export type GroupSeed = Omit<GroupMeta, 'digest' | 'chain'> & Partial<Pick<GroupMeta, 'digest' | 'chain'>>;

export const NO_CONFIGURATION: Configuration = {
  voters: [],
  ackQuorum: 0,
  votersOutgoing: [],
  ackQuorumOutgoing: 0,
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

export function decodeConfiguration(from: pb.Configuration | null | undefined): Configuration {
  if (from === null || from === undefined) return NO_CONFIGURATION;
  return {
    voters: from.voters,
    ackQuorum: from.ackQuorum,
    votersOutgoing: from.votersOutgoing,
    ackQuorumOutgoing: from.ackQuorumOutgoing,
    learners: from.learners,
    learnersNext: from.learnersNext,
    autoLeave: from.autoLeave,
  };
}

/** Copies the lists, because protobufjs declares them as mutable. */
export function encodeConfiguration(from: Configuration): pb.Configuration {
  return {
    voters: [...from.voters],
    ackQuorum: from.ackQuorum,
    votersOutgoing: [...from.votersOutgoing],
    ackQuorumOutgoing: from.ackQuorumOutgoing,
    learners: [...from.learners],
    learnersNext: [...from.learnersNext],
    autoLeave: from.autoLeave,
  };
}

export const encodeMembers = (members: readonly Member[]): pb.Replica[] =>
  members.map(({ replica, node, learner }) => ({ replicaId: replica, nodeId: node, learner }));

export const decodeMembers = (members: readonly pb.Replica[]): Member[] =>
  members.map((member) => ({
    replica: member.replicaId,
    node: member.nodeId,
    learner: member.learner,
  }));

/** Copies the bounds, because decoded bytes are views that keep the whole message buffer alive. */
export const decodeRange = (range: pb.KeyRange | null | undefined): KeyRange => ({
  start: Uint8Array.from(range?.start ?? []),
  end: Uint8Array.from(range?.end ?? []),
});

export function encodeGroupMeta(meta: GroupMeta): Uint8Array {
  return pb.GroupMetaRow.encode({
    group: meta.group,
    replicaId: meta.replica,
    range: { start: meta.range.start, end: meta.range.end },
    epoch: { confVersion: meta.epoch.confVersion, rangeVersion: meta.epoch.rangeVersion },
    members: encodeMembers(meta.members),
    replicaCounter: meta.replicaCounter,
    recoveryEpoch: meta.recoveryEpoch,
    configuration: encodeConfiguration(meta.configuration),
    appliedIndex: meta.applied.index,
    appliedTerm: meta.applied.term,
    digestHigh: meta.digest.high,
    digestLow: meta.digest.low,
    chain: meta.chain,
    format: meta.format,
    host: meta.host,
  }).finish();
}

export function decodeGroupMeta(bytes: Uint8Array): GroupMeta {
  const row = pb.GroupMetaRow.decode(bytes);
  return {
    group: row.group,
    replica: row.replicaId,
    range: decodeRange(row.range),
    epoch: { confVersion: row.epoch?.confVersion ?? 0, rangeVersion: row.epoch?.rangeVersion ?? 0 },
    members: decodeMembers(row.members),
    replicaCounter: row.replicaCounter,
    recoveryEpoch: row.recoveryEpoch,
    configuration: decodeConfiguration(row.configuration),
    applied: { index: row.appliedIndex, term: row.appliedTerm },
    digest: { high: row.digestHigh, low: row.digestLow },
    chain: row.chain,
    format: row.format,
    host: Uint8Array.from(row.host),
  };
}
