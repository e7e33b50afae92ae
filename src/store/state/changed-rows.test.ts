import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { verifyChecksum } from '../checksum.js';
import { fromLatin1, toLatin1 } from '../latin1.js';
import { ChangedRows } from './changed-rows.js';

/** Empty, small, around what shares a chunk, and larger than a chunk. */
const length = fc.oneof(fc.nat(300), fc.integer({ min: 8_180, max: 8_200 }), fc.constantFrom(0, 70_000));
const change = fc.tuple(fc.constantFrom(...'abcdefghijklmnop'), fc.option(length, { nil: undefined }));

describe('changed rows', () => {
  it('are written with their last value and a checksum, and earlier values do not change', async () => {
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 80, size: 'max' }), (changes) => {
        const changed = new ChangedRows();
        const last = new Map<string, string | undefined>();
        const read = changes.map(([row, bytes], at) => {
          const value = bytes === undefined ? undefined : new Uint8Array(bytes).fill(at + 1);
          changed.set(row, value);
          last.set(row, value && toLatin1(value));
          value?.fill(0); // it is the caller's again
          return { value: changed.rows.get(row), text: last.get(row) };
        });
        const written = [...changed.operations((row) => fromLatin1(row))].map((op) => [
          toLatin1(op.key),
          op.type === 'put' ? toLatin1(verifyChecksum(op.key, op.value)!) : undefined,
        ]);
        expect(written).toEqual([...last]);
        for (const { value, text } of read) expect(value && toLatin1(value)).toBe(text);
      }),
      { seed: 1, numRuns: 60 },
    );
  });

  it('do not keep the buffer pool of a value alive, and allocate little for a few small rows', () => {
    const changed = new ChangedRows();
    const pool = new Uint8Array(8_192);
    for (const row of 'abc') changed.set(row, pool.subarray(0, 20));
    const kept = new Set([...changed.rows.values()].map((value) => value!.buffer));
    expect([...kept].reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThanOrEqual(2 * 3 * 24);
  });
});
