/**
 * Keeps the waitlists of a group from taking seats while a restore or a recovery has stopped the sale. A leader cannot refuse that
 * as it refuses a purchase, because any entry can expire a hold and pass its seat on. It therefore marks the entries.
 */
import { pb } from '../../../proto/index.js';
import { isPlainSpace } from '../../../proto/keys.js';
import { BOOKS_ENTRY_FORMAT } from '../../../proto/versions.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import { isPlacement } from '../new-group.js';
import type { NodeView } from '../node-view.js';
import { lossOf } from '../replica/host-row.js';
import type { HostedReplica } from '../replica/hosted-replica.js';

/** Protobuf merges concatenated messages, so this sets the field in an entry that is already encoded. */
const PAUSE = pb.CommandEntry.encode({ pausesWaitlists: true }).finish();

/** Every restored group has a recovery epoch, and only group 0 knows whether its sale was resumed. */
function mayBeStopped(view: PlacementView, { meta }: Pick<HostedReplica, 'meta'>): boolean {
  if (meta.recoveryEpoch === 0 && !view.salesStopped) return false;
  if (isPlacement(meta.group) || isPlainSpace(meta.range.start)) return false;
  return view.salesStopped || view.revision === 0 || lossOf(meta)?.resumed === false;
}

type PausingNode = Pick<NodeView, 'view' | 'floor'>;
type Replica = Pick<HostedReplica, 'meta'>;

const hasMark = ({ floor }: PausingNode, { meta }: Replica): boolean =>
  floor.entryFormat(meta.group) >= BOOKS_ENTRY_FORMAT;

/** Whether the waitlists must pause, but an entry cannot say so, because the cluster level is too low or not known yet. */
export const cannotPause = (node: PausingNode, replica: Replica): boolean =>
  mayBeStopped(node.view, replica) && !hasMark(node, replica);

/** Returns the entry, marked if it must give no seat to a waiter. */
export const pausing = (node: PausingNode, replica: Replica, entry: Uint8Array): Uint8Array =>
  mayBeStopped(node.view, replica) && hasMark(node, replica) ? Buffer.concat([entry, PAUSE]) : entry;
