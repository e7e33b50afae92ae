/** Uses the shop in Chromium, against a real cluster and the sandbox bank. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Browser, Locator, Page, Route } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { LANGUAGES, type Language } from '../../src/railway/sales/texts/language.js';
import { TEXTS_IN } from '../../src/railway/web/shop/texts/texts.js';
import { addDays } from '../../src/rules/dates.js';
import { freePorts } from '../cluster/node-processes.js';
import { projectRoot } from '../cluster/project-root.js';
import { until } from '../until.js';
import { lacksBrowser, launchBrowser, type Visit, type VisitOptions, visit } from './browser.js';
import { startWebCluster, type WebCluster } from './web-cluster.js';

const { en } = TEXTS_IN;
const CITIES = { en: ['Beijing', 'Shanghai'], zh: ['北京', '上海'] } as const;

let folder: string;
let cluster: WebCluster;
let railway: RailkvClient;
let browser: Browser;
/** A day on which the sample timetable has trains. */
let date: string;
let visitors = 0;

interface Buyer extends Visit {
  readonly name: string;
  /** A document number that no other buyer has. */
  readonly document: string;
  /** Waits for the page with this heading, and expects it to have no fault. */
  arrive(heading: string): Promise<void>;
}

async function newBuyer(options?: VisitOptions): Promise<Buyer> {
  const opened = await visit(browser, options);
  onTestFinished(opened.close);
  const name = `buyer${++visitors}`;
  await opened.page.setExtraHTTPHeaders({ 'x-railkv-caller': name });
  const arrive = async (heading: string): Promise<void> => {
    await opened.page.getByRole('heading', { level: 1, name: heading }).waitFor();
    expect(await opened.faults()).toEqual([]);
  };
  return { ...opened, name, document: `E${10_000_000 + visitors}`, arrive };
}

const button = (page: Page, name: string): Locator => page.getByRole('button', { name });
const link = (page: Page, name: string): Locator => page.getByRole('link', { name }).first();

async function openForm(page: Page, day = date, language: Language = 'en'): Promise<void> {
  await page.goto(`${cluster.shop}/${language}/trains?from=VNP&to=AOH&date=${day}`);
  await page.locator('a.fare').first().click();
  await page.waitForURL(/\/book\//);
}

async function pay(page: Page): Promise<void> {
  await page.locator('a[href$="/pay"]').click();
  await page.locator('button[value=good]').click();
  await page.locator('.ticket').first().waitFor();
}

/** Decodes a screenshot of a QR code, as a conductor's scanner would. */
async function scan(code: Locator): Promise<string> {
  const picture = (await code.screenshot({ caret: 'initial' })).toString('base64');
  const { page, close } = await visit(browser);
  onTestFinished(close);
  await page.setContent(`<img src="data:image/png;base64,${picture}">`);
  await page.addScriptTag({ content: readFileSync(createRequire(import.meta.url).resolve('jsqr'), 'utf8') });
  return await page.evaluate<string>(`{
    const { width, height } = document.images[0];
    const canvas = new OffscreenCanvas(width, height).getContext('2d');
    canvas.drawImage(document.images[0], 0, 0);
    jsQR(canvas.getImageData(0, 0, width, height).data, width, height)?.data;
  }`);
}

/** CI buys one ticket in each language, and the campaign runs the other tests. */
const CAMPAIGN = { tags: ['campaign'] };

describe.skipIf(lacksBrowser)('the shop in Chromium', () => {
  beforeAll(async () => {
    folder = temporaryFolder();
    const [fares, rules] = [join(folder, 'fares'), join(folder, 'rules.yaml')];
    cpSync(join(projectRoot, 'examples/sample-fares'), fares, { recursive: true });
    writeFileSync(join(fares, 'odd.csv'), 'from,to,class,fare,currency\nXXA,XXB,second,10.00,CNY\n');
    writeFileSync(rules, 'reducedFares: { child: 50% }');
    const [client, http] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    cluster = await startWebCluster({ yaml: `services: ${JSON.stringify({ client, http, fares, rules })}` });
    railway = await cluster.connect();
    date = addDays((await railway.tickets.sampleJourneys())[0]!.date, 3);
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    await cluster?.stop();
  });

  it('sells a return trip with a connection, changes a leg, and serves a waiter', CAMPAIGN, async () => {
    const { page, document, arrive } = await newBuyer({ width: 320 });
    const [out, back] = [addDays(date, -2), addDays(date, -1)];
    await page.goto(cluster.shop);
    for (const [id, text] of Object.entries({ from: 'VNP', to: 'HGH', date: out, return: back }))
      await page.locator(`#${id}`).fill(text);
    await button(page, en.findTrains).click();
    await page.locator('.connection a.fare').first().click();
    await arrive('Hangzhou East to');
    await page.locator('.connection a.fare').first().click();
    await page.locator('#document-0').fill(document);
    expect((await page.locator('.summary > :last-child').boundingBox())?.y).toBeLessThan(2_000);
    await page.locator('#classes > summary').click();
    await page.locator('#leg-0').getByRole('button', { name: 'First class' }).click();
    await page.locator('#leg-0 [aria-current]', { hasText: 'First class' }).waitFor();
    await page.locator('#seats > summary').click();
    await page.locator('[name=seat]').last().check();
    const seat = (await page.locator('[name=seat]:checked').inputValue()).split('-')[1]!;
    await Promise.all([page.waitForEvent('load'), page.locator('[value="seats:2"]').click()]);
    await arrive(en.whoTravels);
    await button(page, en.reserve).click();
    await arrive(en.titleHeld);
    await pay(page);
    await arrive(en.titleSold);
    expect(await page.locator('.ticket').innerText()).toMatch(new RegExp(`${seat}.*First class`, 's'));
    expect(await page.locator('.leg-tabs a').count()).toBe(4);

    await page.locator('.leg-tabs a').last().click();
    await page.locator('.leg-tabs :last-child[aria-current]').waitFor();
    await link(page, en.changeTickets).click();
    await arrive(en.changeTickets);
    await page.getByRole('link', { name: 'Second class' }).last().click();
    await arrive(en.confirmChange);
    await button(page, en.changeNow).click();
    await page.getByText(en.replacesOld).waitFor();

    const offer = (await railway.tickets.search({ from: 'VNP', to: 'AOH', date: back })).offers[0]!;
    const { seatsLeft } = offer.classes.find((each) => each.class === 'business')!;
    const holds = await Promise.all(
      Array.from({ length: seatsLeft }, (_, at) =>
        railway.tickets.hold({
          offer,
          class: 'business',
          passengers: [`other${at}`],
          holdMs: 600_000,
          noPrice: true,
        }),
      ),
    );
    await until(async () => {
      await page.goto(`${cluster.shop}/en/trains?from=VNP&to=AOH&date=${back}`);
      return await link(page, en.joinWaitlist).isVisible();
    });
    await link(page, en.joinWaitlist).click();
    await arrive(en.joinWaitlist);
    await page.locator('#document-0').fill(document);
    await button(page, en.joinWaitlist).click();
    await arrive(en.titlePrepay);
    await page.locator('a[href$="/pay"]').click();
    await page.locator('button[value=good]').click();
    await arrive(en.titleWaiting);
    await railway.tickets.cancel(holds[0]!.reference);
    await link(page, en.checkAgain).click();
    await page.locator('.ticket', { hasText: 'Business' }).waitFor();
    await link(page, en.myOrders).click();
    await arrive(en.myOrders);
  });

  it(
    "shows three trains with prices on a phone's first screen, and keeps the form's total and button in sight",
    CAMPAIGN,
    async () => {
      const { page, arrive } = await newBuyer({ width: 390, height: 844 });
      const expectInSight = async (element: Locator): Promise<void> => {
        const { y, height } = (await element.boundingBox())!;
        expect(y).toBeGreaterThanOrEqual(0);
        expect(y + height).toBeLessThanOrEqual(844);
      };
      for (const filters of ['', '&passengers=3&time=06:00']) {
        await page.goto(`${cluster.shop}/en/trains?from=VNP&to=AOH&date=${date}${filters}`);
        await expectInSight(page.locator('.train .fares').nth(2));
      }
      await openForm(page);
      await arrive(en.whoTravels);
      await page.locator('#seats > summary').click();
      for (const share of [0, 0.5, 1]) {
        await page.evaluate(`scrollTo(0, ${share} * document.documentElement.scrollHeight)`);
        await expectInSight(page.locator('[data-total]'));
        await expectInSight(button(page, en.reserve));
      }
    },
  );

  const SETTINGS = LANGUAGES.flatMap((language) =>
    [320, 1_280].flatMap((width) => [true, false].map((script) => ({ language, width, script }))),
  );

  /** These two have each language, each width, and script on and off. The campaign runs the other combinations. */
  const IN_CI = ['zh at 320 px with script true', 'en at 1280 px with script false'];

  for (const { language, ...options } of SETTINGS) {
    const setting = `${language} at ${options.width} px with script ${options.script}`;
    const tags = IN_CI.includes(setting) ? [] : ['campaign'];
    it(`searches, orders, pays and refunds in ${setting}`, { tags }, async () => {
      const texts = TEXTS_IN[language];
      const [from, to] = CITIES[language];
      const { page, name, document, arrive } = await newBuyer({ ...options, locale: language });
      await page.goto(cluster.shop);
      await arrive(texts.headline);
      await page.locator('#from').fill(from);
      await page.locator('#to').fill(to);
      await page.locator('#date').fill(date);
      await button(page, texts.findTrains).click();
      await arrive(from);

      await page.locator('a.fare').first().click();
      await page.getByLabel(texts.document).fill(document);
      await button(page, texts.addPassenger).click();
      await page.locator('#document-1').fill(`${document}C`);
      await page.locator('#fare-1').selectOption({ index: 1 });
      if (!options.script) await button(page, texts.updateSummary).click();
      await page.locator('output', { hasText: '¥829.50' }).waitFor();
      await page.locator('#seats > summary').click();
      await page.locator('[value="coach:5"]').click();
      const seats = page.locator('[name=seat][value^="5-"]');
      for (const at of [0, 1]) await seats.nth(at).check();
      const seat = (await seats.first().getAttribute('value'))?.slice(2) ?? '';
      await arrive(texts.whoTravels);
      await button(page, texts.reserve).click();
      await arrive(texts.titleHeld);

      await pay(page);
      await arrive(texts.titleSold);
      expect(await page.locator('.ticket .place').first().innerText()).toContain(seat);

      await link(page, texts.myOrders).click();
      await arrive(texts.myOrders);
      await link(page, texts.viewOrder).click();
      await link(page, texts.refundTickets).click();
      await page.locator('[name=ticket]').last().check();
      await arrive(texts.refundTickets);
      await button(page, texts.showRefund).click();
      await arrive(texts.confirmRefund);
      await button(page, texts.refundNow).click();
      await arrive(texts.titleJustRefunded(1));
      expect((await railway.orders.list({ buyer: name })).orders).toMatchObject([
        {
          order: {
            tickets: [{ state: 'sold', seat }, { state: 'refunded' }],
            money: { debts: [{ amount: 27_650 }] },
          },
        },
      ]);
    });
  }

  it('sells a ticket by keyboard alone, which staff can find and check', CAMPAIGN, async () => {
    const { page, document } = await newBuyer();
    const { keyboard } = page;
    const tabTo = async (selector: string): Promise<void> => {
      await page.locator(selector).first().waitFor();
      await page.waitForLoadState();
      for (
        let presses = 0;
        !(await page.evaluate(`document.activeElement.matches('${selector}')`));
        presses++
      ) {
        expect(presses, `Tab reaches ${selector}`).toBeLessThan(40);
        await keyboard.press('Tab');
      }
    };
    await page.goto(`${cluster.shop}/en/`);
    const day = await page.locator('#date').inputValue();
    for (const [field, typed, station] of [
      ['#from', 'beij', 'Beijing South'],
      ['#to', 'shanghai h', 'Shanghai Hongqiao'],
    ] as const) {
      await tabTo(field);
      await keyboard.insertText(typed);
      await page.getByRole('option', { name: station }).waitFor();
      await keyboard.press('ArrowDown');
      await keyboard.press('Enter');
      expect(await page.locator(field).inputValue()).toBe(station);
    }
    await keyboard.press('Enter');
    await tabTo('a.fare');
    await keyboard.press('Enter');
    await tabTo('#document-0');
    await keyboard.type(document);
    await tabTo('#seats > summary');
    await keyboard.press('Enter');
    await tabTo('[name=seat]');
    // The second choice replaces the first, because there is one passenger.
    for (const key of ['Space', 'ArrowRight', 'ArrowUp', 'Space']) await keyboard.press(key);
    for (const selector of ['.summary .primary', 'a.primary', 'button[value=good]']) {
      await tabTo(selector);
      await keyboard.press('Enter');
    }
    const barcode = await scan(page.getByRole('img', { name: en.qrCode }));

    const train = ['--train', await page.locator('.ticket .track b').innerText(), '--date', day];
    expect((await cluster.run('passengers', ...train, '--document', document)).out).toContain('2B');
    const check = ['check', barcode, ...train, '--keys', 'certs/barcode.pub'];
    expect(await cluster.run(...check)).toMatchObject({ code: 0, out: expect.stringMatching(/valid/i) });
    await link(page, en.refundTickets).click();
    expect(await page.getByRole('alert').innerText()).toContain('has been checked');
    await page.emulateMedia({ media: 'print' });
    expect([await page.locator('.qr').isVisible(), await page.locator('.masthead').isVisible()]).toEqual([
      true,
      false,
    ]);
  });

  it(
    "keeps a family's input and seats through a reload, the other language, a failure and Back",
    CAMPAIGN,
    async () => {
      const { page, name, document, arrive } = await newBuyer({ width: 390 });
      const press = (control: Locator) => Promise.all([page.waitForEvent('load'), control.click()]);
      const typed = () => Promise.all([0, 1].map((at) => page.locator(`#document-${at}`).inputValue()));
      await openForm(page, addDays(date, 2));
      const entries = await page.evaluate('history.length');
      await page.locator('#document-0').fill(document);
      await page.getByText(en.preferenceAndSaving).click();
      await page.locator('#label-0').fill('Mei');
      await press(button(page, en.addPassenger));
      expect(await page.evaluate('document.activeElement.id')).toBe('document-1');
      await page.locator('#seats > summary').click();
      await press(page.locator('[value="coach:6"]'));
      for (const seat of ['6-5F', '6-4D']) await page.locator(`[name=seat][value="${seat}"]`).check();
      const seated = /Mei\s+Coach\s6, seat\s5F\s+2\s+Passenger 2\s+Coach\s6, seat\s4D/;
      expect(await page.locator('.places').innerText()).toMatch(seated);
      await press(page.locator('[value="coach:7"]'));
      await Promise.all([
        page.waitForResponse((response) => response.request().postData()?.includes('TYPO11') === true),
        page.locator('#document-1').fill('TYPO11'),
      ]);
      await page.reload();
      expect(await typed()).toEqual([document, 'TYPO11']);
      await page.locator('#document-1').fill('TYPO22');
      await press(button(page, '中文'));
      await arrive(TEXTS_IN.zh.whoTravels);
      await press(button(page, 'English'));
      expect([await typed(), await page.evaluate('history.length')]).toEqual([[document, 'TYPO22'], entries]);
      expect(await page.locator('.places').innerText()).toMatch(seated);

      await page.route('**/book/**', (route) => route.fulfill({ status: 429 }), { times: 1 });
      await button(page, en.reserve).click();
      await page.getByRole('heading', { name: en.titleHeld }).waitFor();
      await page.goBack();
      expect(await typed()).toEqual([document, 'TYPO22']);
      await page.locator('#document-1').fill(`${document}C`);
      await button(page, en.updateReservation).click();
      await page.getByRole('heading', { name: en.titleHeld }).waitFor();
      expect((await railway.orders.list({ buyer: name })).orders.map(({ order }) => order)).toMatchObject([
        { state: 'held', tickets: [{ seat: '5F' }, { seat: '4D' }] },
        { state: 'cancelled' },
      ]);
    },
  );

  it(
    "submits the order at the buyer's turn despite failed requests, or by a button without script",
    CAMPAIGN,
    async () => {
      const day = addDays(date, 1);
      await railway.rooms.create({
        id: 'spring',
        date: day,
        opensMs: Date.now() + 2_000,
        endsMs: Date.now() + 3_600_000,
      });
      await railway.rooms.pause('spring');
      await until(async () => (await railway.rooms.get('spring', { fresh: true })).paused);
      const [scripted, manual] = [await newBuyer({ width: 320 }), await newBuyer({ script: false })];
      for (const { page, document, arrive } of [scripted, manual]) {
        await openForm(page, day);
        await page.getByLabel(en.document).fill(document);
        await page.keyboard.press('Enter');
        await arrive(en.waitingRoom);
      }
      await scripted.page.getByText(en.roomPaused).waitFor();
      expect(await scripted.faults()).toEqual([]);
      await link(scripted.page, '中文').click();
      await scripted.arrive(TEXTS_IN.zh.waitingRoom);
      const failures = [(route: Route) => route.abort(), (route: Route) => route.fulfill({ status: 429 })];
      await scripted.page.route(/\/book\/[^/]+$/, (route) => failures.shift()?.(route) ?? route.fallback());
      await railway.rooms.resume('spring');
      await scripted.page.getByRole('heading', { name: TEXTS_IN.zh.titleHeld }).waitFor();
      expect(failures).toEqual([]);
      await until(async () => (await railway.rooms.get('spring')).waiting === 0);
      expect((await railway.orders.list({ buyer: manual.name })).orders).toEqual([]);
      await button(manual.page, en.checkAgain).click();
      await manual.arrive(en.titleHeld);
    },
  );

  it('shows markup in names and reasons as text', CAMPAIGN, async () => {
    const hostile = (label: string): string => `${label}"'><img src=x>&lt;`;
    const [origin, train, passenger, reason] = ['A', 'T', 'P', 'R'].map(hostile) as [
      string,
      string,
      string,
      string,
    ];
    const stations = [
      { code: 'XXA', name: origin },
      { code: 'XXB', name: 'W'.repeat(60) },
    ];
    const run = { line: 'odd', train, date };
    const plan = {
      run,
      stops: stations.map(({ code, name }, at) => ({
        station: code,
        name,
        arrivalS: 3_600 * (9 + at),
        departureS: 3_600 * (9 + at),
      })),
      coaches: [{ number: 1, class: 'second', rows: 2, letters: 'AB' }],
      dayStartMs: Date.parse(date),
      timezone: 'UTC',
    };
    await railway.tickets.registerLines([{ line: 'odd', name: 'odd', stations }]);
    await railway.tickets.publish(plan);
    await railway.tickets.setDelays(run, {
      stops: stations.map(() => ({ arrivalS: 600, departureS: 600 })),
      reason,
    });
    const textOf = async (path: string) => await (await fetch(`${cluster.shop}/v1${path}`)).text();
    await until(async () => (await textOf('/stations?q=XXA')).includes('XXA'));
    await until(async () =>
      (await textOf(`/offers?from=XXA&to=XXB&date=${date}`)).includes(JSON.stringify(reason)),
    );
    const { page, name, faults } = await newBuyer({ width: 320 });
    const expectText = async (...texts: string[]): Promise<void> => {
      for (const text of texts)
        await page.locator('main').getByText(text).filter({ visible: true }).first().waitFor();
      expect([await page.locator('img[src=x]').count(), await faults()]).toEqual([0, []]);
    };

    await page.goto(
      `${cluster.shop}/en/trains?${new URLSearchParams({ from: hostile('Q'), to: 'XXB', date })}`,
    );
    await expectText(hostile('Q'), origin);
    await page.locator('#from').fill('XXA');
    await page.getByRole('listbox').getByRole('option').waitFor();
    await expectText(origin);
    await page.getByRole('listbox').getByRole('option').click();
    await button(page, en.findTrains).click();
    await expectText(train, origin, reason);
    await page.locator('a.fare').click();
    await page.getByLabel(en.document).fill(passenger);
    await button(page, en.reserve).click();
    await expectText(en.invalidDocument, train, origin);
    expect(await page.getByLabel(en.document).inputValue()).toBe(passenger);

    await railway.orders.place({
      train,
      date,
      from: 'XXA',
      to: 'XXB',
      class: 'second',
      passengers: [passenger],
      buyer: name,
    });
    await link(page, en.myOrders).click();
    await expectText(en.stateHeld, train, origin, reason);
    await link(page, en.viewOrder).click();
    await pay(page);
    await expectText(train, origin, passenger, reason);
    await link(page, en.refundTickets).click();
    await expectText(en.back, passenger);
    await railway.tickets.cancelRun({ run, reason: hostile('C') });
    // The run's orders are withdrawn after the call returns, and the order's page does not reload itself.
    await until(async () => !(await railway.tickets.run(run)).adjusting);
    await link(page, en.keepTickets).click();
    await expectText(hostile('C'));
  });

  it("shows no buyer another's order", CAMPAIGN, async () => {
    const [owner, other] = [await newBuyer(), await newBuyer({ width: 320 })];
    await openForm(owner.page);
    await owner.page.getByLabel(en.document).fill(owner.document);
    await button(owner.page, en.reserve).click();
    await pay(owner.page);
    expect((await other.page.goto(owner.page.url()))?.status()).toBe(404);
    await other.arrive(en.failed);
    await link(other.page, en.myOrders).click();
    await other.page.getByText(en.noOrders).waitFor();
    expect(await other.faults()).toEqual([]);
  });

  it.each([
    ['/zh/contact', TEXTS_IN.zh.contact],
    ['/en/passengers', en.savedPassengers],
    ['/en/nowhere', en.notFound],
    ['/en/trains?from=VNP&to=AOH&date=2999-01-01', 'Beijing South'],
  ])('has no fault on %s', async (path, heading) => {
    const { page, arrive } = await newBuyer({ width: 320 });
    await page.goto(`${cluster.shop}${path}`);
    await arrive(heading);
  });
});
