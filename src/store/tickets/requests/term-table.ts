/**
 * Terms, and a hash table that finds the pages of a run's index that have a term.
 *
 * A term is a 32-bit hash of a request id or a passenger id. The index keeps terms instead of texts because a Map would keep a string
 * for each order: the garbage collector would copy it twice, and each lookup would miss the processor's cache several times.
 */

const FREE = 0;

/**
 * Hashes a request id or passenger id to a term, which is never `FREE`. Each index has a random seed, because callers choose the
 * ids. Without it, a caller could prepare many ids with the same hash, and each lookup would have to read all their rows.
 */
export function termOf(text: string, seed: number): number {
  let hash = seed;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, 0x85ebca6b);
  return hash ^ (hash >>> 13) || 1;
}

/**
 * A hash table (open addressing, linear probing) from the hash of a request id or passenger id to the index pages that list it.
 * Entries are never deleted, because an outdated entry only makes a lookup search one page in vain.
 */
export class TermTable {
  /** Pairs of a term and a page number. The number of pairs is a power of two. */
  readonly #slots: Int32Array;
  #count = 0;

  /** @param terms the number of terms that will be added initially. The table has room for at least a quarter more. */
  constructor(terms: number) {
    this.#slots = new Int32Array(2 * 2 ** Math.ceil(Math.log2(2 * terms + 32)));
  }

  get bytes(): number {
    return this.#slots.byteLength;
  }

  /** Whether five eighths of the slots are used. Probing gets slow beyond that, so the index then builds a larger table. */
  get isFull(): boolean {
    return 16 * this.#count >= 5 * this.#slots.length;
  }

  add(term: number, page: number): void {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let at = (term << 1) & mask;
    for (; slots[at] !== FREE; at = (at + 2) & mask) if (slots[at] === term && slots[at + 1] === page) return;
    slots[at] = term;
    slots[at + 1] = page;
    this.#count += 1;
  }

  /** The numbers of the pages that may contain the term. Undefined if there are none, as is usual for a new request or passenger id. */
  pagesOf(term: number): number[] | undefined {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let pages: number[] | undefined;
    for (let at = (term << 1) & mask; slots[at] !== FREE; at = (at + 2) & mask) {
      if (slots[at] !== term) continue;
      pages ??= [];
      pages.push(slots[at + 1]!);
    }
    return pages;
  }
}
