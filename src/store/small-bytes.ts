/**
 * Allocates small zeroed buffers from shared pools. A separate buffer costs an allocation outside the heap, and the garbage collector
 * must later sweep and free it. A buffer keeps its whole pool alive.
 */

function pooled(poolBytes: number, bytesMax: number): (length: number) => Uint8Array {
  let pool = new ArrayBuffer(poolBytes);
  let used = 0;
  return (length) => {
    if (length > bytesMax) return new Uint8Array(length);
    if (used + length > poolBytes) {
      pool = new ArrayBuffer(poolBytes);
      used = 0;
    }
    used += length;
    return new Uint8Array(pool, used - length, length);
  };
}

/** Returns a buffer that must not be kept for long. */
export const smallBytes = pooled(64 * 1_024, 8 * 1_024);

/** This pool holds about a dozen entries, so an entry of an idle group that outlives its neighbours wastes little. */
const entryBytes = pooled(2 * 1_024, 512);

/**
 * Copies the data of a log entry, which is kept for long, out of the large buffer in which it was received or encoded. The copy is never
 * a `Buffer`, because the first entry with a second kind of array would make V8 recompile all code that handles entries.
 */
export function copyEntryData(data: Uint8Array): Uint8Array {
  const copy = entryBytes(data.length);
  copy.set(data);
  return copy;
}
