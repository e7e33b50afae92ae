/** Encodes the records stored beside a replica's log: tombstones, damage marks and recoveries from lost quorum. */
import { pb } from '../proto/index.js';
import type { GroupId, ReplicaId } from '../raft/ids.js';
import { readU53, writeU53 } from './checksum.js';

export function encodeTombstone(leastReplica: ReplicaId): Uint8Array {
  const bytes = new Uint8Array(8);
  writeU53(bytes, 0, leastReplica);
  return bytes;
}

export const decodeTombstone = (bytes: Uint8Array): ReplicaId => readU53(bytes, 0);

export const encodeDamage = (group: GroupId, replica: ReplicaId, reason: string): Uint8Array =>
  pb.DamageRow.encode({ group, replicaId: replica, reason }).finish();

export const decodeDamage = (bytes: Uint8Array): string => pb.DamageRow.decode(bytes).reason;

/** A quorum recovery that this node took part in. The record is never deleted. */
export interface RecoveryRecord {
  readonly epoch: number;
  /** The id of the recovery plan, which distinguishes two recoveries with the same epoch. It is '' if an older version wrote it. */
  readonly id: string;
  /** The nodes declared lost. They are rejected from then on. */
  readonly lostNodes: readonly string[];
  /** The old and new id of the local replica that took over the group. Undefined if another node's replica did. */
  readonly takeover: { readonly from: ReplicaId; readonly to: ReplicaId } | undefined;
  /** The children of splits in that replica's log that get no replica here, because newer groups have their keys. */
  readonly unwantedChildren?: readonly GroupId[];
}

export const encodeRecovery = (
  group: GroupId,
  { epoch, id, lostNodes, takeover, unwantedChildren = [] }: RecoveryRecord,
): Uint8Array =>
  pb.RecoveryRow.encode({
    group,
    recoveryEpoch: epoch,
    recoveryId: id,
    lostNodes: [...lostNodes],
    fromReplicaId: takeover?.from ?? 0,
    toReplicaId: takeover?.to ?? 0,
    unwantedChildren: [...unwantedChildren],
  }).finish();

export function decodeRecovery(bytes: Uint8Array): RecoveryRecord {
  const row = pb.RecoveryRow.decode(bytes);
  const {
    recoveryEpoch,
    recoveryId,
    lostNodes,
    fromReplicaId: from,
    toReplicaId: to,
    unwantedChildren,
  } = row;
  return {
    epoch: recoveryEpoch,
    id: recoveryId,
    lostNodes,
    takeover: to === 0 ? undefined : { from, to },
    ...(unwantedChildren.length > 0 && { unwantedChildren }),
  };
}
