/**
 * The key layout of the `state` database, and which keys a group owns. The keys of tickets and plain keys do not contain their
 * group, so a split moves no data.
 *
 *      01 group              meta      one row for each group
 *      02 bucket             digests   the digest of a bucket's rows
 *      03 bucket row         rows
 *      04 group key          staged    a row of a received snapshot, which will be installed at `key`
 *      05 bucket page        indexes   of runs: local to this node, outside digests and snapshots, and rebuilt when missing
 *
 * The first byte of a bucket is its key space. In a line's index, the first byte of a row key (its kind) is moved to the end.
 * Those rows then sort by train, so a split between two trains cuts the index at the same place as the runs.
 */

import { fail } from '../../env/invariant.js';
import { prefixEnd, SPACE_LINES, SPACE_PLAIN } from '../../proto/keys.js';
import type { GroupId } from '../../raft/ids.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';
import { readU53, writeU53 } from '../checksum.js';
import type { BoundedRange, Range } from '../engine.js';
import { fromLatin1, toLatin1 } from '../latin1.js';
import { smallBytes } from '../small-bytes.js';
import type { BucketId, RowKey } from './bucket.js';
import {
  BUCKET_EVENTS,
  BUCKET_GROUP,
  BUCKET_KEY_TREE,
  BUCKET_LINE,
  BUCKET_PLACEMENT,
  BUCKET_PLAIN,
  BUCKET_REQUEST_TREE,
} from './key-bytes.js';

const TABLE_META = 1;
export const TABLE_DIGESTS = 2;
export const TABLE_ROWS = 3;
const TABLE_STAGED = 4;
export const TABLE_INDEXES = 5;

const byBytes = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
const byteOf = String.fromCharCode;

/** The placement driver's group, which owns the placement rows regardless of its range. */
const PLACEMENT_GROUP: GroupId = 0;

/** Whether the bucket holds events. They are written without loading the bucket, deleted oldest first, and not part of the digest. */
export const isAppendOnly = (bucket: BucketId): boolean => bucket.charCodeAt(0) === BUCKET_EVENTS;

/**
 * The single bucket that holds the tree of a group's plain keys (the keys of the key-value API). Each tree node is stored under
 * the lowest plain key that it covers, so splitting the group at a plain key divides the bucket in two.
 */
export const KEY_TREE_BUCKET: BucketId = byteOf(BUCKET_KEY_TREE);

/** The single bucket that holds the tree of the long-lived request records of a group's runs. A split between runs divides it. */
export const REQUEST_TREE_BUCKET: BucketId = byteOf(BUCKET_REQUEST_TREE);

/**
 * Maps a routed key of a line, train or run to the place in the request tree where its records begin. The whole key becomes one
 * tuple component, so that no split key begins with another. A node's row would otherwise sort behind the keys that the node covers.
 */
export const requestTreePlace = (routedKey: string): string =>
  `${routedKey.slice(1).replaceAll('\0', '\0\xff')}\0\0`;

/**
 * Returns the bucket that holds the index of a train run. Its id is the table byte followed by the run's own bucket id, so the
 * group that owns the run also owns its index.
 */
export const indexBucketOf = (run: BucketId): BucketId => byteOf(TABLE_INDEXES) + run;

const isIndex = (bucket: BucketId): boolean => bucket.charCodeAt(0) === TABLE_INDEXES;

/** Whether the rows of the bucket are outside the digest. Such a bucket can be written without being loaded. */
export const isUndigested = (bucket: BucketId): boolean => isAppendOnly(bucket) || isIndex(bucket);

/** Whether the rows of the bucket are read and written one at a time. See `PagedStore`. */
export const isPaged = (bucket: BucketId): boolean =>
  bucket.charCodeAt(0) === SPACE_LINES || bucket === KEY_TREE_BUCKET || bucket === REQUEST_TREE_BUCKET;

/** The end of the tuple component that begins at `at`, or -1 if it is not terminated. */
export function componentEnd(key: string, at: number): number {
  for (let end = key.indexOf('\0', at); end >= 0; end = key.indexOf('\0', end + 2))
    if (key[end + 1] === '\0') return end + 2;
  return -1;
}

function componentsEnd(key: string, count: number): number {
  let at = 1;
  for (let i = 0; i < count && at > 0; i += 1) at = componentEnd(key, at);
  return at;
}

/** @returns the length of the key's bucket prefix, or -1 if the key is invalid */
function bucketLength(key: string): number {
  switch (key.charCodeAt(0)) {
    case BUCKET_GROUP:
    case BUCKET_EVENTS:
      return key.length < 9 ? -1 : 9;
    case BUCKET_PLACEMENT:
    case BUCKET_KEY_TREE:
    case BUCKET_REQUEST_TREE:
      return 1;
    case SPACE_LINES:
      return componentsEnd(key, 3);
    case BUCKET_LINE:
      return componentsEnd(key, 1);
    case BUCKET_PLAIN:
      return key.length < 3 ? -1 : 3;
    default:
      return -1;
  }
}

const isLineIndex = (bucket: BucketId): boolean => bucket.charCodeAt(0) === BUCKET_LINE;

export function assertBucket(bucket: BucketId): void {
  if (isIndex(bucket)) assertBucket(bucket.slice(1));
  else if (bucketLength(bucket) !== bucket.length)
    fail(`${Buffer.from(bucket, 'latin1').toString('hex')} is not a valid bucket id`);
}

// --- tables ---

export function metaKey(group: GroupId): Uint8Array {
  const key = new Uint8Array(9);
  key[0] = TABLE_META;
  writeU53(key, 1, group);
  return key;
}

export const METAS: Range = { gte: Uint8Array.of(TABLE_META), lt: Uint8Array.of(TABLE_META + 1) };

export const decodeMetaKey = (key: Uint8Array): GroupId | undefined =>
  key.length === 9 ? readU53(key, 1) : undefined;

// --- staged ---

const STAGED_BYTES = 9;

function stagedPrefix(group: GroupId): Uint8Array {
  const prefix = new Uint8Array(STAGED_BYTES);
  prefix[0] = TABLE_STAGED;
  writeU53(prefix, 1, group);
  return prefix;
}

/** The staging key of a snapshot row that will be installed at `key`. */
export function stagedKey(group: GroupId, key: Uint8Array): Uint8Array {
  const staged = new Uint8Array(STAGED_BYTES + key.length);
  staged.set(stagedPrefix(group));
  staged.set(key, STAGED_BYTES);
  return staged;
}

/** The inverse of `stagedKey`. */
export const unstagedKey = (staged: Uint8Array): Uint8Array => staged.subarray(STAGED_BYTES);

export const stagedGroup = (staged: Uint8Array): GroupId | undefined =>
  staged.length <= STAGED_BYTES ? undefined : readU53(staged, 1);

export const STAGED: BoundedRange = { gte: Uint8Array.of(TABLE_STAGED), lt: Uint8Array.of(TABLE_STAGED + 1) };

export const stagedRange = (group: GroupId): Required<Range> => ({
  gte: stagedPrefix(group),
  lt: stagedPrefix(group + 1),
});

/** The range of a group's staged digests and rows. Their key order is the order in which a snapshot sends them. */
export const stagedRows = (group: GroupId): Range => ({
  gte: stagedKey(group, Uint8Array.of(TABLE_DIGESTS)),
  lt: stagedKey(group, Uint8Array.of(TABLE_ROWS + 1)),
});

/** The part of a row's database key that follows the bucket. */
const placeOf = (bucket: BucketId, row: RowKey): string =>
  isLineIndex(bucket) ? row.slice(1) + row.slice(0, 1) : row;

/** Do not keep the result for long, because it is allocated by `smallBytes`. */
export function rowKey(bucket: BucketId, row: RowKey): Uint8Array {
  const key = isIndex(bucket) ? bucket + row : byteOf(TABLE_ROWS) + bucket + placeOf(bucket, row);
  return fromLatin1(key, smallBytes(key.length));
}

/** @returns undefined if the key is invalid */
export function decodeRowKey(key: Uint8Array): { bucket: BucketId; row: RowKey } | undefined {
  const text = toLatin1(key.subarray(1));
  const length = bucketLength(text);
  if (length < 0) return undefined;
  const bucket = text.slice(0, length);
  const place = text.slice(length);
  return { bucket, row: isLineIndex(bucket) ? place.slice(-1) + place.slice(0, -1) : place };
}

/** Returns the one-letter row key if the key belongs to such a row of the group itself, either installed or in a staged snapshot. */
export function groupRowOf(key: Uint8Array): RowKey | undefined {
  const table = key[0] === TABLE_STAGED ? STAGED_BYTES : 0;
  if (key[table] !== TABLE_ROWS || key[table + 1] !== BUCKET_GROUP) return undefined;
  return key.length === table + 11 ? byteOf(key[table + 10]!) : undefined;
}

/**
 * Returns the database key of a bucket's digest. A group split can divide a line's index or a tree between two groups. The
 * digest of the second part is then stored at the start of the second group's range, so that each group owns the digest of its
 * own part.
 */
export function digestKey(bucket: BucketId, range: KeyRange): Uint8Array {
  let start = isLineIndex(bucket) || bucket === KEY_TREE_BUCKET ? cutAt(range.start) : '';
  if (bucket === REQUEST_TREE_BUCKET) start = requestTreeSpan(range)?.from ?? '';
  return fromLatin1(byteOf(TABLE_DIGESTS) + (start.startsWith(bucket) ? start : bucket));
}

/** The bucket of a digest row. */
export function decodeDigestKey(key: Uint8Array): BucketId | undefined {
  const text = toLatin1(key.subarray(1));
  const length = bucketLength(text);
  return length < 0 ? undefined : text.slice(0, length);
}

// --- ownership ---

/** A range of database keys without their table byte, as latin1 strings. */
export interface Span {
  readonly from: string;
  /** Exclusive. */
  readonly to: string;
}

/** Maps the first key of a group's range to the matching database key (without table byte) in a line's index or the key tree. */
function cutAt(start: Uint8Array): string {
  const rest = toLatin1(start).slice(1);
  if (start[0] === SPACE_LINES) return byteOf(BUCKET_LINE) + rest;
  return start[0] === SPACE_PLAIN ? KEY_TREE_BUCKET + rest : '';
}

/** Returns the bucket (a line's index or the key tree) that a range starting at `start` divides, or undefined if it divides none. */
export function bucketCutAt(start: Uint8Array): BucketId | undefined {
  const key = cutAt(start);
  const length = key === '' ? -1 : bucketLength(key);
  return length < 0 || length === key.length ? undefined : key.slice(0, length);
}

const groupBytes = (space: number, group: GroupId): string => {
  const bytes = new Uint8Array(9);
  bytes[0] = space;
  writeU53(bytes, 1, group);
  return toLatin1(bytes);
};

const prefixSpan = (prefix: string): Span => ({
  from: prefix,
  to: toLatin1(prefixEnd(fromLatin1(prefix))),
});

/** Clips the range to the keys whose first byte is `routedSpace`, and replaces that byte with `space` to get database keys. */
function spanOf(range: KeyRange, routedSpace: number, space: number): Span | undefined {
  const low = byteOf(routedSpace);
  const high = byteOf(routedSpace + 1);
  const start = toLatin1(range.start);
  const end = range.end.length === 0 ? high : toLatin1(range.end);
  const [, from = ''] = [start, low].sort(byBytes);
  const [to = ''] = [end, high].sort(byBytes);
  if (from >= to) return undefined;
  const moved = (key: string) => (key === high ? byteOf(space + 1) : byteOf(space) + key.slice(1));
  return { from: moved(from), to: moved(to) };
}

/** The part of the request tree that holds the records of the runs in a range. */
function requestTreeSpan(range: KeyRange): Span | undefined {
  const span = spanOf(range, SPACE_LINES, BUCKET_REQUEST_TREE);
  const placed = (key: string): string => (key.length === 1 ? key : key[0] + requestTreePlace(key));
  return span && { from: placed(span.from), to: placed(span.to) };
}

/**
 * The database key ranges that a group owns, in key order. The hash buckets (an older storage layout of plain keys) cannot be
 * divided by key range. They all belong to the group whose range includes the start of the plain key space.
 */
export function ownedSpans(group: GroupId, range: KeyRange): readonly Span[] {
  const spans = [prefixSpan(groupBytes(BUCKET_GROUP, group))];
  if (group === PLACEMENT_GROUP) spans.push(prefixSpan(byteOf(BUCKET_PLACEMENT)));
  else {
    for (const space of [SPACE_LINES, BUCKET_LINE]) {
      const span = spanOf(range, SPACE_LINES, space);
      if (span !== undefined) spans.push(span);
    }
    const requests = requestTreeSpan(range);
    if (requests !== undefined) spans.push(requests);
    const plain = byteOf(SPACE_PLAIN);
    const end = toLatin1(range.end);
    if (toLatin1(range.start) <= plain && (end === '' || plain < end))
      spans.push(prefixSpan(byteOf(BUCKET_PLAIN)));
    const keys = spanOf(range, SPACE_PLAIN, BUCKET_KEY_TREE);
    if (keys !== undefined) spans.push(keys);
  }
  spans.push(prefixSpan(groupBytes(BUCKET_EVENTS, group)));
  return spans;
}

export const tableRange = (table: number, span: Span): BoundedRange => ({
  gte: fromLatin1(byteOf(table) + span.from),
  lt: fromLatin1(byteOf(table) + span.to),
});

/**
 * The part of a bucket that lies in the key ranges `spans`. That is all of the bucket or none, unless a split has divided the
 * bucket.
 */
export function bucketSpan(bucket: BucketId, spans: readonly Span[]): Span | undefined {
  const whole = prefixSpan(bucket);
  const part = intersect([whole], spans);
  if (part.length > 1) fail('a bucket lies in one piece');
  return part[0];
}

/** Whether the row lies in one of the spans. */
export function owns(spans: readonly Span[], bucket: BucketId, row: RowKey): boolean {
  const key = bucket + placeOf(bucket, row);
  return spans.some(({ from, to }) => from <= key && key < to);
}

export function intersect(a: readonly Span[], b: readonly Span[]): Span[] {
  const spans: Span[] = [];
  for (const x of a) {
    for (const y of b) {
      const from = x.from > y.from ? x.from : y.from;
      const to = x.to < y.to ? x.to : y.to;
      if (from < to) spans.push({ from, to });
    }
  }
  return spans;
}

/** Whether the two sets of spans overlap. It allocates nothing, because each install calls it for every group of the node. */
export function spansOverlap(a: readonly Span[], b: readonly Span[]): boolean {
  for (const x of a)
    for (const y of b) if (x.from < y.to && y.from < x.to && x.from < x.to && y.from < y.to) return true;
  return false;
}

/** All keys that lie in none of the spans. */
export function gapsBetween(spans: readonly Span[]): Span[] {
  const sorted = [...spans].sort((a, b) => byBytes(a.from, b.from));
  const gaps: Span[] = [];
  let end = '';
  for (const { from, to } of sorted) {
    if (end < from) gaps.push({ from: end, to: from });
    if (end < to) end = to;
  }
  return [...gaps, { from: end, to: byteOf(0xff) }];
}

/** The parts of `spans` that lie in none of `others`. */
export function subtract(spans: readonly Span[], others: readonly Span[]): Span[] {
  let left = [...spans];
  for (const other of others) {
    left = left.flatMap(({ from, to }) => {
      if (other.to <= from || to <= other.from) return [{ from, to }];
      const parts: Span[] = [];
      if (from < other.from) parts.push({ from, to: other.from });
      if (other.to < to) parts.push({ from: other.to, to });
      return parts;
    });
  }
  return left;
}
