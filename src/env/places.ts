/** A set of what comes and goes by the thousands a second. V8 links each table of a Set or Map to the one that takes its place: once
 *  a table has grown old, those after it, and everything that they ever held, live until the next full garbage collection, and
 *  are copied meanwhile. A place in an array holds nothing of what has left it. */
export class Places<T extends object> {
  readonly #items: (T | undefined)[] = [];
  readonly #free: number[] = [];

  get size(): number {
    return this.#items.length - this.#free.length;
  }

  /** @returns its place, by which it leaves */
  add(item: T): number {
    const place = this.#free.pop() ?? this.#items.length;
    this.#items[place] = item;
    return place;
  }

  at(place: number): T | undefined {
    return this.#items[place];
  }

  /** Nothing happens where another one has the place by now, or nobody. */
  leave(place: number, item: T): void {
    if (this.#items[place] !== item) return;
    this.#items[place] = undefined;
    this.#free.push(place);
  }

  /** All of them, in no order; they may leave meanwhile. */
  *[Symbol.iterator](): Generator<T, void, undefined> {
    for (const item of this.#items) if (item !== undefined) yield item;
  }
}
