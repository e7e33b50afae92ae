/**
 * A binary heap. If the comparison is a total order, items come out in the same order however they were inserted, so replicas
 * agree. Outdated items stay in the heap and are skipped when they reach the top: see `firstValid`.
 */
export class Heap<T> {
  readonly #items: T[] = [];

  constructor(private readonly before: (a: T, b: T) => boolean) {}

  get size(): number {
    return this.#items.length;
  }

  push(item: T): void {
    const { before } = this;
    const items = this.#items;
    let at = items.length;
    items.push(item);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!before(item, items[parent]!)) break;
      items[at] = items[parent]!;
      at = parent;
    }
    items[at] = item;
  }

  peek(): T | undefined {
    return this.#items[0];
  }

  pop(): T | undefined {
    const { before } = this;
    const items = this.#items;
    const top = items[0];
    const last = items.pop();
    if (top === undefined || last === undefined || items.length === 0) return top;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= items.length) break;
      if (child + 1 < items.length && before(items[child + 1]!, items[child]!)) child += 1;
      if (!before(items[child]!, last)) break;
      items[at] = items[child]!;
      at = child;
    }
    items[at] = last;
    return top;
  }

  /** Pops entries until the top one passes the test, and returns it without removing it. */
  firstValid(isTrue: (item: T) => boolean): T | undefined {
    for (let top = this.peek(); top !== undefined; top = this.peek()) {
      if (isTrue(top)) return top;
      this.pop();
    }
    return undefined;
  }
}

/** A deadline and the key that it belongs to. Equal deadlines are ordered by key. */
export interface Due {
  readonly atMs: number;
  readonly key: string;
}

export const dueHeap = (): Heap<Due> =>
  new Heap((a, b) => a.atMs < b.atMs || (a.atMs === b.atMs && a.key < b.key));
