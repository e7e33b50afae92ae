/**
 * The cursor of a change feed. Each Raft group counts its own revisions, so the cursor lists key ranges, each with the cursor of the
 * group that holds it. Its text is `FORMAT.KIND.CLUSTER.START~END~CURSOR.START~END~CURSOR...`, with bytes in base64url.
 * A range whose last page had a successor ends with `~more`.
 */
import { RailkvError } from '../../proto/errors.js';
import { compareKeys } from '../../proto/keys.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';

const FORMAT = '1';
const PART = /^([\w-]+)~([\w-]+)~([\w-]*)(~more)?$/;

export type FeedKind = 'keys' | 'runs' | 'orders';

/** A range that one group held when it was last read. */
export interface CursorPart extends KeyRange {
  /** The group's cursor. It is empty until the range has been read. */
  readonly cursor: Uint8Array;
  /** True if the cursor lies between two pages of one pass through the range. */
  readonly more: boolean;
}

/** Identifies the feed to which a cursor belongs. */
export interface FeedScope {
  readonly kind: FeedKind;
  readonly cluster: string;
  /** The followed ranges in key order, none of which touches the next. Undefined means all railway lines. */
  readonly ranges: readonly KeyRange[] | undefined;
}

const encode = (bytes: Uint8Array | string): string => Buffer.from(bytes).toString('base64url');
const decode = (text = ''): Uint8Array => new Uint8Array(Buffer.from(text, 'base64url'));

export const formatPart = ({ start, end, cursor, more }: CursorPart): string =>
  `${encode(start)}~${encode(end)}~${encode(cursor)}${more ? '~more' : ''}`;

export const formatCursor = ({ kind, cluster }: FeedScope, parts: readonly CursorPart[]): string =>
  [FORMAT, kind, encode(cluster), ...parts.map(formatPart)].join('.');

/**
 * Parses a cursor, and checks that it covers exactly the ranges of the scope. A cursor therefore cannot widen a feed.
 * @throws RailkvError INVALID_REQUEST, or CURSOR_EXPIRED if the cursor is from another cluster.
 */
export function parseCursor(scope: FeedScope, text: string): readonly CursorPart[] {
  const [format, kind, cluster, ...encoded] = text.split('.');
  if (format !== FORMAT || cluster === undefined) throw invalid('is not a cursor of this version of railkv');
  if (kind !== scope.kind) throw invalid(`does not belong to a feed of ${scope.kind}`);
  const parts = encoded.map(parsePart).sort((a, b) => compareKeys(a.start, b.start));
  if (cluster !== encode(scope.cluster))
    throw new RailkvError(
      'CURSOR_EXPIRED',
      `the cursor is not from cluster ${scope.cluster}: start again without a cursor`,
    );
  if (scope.ranges !== undefined && !isSame(joined(parts), scope.ranges))
    throw invalid(`belongs to a feed of other ${scope.kind === 'keys' ? 'keys' : 'lines'}`);
  return parts;
}

function parsePart(text: string): CursorPart {
  const [, start, end, cursor, more] = PART.exec(text) ?? [];
  const part = { start: decode(start), end: decode(end), cursor: decode(cursor), more: more !== undefined };
  if (compareKeys(part.start, part.end) >= 0) throw invalid('is corrupt');
  return part;
}

/** Joins sorted ranges wherever one ends at the start of the next. */
function joined(parts: readonly KeyRange[]): readonly KeyRange[] {
  const ranges: { start: Uint8Array; end: Uint8Array }[] = [];
  for (const { start, end } of parts) {
    const last = ranges.at(-1);
    if (last !== undefined && compareKeys(last.end, start) === 0) last.end = end;
    else ranges.push({ start, end });
  }
  return ranges;
}

function isSame(a: readonly KeyRange[], b: readonly KeyRange[]): boolean {
  const textOf = (ranges: readonly KeyRange[]): string =>
    ranges.flatMap(({ start, end }) => [encode(start), encode(end)]).join();
  return textOf(a) === textOf(b);
}

const invalid = (fault: string): RailkvError =>
  new RailkvError(
    'INVALID_REQUEST',
    `the cursor ${fault}: pass the unchanged cursor of the same feed, or start again without a cursor`,
    { metadata: { field: 'cursor' } },
  );
