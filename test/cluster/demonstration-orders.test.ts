/** The orders demonstration in its short form. */

import { expect, it } from 'vitest';
import { play } from './play-demo.js';
import { lacksS3 } from './s3-server.js';

it('charges, notifies and refunds to the cent while services, bank and nodes are killed in turn', async () => {
  // Each of the seven processes is killed once.
  const said = await play(...'orders --scene sale --short --orders 12 --at-once 4 --kills-max 7'.split(' '));
  expect(said.out).toMatch(/audit: nothing sold without money, nothing paid without a ticket or a refund/);
  expect(said.out).toMatch(/export: 0 differences in [1-9]/);
  expect(said.out).toMatch(/demo: passed\n$/);
  expect(said.code).toBe(0);
});

it.skipIf(lacksS3())(
  'restores a lost cluster from S3, and refunds the missing sales to the cent',
  { tags: ['campaign'] },
  async () => {
    // The age of the lost sales depends on the machine's speed, so the simulator checks the lag instead.
    const said = await play(
      'orders',
      '--scene',
      'disaster',
      '--orders',
      '120',
      '--at-once',
      '4',
      '--loss-seconds',
      '600',
    );
    expect(said.out).toMatch(
      /audit: \d{2,} tickets are worth (\d+) fen, the bank keeps \1 and has refunded [1-9]/,
    );
    expect(said.out).toMatch(/demo: passed\n$/);
  },
);
