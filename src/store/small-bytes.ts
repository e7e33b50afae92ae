/**
 * Allocates short-lived zeroed buffers from a shared pool. A separate buffer would cost an off-heap allocation as soon as native
 * code reads it. Do not keep the result for long, because it keeps the whole pool alive.
 */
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
