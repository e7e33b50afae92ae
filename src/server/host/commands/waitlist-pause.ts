/**
 * Keeps the waitlists of a group from taking seats while a restore or a recovery has stopped the sale. A leader cannot refuse that
 * as it refuses a purchase, because any entry can expire a hold and pass its seat on. It therefore marks the entries.
 */
import { pb } from '../../../proto/index.js';
import { isPlainSpace } from '../../../proto/keys.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import { isPlacement } from '../new-group.js';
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

/** Returns the entry, marked if it must give no seat to a waiter. */
export const pausing = (
  view: PlacementView,
  replica: Pick<HostedReplica, 'meta'>,
  entry: Uint8Array,
): Uint8Array => (mayBeStopped(view, replica) ? Buffer.concat([entry, PAUSE]) : entry);
