/**
 * The rows of one bucket that have changed since the last checkpoint began.
 *
 * Values are copied into chunks, with space left for their checksums. The copy is needed because the protobuf encoder allocates
 * from a shared pool, so keeping its output until the checkpoint would keep the whole pool alive. An overwritten value stays in
 * its chunk until the checkpoint and counts towards the dirty bytes that trigger it.
 */

import { appendChecksumInPlace, CHECKSUM_BYTES } from '../checksum.js';
import type { Op } from '../engine.js';
import type { RowKey } from './bucket.js';

/** Chunks start small and double up to this size, because an import changes a few small rows in each of thousands of buckets. */
const CHUNK_BYTES_MAX = 64 * 1_024;
/** A larger value gets its own buffer, which is freed when the row changes again. */
const SHARING_BYTES_MAX = CHUNK_BYTES_MAX / 8;
const NO_CHUNK = new ArrayBuffer(0);

export class ChangedRows {
  readonly #rows = new Map<RowKey, Uint8Array | undefined>();
  #chunk = NO_CHUNK;
  /** The bytes used in the current chunk, and in all chunks. */
  #used = 0;
  #usedInAll = 0;

  /** An undefined value marks a deleted row. The bytes of a value never change, even if its row is set again. */
  get rows(): ReadonlyMap<RowKey, Uint8Array | undefined> {
    return this.#rows;
  }

  set(row: RowKey, value: Uint8Array | undefined): void {
    this.#rows.set(row, value && this.#copy(value));
  }

  #copy(value: Uint8Array): Uint8Array {
    const copy = this.#allocate(value.length);
    copy.set(value);
    return copy;
  }

  #allocate(length: number): Uint8Array {
    const sealed = length + CHECKSUM_BYTES;
    if (sealed > SHARING_BYTES_MAX) return new Uint8Array(new ArrayBuffer(sealed), 0, length);
    if (this.#used + sealed > this.#chunk.byteLength) {
      this.#chunk = new ArrayBuffer(Math.max(sealed, Math.min(this.#usedInAll, CHUNK_BYTES_MAX)));
      this.#used = 0;
    }
    this.#used += sealed;
    this.#usedInAll += sealed;
    return new Uint8Array(this.#chunk, this.#used - sealed, length);
  }

  /** @param keyOf returns the database key of a row */
  *operations(keyOf: (row: RowKey) => Uint8Array): Generator<Op, void> {
    for (const [row, value] of this.#rows) {
      const key = keyOf(row);
      yield value === undefined
        ? { type: 'del', key }
        : { type: 'put', key, value: appendChecksumInPlace(key, value) };
    }
  }
}
