/**
 * Encodes the log entry that orders a split, and derives the parent's and the child's metadata from it. The entry contains every
 * decision, so that all replicas derive the same two groups whatever else their nodes know.
 */
import { pb } from '../../../proto/index.js';
import { isPlainSpace } from '../../../proto/keys.js';
import { KEY_RANGES_ENTRY_FORMAT, ROWS_FORMAT, SPLIT_ENTRY_FORMAT } from '../../../proto/versions.js';
import { recoveryEpochOf, replicaId } from '../../../raft/ids.js';
import type { Configuration } from '../../../raft/message.js';
import {
  decodeMembers,
  encodeMembers,
  type GroupMeta,
  type GroupSeed,
  type Member,
  NO_CONFIGURATION,
} from '../../../store/state/group-meta.js';
import type { SplitRequest } from '../../../store/state/group-split.js';
import { groupBucket } from '../../../store/tickets/buckets.js';
import type { TicketMachine } from '../../../store/tickets/ticket-machine.js';
import { changedHostRow, lossOf } from './host-row.js';

/**
 * The child gets its replicas on the same nodes as the parent. The leader's node comes first, which makes it the preferred
 * leader.
 */
export function encodeSplitEntry(
  meta: Pick<GroupMeta, 'members' | 'epoch' | 'recoveryEpoch'>,
  order: { readonly key: Uint8Array; readonly child: number; readonly leader: number },
  timeMs: number,
): Uint8Array {
  const first = meta.members.filter(({ replica }) => replica === order.leader);
  const others = meta.members.filter(({ replica }) => replica !== order.leader);
  const replicas = [...first, ...others].map(({ node, learner }, at) => ({
    replica: replicaId(meta.recoveryEpoch, at + 1),
    node,
    learner,
  }));
  const split: pb.SplitOrder = {
    key: order.key,
    child: order.child,
    ...meta.epoch,
    replicas: encodeMembers(replicas),
  };
  const format = isPlainSpace(order.key) ? KEY_RANGES_ENTRY_FORMAT : SPLIT_ENTRY_FORMAT;
  return pb.CommandEntry.encode({ format, timeMs, split }).finish();
}

/** The only member of the child of a split that deletes keys. A recovery orders such a split if another group has the keys. */
export const NOWHERE: Member = { replica: 0, node: '', learner: false };

export const deletesKeys = ({ replicas }: pb.SplitOrder): boolean => replicas[0]?.nodeId === NOWHERE.node;

/**
 * Divides the state machine's rows, and returns the write that completes the split. Replace the machine afterwards.
 * @param node The node of the parent's replica. Its id cannot tell that, because a recovery replaces the id before the replica has
 *   applied its older entries.
 */
export function prepareSplit(
  meta: GroupMeta,
  node: string | undefined,
  machine: Pick<TicketMachine, 'split'>,
  order: pb.SplitOrder,
  applied: GroupMeta['applied'],
): SplitRequest {
  const { parent, child } = halvesOf(meta, node, order, applied);
  const { rows, keys, requests } = machine.split(
    { ...parent.range, ...parent.epoch },
    { ...child.range, ...child.epoch },
  );
  const first = [...rows].map(([row, value]) => ({ bucket: groupBucket(child.group), row, value }));
  return { applied, parent, child, rows: first, keys, requests };
}

interface Halves {
  readonly parent: Partial<GroupMeta> & Pick<GroupMeta, 'range' | 'epoch'>;
  /** Its `replica` is 0 if the child has no replica on this node. */
  readonly child: GroupSeed;
}

/** Returns the metadata of both groups after the split, for one replica of the parent. */
function halvesOf(
  meta: GroupMeta,
  node: string | undefined,
  order: pb.SplitOrder,
  applied: GroupMeta['applied'],
): Halves {
  const key = Uint8Array.from(order.key);
  const epoch = { ...meta.epoch, rangeVersion: meta.epoch.rangeVersion + 1 };
  const replicas = decodeMembers(order.replicas);
  const range = { start: key, end: meta.range.end };
  const child = order.child;
  const lastSplit: pb.SplitBirth = {
    child,
    range,
    replicas: encodeMembers(replicas),
    rangeVersion: epoch.rangeVersion,
  };
  const members = [...replicas].sort((a, b) => a.replica - b.replica);
  const loss = lossOf(meta);
  return {
    parent: {
      range: { start: meta.range.start, end: key },
      epoch,
      members: meta.members,
      replicaCounter: meta.replicaCounter,
      configuration: meta.configuration,
      recoveryEpoch: meta.recoveryEpoch,
      host: deletesKeys(order) ? meta.host : changedHostRow(meta, { lastSplit }),
    },
    child: {
      group: child,
      replica: members.find((member) => member.node === node)?.replica ?? 0,
      range,
      epoch,
      members,
      replicaCounter: members.length,
      // This is the parent's epoch when the entry was written. A recovery may have raised that since.
      recoveryEpoch: recoveryEpochOf(members[0]?.replica ?? 0),
      configuration: configurationOf(members, meta.configuration.ackQuorum),
      applied,
      format: ROWS_FORMAT,
      host: loss === undefined ? new Uint8Array(0) : pb.GroupHostRow.encode({ loss }).finish(),
    },
  };
}

function configurationOf(members: readonly Member[], ackQuorum: number): Configuration {
  const ids = (learner: boolean) =>
    members.filter((member) => member.learner === learner).map(({ replica }) => replica);
  return { ...NO_CONFIGURATION, voters: ids(false), learners: ids(true), ackQuorum };
}
