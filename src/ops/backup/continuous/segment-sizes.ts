/** The sizes of the segments in a listing, which may come in any order. It takes four bytes a segment, because a month has millions. */
import type { BackupStore } from './backup-store.js';
import { LOG_FOLDER } from './segments.js';

const PAGE = 4_096;

export class SegmentSizes {
  /** The lowest listed number. */
  lowest = Infinity;
  readonly #pages = new Map<number, { readonly sizes: Uint32Array; sum: number }>();

  static async list(store: BackupStore, from: number): Promise<SegmentSizes> {
    const sizes = new SegmentSizes();
    for await (const { number, bytes } of store.list(LOG_FOLDER, from)) sizes.#set(number, bytes);
    return sizes;
  }

  /** The bytes of the segments `first` to `last`. A missing segment has none. */
  sum(first: number, last = first): number {
    let sum = 0;
    for (let start = first - (first % PAGE); start <= last; start += PAGE) {
      const page = this.#pages.get(start);
      if (page === undefined) continue;
      const part = page.sizes.subarray(Math.max(0, first - start), last + 1 - start);
      sum += part.length === PAGE ? page.sum : part.reduce((a, b) => a + b, 0);
    }
    return sum;
  }

  #set(number: number, bytes: number): void {
    const at = number % PAGE;
    const page = this.#pages.getOrInsertComputed(number - at, () => ({
      sizes: new Uint32Array(PAGE),
      sum: 0,
    }));
    page.sum += bytes - page.sizes[at]!;
    page.sizes[at] = bytes;
    this.lowest = Math.min(this.lowest, number);
  }
}
