/** Tests the pages and files of sold and ended orders: what they say first, and what a buyer can keep. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { runOf } from '../../../../test/sim/split-world.js';
import {
  FARE,
  headerIdentity,
  JOURNEY,
  type SimGateway,
  simGateway,
} from '../../../../test/web/sim-gateway.js';
import { DAY_MS } from '../../../rules/dates.js';
import { bookingCode } from '../../sales/booking-code.js';
import type { Brand } from '../../sales/brand.js';
import { offerIdOf } from '../../sales/ids.js';
import { qrCode } from '../../sales/ticket/qr-code.js';
import { apiApp } from '../api/app.js';
import { type BuyerOrder, Sales } from '../sales/sales.js';
import { shopApp } from './app.js';
import { Visitor } from './testing/visitor.js';

const ALICE = { name: 'alice' };
const BRAND: Brand = {
  name: { en: 'Coast <Rail>', zh: '海岸铁路' },
  logo: { contentType: 'image/svg+xml', bytes: Buffer.from('<svg/>') },
  colors: { primary: '#005a3c' },
  links: { terms: { en: 'https://coast.example/terms', zh: 'https://coast.example/zh/terms' } },
};

let sim: SimGateway;
let alice: Visitor;
let api: ReturnType<typeof apiApp>;
let keys = 0;
beforeEach(async () => {
  sim = await simGateway();
  const gateway = { ...sim.gateway, brand: BRAND };
  const sales = new Sales(gateway, sim.catalogue);
  alice = new Visitor(shopApp(gateway, sales, headerIdentity));
  api = apiApp(gateway, sales, headerIdentity);
});

async function hold(train: string, ...documents: string[]): Promise<string> {
  const offer = (await sim.catalogue.search(JOURNEY)).offers.find(({ run }) => run.train === train)?.id;
  const passengers = documents.map((document) => ({ document }));
  const response = await api.request('/v1/orders', {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': `ticket-test-${++keys}` },
    body: JSON.stringify({ offer, class: 'second', passengers, price: FARE * documents.length }),
  });
  return ((await response.json()) as { id: string }).id;
}

async function buy(train: string, ...documents: string[]): Promise<BuyerOrder> {
  const id = await hold(train, ...documents);
  await sim.payAtBank((await alice.open(`/en/orders/${id}/pay`)).url);
  return await sim.sales.order(ALICE, id);
}

const heading = (): string | undefined => /<h1[^>]*>([^<]*)/.exec(alice.markup)?.[1];

describe('a ticket to keep', () => {
  it('is one file with the brand, the booking code and the QR code of each valid ticket, and loads nothing', async () => {
    const { id, order, tickets } = await buy('G1', 'A1111111', 'B2222222');
    await sim.sales.refund(
      ALICE,
      id,
      (await sim.sales.quoteRefund(ALICE, id, [tickets[1]!.passengerId])).back,
      [tickets[1]!.passengerId],
    );
    const code = bookingCode(order.orderId);
    expect((await alice.open(`/en/orders/${id}`)).text).toContain(`Booking code ${code}`);
    const { markup, text } = await alice.follow('Download');
    expect(text).toMatch(new RegExp(`Coast <Rail>.*G1.*•••• 1111.*Booking code ${code}.*Terms of sale`));
    expect(markup).toContain(String(qrCode(tickets[0]!.barcode!, 'QR code of the ticket')));
    expect(markup).not.toMatch(/2222|<Rail>|<script|<link|url\(|src="(?!data:)/);

    const response = await api.request(`/v1/orders/${id}/ticket?language=zh`);
    expect(response.headers.get('content-disposition')).toBe(
      `attachment; filename="ticket-${JOURNEY.date}-${code}.html"`,
    );
    expect(await response.text()).toContain('海岸铁路');
  });

  it('offers no refund after the journey, and loses its QR code a day later', async () => {
    const { id, order } = await buy('G1', 'A1111111');
    const offered = async (): Promise<boolean[]> => {
      const { text, markup } = await alice.open(`/en/orders/${id}`);
      expect(text).toContain(`Booking code ${bookingCode(order.orderId)}`);
      return [text.includes('Refund tickets'), markup.includes('class="qr"')];
    };
    expect(await offered()).toEqual([true, true]);
    const now = vi.spyOn(sim.gateway.clock, 'wallMs');
    now.mockReturnValue(order.arrivalMs + 60_000);
    expect(await offered()).toEqual([false, true]);
    now.mockReturnValue(order.arrivalMs + 60_000 + DAY_MS);
    expect(await offered()).toEqual([false, false]);
  });

  it('has a calendar entry with the times in UTC', async () => {
    const { id, order } = await buy('G1', 'A1111111');
    const start = new Date(order.departureMs).toISOString().replace(/[-:]|\.000/g, '');
    const { markup } = await (await alice.open(`/en/orders/${id}`)).follow('Add to calendar');
    expect(markup).toContain(`\r\nDTSTART:${start}\r\n`);
    expect(await (await api.request(`/v1/orders/${id}/calendar`)).text()).toBe(markup);
  });

  it('does not exist for an unpaid order, or for another buyer', async () => {
    const id = await hold('G1', 'A1111111');
    expect(await (await api.request(`/v1/orders/${id}/ticket`)).json()).toMatchObject({ reason: 'NOT_SOLD' });
    expect((await alice.open(`/en/orders/${id}/ticket`)).url).toBe(`/en/orders/${id}`);
    const headers = { 'x-railkv-caller': 'bob' };
    expect((await api.request(`/v1/orders/${id}/ticket`, { headers })).status).toBe(404);
  });
});

it('lists upcoming trips first, by departure, and counts a partial refund', async () => {
  const early = await buy('G1', 'A1111111', 'B2222222');
  const late = await buy('G3', 'C3333333');
  const cancelled = await hold('G1', 'D4444444');
  await sim.sales.cancel(ALICE, cancelled);
  const passengers = [early.tickets[1]!.passengerId];
  await sim.sales.refund(
    ALICE,
    early.id,
    (await sim.sales.quoteRefund(ALICE, early.id, passengers)).back,
    passengers,
  );
  const { markup, text } = await alice.open('/en/orders');
  const upcoming = [late, early]
    .sort((a, b) => a.order.departureMs - b.order.departureMs)
    .map(({ id }) => id);
  expect([...markup.matchAll(/\/orders\/([\w-]+)"/g)].map(([, id]) => id)).toEqual([...upcoming, cancelled]);
  expect(text).toMatch(
    /Upcoming trips.*1 passenger · 1 refunded · ¥1,106.00 paid, refund of ¥[\d.]+.*Past and cancelled/,
  );
  expect((await alice.open(`/en/orders/${early.id}`)).text).toMatch(
    /Paid ¥1,106.00 Refund on its way −¥[\d.]+ Total after refunds/,
  );
});

describe('the first thing that the ticket, the list and the first page say', () => {
  it('is that the train is late, and the ticket adds the right to a free refund', async () => {
    const { id } = await buy('G1', 'A1111111');
    expect((await alice.open('/en/')).text).not.toContain('Your train');
    const stops = Array.from({ length: 4 }, () => ({ arrivalS: 4_500, departureS: 4_500 }));
    await sim.railway.tickets.setDelays(runOf('G1'), { stops, reason: 'Signal failure' });
    await alice.open(`/en/orders/${id}`);
    expect([heading(), alice.text]).toEqual([
      'Your train is 1 h 15 min late',
      expect.stringContaining('refund without a fee until'),
    ]);
    expect((await alice.follow('Download')).text).toMatch(/1 h 15 min late.*E-ticket/);
    expect((await alice.open('/en/orders')).text).toContain('Upcoming trips Your train is 1 h 15 min late');
    expect((await alice.open('/zh/')).text).toMatch(/您的列车晚点1小时15分.*下一站/);
  });

  it('is that the train is cancelled, and the ticket adds the next trains', async () => {
    const { id } = await buy('G1', 'A1111111');
    await sim.railway.tickets.cancelRun({ run: runOf('G1'), reason: 'Storm' });
    await sim.cluster.run(5_000);
    await alice.open(`/en/orders/${id}`);
    expect([heading(), alice.text]).toEqual([
      'Train cancelled',
      expect.stringMatching(/Reason: Storm.*Next trains.*G3/),
    ]);
    expect((await alice.follow('G3 Second class')).status).toBe(200);
    expect((await alice.open('/en/orders')).text).toContain('Upcoming trips Train cancelled');
    expect((await alice.open('/en/')).text).toMatch(/Train cancelled G1.*Where would you like to go/);
  });
});

it("every page has the railway's name, logo, colours and links, in its language", async () => {
  const { markup, text } = await alice.open('/zh/orders');
  expect(text).not.toContain('railkv');
  for (const part of ['· 海岸铁路</title>', 'src="/assets/logo"', 'href="/assets/brand.css"'])
    expect(markup).toContain(part);
  expect(alice.link('购票条款')).toBe('https://coast.example/zh/terms');
});

it('a first e-mail address that a program sets gets the language of its request, and a later one keeps it', async () => {
  const put = async (language: string): Promise<unknown> => {
    const headers = { 'content-type': 'application/json', 'accept-language': language };
    return await (
      await api.request('/v1/contact', { method: 'PUT', headers, body: '{"email":"a@mail.example"}' })
    ).json();
  };
  expect([await put('en-GB'), await put('zh')]).toMatchObject([{ language: 'en' }, { language: 'en' }]);
});

it('shows the display name of a train from the list to the ticket, and after its cancellation', async () => {
  const { tickets } = sim.railway;
  const { stops, coaches, dayStartMs, timezone } = await tickets.run(runOf('G1'));
  const run = { ...runOf('G1'), train: 'D6/trip_1' };
  await tickets.publish({
    run,
    stops: stops.map((stop) => ({ ...stop, trainName: 'D6' })),
    coaches,
    dayStartMs,
    timezone,
  });
  await sim.sleep(5_000);
  const { id, order } = await buy(run.train, 'A1111111');
  const list = `/trains?${new URLSearchParams(JOURNEY)}`;
  const expectName = async (path: string): Promise<void> => {
    const text = (await alice.open(`/en${path}`)).text.replaceAll(order.reference, '');
    expect(text, path).toContain('D6');
    expect(text, path).not.toContain('trip_1');
  };
  for (const path of [
    list,
    `/book/${offerIdOf(order)}?class=second`,
    '/orders',
    `/orders/${id}`,
    `/orders/${id}/refund`,
  ])
    await expectName(path);
  await tickets.cancelRun({ run, reason: 'Storm' });
  await sim.sleep(5_000);
  await expectName(list);
});

it('distinguishes the two trains at 02:30 on the night when the clocks go back', async () => {
  const { stops, coaches } = await sim.railway.tickets.run(runOf('G1'));
  const date = '2027-10-31';
  for (const startS of [5_400, 9_000])
    await sim.railway.tickets.publish({
      run: { ...runOf('G1'), train: `N${startS}`, date },
      stops: stops.map(({ station, name }, at) => ({
        station,
        name,
        arrivalS: startS + 7_200 * at,
        departureS: startS + 7_200 * at,
      })),
      coaches,
      dayStartMs: Date.parse('2027-10-30T23:00Z'),
      timezone: 'Europe/Berlin',
    });
  await sim.sleep(5_000);
  const { text } = await alice.open(`/en/trains?${new URLSearchParams({ ...JOURNEY, date })}`);
  expect(text).toMatch(/02:30 summer time.*02:30 winter time/);
});
