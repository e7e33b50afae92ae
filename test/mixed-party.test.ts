/** Reads every page, e-mail and CLI table about a booking in which ANNA is refunded, BENN changes trains and CARL travels. */

import { join } from 'node:path';
import { beforeAll, expect, it, vi } from 'vitest';
import type { Order } from '../src/client/index.js';
import { orderIdOf } from '../src/railway/sales/ids.js';
import { readTemplates } from '../src/railway/services/main/template-files.js';
import { mailContent } from '../src/railway/services/notifications/mail-content.js';
import { messagesOf } from '../src/railway/services/notifications/message.js';
import { shopApp } from '../src/railway/web/shop/app.js';
import { Visitor } from '../src/railway/web/shop/testing/visitor.js';
import { View } from '../src/railway/web/shop/view.js';
import { projectRoot } from './cluster/project-root.js';
import { ride, runOf } from './node/booking-office.js';
import { flatFares } from './sim/order-services.js';
import { publishLater } from './sim/sample-commands.js';
import { clerkOf, headerIdentity, type SimGateway, simGateway } from './web/sim-gateway.js';

const TEMPLATES = readTemplates(join(projectRoot, 'examples/messages'));
const ALICE = { buyer: 'alice' };

let sim: SimGateway;
let shop: Visitor;
let staff: Visitor;
let old: Order;
let changed: Order;
let afterRefund: string;

const mainOf = ({ text }: Visitor): string => text.replace(/^.* 中文 /, '');
const pageOf = ({ reference }: Order, page = ''): string => `/en/orders/${orderIdOf(reference)}${page}`;
const read = async (who: Visitor, url: string): Promise<string> => mainOf(await who.open(url));
const staffPageOf = ({ reference }: Order): Promise<string> =>
  read(staff, `/en/orders/order?${new URLSearchParams({ reference, ...ALICE })}`);

async function mailsOf({ reference }: Order): Promise<string[]> {
  const { order } = await sim.gateway.railkv.orders.get(reference, ALICE);
  const mails = messagesOf(order, 'alice').map((message) => mailContent(message, TEMPLATES, 'en', {}));
  return (await Promise.all(mails)).map(({ subject, text }) => `${subject} ${text}`.replace(/\s+/g, ' '));
}

async function cli(...args: string[]): Promise<string> {
  const { out, err } = await sim.cli(args);
  return `${out}${err}`.replace(/\s+/g, ' ');
}

beforeAll(async () => {
  sim = await simGateway();
  const { gateway } = sim;
  const { orders } = gateway.railkv;
  shop = new Visitor(shopApp(gateway, sim.sales, headerIdentity));
  staff = await clerkOf(sim);

  const passengers = await orders.passengerIds(['E1ANNA', 'E2BENN', 'E3CARL']);
  ({ order: old } = await orders.place({ ...ride('G1', 0, 3), passengers, ...ALICE }));
  await sim.payAtBank((await orders.pay(old.reference, ALICE)).payment);
  await shop.open(pageOf(old));
  // G5 leaves two hours later and costs less, so that the change has a refund too.
  await sim.cluster.execute(2, publishLater(sim.cluster.time.nowMs, runOf('G5'), 7_200));
  sim.services.fares = flatFares(50_000);
  await sim.sleep(65_000);
  await (await (await shop.open(pageOf(old, '/change'))).press('Find trains', { ticket: '1' })).follow('G5');
  await shop.press('Change now');
  changed = (await sim.sales.orders({ name: 'alice' })).orders[0]!.order;
  await (await shop.open(pageOf(old, '/refund'))).press('Show the refund', { ticket: '0' });
  afterRefund = mainOf(await shop.press('Refund now'));
  await staffPageOf(old);
  await staff.press('Record a check: •••• CARL');
  await sim.sleep(5_000);
});

it('heads the page after a refund with that refund, and states only its amount', () => {
  expect(afterRefund).toMatch(
    /^1 ticket is refunded Refund for •••• ANNA: ¥553.00 is on its way back[^¥]*E-ticket/,
  );
});

it("describes each ticket by its own state on the buyer's pages", async () => {
  const page = await read(shop, pageOf(old));
  expect(page).toMatch(
    /^Your tickets are checked .*Ticket change for •••• BENN: ¥47.70 .*Refund for •••• ANNA: ¥553.00 /,
  );
  expect(page).toMatch(/ANNA Refunded .*BENN Changed .*CARL Checked /);
  expect(page).toContain(
    'Paid with the earlier fares −¥500.00 Paid ¥1,659.00 Refund on its way −¥600.70 Total after refunds ¥1,058.30',
  );
  expect(page).toMatch(/Tickets changed · •••• BENN · ¥47.70 .*Tickets refunded · •••• ANNA · ¥553.00/);
  expect(page).not.toMatch(/Refund tickets|Change tickets/);
  expect(await read(shop, pageOf(changed))).toMatch(
    /^You are ready to travel .*BENN .*Total after refunds ¥1,058.30/,
  );
  for (const file of ['/ticket', '/calendar'])
    expect((await read(shop, pageOf(old, file))).match(/ANNA|BENN|CARL/g)).toEqual(['CARL']);
  expect(await read(shop, '/en/orders')).toContain(
    'The whole booking: 1 refunded · ¥1,659.00 paid, refund of ¥600.70',
  );
});

it('does not believe an address that calls a valid or changed ticket refunded', async () => {
  const id = orderIdOf(old.reference);
  expect(await read(shop, pageOf(old, `?refunded=${id}.1&refunded=${id}.2`))).toMatch(
    /^Your tickets are checked/,
  );
});

it('calls the journey past only when every passenger has arrived', async () => {
  const now = vi.spyOn(View.prototype, 'nowMs', 'get').mockReturnValue(old.arrivalMs + 1);
  expect(await read(shop, pageOf(old))).toMatch(/^This train has arrived (?!.*Show the QR code)/);
  now.mockReturnValue(changed.arrivalMs + 1);
  expect(await read(shop, pageOf(old))).toMatch(/^Your past journey/);
});

it('describes each ticket by its own state on the staff site', async () => {
  expect(await staffPageOf(old)).toMatch(/ANNA Refunded .*BENN Changed .*CARL Adult .* Checked on /);
  expect(staff.form('Refund the selected tickets')[0]).not.toContain('ticket=');
  expect(await staffPageOf(changed)).toContain(
    '•••• ANNA (Refunded), •••• BENN (Changed), •••• CARL (Checked)',
  );
  const list = await read(staff, `/en/trains/passengers?${new URLSearchParams({ ...old.run })}`);
  expect(list).toMatch(/1\/1 checked Coach 1 1C •••• CARL Checked VNP to AOH$/);
});

it('names only the passengers and the amount that an e-mail concerns', async () => {
  const [sale, change, refund] = await mailsOf(old);
  expect(sale).toMatch(
    /Passengers: •••• CARL Paid.* Returned since[^•]*•••• ANNA Changed since[^•]*•••• BENN Order/,
  );
  expect(change).toMatch(/^Ticket change confirmed.*Passengers: •••• BENN Your new.*Refund: CNY 47.70/);
  expect(refund).toMatch(/^Ticket return confirmed.*Passengers: •••• ANNA Refund: CNY 553.00/);
  expect((await mailsOf(changed))[0]).toMatch(
    /They replace the tickets of the same passengers for G1 .*BENN Paid: CNY 500.00/,
  );
});

it('describes each ticket by its own state in the tables of the CLI', async () => {
  const table = await cli('order', old.reference, '--buyer', 'alice');
  expect(table).toMatch(/^1 sold, 1 changed, 1 refunded .* 1A refunded .* 1B changed .* 1C sold, checked /);
  expect(table).not.toContain('railkv refund');
  expect(await cli('orders', '--buyer', 'alice')).toContain('1 sold, 1 changed, 1 refunded');
  expect(await cli('passengers', '--train', 'G1', '--date', old.run.date)).toMatch(
    /STATE 1 1C second CARL.* 1 ticket on/,
  );
});

it('does not call a refunded ticket changed once the last ticket has ended', async () => {
  await sim.gateway.railkv.orders.refundInFull(old.reference, 'Goodwill', ALICE);
  expect(await read(shop, pageOf(old))).toMatch(
    /^These tickets were changed or refunded .*ANNA Refunded .*BENN Changed .*CARL Refunded/,
  );
  expect(await read(shop, '/en/orders')).toMatch(/Confirmed .*G5.*Second class · 1 passenger · 2 refunded/);
  expect((await mailsOf(old))[0]).toMatch(/^Ticket return confirmed.*Passengers: •••• CARL Order/);
});

it('leads to every train of a party that has split, and reports the refund of a journey as one amount', async () => {
  const { orders } = sim.gateway.railkv;
  const passengers = await orders.passengerIds(['E4DORA', 'E5EMIL', 'E6FRED']);
  const { order, booking } = await orders.placeItinerary({
    legs: [ride('G1', 0, 1)],
    returnLegs: [ride('G3', 2, 3)],
    passengers,
    ...ALICE,
  });
  await sim.payAtBank((await orders.pay(order.reference, ALICE)).payment);
  await shop.open(pageOf(order));
  await (await shop.open(pageOf(booking!.orders[1]!, '/change'))).press('Find trains', { ticket: '1' });
  await (await shop.follow('G5')).press('Change now');
  await (await shop.open(pageOf(order, '/refund'))).press('Show the refund', { ticket: '0' });
  expect(shop.text).toContain('You get back ¥900.00');
  const page = mainOf(await shop.press('Refund now'));
  expect(page).toMatch(/^2 tickets are refunded Refund for •••• DORA: ¥900.00 /);
  expect(page).toMatch(/•••• EMIL, •••• FRED G1 [^•]*•••• FRED G3 [^•]*•••• EMIL G5 .*Journey of •••• EMIL /);
  expect(await read(shop, '/en/orders')).toMatch(
    /•••• FRED View the order .*•••• EMIL View the order .*The whole booking: 1 refunded/,
  );
});
