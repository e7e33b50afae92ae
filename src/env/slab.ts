/**
 * A slab: a set, stored in array slots, for items that are added and removed thousands of times a second.
 *
 * A Set or Map would keep removed items in memory. When V8 replaces the hash table of a Set or Map, it links the old table to the
 * new one. Once one table has reached the old generation, that chain keeps all later tables alive, with every item that they ever
 * held. Minor garbage collections then copy those items until the next full collection. An array slot keeps no reference to a
 * removed item.
 */
export class Slab<T extends object> {
  readonly #items: (T | undefined)[] = [];
  readonly #free: number[] = [];

  get size(): number {
    return this.#items.length - this.#free.length;
  }

  /** @returns the item's slot, which the caller needs to remove it */
  add(item: T): number {
    const place = this.#free.pop() ?? this.#items.length;
    this.#items[place] = item;
    return place;
  }

  at(place: number): T | undefined {
    return this.#items[place];
  }

  /** Removes the item. Does nothing if the slot is empty or has been reused for another item. */
  remove(place: number, item: T): void {
    if (this.#items[place] !== item) return;
    this.#items[place] = undefined;
    this.#free.push(place);
  }

  /** Yields all items in no particular order. Items may be removed during the iteration. */
  *[Symbol.iterator](): Generator<T, void, undefined> {
    for (const item of this.#items) if (item !== undefined) yield item;
  }
}
