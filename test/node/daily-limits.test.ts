/** Tests the day on which an order counts towards its buyer's daily limit, on whole nodes. */
import { expect, it } from 'vitest';
import { dayStartMs } from '../../src/rules/zone-offsets.js';
import { OrderServices } from '../sim/order-services.js';
import { publish, RUN } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const MINUTE = 60_000;

it("resets the limit at the train's midnight, and counts an order on the day on which it expires", async () => {
  const { cluster, group } = await trainOnSale({}, 1);
  const run = { ...RUN, train: 'A1' };
  const command = publish(cluster.time.nowMs, run);
  // The simulation begins at 23:00 there.
  const timezone = 'Atlantic/Azores';
  Object.assign(command.publish!, { timezone, dayStartMs: dayStartMs(run.date!, timezone) });
  await cluster.execute(group, command);
  const shop = await OrderServices.start(cluster);
  shop.rules = { ...shop.rules, droppedADay: 1 };
  const place = (key: string, id: string, holdMs: number) =>
    cluster.finish(shop.place(key, { run, holdMs, caller: { id, role: 'buyer' } }));

  await place('early', 'ann', MINUTE);
  await cluster.run(50 * MINUTE);
  await expect(place('again', 'ann', MINUTE)).rejects.toMatchObject({ reason: 'ORDER_LIMIT' });
  await place('late', 'ben', 15 * MINUTE);
  await cluster.run(20 * MINUTE);
  await place('tomorrow', 'ann', MINUTE);
  await expect(place('next', 'ben', MINUTE)).rejects.toMatchObject({ metadata: { limit: 'dropped' } });
});
