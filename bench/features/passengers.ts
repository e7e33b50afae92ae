/** The notifications and the ticket checks of one train. A size of 1 has one buyer with a webhook, one with an e-mail address, and five tickets. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { BarcodeVerifier, type RunKey, type RunPlan, type Trip } from '../../src/client/index.js';
import { newWebhookSecret } from '../../test/cluster/railway-processes.js';
import { eventually } from '../../test/eventually.js';
import { times } from './meter.js';
import { checkOut, type Purchase, payThroughSdk, untilSold } from './purchases.js';
import { CLASS, isSameRun, type Railway } from './railway.js';

const PARTY = 5;
const POLL_MS = 20;

/** @param spared A run that is left alone, because other rows measure its orders. */
export async function measurePassengers(railway: Railway, spared: RunKey): Promise<void> {
  const { meter, site, timetable, size } = railway;
  const { orders, tickets, messages } = site.client;
  const plan = timetable.runs.filter(({ run }) => !isSameRun(run, spared))[1]!;
  const offer = timetable.journeys(1, [plan])[0]!;
  const received = new Map<string, number>();
  await using receiver = createServer((message, response) => {
    json(message).then(
      (event) => {
        const { type } = event as { type: string };
        received.set(type, (received.get(type) ?? 0) + 1);
        response.setHeader('connection', 'close').end();
      },
      () => response.destroy(),
    );
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const webhook = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`;
  const notified = (event: string, rounds = 1): Promise<unknown> =>
    eventually(
      `the event ${event}`,
      () => (received.get(`railkv.order.${event}`) ?? 0) >= rounds * size,
      POLL_MS,
    );
  const buyerOf = (n: number): string => `notified-${n}`;
  const sold: Purchase[] = [];
  await meter.alwaysCalls('passengers: set a webhook', size, {
    SDK: (n) => orders.setContact({ webhook, secret: newWebhookSecret() }, { buyer: buyerOf(n) }),
  });
  await meter.always('passengers: orders with a notification', 'SDK', async () => {
    await times(size, async (n) => {
      const buyer = buyerOf(n);
      const passengers = Array.from({ length: PARTY }, (_, at) => `${buyer}-${at}`);
      const placed = await orders.checkout({ offer, class: CLASS, buyer, key: buyer, passengers });
      sold[n] = await payThroughSdk(site, placed, buyer);
      await untilSold(site, sold[n]);
    });
    await notified('sold');
  });
  await meter.always('passengers: notify of a delay', 'SDK', async () => {
    await tickets.setDelays(plan.run, {
      stops: plan.stops.map(() => ({ arrivalS: 3_600, departureS: 3_600 })),
    });
    await notified('delayed');
  });
  await meter.measure('passengers: notify of a delay', 'page', async () => {
    await site.staff.submit(staffPath('run', plan), {}, { minutes: '150', stop: '0', reason: 'snow' });
    await notified('delayed', 2);
  });
  await meter.calls('passengers: list the messages', size, {
    SDK: (n) => messages.list({ buyer: buyerOf(n) }),
  });
  await measureChecks(railway, plan, sold);
  await measureMails(railway, offer);
}

async function measureMails({ meter, site, size }: Railway, offer: Trip): Promise<void> {
  const buyerOf = (n: number): string => `mailed-${n}`;
  await times(size, (n) =>
    site.client.orders.setContact({ email: `${buyerOf(n)}@buyer.example` }, { buyer: buyerOf(n) }),
  );
  await meter.measure('passengers: orders with an e-mail', 'SDK', async () => {
    const before = site.mails;
    await times(size, async (n) => untilSold(site, await checkOut(site, offer, buyerOf(n))));
    await eventually('the e-mails', () => site.mails >= before + size, POLL_MS);
  });
}

const staffPath = (page: string, { run }: RunPlan): string =>
  `/en/trains/${page}?${new URLSearchParams({ ...run })}`;

async function measureChecks(
  { meter, site }: Railway,
  plan: RunPlan,
  sold: readonly Purchase[],
): Promise<void> {
  const { orders, staff } = site.client;
  const verifier = new BarcodeVerifier(readFileSync(site.barcodeKeys, 'utf8'));
  const codes: string[][] = [];
  await meter.alwaysCalls('passengers: sign the barcodes', sold.length, {
    async SDK(n) {
      const { barcodes = [] } = await orders.get(sold[n]!.reference, {
        buyer: sold[n]!.buyer,
        barcodes: true,
      });
      codes[n] = barcodes.map(({ code }) => code);
    },
  });
  const codeOf = (n: number, first: number): string => codes[n >> 1]![first + (n % 2)]!;
  await meter.calls('passengers: check tickets', 2 * sold.length, {
    SDK: async (n) =>
      assert.equal((await staff.check(verifier.verify(codeOf(n, 0)).ticket!)).verdict, 'valid'),
    page: async (n) =>
      assert.match(
        await site.staff.submit(staffPath('check', plan), {}, { code: codeOf(n, 2) }),
        /verdict accept/,
      ),
  });
  const train = { ...plan.run, keys: site.barcodeKeys };
  await meter.measure('passengers: save the list for checks', 'CLI', () =>
    site.cli('check --save list', train),
  );
  await meter.measure('passengers: check one ticket', 'CLI', () =>
    site.cli('check', codeOf(0, PARTY - 1), train),
  );
}
