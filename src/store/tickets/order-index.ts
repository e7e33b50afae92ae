/** Finds an order by a text, such as a request id or a passenger, and keeps only a hash of the text. A Map would keep a string for each of
 *  hundreds of thousands of orders: the collector copies it twice, and each look-up waits for memory several times instead of once.
 *
 *  Open addressing with linear probing. Of texts with one hash all but the first go into a Map, so nobody who chooses such texts can make
 *  a look-up decode more than one order. */
import { fail } from '../../env/invariant.js';
import type { RowKey } from '../bucket.js';

/** Where an order is: its number among those that share rows, or the row that it has to itself. Not the same on all replicas. */
export type OrderPlace = number | RowKey;

const FREE = 0;
const NUMBER_MAX = 2 ** 31 - 1;

/** FNV-1a, with the high bits folded into those that choose a slot. Never FREE. */
export function textHash(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash ^ (hash >>> 15) || 1;
}

export class OrderIndex<Place extends OrderPlace = OrderPlace> {
  /** A hash, then its number. A power of two long, and at most half full. */
  #slots = new Int32Array(8);
  #taken = 0;
  #others: Map<string, Place> | undefined;

  /** @returns the place of a text that is here. For any other nearly always undefined, but it may be the place of another text */
  candidate(text: string): Place | number | undefined {
    const other = this.#others?.get(text);
    if (other !== undefined || this.#taken === 0) return other;
    const at = this.#slotOf(textHash(text));
    return this.#slots[at] === FREE ? undefined : this.#slots[at + 1];
  }

  /** @param text is not here */
  add(text: string, place: Place): void {
    const hash = textHash(text);
    const at = this.#slotOf(hash);
    if (this.#slots[at] !== FREE || typeof place !== 'number' || place > NUMBER_MAX) {
      this.#others ??= new Map();
      this.#others.set(text, place);
      return;
    }
    this.#fill(at, hash, place);
    this.#taken += 1;
    if (4 * this.#taken > this.#slots.length) this.#grow();
  }

  /** @param text is here */
  delete(text: string): void {
    if (this.#others?.delete(text) === true) return;
    const slots = this.#slots;
    let at = this.#slotOf(textHash(text));
    if (slots[at] === FREE) fail('an order was taken out of an index that does not have it');
    slots[at] = FREE;
    this.#taken -= 1;
    // Those behind it move up, where the gap would end the search for them.
    const mask = slots.length - 1;
    for (let next = (at + 2) & mask; slots[next] !== FREE; next = (next + 2) & mask) {
      const hash = slots[next]!;
      if (((next - (hash << 1)) & mask) < ((next - at) & mask)) continue;
      this.#fill(at, hash, slots[next + 1]!);
      slots[next] = FREE;
      at = next;
    }
  }

  /** The one that has this hash, or the free one that it would get. */
  #slotOf(hash: number): number {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let at = (hash << 1) & mask;
    while (slots[at] !== FREE && slots[at] !== hash) at = (at + 2) & mask;
    return at;
  }

  #fill(at: number, hash: number, number: number): void {
    this.#slots[at] = hash;
    this.#slots[at + 1] = number;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    for (let at = 0; at < old.length; at += 2)
      if (old[at] !== FREE) this.#fill(this.#slotOf(old[at]!), old[at]!, old[at + 1]!);
  }
}
