/** Tests that an operator sees a link whose second group has been unreachable for long. */

import { expect, it, onTestFinished } from 'vitest';
import { RIGS } from '../../src/railway/services/payments/testing/fakes/provider-rigs.js';
import { runOn } from '../sim/site/cli.js';
import { MINUTE_MS, World } from './linked-sale.js';

it('railkv status and railkv payments report an old pending link', async () => {
  const world = await World.open(...RIGS[0]!);
  onTestFinished(() => world.close());
  const { cluster, store, bank, clock } = world;
  const sale = await world.sale();
  await cluster.finish(sale.book());
  const payment = await cluster.finish(sale.begin());
  sale.down = 'b';
  await cluster.finish(bank.pay(payment, 'good'));
  await cluster.run(20 * MINUTE_MS);
  const output = async (command: string): Promise<string> => {
    const { out, err } = await runOn(cluster, command, { clock, client: store });
    return out + err;
  };
  expect(await output('payments')).toMatch(/\d\dm .*CNY 300.00 +link to settle +a\/G0\//);
  expect(await output('status')).toMatch(/links of 2 orders are still pending, the oldest for \d\dm/);
});
