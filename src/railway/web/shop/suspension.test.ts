/** Tests what the shop and the HTTP API show of a train whose cancellation is not confirmed yet. */
import { expect, it } from 'vitest';
import { runOf } from '../../../../test/sim/split-world.js';
import { headerIdentity, JOURNEY, simGateway } from '../../../../test/web/sim-gateway.js';
import { offerListJson, orderJson } from '../api/resources.js';
import { shopApp } from './app.js';
import { Visitor } from './testing/visitor.js';

const TRAINS = `/en/trains?${new URLSearchParams(JOURNEY)}`;

it('shows a suspended train as reported cancelled, sells nothing on it, and refunds its tickets without a fee', async () => {
  const sim = await simGateway();
  const alice = new Visitor(shopApp(sim.gateway, sim.sales, headerIdentity), {});
  await (await alice.open(TRAINS)).follow('G1 Second class');
  const order = (await alice.press('Reserve and continue', { document: ['AAAAA1'] })).url;
  await sim.payAtBank((await alice.follow('Pay ¥')).url);
  await alice.open(order);
  await sim.railway.tickets.suspendRun({ run: runOf('G1'), reason: 'Storm' });
  await sim.cluster.run(5_000);

  expect((await alice.open(TRAINS)).text).toMatch(/Reported as cancelled Storm.*Sale closed/);
  expect((await alice.open(order)).text).toContain('Your train is reported as cancelled');
  expect((await alice.follow('Refund tickets')).text).toContain(
    'no fee, because the train is reported as cancelled',
  );
  expect(offerListJson(await sim.catalogue.search(JOURNEY)).data[0]).toMatchObject({
    sale: { state: 'closed' },
    suspensionReason: 'Storm',
  });
  const { orders } = await sim.sales.orders({ name: 'alice' });
  expect(orders.map(orderJson)).toMatchObject([{ state: 'sold', suspensionReason: 'Storm' }]);
});
