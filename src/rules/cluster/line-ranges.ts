/** Relates railway lines to the key ranges of groups. A group has one line, a part of one, or several lines (a shared group). */

import { RailkvError } from '../../proto/errors.js';
import { compareKeys, lineKey, prefixEnd, SPACE_LINES } from '../../proto/keys.js';
import { compareEnds, type KeyRange, overlaps } from './range-map.js';

/** Returns the keys of one line, or of all lines from `first` to `last`. */
export const lineRange = (first: string, last: string = first): KeyRange => ({
  start: lineKey(first),
  end: prefixEnd(lineKey(last)),
});

/** Compares line ids in the order of their keys, which differs from JavaScript's order of strings above U+FFFF. */
export const compareLines = (a: string, b: string): number => compareKeys(lineKey(a), lineKey(b));

/**
 * Returns the split key between a line and all later lines. No valid id sorts between the line and this key, because ids have no
 * control characters. The end of `lineRange` cannot serve, because SDKs decode the start of every range.
 */
export const keyAfterLine = (line: string): Uint8Array => lineKey(`${line} `);

/** Returns the line of a routed key. An id is printable, so it ends at the first zero byte, and the rest need not be decodable. */
export const lineOfKey = (key: Uint8Array): string | undefined =>
  key[0] === SPACE_LINES ? Buffer.from(key.subarray(1, key.indexOf(0))).toString() : undefined;

/** Returns the line of a range that can never hold another line. */
export function onlyLine({ start, end }: KeyRange): string | undefined {
  const line = lineOfKey(start);
  return line !== undefined && compareEnds(end, keyAfterLine(line)) <= 0 ? line : undefined;
}

/** Whether the range can hold several lines, including lines that are registered later. */
export const isShared = (range: KeyRange): boolean =>
  range.start[0] === SPACE_LINES && onlyLine(range) === undefined;

/**
 * Returns the keys at which a range must be split to separate a line from the others. The upper key comes first, because a group keeps
 * the lower half of a split, and can therefore carry out both.
 */
export const isolatingKeys = (line: string, { start, end }: KeyRange): Uint8Array[] =>
  overlaps(lineRange(line), { start, end })
    ? [keyAfterLine(line), lineKey(line)].filter(
        (key) => compareKeys(start, key) < 0 && compareEnds(key, end) < 0,
      )
    : [];

export const lineNotFound = (line: string): RailkvError =>
  new RailkvError('LINE_NOT_FOUND', `no line ${line} is registered: the railway must register it first`, {
    metadata: { line },
  });
