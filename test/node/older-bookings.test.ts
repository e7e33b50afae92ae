/** Upgrades a cluster whose bookings the nodes and services of commit 610e2289 stored, and then changes and refunds them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { PlacedOrder } from '../../src/client/index.js';
import { projectRoot } from '../cluster/project-root.js';
import { Cluster } from '../sim/cluster.js';
import { imageOf, type RecordedDisk } from '../sim/recorded-disk.js';
import { BookingOffice, change, FARE, refusalOf, ride } from './booking-office.js';

type Name = 'party' | 'changed' | 'itinerary' | 'single' | 'unpaid' | 'waiter' | 'crowd';

const stored = JSON.parse(
  gunzipSync(readFileSync(join(projectRoot, 'test/cluster/written-by-610e2289/bookings.json.gz'))).toString(),
) as {
  nowMs: number;
  ledger: string;
  references: Record<Name, string>;
  disks: RecordedDisk[];
};
const { references } = stored;

async function upgraded(): Promise<Cluster> {
  const cluster = new Cluster({ seed: 2 });
  await cluster.time.runUntil(stored.nowMs);
  for (const [at, disk] of stored.disks.entries()) cluster.nodes[at]!.disk.restore(imageOf(disk));
  await cluster.finish(Promise.all(cluster.nodes.map((node) => node.start())));
  await cluster.run(20_000);
  return cluster;
}

const scene = (
  title: string,
  test: (office: BookingOffice, read: (name: Name) => Promise<PlacedOrder>) => Promise<void>,
): void =>
  it(title, () =>
    BookingOffice.run(
      (office) => {
        office.services.bank.ledger = stored.ledger;
        office.services.bank.restart();
        return test(office, (name) => office.orders.get(references[name]));
      },
      '{ freeRefund: false, changeFee: 10% }',
      upgraded,
    ),
  );

describe('of commit 610e2289', () => {
  scene(
    'a party of which one changed to D1 gets that fee back, and the other pays the refund fee',
    async (office, read) => {
      const orders = [await read('party'), await read('changed')];
      expect(await office.kept(...orders)).toBe(2 * FARE + FARE / 10);
      expect(await refusalOf(change(office, references.changed, ride('G5', 0, 1)))).toMatchObject({
        reason: 'ALREADY_CHANGED',
      });
      await office.cancel('D1');
      expect(await office.kept(...orders)).toBe(FARE);
      await office.orders.refund(references.party, await office.orders.quoteRefund(references.party));
      expect(await office.kept(...orders)).toBe(FARE / 10);
    },
  );

  scene('an itinerary on G1 and D1 is moved without a fee, and keeps its change', async (office, read) => {
    const sold = await read('itinerary');
    await office.shift('G1', -180);
    await change(office, sold.booking!.orders[1]!.reference, ride('D3', 1, 2));
    const { order } = await change(office, references.itinerary, ride('G5', 0, 1));
    expect(await office.kept(sold)).toBe(2 * FARE);
    expect((await office.orders.quoteChange(order.reference, ride('D1', 0, 1))).fee).toBe(FARE / 10);
  });

  scene('an unpaid change from G1 is paid after that train is cancelled', async (office, read) => {
    await office.cancel('G1');
    expect(await office.kept(await read('single'), await office.paid(read('unpaid')))).toBe(FARE);
  });

  scene('a request for G3 or D5 is served after the dearer G3 is cancelled', async (office, read) => {
    await office.cancel('G3');
    await office.operator.tickets.cancel(references.crowd);
    expect([await office.kept(await read('waiter')), await office.free('D5')]).toEqual([FARE, [4]]);
  });
});
