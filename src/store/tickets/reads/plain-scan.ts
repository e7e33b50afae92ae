/** A scan of a group's plain keys in key order, one page at a time. */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { SERVICE_KEYS } from '../../../proto/keys.js';
import type { BucketId, RowKey } from '../../state/bucket.js';
import { componentEnd } from '../../state/physical-key.js';
import type { RowsView } from '../../state/rows-view.js';
import { plainKeyOfRow, plainRouteKey, plainRow } from '../buckets.js';
import { type FoundKey, type KeyPage, type Stretch, scanHashBuckets } from '../keys/hash-bucket-scan.js';
import { bytesOf, treeKeyOf } from '../keys/key-store.js';
import type { KeyTree } from '../keys/key-tree.js';
import { SCAN_LIMIT_DEFAULT, SCAN_VALUE_BYTES } from '../limits.js';
import type { TicketMachine } from '../ticket-machine.js';
import { limitOf } from './reads.js';

/** An upper bound for scans. It sorts after the rows of all plain keys, which start with 'k'. */
const ROWS_END: RowKey = 'l';

const SERVICE_ROWS: Stretch = { from: plainRow(SERVICE_KEYS.from), to: plainRow(SERVICE_KEYS.to) };

/** @throws RailkvError EPOCH_STALE */
export function missingKvScan(
  { state, splitOrdered }: TicketMachine,
  request: pb.KvScanRequest.$Properties,
): readonly BucketId[] {
  // During a split, the key tree is cut before the replica has its new epoch. A caller with the old route would mistake the end
  // of the cut tree for the end of the old range, and would skip every key of the new group.
  if (splitOrdered !== undefined) throw new RailkvError('EPOCH_STALE', 'the group is being split');
  state.refuseForeign(plainRouteKey(request.from ?? ''));
  return state.missingResident();
}

/**
 * Returns one page of this group's keys, as of the moment of the call.
 * @param view opens a snapshot of the given hash buckets. The scan closes it.
 * @param withServiceKeys whether to include the reserved keys under `railkv/`
 * @throws RailkvError INVALID_REQUEST
 */
export async function kvScan(
  machine: TicketMachine,
  view: (buckets: readonly BucketId[]) => RowsView,
  request: pb.KvScanRequest.$Properties,
  withServiceKeys: boolean,
): Promise<pb.KvScanResponse.$Properties> {
  const { keys } = machine.state;
  const limit = limitOf(request.limit, SCAN_LIMIT_DEFAULT);
  const asked = { from: plainRow(request.from ?? ''), to: request.to ? plainRow(request.to) : ROWS_END };
  const stretches = withServiceKeys ? [asked] : aroundServiceKeys(asked);
  const pages = keys.tree === undefined ? [] : [scanTree(keys.tree, stretches, limit)];
  if (!keys.isMigrated) {
    keys.flushBuckets();
    const buckets = keys.unmigratedBuckets();
    pages.push(await scanHashBuckets(view(buckets), buckets, stretches, limit));
  }
  const { found, more } = merge(pages, limit);
  return { pairs: found.map(({ row, value }) => ({ key: plainKeyOfRow(row), value })), more };
}

/** Returns the parts of a key range before and after the reserved keys under `railkv/`. */
function aroundServiceKeys({ from, to }: Stretch): readonly Stretch[] {
  return [
    { from, to: to < SERVICE_ROWS.from ? to : SERVICE_ROWS.from },
    { from: from > SERVICE_ROWS.to ? from : SERVICE_ROWS.to, to },
  ].filter((stretch) => stretch.from < stretch.to);
}

function scanTree(tree: KeyTree, stretches: readonly Stretch[], limit: number): KeyPage {
  const found: FoundKey[] = [];
  let bytes = 0;
  for (const { from, to } of stretches)
    for (let entry = tree.first(treeKeyOf(from)); entry !== undefined; ) {
      const end = componentEnd(entry.key, 0);
      const row = `k${entry.key.slice(0, end)}`;
      if (row >= to) break;
      // A tree key with further components is a request record, which is skipped. The scan meets one only if its plain key has no value.
      if (end === entry.key.length) {
        if (found.length === limit || bytes >= SCAN_VALUE_BYTES) return { found, more: true };
        found.push({ row, value: bytesOf(entry.value) });
        bytes += entry.value.length;
      }
      // The key's request ids follow it, and there may be millions. This seeks past all of them.
      entry = tree.first(`${entry.key.slice(0, end - 1)}\x01`);
    }
  return { found, more: false };
}

/**
 * Merges the scan results of the key tree and the hash buckets, which both hold keys during the migration. If either result is truncated,
 * keys beyond its end are left for the next scan, so that no key is skipped.
 */
function merge(pages: readonly KeyPage[], limit: number): KeyPage {
  const ends = pages.flatMap(({ found, more }) => (more ? [found.at(-1)?.row ?? ''] : []));
  const all = pages.flatMap(({ found }) => found).sort((a, b) => (a.row < b.row ? -1 : 1));
  const found = all.filter(({ row }) => ends.every((end) => row <= end)).slice(0, limit);
  return { found, more: ends.length > 0 || found.length < all.length };
}
