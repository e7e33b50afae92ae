import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { pb } from './index.js';

describe('the codec', () => {
  it('decodes a uint64 to a number', () => {
    const position: pb.Position.$Properties = { group: 7, index: 2 ** 52 };
    const bytes = pb.Position.encode(position).finish();
    expect(Buffer.isBuffer(bytes)).toBe(true);
    expect(pb.Position.decode(bytes).index).toBe(2 ** 52);
  });

  it('keeps the last member of a oneof, also where its message comes in two parts', () => {
    const bodies = [{ kvDelete: { key: 'k' } }, { setSale: { open: true } }];
    const command = pb.Command.decode(Buffer.concat(bodies.map((body) => pb.Command.encode(body).finish())));
    expect(Object.keys(command)).toEqual(['setSale']);
    const halves = [{ bootstrap: {} }, { registerLines: {} }];
    const parts = halves.map((half) => pb.PlacementEntry.encode({ command: half }).finish());
    expect(Object.keys(pb.PlacementEntry.decode(Buffer.concat(parts)).command ?? {})).toEqual([
      'registerLines',
    ]);
  });

  it('round-trips every safe integer', async () => {
    const index = fc.oneof(
      fc.maxSafeNat(),
      fc.integer({ min: 0, max: 52 }).map((bits) => 2 ** bits),
    );
    await fc.assert(
      fc.property(index, (given) => {
        const bytes = pb.Position.encode({ index: given }).finish();
        expect(pb.Position.decode(bytes).index).toBe(given);
        expect(pb.Position.decode(Uint8Array.from(bytes)).index).toBe(given);
      }),
    );
  });

  it('encodes each message independently, even after a failed or a large one', () => {
    const order = (orderId: string): pb.OrderRef.$Properties => ({ run: { line: 'jinghu' }, orderId });
    const first = pb.OrderRef.encode(order('first')).finish();
    expect(() => pb.OrderRef.encode({ run: { line: '\ud800' } })).toThrow();
    const value = new Uint8Array(3 * 1024 * 1024).fill(7);
    const large = pb.KvPut.encode({ key: 'k', value }).finish();
    const second = pb.OrderRef.encode(order('second')).finish();
    expect([pb.OrderRef.decode(first).orderId, pb.OrderRef.decode(second).orderId]).toEqual([
      'first',
      'second',
    ]);
    expect(Buffer.compare(pb.KvPut.decode(large).value, value)).toBe(0);
  });

  it('rejects a truncated or unterminated varint', () => {
    expect(() => pb.Position.decode(Buffer.from([0x10, 0x80, 0x80]))).toThrow(RangeError);
    expect(() => pb.Position.decode(Buffer.from([0x10, ...Array(11).fill(0x80), 1]))).toThrow();
  });
});

describe('text on the wire', () => {
  it('is refused where it is not UTF-8, however long it is', () => {
    for (const text of [
      [0xb1, 0xb1],
      [0xed, 0xa0, 0x80],
      [0xc0, 0x80],
      [...Buffer.from('x'.repeat(60)), 0xff],
    ]) {
      const message = [0x0a, text.length, ...text];
      expect(() => pb.KvPut.decode(Uint8Array.from(message))).toThrow();
      expect(() => pb.KvPut.decode(Buffer.from(message))).toThrow();
    }
  });

  it('is never written with a lone surrogate, which would make two strings equal', () => {
    for (const key of ['\ud83d', `${'x'.repeat(60)}\udc00`, `${'x'.repeat(200)}\ud800`])
      expect(() => pb.KvPut.encode({ key })).toThrow(/lone surrogate/);
    const key = `${'铁'.repeat(60)}\u{1F684}`;
    expect(pb.KvPut.decode(pb.KvPut.encode({ key }).finish()).key).toBe(key);
  });
});
