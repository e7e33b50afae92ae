/** Zeroed bytes for what is handed to the disk and then forgotten, cut from a larger array: one of their own costs an allocation outside
 *  the heap as soon as native code looks at it. Whoever keeps them keeps that whole array. */
const POOL_BYTES = 64 * 1_024;

let pool = new ArrayBuffer(POOL_BYTES);
let used = 0;

export function smallBytes(length: number): Uint8Array {
  if (length > POOL_BYTES / 8) return new Uint8Array(length);
  if (used + length > POOL_BYTES) {
    pool = new ArrayBuffer(POOL_BYTES);
    used = 0;
  }
  used += length;
  return new Uint8Array(pool, used - length, length);
}
