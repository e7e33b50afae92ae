import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Fields } from './fields.js';
import { pb } from './index.js';

describe('the fields of an encoded message', () => {
  it('are reported in order, with their offsets', () => {
    const command = Uint8Array.of(1, 2, 3);
    const bytes = pb.SequencedCommand.encode({
      sequence: 2 ** 40 + 5,
      routed: { group: 7 },
      command,
    }).finish();
    const fields = new Fields(bytes);
    expect([fields.next(), fields.number, fields.value]).toEqual([true, 1, 2 ** 40 + 5]);
    expect([fields.next(), fields.number]).toEqual([true, 2]);
    const routed = new Fields(bytes, fields.from, fields.to);
    expect([routed.next(), routed.number, routed.value, routed.next()]).toEqual([true, 1, 7, false]);
    expect([fields.next(), fields.number]).toEqual([true, 3]);
    expect([...bytes.subarray(fields.from, fields.to)]).toEqual([...command]);
    expect([fields.next(), fields.isMalformed]).toEqual([false, false]);
  });

  it('end promptly for any bytes, and report a malformed message', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
        const fields = new Fields(bytes);
        let count = 0;
        while (fields.next()) count += 1;
        expect(count).toBeLessThanOrEqual(bytes.length);
      }),
    );
    const cut = new Fields(Uint8Array.of(0x0a, 0x05, 0x01));
    expect([cut.next(), cut.isMalformed]).toEqual([false, true]);
  });
});
