/** Relates railway lines to the key ranges of groups. A group has one line, a part of one, or several lines (a shared group). */
import { compareKeys, lineKey, prefixEnd, SPACE_LINES } from './keys.js';
import { compareEnds, type KeyRange } from './range-map.js';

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

/** Returns the next key at which a range that holds keys of the line must be split, or undefined if it holds only that line. */
export function isolatingKey(line: string, { start, end }: KeyRange): Uint8Array | undefined {
  if (compareEnds(keyAfterLine(line), end) < 0) return keyAfterLine(line);
  return compareKeys(start, lineKey(line)) < 0 ? lineKey(line) : undefined;
}
