/** Rows of one bucket that have changed since a checkpoint began, copied side by side with room for their seals. What the codec makes is
 *  cut from a pool, between messages that are sent and forgotten: to keep it for a minute would keep all of those. What a row
 *  was stays in its chunk until the checkpoint, and counts towards that. */
import type { RowKey } from './bucket.js';
import type { Op } from './engine.js';
import { SEAL_BYTES, sealInPlace } from './sealed.js';

/** Each is as large as all before it, up to this: an import changes a few small rows of each of thousands of buckets. */
const CHUNK_BYTES_MAX = 64 * 1_024;
/** A larger one has an array of its own, which goes when the row changes again. */
const SHARING_BYTES_MAX = CHUNK_BYTES_MAX / 8;
const NO_CHUNK = new ArrayBuffer(0);

export class ChangedRows {
  readonly #rows = new Map<RowKey, Uint8Array | undefined>();
  #chunk = NO_CHUNK;
  /** Of the chunk, and of all chunks. */
  #used = 0;
  #usedInAll = 0;

  /** undefined: deleted. A value stays as it is, whatever becomes of its row. */
  get rows(): ReadonlyMap<RowKey, Uint8Array | undefined> {
    return this.#rows;
  }

  set(row: RowKey, value: Uint8Array | undefined): void {
    this.#rows.set(row, value && this.#copy(value));
  }

  #copy(value: Uint8Array): Uint8Array {
    const copy = this.#room(value.length);
    copy.set(value);
    return copy;
  }

  #room(length: number): Uint8Array {
    const sealed = length + SEAL_BYTES;
    if (sealed > SHARING_BYTES_MAX) return new Uint8Array(new ArrayBuffer(sealed), 0, length);
    if (this.#used + sealed > this.#chunk.byteLength) {
      this.#chunk = new ArrayBuffer(Math.max(sealed, Math.min(this.#usedInAll, CHUNK_BYTES_MAX)));
      this.#used = 0;
    }
    this.#used += sealed;
    this.#usedInAll += sealed;
    return new Uint8Array(this.#chunk, this.#used - sealed, length);
  }

  /** @param keyOf where a row stands in the database */
  *operations(keyOf: (row: RowKey) => Uint8Array): Generator<Op, void> {
    for (const [row, value] of this.#rows) {
      const key = keyOf(row);
      yield value === undefined ? { type: 'del', key } : { type: 'put', key, value: sealInPlace(key, value) };
    }
  }
}
