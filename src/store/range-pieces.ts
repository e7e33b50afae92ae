/** Cuts a range of keys into pieces of about the same size on disk, without reading it. */
import type { BoundedRange, Engine } from './engine.js';

/** Yields pieces of about `bytes` in key order. The last has at most twice that size, and an empty range yields none. */
export async function* piecesOf(
  engine: Pick<Engine, 'sizeOf'>,
  range: BoundedRange,
  bytes: number,
): AsyncGenerator<BoundedRange, void> {
  let { gte } = range;
  const digits = Math.max(gte.length, range.lt.length) + KEY_BYTES;
  for (;;) {
    const left = await engine.sizeOf({ gte, lt: range.lt });
    if (left <= 2 * bytes) {
      if (left > 0) yield { gte, lt: range.lt };
      return;
    }
    const lt = await cut(engine, { gte, lt: range.lt }, bytes, digits);
    yield { gte, lt };
    gte = lt;
  }
}

/**
 * The search for a cut point considers keys that are up to this many bytes longer than the range's bounds, which are only
 * prefixes.
 */
const KEY_BYTES = 32;

/** Finds the end of the first piece by binary search, treating keys as big integers. */
async function cut(
  engine: Pick<Engine, 'sizeOf'>,
  { gte, lt }: BoundedRange,
  bytes: number,
  digits: number,
): Promise<Uint8Array> {
  let low = numberOf(gte, digits);
  let high = numberOf(lt, digits);
  while (high - low > 1n) {
    const middle = (low + high) / 2n;
    const size = await engine.sizeOf({ gte, lt: keyOf(middle, digits) });
    if (size < bytes) low = middle;
    else high = middle;
    if (size >= bytes && size <= 2 * bytes) break;
  }
  return keyOf(high, digits);
}

const numberOf = (key: Uint8Array, digits: number): bigint =>
  BigInt(
    `0x${Buffer.from(key)
      .toString('hex')
      .padEnd(2 * digits, '0')}`,
  );

const keyOf = (number: bigint, digits: number): Uint8Array =>
  Buffer.from(number.toString(16).padStart(2 * digits, '0'), 'hex');
