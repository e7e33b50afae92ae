import { describe, expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { FIRST_SEQUENCE, PurchaseBytes } from './purchase-bytes.js';

const run = { line: 'jinghu', train: 'G1', date: '2026-12-02' };
const routed = { group: 7, epoch: { confVersion: 1, rangeVersion: 3 } };

describe('purchases written as bytes', () => {
  it('equal the result of encoding each purchase', () => {
    const from = 123_456;
    const { commands } = pb.CommandBatch.decode(new PurchaseBytes('buyer', run, routed).batch(from, 40));
    expect(commands).toHaveLength(40);
    for (const [i, each] of commands.entries()) {
      const command = pb.Command.decode(each.command ?? new Uint8Array(0));
      const id = `buyer-${String(from + i).padStart(10, '0')}`;
      expect([each.sequence, each.routed?.group]).toEqual([FIRST_SEQUENCE + from + i, 7]);
      expect([command.requestId, command.purchase?.passengers?.[0]?.passengerId]).toEqual([id, id]);
      expect(command.purchase?.toStop).toBe((command.purchase?.fromStop ?? 0) + 1);
      expect(each.command).toEqual(pb.Command.encode(command).finish());
    }
  });
});
