/**
 * An index from free gaps to the seats of a class that have them, with one bit for each seat. It finds the best-fitting seat
 * without visiting occupied ones. A gap [start, end) is a maximal sequence of free segments of one seat.
 */
import { fail } from '../../../env/invariant.js';

export class GapSeats {
  readonly #width: number;
  /** The offset in `#sets` of each gap's seat set, indexed by `start * width + end`. It is 0 if no seat has that gap. */
  readonly #places: Int32Array;
  /** The seat sets, back to back. Each is a count followed by one bit for each seat. The set at offset 0 is always empty. */
  #sets: Int32Array;
  readonly #size: number;
  #end: number;
  /** The offsets of sets that can be reused. */
  readonly #unused: number[] = [];
  /** The result buffer of `around`. */
  readonly #found: Int32Array;

  /** Creates an empty index. */
  constructor(
    readonly segments: number,
    seats: number,
  ) {
    this.#width = segments + 1;
    this.#places = new Int32Array(this.#width * this.#width);
    this.#found = new Int32Array((seats + 31) >>> 5);
    this.#size = this.#found.length + 1;
    this.#sets = new Int32Array(2 * this.#size);
    this.#end = this.#size;
  }

  get bytes(): number {
    return this.#sets.byteLength + this.#places.byteLength + this.#found.byteLength;
  }

  /** How many seats have exactly this gap. */
  count(start: number, end: number): number {
    return this.#sets[this.#places[start * this.#width + end]!]!;
  }

  /** An empty gap is ignored. */
  add(seat: number, start: number, end: number): void {
    if (start === end) return;
    const gap = start * this.#width + end;
    if (this.#places[gap] === 0) this.#places[gap] = this.#newSet();
    const at = this.#places[gap]!;
    this.#sets[at]! += 1;
    this.#sets[at + 1 + (seat >>> 5)]! |= 1 << (seat & 31);
  }

  remove(seat: number, start: number, end: number): void {
    if (start === end) return;
    const sets = this.#sets;
    const places = this.#places;
    const gap = start * this.#width + end;
    const at = places[gap]!;
    const word = at + 1 + (seat >>> 5);
    const bit = 1 << (seat & 31);
    if ((sets[word]! & bit) === 0) fail('a seat was taken out of a gap that it does not have');
    sets[word]! &= ~bit;
    sets[at]! -= 1;
    if (sets[at] !== 0) return;
    places[gap] = 0;
    this.#unused.push(at);
  }

  #newSet(): number {
    const unused = this.#unused.pop();
    if (unused !== undefined) return unused;
    const at = this.#end;
    this.#end += this.#size;
    if (this.#end > this.#sets.length) {
      const grown = new Int32Array(2 * this.#sets.length);
      grown.set(this.#sets);
      this.#sets = grown;
    }
    return at;
  }

  /**
   * Finds how tightly `seats` seats can fit the journey [from, to). A seat's slack is the length of its free gap minus the length
   * of the journey. At least `seats` seats must be free.
   * @returns `slack`, the smallest value such that `seats` seats have at most that slack, and `tighter`, the number of seats with
   *   less
   */
  fit(from: number, to: number, seats: number): { readonly slack: number; readonly tighter: number } {
    const { segments } = this;
    const places = this.#places;
    const sets = this.#sets;
    const width = this.#width;
    let found = 0;
    for (let slack = 0; slack <= segments; slack += 1) {
      const tighter = found;
      const longest = Math.min(slack, from);
      for (let before = Math.max(0, slack - (segments - to)); before <= longest; before += 1)
        found += sets[places[(from - before) * width + to + slack - before]!]!;
      if (found >= seats) return { slack, tighter };
    }
    fail('the gaps and the counts of free seats do not agree');
  }

  /** The first seat in the bit set `among` that fits [from, to) with exactly this slack, or -1. */
  first(from: number, to: number, slack: number, among: Int32Array): number {
    const sets = this.#sets;
    let word = among.length - 1;
    let bits = 0;
    const longest = Math.min(slack, from);
    for (let before = Math.max(0, slack - (this.segments - to)); before <= longest; before += 1) {
      const at = this.#places[(from - before) * this.#width + to + slack - before]!;
      if (at === 0) continue;
      let own = 0;
      while (own < word && (sets[at + 1 + own]! & among[own]!) === 0) own += 1;
      bits = (own === word ? bits : 0) | (sets[at + 1 + own]! & among[own]!);
      word = own;
    }
    return bits === 0 ? -1 : 32 * word + 31 - Math.clz32(bits & -bits);
  }

  /** The bit set of seats that fit [from, to) with a slack from `least` to `most`. The next call overwrites it. */
  around(from: number, to: number, least: number, most: number): Int32Array {
    const { segments } = this;
    const places = this.#places;
    const sets = this.#sets;
    const width = this.#width;
    const found = this.#found;
    found.fill(0);
    for (let slack = least; slack <= most; slack += 1) {
      const longest = Math.min(slack, from);
      for (let before = Math.max(0, slack - (segments - to)); before <= longest; before += 1) {
        const at = places[(from - before) * width + to + slack - before]!;
        if (at === 0) continue;
        for (let word = 0; word < found.length; word += 1) found[word]! |= sets[at + 1 + word]!;
      }
    }
    return found;
  }
}
