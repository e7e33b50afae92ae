/** A scan of a group's plain keys in key order, one page at a time. */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { SERVICE_KEYS } from '../../../proto/keys.js';
import type { BucketId, RowKey } from '../../state/bucket.js';
import type { RowsView } from '../../state/rows-view.js';
import { plainKeyOfRow, plainRouteKey, plainRow } from '../buckets.js';
import { treeKeyOf } from '../keys/key-store.js';
import type { PlainKeys } from '../keys/plain-keys.js';
import { type FoundKey, type KeyPage, type Stretch, scanHashBuckets } from '../legacy/hash-bucket-scan.js';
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
  const pages = [scanTree(keys, stretches, limit)];
  if (!machine.canSplitKeys) {
    keys.flushBuckets();
    const buckets = keys.unmigratedBuckets();
    pages.push(await scanHashBuckets(view(buckets), buckets, stretches, limit));
  }
  const { found, more } = merge(pages, limit);
  return { pairs: found.map(({ row, ...stored }) => ({ key: plainKeyOfRow(row), ...stored })), more };
}

/** Returns the parts of a key range before and after the reserved keys under `railkv/`. */
function aroundServiceKeys({ from, to }: Stretch): readonly Stretch[] {
  return [
    { from, to: to < SERVICE_ROWS.from ? to : SERVICE_ROWS.from },
    { from: from > SERVICE_ROWS.to ? from : SERVICE_ROWS.to, to },
  ].filter((stretch) => stretch.from < stretch.to);
}

function scanTree(keys: PlainKeys, stretches: readonly Stretch[], limit: number): KeyPage {
  const found: FoundKey[] = [];
  let bytes = 0;
  for (const { from, to } of stretches)
    for (const entry of keys.tree?.plainKeys(treeKeyOf(from), treeKeyOf(to)) ?? []) {
      if (found.length === limit || bytes >= SCAN_VALUE_BYTES) return { found, more: true };
      found.push({ row: `k${entry.key}`, ...keys.describe(entry) });
      bytes += entry.value.length;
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
