/**
 * The boundaries at which a group may be split: before a line, before a train of a line, before a date of a train, or before a
 * plain key (a key of the key-value API). This file converts them to and from the encoded keys by which requests are routed, and
 * formats them for display.
 */
import {
  COMPONENT_BYTES_MAX,
  compareKeys,
  decodeKey,
  encodeKey,
  isPlainSpace,
  plainKey,
  SPACE_LINES,
} from '../../proto/keys.js';
import { isShared, lineOfKey } from './line-ranges.js';
import type { KeyRange } from './range-map.js';

export type Boundary = LineBoundary | PlainBoundary;

export interface PlainBoundary {
  /** The first key of the upper range after the split. No value needs to be stored under it. */
  readonly key: string;
}

export interface LineBoundary {
  readonly line: string;
  /** If absent, the boundary is before the whole line. */
  readonly train?: string;
  /** If absent, the boundary is before all dates of the train. */
  readonly date?: string;
}

/** Decodes an encoded routing key (see keys.ts) as a split boundary. Returns undefined if a group cannot be split at that key. */
export function boundaryOf(key: Uint8Array): Boundary | undefined {
  return isPlainSpace(key) ? plainBoundaryOf(key) : lineBoundaryOf(key);
}

/** Returns undefined if the key is not that of a line, a train or a run. */
function lineBoundaryOf(key: Uint8Array): LineBoundary | undefined {
  return key[0] === SPACE_LINES ? lineBoundary(componentsOf(key)) : undefined;
}

function plainBoundaryOf(key: Uint8Array): PlainBoundary | undefined {
  const [text] = componentsOf(key);
  if (!text || Buffer.byteLength(text) > COMPONENT_BYTES_MAX) return undefined;
  // Return the text only if it encodes back to the same bytes, because an SDK continues a scan from this text. The round trip
  // fails for a key that begins with a byte order mark, which decoding drops.
  return compareKeys(plainKey(text), key) === 0 ? { key: text } : undefined;
}

/** Returns an empty list if the bytes are not a valid key or not valid UTF-8. */
function componentsOf(key: Uint8Array): readonly string[] {
  try {
    return decodeKey(key).components;
  } catch {
    return [];
  }
}

function lineBoundary(parts: readonly string[]): LineBoundary | undefined {
  const [line, train, date, ...more] = parts;
  if (line === undefined || more.length > 0 || parts.includes('')) return undefined;
  return { line, ...(train !== undefined && { train }), ...(date !== undefined && { date }) };
}

export function boundaryKey(boundary: Boundary): Uint8Array {
  if ('key' in boundary) return plainKey(boundary.key);
  const { line, train, date } = boundary;
  return encodeKey(SPACE_LINES, [
    line,
    ...(train === undefined ? [] : [train]),
    ...(date === undefined ? [] : [date]),
  ]);
}

export function describeBoundary(boundary: Boundary): string {
  if ('key' in boundary) return `plain key ${JSON.stringify(boundary.key)}`;
  const { line, train, date } = boundary;
  if (isAfterLine(boundary)) return `the end of line ${line.trimEnd()}`;
  if (train === undefined) return `line ${line}`;
  return date === undefined ? `train ${train} of ${line}` : `train ${train} of ${line} on ${date}`;
}

/** Formats any key for display, as hex if it is not a valid boundary. */
export function describeKey(key: Uint8Array): string {
  const boundary = boundaryOf(key);
  return boundary === undefined ? `key 0x${Buffer.from(key).toString('hex')}` : describeBoundary(boundary);
}

/**
 * Returns the bounds of a range of plain keys as a scan takes them: `from` is inclusive, `to` is exclusive, and '' is unbounded.
 * Returns undefined for a range that holds no plain keys.
 */
export function plainBounds({ start, end }: KeyRange): { from: string; to: string } | undefined {
  if (!isPlainSpace(start)) return undefined;
  return { from: plainBoundaryOf(start)?.key ?? '', to: plainBoundaryOf(end)?.key ?? '' };
}

/**
 * Formats a range for display, such as `jinghu`, `jinghu from G5`, `lines from a to f` or `plain keys from "h" before "p"`.
 * Returns undefined for a range that begins with neither a line nor plain keys.
 */
export function describeRange(range: KeyRange): string | undefined {
  const bounds = plainBounds(range);
  if (bounds === undefined) return describeLines(range);
  return [
    'plain keys',
    ...(bounds.from === '' ? [] : [`from ${JSON.stringify(bounds.from)}`]),
    ...(bounds.to === '' ? [] : [`before ${JSON.stringify(bounds.to)}`]),
  ].join(' ');
}

function describeLines(range: KeyRange): string | undefined {
  const from = lineBoundaryOf(range.start);
  if (from === undefined) return undefined;
  const to = lineBoundaryOf(range.end);
  if (isShared(range)) return describeShared(from, to, lineOfKey(range.end));
  const within = to?.line === from.line ? to : undefined;
  const place = ({ train, date }: LineBoundary): string =>
    date === undefined ? `${train}` : `${train} on ${date}`;
  return [
    from.line,
    ...(from.train === undefined ? [] : [`from ${place(from)}`]),
    ...(within === undefined ? [] : [`before ${place(within)}`]),
  ].join(' ');
}

/** @param last The line in the range's end. It belongs to the range if that end is not a boundary. */
function describeShared(from: LineBoundary, to: LineBoundary | undefined, last: string | undefined): string {
  const path = ({ line, train, date }: LineBoundary): string =>
    [line, train ?? [], date ?? []].flat().join('/');
  const start = isAfterLine(from) ? `after ${from.line.trimEnd()}` : `from ${path(from)}`;
  if (to !== undefined && !isAfterLine(to)) return `lines ${start} before ${path(to)}`;
  return last === undefined ? `lines ${start}` : `lines ${start} to ${last.trimEnd()}`;
}

/** Whether the boundary is a `keyAfterLine`. No line's id ends with a space. */
const isAfterLine = ({ line, train }: LineBoundary): boolean => train === undefined && line.endsWith(' ');

/**
 * Parses `LINE`, `LINE/TRAIN` or `LINE/TRAIN/DATE`, with each part escaped as in an order reference. Returns undefined for any
 * other text.
 */
export function parseBoundary(text: string): LineBoundary | undefined {
  try {
    return lineBoundary(text.split('/').map(decodeURIComponent));
  } catch {
    return undefined; // The percent-encoding is malformed.
  }
}
