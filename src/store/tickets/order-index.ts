/** Finds an order by a text, such as a request id or a passenger, and keeps only a hash of the text. A Map would keep a string for each of
 *  hundreds of thousands of orders: the collector copies it twice, and each look-up waits for memory several times instead of once.
 *
 *  Open addressing with linear probing. Callers choose the texts: one whose hash is taken, or that finds no slot nearby, goes into a Map.
 *  So no look-up decodes more than one order, or walks far. */
import { fail } from '../../env/invariant.js';
import type { RowKey } from '../bucket.js';

/** Where an order is: its number among those that share rows, or the row that it has to itself. Not the same on all replicas. */
export type OrderPlace = number | RowKey;

const FREE = 0;
/** By chance hardly any stands further from where its search begins. */
const DISTANCE_MAX = 128;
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
  /** None stands further from where its search begins. */
  #reach = 0;
  #others: Map<string, Place> | undefined;
  #lastText = '';
  #lastHash = textHash('');

  /** @returns the place of a text that is here. For any other nearly always undefined, but it may be the place of another text */
  candidate(text: string): Place | number | undefined {
    const other = this.#others?.get(text);
    if (other !== undefined || this.#taken === 0) return other;
    const at = this.#slotOf(this.#hashOf(text));
    return at < 0 ? undefined : this.#slots[at + 1];
  }

  /** @param text is not here */
  add(text: string, place: Place): void {
    const hash = this.#hashOf(text);
    if (typeof place !== 'number' || place > NUMBER_MAX || !this.#insert(hash, place, DISTANCE_MAX)) {
      this.#others ??= new Map();
      this.#others.set(text, place);
      return;
    }
    this.#taken += 1;
    if (4 * this.#taken > this.#slots.length) this.#grow();
  }

  /** @param text is here */
  delete(text: string): void {
    if (this.#others?.delete(text) === true) return;
    const slots = this.#slots;
    let at = this.#slotOf(this.#hashOf(text));
    if (at < 0) fail('an order was taken out of an index that does not have it');
    slots[at] = FREE;
    this.#taken -= 1;
    // Those behind it move up, where the gap would end the search for them.
    const mask = slots.length - 1;
    for (let next = (at + 2) & mask; slots[next] !== FREE; next = (next + 2) & mask) {
      const gap = (next - at) & mask;
      if (gap > this.#reach) return;
      const hash = slots[next]!;
      if (((next - (hash << 1)) & mask) < gap) continue;
      this.#fill(at, hash, slots[next + 1]!);
      slots[next] = FREE;
      at = next;
    }
  }

  /** A purchase looks for its text, makes sure of that, and adds it. */
  #hashOf(text: string): number {
    if (text !== this.#lastText) {
      this.#lastText = text;
      this.#lastHash = textHash(text);
    }
    return this.#lastHash;
  }

  /** @returns -1 when none has it */
  #slotOf(hash: number): number {
    const slots = this.#slots;
    for (let distance = 0; distance <= this.#reach; distance += 2) {
      const at = ((hash << 1) + distance) & (slots.length - 1);
      if (slots[at] === hash) return at;
      if (slots[at] === FREE) break;
    }
    return -1;
  }

  /** @returns false when the hash is here already, or no slot is free within the distance */
  #insert(hash: number, number: number, distanceMax: number): boolean {
    const slots = this.#slots;
    for (let distance = 0; distance <= distanceMax; distance += 2) {
      const at = ((hash << 1) + distance) & (slots.length - 1);
      if (slots[at] === hash) break;
      if (slots[at] !== FREE) continue;
      this.#fill(at, hash, number);
      this.#reach = Math.max(this.#reach, distance);
      return true;
    }
    return false;
  }

  #fill(at: number, hash: number, number: number): void {
    this.#slots[at] = hash;
    this.#slots[at + 1] = number;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    this.#reach = 0;
    for (let at = 0; at < old.length; at += 2)
      if (old[at] !== FREE) this.#insert(old[at]!, old[at + 1]!, old.length);
  }
}
