/** Uses the staff site in Chromium around midnight and during outages, on a simulated cluster whose clock the tests move. */

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Order, RunKey } from '../../src/client/index.js';
import { refuseWithdrawn } from '../../src/edge/identity/withdrawals.js';
import { RailkvError } from '../../src/proto/errors.js';
import { bookingCode } from '../../src/railway/sales/booking-code.js';
import { assetsApp } from '../../src/railway/web/http/assets.js';
import { readAssets } from '../../src/railway/web/main/asset-files.js';
import { ServicesTransport } from '../sim/services-transport.js';
import { lacksBrowser, launchBrowser, type Visit, visit } from './browser.js';
import { type SimGateway, simGateway, staffSiteOf } from './sim-gateway.js';

/** The simulated clock starts at 23:00 on the first day, in the Azores. */
const [FIRST, SECOND] = ['2026-11-30', '2026-12-01'];
const STATIONS = ['Aport', 'Bport', 'Cport'];
/** The hours at which each train calls. */
const TRAINS = { E1: [23.2, 23.5, 23.9], N7: [23.9, 26, 31], L1: [23.2, 23.5, 27] };
const ALICE = { buyer: 'alice' };

let browser: Browser;
let sim: SimGateway;
let server: Server;
let site: string;
let staff: Visit;
let page: Page;

const runOf = (train: keyof typeof TRAINS, date = FIRST): RunKey => ({ line: 'coast', train, date });
const open = (path: string, query: object = {}): Promise<unknown> =>
  page.goto(`${site}/en${path}?${new URLSearchParams({ ...query })}`);
const press = (name: string): Promise<void> => page.getByRole('button', { name }).click();
const skipTo = (time: string): Promise<void> =>
  sim.cluster.run(Date.parse(`${time}-01:00`) - sim.gateway.clock.wallMs());

async function sees(shown: string | RegExp): Promise<void> {
  await page.locator('main').getByText(shown).first().waitFor();
  expect(await staff.faults()).toEqual([]);
}

async function signIn(token: string): Promise<void> {
  await open('/sign-in');
  await page.getByLabel('Token').fill(token);
  await press('Sign in');
}

async function buy(run: RunKey, to: number, document: string): Promise<Order & { barcode: string }> {
  const { orders } = sim.gateway.railkv;
  const offer = { run, from: { station: 'Aport', stop: 0 }, to: { station: STATIONS[to]!, stop: to } };
  const passengers = await orders.passengerIds([document]);
  const { reference } = (await orders.place({ offer, class: 'second', passengers, ...ALICE })).order;
  await sim.payAtBank((await orders.pay(reference, ALICE)).payment);
  const { order, barcodes } = await orders.get(reference, { ...ALICE, barcodes: true });
  return { ...order, barcode: barcodes![0]!.code };
}

async function publish(): Promise<void> {
  const { tickets } = sim.railway;
  const stations = STATIONS.map((code) => ({ code, name: code }));
  await tickets.registerLines([{ line: 'coast', name: 'Coast', stations }]);
  const coaches = [{ number: 1, class: 'second', rows: 1, letters: 'AB' }];
  for (const [train, hours] of Object.entries(TRAINS))
    for (const date of [FIRST, SECOND]) {
      const stops = STATIONS.map((name, at) => {
        const timeS = Math.round(3_600 * hours[at]!);
        return { station: name, name, arrivalS: timeS, departureS: timeS };
      });
      await tickets.publish({
        run: { line: 'coast', train, date },
        stops,
        coaches,
        timezone: 'Atlantic/Azores',
      });
    }
  const fare = { at: 'fares.csv:2', line: '', from: 'Aport', class: 'second', amount: 5_000 };
  sim.services.fares = { ...sim.services.fares, pairs: STATIONS.slice(1).map((to) => ({ ...fare, to })) };
  await sim.sleep(15_000);
}

describe.skipIf(lacksBrowser)('in Chromium, the staff site', () => {
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser?.close());

  beforeEach(async () => {
    sim = await simGateway();
    await publish();
    const assets = assetsApp(readAssets(undefined));
    const pages = staffSiteOf(sim, (caller) =>
      refuseWithdrawn(new Map([['dismissed', 1]]), caller, 0, 'token'),
    );
    const respond = (request: Request) => (request.url.includes('/assets/') ? assets : pages).fetch(request);
    const handle = getRequestListener(respond, { overrideGlobalObjects: false });
    server = createServer((request, response) => void handle(request, response)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    site = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    staff = await visit(browser, { width: 360, height: 780 });
    ({ page } = staff);
    await signIn('employee');
  });
  afterEach(async () => {
    vi.restoreAllMocks();
    await staff.close();
    server.close();
  });

  it("lists a late train after midnight, leads to it from tonight's, and checks its tickets with a handheld scanner", async () => {
    const { barcode } = await buy(runOf('E1'), 2, 'E11111111');
    const late = { arrivalS: 4 * 3_600, departureS: 4 * 3_600 };
    await sim.railway.tickets.setDelays(runOf('E1'), { stops: [late, late, late] });
    await skipTo(`${SECOND}T02:00`);
    await open('/trains', { text: 'E1' });
    expect(await page.locator('a.train').allInnerTexts()).toEqual([
      expect.stringContaining('240 min late'),
      expect.stringContaining('On time'),
    ]);

    await open('/trains/check', runOf('E1', SECOND));
    await sees('Another run of this train is on its way');
    await page.getByRole('link', { name: 'Open the train of' }).click();
    await sees('240 min late');
    await page.keyboard.type(`${barcode}\n`);
    await sees(/^Valid$/);
    await page.getByRole('link', { name: 'Passengers' }).focus();
    await page.keyboard.type(`${barcode}\n`);
    await sees('Already checked');
  });

  it("leads from tonight's train to one that was due before midnight, because its delay may be unreported", async () => {
    const { reference } = await buy(runOf('E1', SECOND), 2, 'E11111111');
    await skipTo(`${SECOND}T00:10`);
    for (const [path, query] of [
      ['/trains/run', runOf('E1', SECOND)],
      ['/orders/order', { reference, ...ALICE }],
    ] as const) {
      await open(path, query);
      expect(await page.locator('main').innerText()).toContain('Open the train of 30 Nov 23:12');
    }
    await sim.railway.tickets.cancelRun({
      run: runOf('E1'),
      reason: 'Storm',
      sinceMs: sim.gateway.clock.wallMs(),
    });
    await sim.sleep(15_000);
    await page.reload();
    expect(await page.locator('main').innerText()).not.toContain('Another run');
  });

  it('shows the expected times of an order whose train is late past midnight', async () => {
    const { reference } = await buy(runOf('E1'), 2, 'E11111111');
    const late = { arrivalS: 3_600, departureS: 3_600 };
    await sim.railway.tickets.setDelays(runOf('E1'), { stops: [late, late, late] });
    await open('/orders/order', { reference, ...ALICE });
    expect(await page.locator('.expected').allInnerTexts()).toEqual([
      'Expected 1 Dec 00:12',
      'Expected 1 Dec 00:54',
    ]);
    expect(await staff.faults()).toEqual([]);
  });

  it('finds the order of a passenger on a night train with the date of the morning', async () => {
    const code = bookingCode((await buy(runOf('N7'), 2, 'E11111111')).orderId);
    await skipTo(`${SECOND}T00:14`);
    for (const [kind, text] of [
      ['ID or passport', 'E11111111'],
      ['Booking code', code],
    ] as const) {
      await open('/orders', { train: 'N7' });
      expect(await page.locator('#date').inputValue()).toBe(SECOND);
      await page.getByLabel(kind).check();
      await page.locator('#text').fill(text);
      await press('Find');
      await sees(`Order ${code}`);
    }
  });

  it.each([
    ['It never left', ['refunded', 'refunded']],
    ['It came as far as Bport', ['sold', 'refunded']],
  ])('asks since when a train has not run, and refunds by the answer "%s"', async (answer, states) => {
    const orders = [await buy(runOf('L1'), 1, 'E11111111'), await buy(runOf('L1'), 2, 'E22222222')];
    await skipTo(`${FIRST}T23:45`);
    await open('/trains/run', runOf('L1'));
    await page.getByLabel('Reason for the cancellation').fill('Storm');
    await press('Preview');
    await sees('Since when has L1 not run?');
    await page.getByLabel(answer).check();
    await press('Preview');
    await sees(`¥${50 * states.filter((state) => state === 'refunded').length}.00`);
    await press('Cancel L1');
    await sees('This train is cancelled');
    expect(
      /applies from 30 Nov 23:30.*railkv run backdate/s.test(await page.locator('main').innerText()),
    ).toBe(states.includes('sold'));
    await sim.sleep(5_000);
    for (const [at, { reference }] of orders.entries())
      expect((await sim.gateway.railkv.orders.get(reference, ALICE)).order.state).toBe(states[at]);
  });

  it('says that a token was withdrawn', async () => {
    await signIn('dismissed');
    await sees('was withdrawn');
  });

  it.each(['UNREACHABLE', 'DEADLINE_EXCEEDED', 'NOT_IMPLEMENTED'] as const)(
    'names the order service if a search fails there with %s',
    async (reason) => {
      const { unary } = ServicesTransport.prototype;
      vi.spyOn(ServicesTransport.prototype, 'unary').mockImplementation(function (
        this: ServicesTransport,
        ...call
      ) {
        if (!call[1].path.includes('.Orders/')) return unary.apply(this, call);
        return Promise.reject(new RailkvError(reason, `${call[0]} failed`));
      });
      await open('/orders');
      await page.getByLabel('ID or passport').check();
      await page.locator('#text').fill('E11111111');
      await press('Find');
      await sees('The order service is unavailable');
      expect(await page.locator('main').innerText()).not.toContain('your change');
    },
  );

  it('refuses a copy of the cookie after the sign-out', async () => {
    const cookies = await page.context().cookies();
    await press('Sign out');
    await sees('Paste your personal token');
    await page.context().addCookies(cookies);
    await open('/trains/passengers', runOf('E1'));
    await sees('Paste your personal token');
  });

  it('says that a delay has changed nothing', async () => {
    await open('/trains/run', runOf('E1'));
    for (const shown of ['The delay is saved', 'No expected time has changed']) {
      await page.getByLabel('Minutes late').fill('10');
      await press('Save the delay');
      await sees(shown);
    }
  });
});
