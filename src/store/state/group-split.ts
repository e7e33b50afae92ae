/**
 * Splits a group in the `state` database. One synced batch writes the parent's dirty rows, its applied index and the child's
 * first rows. No other row moves, because the database key of a row does not contain its group.
 */

import { fail } from '../../env/invariant.js';
import type { GroupId } from '../../raft/ids.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';
import { verifyChecksum, withChecksum } from '../checksum.js';
import type { Op } from '../engine.js';
import { toLatin1 } from '../latin1.js';
import { StoreError } from '../store-error.js';
import type { BucketId, RowKey } from './bucket.js';
import {
  type BucketDigest,
  type CutDigests,
  decodeBucketDigest,
  EMPTY_BUCKET,
  minusRow,
  plusRow,
} from './bucket-digest.js';
import { addDigest, type Digest, rowHash, sameDigest, subtractDigest, ZERO_DIGEST } from './digest.js';
import type { GroupMeta, GroupSeed } from './group-meta.js';
import type { GroupState, Position } from './group-state.js';
import { digestOp } from './loaded-bucket.js';
import {
  bucketCutAt,
  decodeDigestKey,
  digestKey,
  ownedSpans,
  owns,
  REQUEST_TREE_BUCKET,
  rowKey,
  TABLE_DIGESTS,
} from './physical-key.js';
import { metaOp, type StateStore } from './state-store.js';

export interface FirstRow {
  readonly bucket: BucketId;
  readonly row: RowKey;
  readonly value: Uint8Array;
}

export interface SplitRequest {
  readonly applied: Position;
  /** The changes to the parent's metadata. Its new range ends where the child's begins. */
  readonly parent: Partial<GroupMeta> & Pick<GroupMeta, 'range' | 'epoch'>;
  /** The child's metadata. Its `applied` is ignored, because the child starts at the position of the split. */
  readonly child: GroupSeed;
  /** The initial rows of the child's group-wide state, such as its clock. */
  readonly rows: readonly FirstRow[];
  /**
   * Set only if the split divides the tree that stores the keys of the key-value API. It holds the digests of the tree's two
   * parts. The state machine has already written the rows of both.
   */
  readonly keys?: CutDigests | undefined;
  /** Like `keys`, for the request tree. It is set only if the split is between runs and that tree has rows. */
  readonly requests?: CutDigests | undefined;
}

/**
 * @param chain the running checksum at which the child's log starts. If it is undefined, the child gets no replica on this node
 *   and its rows are deleted.
 */
export async function split(
  state: StateStore,
  parent: GroupState,
  request: SplitRequest,
  chain: number | undefined,
): Promise<void> {
  const { child, applied } = request;
  const old = parent.meta.range;
  assertCut(old, request.parent.range, child.range);
  const cut = bucketCutAt(child.range.start);
  const elsewhere = await digestsOf(state, parent, child.group, child.range, cut);
  while (cut !== undefined && request.keys === undefined && !parent.isLoaded(cut)) await parent.load(cut); // nothing is awaited between this check and its use
  const ops: Op[] = [];
  const meta = parent.beginCheckpoint(applied, request.parent, ops);
  let moved = elsewhere;
  const divide = (bucket: BucketId, part: CutDigests): void => {
    moved = addDigest(moved, part.moves.digest);
    ops.push(digestOp(digestKey(bucket, old), part.stays));
    if (chain !== undefined) ops.push(digestOp(digestKey(bucket, child.range), part.moves));
  };
  if (cut !== undefined) divide(cut, request.keys ?? partOf(parent, cut, child.group, child.range));
  if (request.requests !== undefined) divide(REQUEST_TREE_BUCKET, request.requests);
  let childMeta: GroupMeta | undefined;
  if (chain !== undefined) {
    const first = firstRows(request.rows, child.group, child.range, ops);
    childMeta = { ...child, applied, chain, digest: addDigest(moved, first) };
    ops.push(metaOp(childMeta));
  }
  await parent.finishCheckpoint({ ...meta, digest: subtractDigest(meta.digest, moved) }, ops);
  parent.narrow();
  state.adopt(parent.meta);
  if (childMeta !== undefined) {
    state.adopt(childMeta);
    return;
  }
  // Claim the range until it is cleared. Otherwise a replica that is installed there meanwhile would lose its rows.
  state.claim(child.group, [child.range]);
  await state.remove(child.group);
}

function assertCut(old: KeyRange, left: KeyRange, right: KeyRange): void {
  const same = (a: Uint8Array, b: Uint8Array) => toLatin1(a) === toLatin1(b);
  if (!same(old.start, left.start) || !same(left.end, right.start) || !same(old.end, right.end))
    fail('a split cuts the range of the parent in two');
}

/**
 * Sums the digests of the buckets (sets of rows, see bucket.ts) that move to the child as a whole. Each bucket is counted once,
 * even if queries load and unload buckets meanwhile.
 *
 * If the scan missed a digest row, the child's digest would be wrong permanently. To detect that, the buckets that stay are
 * summed too, and the total is compared with the group's digest.
 * @throws StoreError DAMAGED
 */
async function digestsOf(
  state: StateStore,
  parent: GroupState,
  child: GroupId,
  range: KeyRange,
  cut: BucketId | undefined,
): Promise<Digest> {
  const spans = ownedSpans(child, range);
  let all = ZERO_DIGEST;
  let moving = ZERO_DIGEST;
  const counted = new Set<BucketId>();
  const count = (bucket: BucketId, { digest }: BucketDigest): void => {
    counted.add(bucket);
    all = addDigest(all, digest);
    if (bucket !== cut && owns(spans, bucket, '')) moving = addDigest(moving, digest);
  };
  for (const { id, summary } of parent.loadedBuckets()) count(id, summary);
  for await (const { key, value } of state.rowsOf(TABLE_DIGESTS, parent.spans)) {
    const bucket = decodeDigestKey(key);
    if (bucket === undefined || counted.has(bucket)) continue;
    const bytes = verifyChecksum(key, value);
    const digest = bytes === undefined ? undefined : decodeBucketDigest(bytes);
    if (digest === undefined)
      throw new StoreError('DAMAGED', `the digest at ${Buffer.from(key).toString('hex')} is corrupt`);
    count(bucket, digest);
  }
  if (!sameDigest(all, parent.digest()))
    throw new StoreError(
      'DAMAGED',
      `the sum of the bucket digests of group ${parent.group} differs from the digest of the whole group`,
    );
  return moving;
}

/** Computes the digests of the two parts of a loaded bucket that the split cuts, such as a line's index. */
function partOf(parent: GroupState, bucket: BucketId, child: GroupId, range: KeyRange): CutDigests {
  const spans = ownedSpans(child, range);
  const loaded = parent.bucket(bucket);
  if (loaded === undefined) fail('a bucket that is cut is loaded');
  let stays = loaded.summary;
  let moves = EMPTY_BUCKET;
  for (const [row, hash] of loaded.rowHashes()) {
    if (!owns(spans, bucket, row)) continue;
    stays = minusRow(stays, hash);
    moves = plusRow(moves, hash);
  }
  return { stays, moves };
}

function firstRows(rows: readonly FirstRow[], child: GroupId, range: KeyRange, ops: Op[]): Digest {
  const spans = ownedSpans(child, range);
  const buckets = new Map<BucketId, BucketDigest>();
  for (const { bucket, row, value } of rows) {
    if (!owns(spans, bucket, row)) fail(`a first row of group ${child} is not its own`);
    const key = rowKey(bucket, row);
    ops.push({ type: 'put', key, value: withChecksum(key, value) });
    buckets.set(bucket, plusRow(buckets.get(bucket) ?? EMPTY_BUCKET, rowHash(key, value)));
  }
  let sum = ZERO_DIGEST;
  for (const [bucket, digest] of buckets) {
    ops.push(digestOp(digestKey(bucket, range), digest));
    sum = addDigest(sum, digest.digest);
  }
  return sum;
}
