/** Tests the e-mails about itineraries and waitlist requests, with orders from a simulated cluster. */
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { type Order, RailkvError } from '../../src/client/index.js';
import type { OrderSource } from '../../src/railway/sales/booking/read.js';
import { readTemplates } from '../../src/railway/services/main/template-files.js';
import { BookingMail } from '../../src/railway/services/notifications/booking-mail.js';
import { Delivery } from '../../src/railway/services/notifications/delivery.js';
import { type Mail, MailChannel } from '../../src/railway/services/notifications/mail-channel.js';
import { messagesOf } from '../../src/railway/services/notifications/message.js';
import { projectRoot } from '../cluster/project-root.js';
import { type SimGateway, simGateway } from '../web/sim-gateway.js';
import { ride, runOf } from './booking-office.js';

const TEMPLATES = readTemplates(join(projectRoot, 'examples/messages'));
const ALICE = { buyer: 'alice' };

let sim: SimGateway;
beforeEach(async () => {
  sim = await simGateway();
});

const ordersOf = async ({ reference }: Order): Promise<readonly Order[]> =>
  (await sim.gateway.railkv.orders.get(reference, ALICE)).booking!.orders;

async function pay({ order }: { readonly order: Order }): Promise<readonly Order[]> {
  await sim.payAtBank((await sim.gateway.railkv.orders.pay(order.reference, ALICE)).payment);
  return await ordersOf(order);
}

const buyReturn = async (): Promise<readonly Order[]> =>
  pay(
    await sim.gateway.railkv.orders.placeItinerary({
      legs: [ride('G1', 0, 1)],
      returnLegs: [ride('G3', 2, 3)],
      passengers: ['P1'],
      ...ALICE,
    }),
  );

/** Delivers the latest message of each order as if it were pending, and returns the e-mails and the results. */
async function deliver(orders: readonly Order[], source: OrderSource = sim.gateway.railkv, told = 0) {
  const { clock, log } = sim.gateway;
  const mails: Mail[] = [];
  const mailer = { concurrency: 1, send: async (mail: Mail) => void mails.push(mail) };
  const tickets = {
    order: source.tickets.order.bind(source.tickets),
    run: sim.railway.tickets.run.bind(sim.railway.tickets),
  };
  const channel = new MailChannel(mailer, TEMPLATES, clock, {}, new BookingMail({ tickets }, clock));
  const delivery = new Delivery([channel], clock, log);
  const sent = orders.map((order) =>
    delivery.send(channel, messagesOf({ ...order, told }, 'alice').at(-1)!, {
      email: 'a@buyer.example',
      language: 'en',
    }),
  );
  await sim.sleep(20_000);
  return { mails, results: await Promise.all(sent) };
}

async function mailsOf(orders: readonly Order[], source?: OrderSource, told?: number): Promise<Mail[]> {
  const { mails, results } = await deliver(orders, source, told);
  expect(results).toEqual(orders.map(() => ({})));
  return mails;
}

it('confirms a return trip in one e-mail with one total', async () => {
  const [mail, ...others] = await mailsOf(await buyReturn());
  expect(others).toEqual([]);
  expect(mail?.subject).toContain('G1 / G3');
  expect(mail?.text.match(/booked|CNY.*|^G\d/gm)).toEqual([
    'booked',
    expect.stringMatching(/1,?106.00/),
    'G1',
    'G3',
  ]);
  expect(mail?.html?.match(/E-ticket/g)).toHaveLength(2);
  expect(String(mail?.attachments?.at(-1)?.content).match(/BEGIN:VEVENT/g)).toHaveLength(2);
});

const UNREACHABLE = {
  tickets: { order: () => Promise.reject(new RailkvError('UNREACHABLE', 'no response')) },
};

it('retries the confirmation if a leg cannot be read, because that leg may rely on it', async () => {
  const [first, second] = await buyReturn();
  expect(await mailsOf([second!])).toEqual([]);
  expect(await deliver([first!], UNREACHABLE)).toEqual({
    mails: [],
    results: [{ failure: { why: expect.stringContaining('no response') } }],
  });
  expect((await mailsOf([first!]))[0]?.subject).toContain('G1 / G3');
});

it('confirms a later leg by itself if the first cannot be read', async () => {
  expect(await mailsOf((await buyReturn()).slice(1), UNREACHABLE)).toMatchObject([
    { text: expect.stringContaining('G3, second class') },
  ]);
});

it('names a leg that is still held', async () => {
  const [first, second] = await buyReturn();
  const order = async () => ({ ...second!, state: 'held' as const, changes: [] });
  expect(await mailsOf([first!], { tickets: { order } })).toMatchObject([
    { text: expect.stringMatching(/G1, second class.*tickets for G3 .* are not included yet/s) },
  ]);
});

it('confirms a leg that was sold late, or whose message is resent', async () => {
  const leg = (await buyReturn())[1]!;
  const changes = leg.changes!.map((change) => ({ ...change, atMs: change.atMs + 11_000 }));
  expect(await mailsOf([{ ...leg, changes }])).toHaveLength(1);
  expect(await mailsOf([leg], undefined, changes.length)).toHaveLength(1);
});

it.each([
  ['G1', 'G3'],
  ['G3', 'G1'],
] as const)('says that a waitlist request continues if %s is cancelled', async (lost, left) => {
  const choices = [ride('G1', 0, 3), ride('G3', 0, 3)];
  for (const choice of choices)
    for (let at = 0; at < 5; at++)
      await sim.railway.tickets.buy({ ...choice, passengers: [...'abcde'].map((id) => id + at) });
  const [first] = await pay(
    await sim.gateway.railkv.orders.placeWaiting({ choices, passengers: ['P1'], ...ALICE }),
  );
  await sim.railway.tickets.cancelRun({ run: runOf(lost), reason: 'Storm' });
  await sim.cluster.run(2_000);
  expect(await mailsOf((await ordersOf(first!)).filter(({ run }) => run.train === lost))).toMatchObject([
    {
      subject: expect.stringContaining(`continues without ${lost}`),
      text: expect.stringContaining(`remains valid for ${left}`),
    },
  ]);
});
