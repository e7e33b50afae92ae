/** A sorted map from non-overlapping, half-open key ranges to values. It does not copy the keys. */
import { fail } from '../../env/invariant.js';
import { partitionPoint } from '../../env/sorted.js';
import { compareKeys } from '../../proto/keys.js';

/** A half-open range of encoded keys. */
export interface KeyRange {
  /** The first key of the range (inclusive). */
  readonly start: Uint8Array;
  /** The end of the range (exclusive). If it is empty, the range extends to the end of the key space. */
  readonly end: Uint8Array;
}

/** Compares the ends of two ranges. An unbounded end is the greatest. */
export function compareEnds(a: Uint8Array, b: Uint8Array): number {
  if (a.length === 0) return b.length === 0 ? 0 : 1;
  return b.length === 0 ? -1 : compareKeys(a, b);
}

export function isEmptyRange(range: KeyRange): boolean {
  return range.end.length > 0 && compareKeys(range.start, range.end) >= 0;
}

export const sameRange = (a: KeyRange, b: KeyRange): boolean =>
  compareKeys(a.start, b.start) === 0 && compareKeys(a.end, b.end) === 0;

/** Returns pairs of items whose ranges overlap, each in key order. Every item that overlaps another is in at least one pair. */
export function overlappingPairs<Item extends { readonly range: KeyRange }>(
  items: readonly Item[],
): [Item, Item][] {
  const found: [Item, Item][] = [];
  let widest: Item | undefined;
  for (const each of items.toSorted((a, b) => compareKeys(a.range.start, b.range.start))) {
    if (widest !== undefined && overlaps(widest.range, each.range)) found.push([widest, each]);
    if (widest === undefined || compareEnds(each.range.end, widest.range.end) > 0) widest = each;
  }
  return found;
}

/** Returns true if the two ranges have a key in common. An empty range overlaps nothing. */
export function overlaps(a: KeyRange, b: KeyRange): boolean {
  if (isEmptyRange(a) || isEmptyRange(b)) return false;
  return startsBefore(a.start, b.end) && startsBefore(b.start, a.end);
}

const startsBefore = (start: Uint8Array, end: Uint8Array): boolean =>
  end.length === 0 || compareKeys(start, end) < 0;

export class RangeMap<Value> {
  readonly #ranges: { readonly range: KeyRange; value: Value }[] = [];

  get size(): number {
    return this.#ranges.length;
  }

  /** Returns the value of the first range, in key order, that overlaps `range`. */
  overlapping(range: KeyRange): Value | undefined {
    if (isEmptyRange(range)) return undefined;
    const at = this.#lastStartingAtOrBefore(range.start);
    for (const entry of [this.#ranges[at], this.#ranges[at + 1]]) {
      if (entry !== undefined && overlaps(entry.range, range)) return entry.value;
    }
    return undefined;
  }

  /** Adds a range. Returns false and changes nothing if the range is empty or overlaps an existing one. */
  add(range: KeyRange, value: Value): boolean {
    if (isEmptyRange(range) || this.overlapping(range) !== undefined) return false;
    this.#ranges.splice(this.#lastStartingAtOrBefore(range.start) + 1, 0, { range, value });
    return true;
  }

  /** Removes the range that starts at `start`. Returns false if there is none. */
  delete(start: Uint8Array): boolean {
    const at = this.#lastStartingAtOrBefore(start);
    const entry = this.#ranges[at];
    if (entry === undefined || compareKeys(entry.range.start, start) !== 0) return false;
    this.#ranges.splice(at, 1);
    return true;
  }

  /** Returns the value of the range that contains `key`, if there is one. */
  find(key: Uint8Array): Value | undefined {
    const entry = this.#ranges[this.#lastStartingAtOrBefore(key)];
    return entry !== undefined && startsBefore(key, entry.range.end) ? entry.value : undefined;
  }

  /** Returns the values of all ranges that overlap `range`, in key order. */
  within(range: KeyRange): Value[] {
    const found: Value[] = [];
    for (let at = Math.max(0, this.#lastStartingAtOrBefore(range.start)); ; at += 1) {
      const entry = this.#ranges[at];
      if (entry === undefined || !startsBefore(entry.range.start, range.end)) return found;
      if (overlaps(entry.range, range)) found.push(entry.value);
    }
  }

  /** Yields the value of the range that contains `key` and those of all later ranges, in key order. */
  *from(key: Uint8Array): Generator<Value, void, undefined> {
    for (let at = Math.max(0, this.#lastStartingAtOrBefore(key)); at < this.#ranges.length; at += 1) {
      const entry = this.#ranges[at];
      if (entry === undefined) fail('a range index is out of bounds');
      if (startsBefore(key, entry.range.end)) yield entry.value;
    }
  }

  /** All values in key order. */
  values(): Value[] {
    return this.#ranges.map((entry) => entry.value);
  }

  #lastStartingAtOrBefore(key: Uint8Array): number {
    return partitionPoint(this.#ranges, ({ range }) => compareKeys(range.start, key) <= 0) - 1;
  }
}
