import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { pb } from '../../proto/index.js';
import { refusalsOf, refuseBeyond } from './refused-commands.js';

const batch = (...commands: readonly (readonly [pb.Command.$Properties, string?])[]): Buffer =>
  Buffer.from(
    pb.CommandBatch.encode({
      commands: commands.map(([command, buyer = ''], sequence) => ({
        sequence,
        routed: { buyer },
        command: pb.Command.encode(command).finish(),
      })),
    }).finish(),
  );
const purchase = { requestId: 'r', purchase: {} };

it('accepts sales up to the capacity and all settling commands, and keeps other rejected commands for the audit', () => {
  const message = batch([purchase], [purchase], [{ cancel: {} }], [purchase, 'buyer-1'], [{ setSale: {} }]);
  const { taken, refused, unusual } = refuseBeyond(1, message);
  expect(pb.CommandBatch.decode(taken).commands.map(({ sequence }) => sequence)).toEqual([0, 2]);
  expect(refused).toEqual([1, 3, 4]);
  expect(unusual.map(({ buyer, command }) => [buyer, pb.Command.decode(command).body])).toEqual([
    ['buyer-1', 'purchase'],
    ['', 'setSale'],
  ]);
});

it('does not count an unknown field as a command', () => {
  const field15 = Buffer.from([15 << 3, 1]);
  expect(refuseBeyond(0, Buffer.concat([field15, batch([purchase], [purchase])])).refused).toEqual([0, 1]);
});

it('encodes rejections that the codec can decode', async () => {
  await fc.assert(
    fc.property(fc.array(fc.maxSafeNat()), fc.nat(300), (sequences, length) => {
      const failure = { reason: 'SERVER_BUSY', message: 'x'.repeat(length) };
      const { outcomes } = pb.OutcomeBatch.decode(refusalsOf(sequences, failure));
      expect(outcomes).toMatchObject(sequences.map((sequence) => ({ sequence, failure })));
    }),
    { seed: 1 },
  );
});
