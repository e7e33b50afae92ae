/** Checks that the order service and the gateway still have the order, the list of orders and the contact of every buyer. */
import { isDeepStrictEqual } from 'node:util';
import type { RailkvClient } from '../../../src/client/index.js';
import { inParallel } from '../../../src/env/in-parallel.js';
import { eventually } from '../../eventually.js';
import { describeFailure, type Entry, hasFailed, ordersIn } from '../history.js';
import type { GatewayAccess } from '../load/gateway.js';
import { callApi, type ShownOrder } from '../load/web-orders.js';
import type { Stage } from '../stage.js';

const CALL = { timeoutMs: 60_000 };
const CONCURRENCY = 16;

export async function auditBuyers(
  stage: Stage,
  { orders }: RailkvClient,
  gateway?: GatewayAccess,
): Promise<void> {
  await inParallel(ordersIn(stage.history), CONCURRENCY, async (entry: Entry) => {
    const { id: buyer, order: { reference = '', state = '' } = {} } = entry;
    // A train may sell out in a long run. Any other error means that the upgrade was noticed.
    if (hasFailed(entry)) return stage.expect(entry.outcome === 'SOLD_OUT', describeFailure(entry));
    if (gateway !== undefined && entry.via === 'gateway') {
      const now = await eventually(buyer, () =>
        callApi<ShownOrder>(gateway, buyer, 'GET', `/orders/${reference}`),
      );
      return stage.expect(
        now.state === 'sold' && isDeepStrictEqual(now.tickets, entry.shown),
        `${buyer} bought ${JSON.stringify(entry.shown)}, but the gateway shows ${JSON.stringify(now)}`,
      );
    }
    const listed = (await orders.list({ ...CALL, buyer })).orders.map(({ order }) => order.reference).join();
    stage.expect(listed === reference, `the list of ${buyer} is [${listed}], expected ${reference}`);
    const { order } = await orders.get(reference, { ...CALL, buyer });
    stage.expect(order.state === state, `${reference} is ${order.state}, but ${buyer} saw it ${state}`);
    const { email, webhook } = await orders.contact({ ...CALL, buyer });
    stage.expect((email ?? webhook) !== undefined, `the contact of ${buyer} is missing`);
  });
}
