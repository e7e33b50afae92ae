/**
 * Makes the README's pictures of the shop, the staff site and the console in docs/images, from a real cluster with the sample timetable. Run it with
 * `npm run screenshots`. Chromium encodes the pictures as WebP, which is a fraction of the size of PNG.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import type { Offer, RailkvClient } from '../../src/client/index.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import { projectRoot } from '../cluster/project-root.js';
import { launchBrowser, visit } from './browser.js';
import { DEFAULT_BUYER, startWebCluster } from './web-cluster.js';

const FOLDER = join(projectRoot, 'docs/images');
const SCALE = 1.5;
const QUALITY = 80;
const PHONE = { width: 375, height: 780, scale: SCALE };
/** How long orders are placed before the console is photographed, so that its charts have something to show. */
const TRAFFIC_MS = 45_000;

/** Returns the visible part of the page, in base64. */
async function capture(page: Page, format: 'png' | 'webp'): Promise<string> {
  await page.waitForLoadState();
  await page.mouse.move(0, 0);
  const devtools = await page.context().newCDPSession(page);
  const [x = 0, y = 0, width = 0, height = 0] = await page.evaluate<number[]>(
    '[scrollX, scrollY, innerWidth, innerHeight]',
  );
  const clip = { x, y, width, height, scale: SCALE };
  return (await devtools.send('Page.captureScreenshot', { format, quality: QUALITY, clip })).data;
}

async function save(name: string, page: Page): Promise<void> {
  const bytes = Buffer.from(await capture(page, 'webp'), 'base64');
  writeFileSync(join(FOLDER, `${name}.webp`), bytes);
  process.stdout.write(`docs/images/${name}.webp  ${Math.round(bytes.length / 1_024)} KiB\n`);
}

/** Takes scattered places of a class's first coach, and nearly all business seats, so that the train does not look empty. */
async function fill(railkv: RailkvClient, offer: Offer, scattered: string): Promise<void> {
  const { coaches } = await railkv.tickets.seats(offer);
  const freeIn = (name: string): readonly string[] =>
    coaches.find((coach) => coach.class === name)?.free ?? [];
  const taken = [
    ...freeIn(scattered).flatMap((seat, at) => ((at * at) % 13 < 4 ? [{ seat, class: scattered }] : [])),
    ...freeIn('business')
      .slice(3)
      .map((seat) => ({ seat, class: 'business' })),
  ];
  for (const { seat, class: seatClass } of taken)
    await railkv.tickets.buy({ offer, class: seatClass, passengers: [{ id: seat, seat }], noPrice: true });
}

/** Goes from the first page to a ticket, and calls `stop` on each page that is worth a picture. */
async function buy(page: Page, url: string, stop: (name: string) => Promise<unknown>): Promise<void> {
  await page.goto(url);
  await stop('search');
  await page.locator('.route').first().click();
  await stop('trains');
  await page.locator('a.fare').first().click();
  await page.locator('#document-0').fill(url.endsWith('/zh/') ? 'G23456789' : 'E12345678');
  await page.locator('#seats > summary').click();
  await page.locator('[name=seat]').nth(12).check();
  await stop('seats');
  await page.locator('.summary .primary').click();
  await page.locator('a[href$="/pay"]').click();
  await page.locator('button[value=good]').click();
  await page.locator('.ticket').waitFor();
  await stop('ticket');
}

async function desktop(browser: Browser, shop: string): Promise<void> {
  const { page, close } = await visit(browser, { height: 780, scale: SCALE });
  await buy(page, `${shop}/en/`, async (name) => {
    if (name === 'search') await save('shop', page);
    if (name !== 'seats') return;
    await page.evaluate(`document.querySelector('#seats').scrollIntoView(); scrollBy(0, -16)`);
    await save('shop-seats', page);
  });
  await close();
}

/** The couchettes of the sample's night train, of which some are taken and two are chosen. */
async function nightTrain(browser: Browser, shop: string, railkv: RailkvClient, date: string): Promise<void> {
  const { offers } = await railkv.tickets.search({ from: 'VNP', to: 'AOH', date });
  const offer = offers.find(({ run }) => run.train === 'D701')!;
  await fill(railkv, offer, 'couchette');
  const { page, close } = await visit(browser, { height: 780, scale: SCALE });
  await page.goto(`${shop}/en/book/${offerIdOf(offer)}?class=couchette&passengers=2`);
  await page.locator('#seats > summary').click();
  for (const at of [4, 5]) await page.locator('[name=seat]').nth(at).check();
  await page.evaluate(`document.querySelector('#seats').scrollIntoView(); scrollBy(0, -16)`);
  await save('night-train', page);
  await close();
}

/** Four phone screens side by side. */
async function phones(browser: Browser, shop: string): Promise<void> {
  const phone = await visit(browser, { ...PHONE, locale: 'zh-CN' });
  const screens: string[] = [];
  const tops: Record<string, string> = { seats: '#seats', ticket: 'h1' };
  await buy(phone.page, `${shop}/zh/`, async (name) => {
    await phone.page.waitForLoadState();
    if (name in tops)
      await phone.page.evaluate(`document.querySelector('${tops[name]}').scrollIntoView(); scrollBy(0, -16)`);
    screens.push(await capture(phone.page, 'png'));
  });
  await phone.close();
  await saveSideBySide(browser, 'shop-phone', screens);
}

async function saveSideBySide(browser: Browser, name: string, screens: readonly string[]): Promise<void> {
  const { page, close } = await visit(browser, { width: 1_280, height: 650, scale: SCALE });
  await page.setContent(`<style>
    body { display: flex; justify-content: space-evenly; align-items: center; height: 100vh; margin: 0; background: #dde8f6 }
    img { height: 574px; border: 7px solid #14202e; border-radius: 28px }
  </style>${screens.map((screen) => `<img src="data:image/png;base64,${screen}">`).join('')}`);
  await save(name, page);
  await close();
}

/** A dispatcher's screen beside a conductor's phone, which shows a ticket that was bought for the pictures of the shop. */
async function staffSite(browser: Browser, url: string, railkv: RailkvClient): Promise<void> {
  const buyer = DEFAULT_BUYER;
  const { reference, run } = (await railkv.orders.list({ buyer })).orders[0]!.order;
  const { barcodes } = await railkv.orders.get(reference, { buyer, barcodes: true });
  const query = new URLSearchParams({ ...run });
  const desk = await visit(browser, { width: 1_160, height: PHONE.height, scale: SCALE });
  await desk.page.goto(`${url}/en/trains/run?${query}`);
  await desk.page.locator('#minutes').fill('12');
  await desk.page.locator('.primary').click();
  await desk.page.waitForURL(/saved/);
  await desk.page.goto(`${url}/en/trains?date=${run.date}`);
  const phone = await visit(browser, PHONE);
  await phone.page.goto(`${url}/en/trains/check?${query}`);
  await phone.page.locator('#code').fill(barcodes![0]!.code);
  await phone.page.locator('#check button').click();
  await phone.page.locator('.accept').waitFor();
  const screens = [await capture(desk.page, 'png'), await capture(phone.page, 'png')];
  await Promise.all([desk.close(), phone.close()]);
  await saveSideBySide(browser, 'staff', screens);
}

async function operatorConsole(
  browser: Browser,
  url: string,
  railkv: RailkvClient,
  offers: readonly Offer[],
): Promise<void> {
  const { page, close } = await visit(browser, { scale: SCALE });
  await page.goto(url);
  for (let count = 0, endMs = Date.now() + TRAFFIC_MS; Date.now() < endMs; count++) {
    await railkv.tickets.buy({
      offer: offers[count % offers.length]!,
      class: 'second',
      passengers: [`P${count}`],
      noPrice: true,
    });
    await sleep(40 + 25 * Math.sin(count / 40));
  }
  await save('console', page);
  await close();
}

mkdirSync(FOLDER, { recursive: true });
const browser = await launchBrowser();
try {
  process.stderr.write('starting a cluster of three nodes\n');
  const cluster = await startWebCluster({ nodes: 3, sales: 'notify' });
  try {
    const railkv = await cluster.connect();
    const first = await (await fetch(`${cluster.shop}/en/`)).text();
    const [, from = '', to = '', date = ''] =
      /trains\?from=(\w+)&amp;to=(\w+)&amp;date=([\d-]+)/.exec(first) ?? [];
    const { offers } = await railkv.tickets.search({ from, to, date });
    await fill(railkv, offers[0]!, 'second');
    await desktop(browser, cluster.shop);
    await nightTrain(browser, cluster.shop, railkv, date);
    await phones(browser, cluster.shop);
    await operatorConsole(browser, `${cluster.console}/`, railkv, offers);
    await staffSite(browser, cluster.staff, railkv);
  } finally {
    await cluster.stop();
  }
} finally {
  await browser.close();
}
