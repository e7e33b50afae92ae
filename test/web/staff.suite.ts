/** Uses the staff site in Chromium, on a secure cluster where each person has a token of their own. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { bookingCode } from '../../src/railway/sales/booking-code.js';
import { TEXTS_IN } from '../../src/railway/web/shop/texts/texts.js';
import { addDays } from '../../src/rules/dates.js';
import { railkv } from '../cluster/faults/command-line.js';
import { until } from '../until.js';
import { lacksBrowser, launchBrowser, type Visit, type VisitOptions, visit } from './browser.js';
import { cluster, tokenOf } from './shared-cluster.js';

const ROLES = {
  family: 'buyer',
  'conductor-1': 'staff',
  'clerk-1': 'clerk',
  'dispatcher-1': 'railway',
  'shop-1': 'shop',
} as const;
type Person = keyof typeof ROLES;
const PHONE = { width: 360, height: 780 };

let operator: RailkvClient;
let browser: Browser;
let date: string;

/** Chromium plays this file as the camera's video. One JPEG picture is a valid Motion JPEG stream. */
const cameraFile = (): string => join(cluster.directory, 'camera.mjpeg');
const press = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('button', { name }).click();
const follow = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('link', { name }).first().click();

/** Waits for a text in the page's content, and expects the page to have no fault. */
async function sees({ page, faults }: Visit, shown: string | RegExp): Promise<void> {
  await page.locator('main').getByText(shown).first().waitFor();
  expect(await faults()).toEqual([]);
}

async function signIn(person: Person, url: string, options?: VisitOptions): Promise<Visit> {
  const opened = await visit(browser, options);
  onTestFinished(opened.close);
  await opened.page.goto(url);
  await opened.page.getByLabel('Token').fill(tokenOf(person, ROLES[person]));
  await press(opened.page, 'Sign in');
  return opened;
}

/** Waits for a record in the node's audit logs that has all the words. */
async function audited(...words: string[]): Promise<void> {
  const logs = readdirSync(cluster.directory, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /audit\/\w+\.log$/.test(path),
  );
  const lines = (): string[] =>
    logs.flatMap((path) => readFileSync(join(cluster.directory, path), 'utf8').split('\n'));
  const [name = '', ...rest] = words;
  await expect
    .poll(
      () =>
        lines()
          .filter((line) => line.includes(name))
          .join('\n'),
      { timeout: 30_000 },
    )
    .toMatch(new RegExp(`^${rest.map((word) => `(?=.*${word})`).join('')}`, 'im'));
}

async function buyForFamily({ page }: Visit): Promise<void> {
  const { en } = TEXTS_IN;
  await page.goto(`${cluster.shop}/en/trains?from=VNP&to=AOH&date=${date}`);
  await page.locator('a.fare').first().click();
  for (const at of [0, 1, 2]) {
    if (at > 0) await press(page, en.addPassenger);
    await page.locator(`#document-${at}`).fill(`E1234567${at}`);
  }
  await page.locator('#fare-2').selectOption({ index: 1 });
  await page.locator('[name=email]').check();
  await press(page, en.reserve);
  await page.locator('a[href$="/pay"]').click();
  await page.locator('button[value=good]').click();
  await page.locator('.ticket').first().waitFor();
}

describe.skipIf(lacksBrowser)('the staff site', () => {
  beforeAll(async () => {
    for (const [name, role] of Object.entries(ROLES))
      writeFileSync(join(cluster.directory, `${name}.token`), tokenOf(name, role), { mode: 0o600 });
    operator = await cluster.connect();
    date = addDays((await operator.tickets.sampleJourneys())[0]!.date, 3);
    browser = await launchBrowser(
      '--use-fake-ui-for-media-stream',
      '--use-fake-device-for-media-stream',
      `--use-file-for-fake-video-capture=${cameraFile()}`,
    );
  });
  afterAll(() => browser?.close());

  it("follows a family's order through a check, a refund and a cancellation, each under its author's name", async () => {
    // The shop offers only a known address, and a sign-in with a token brings none.
    await operator.orders.updateContact({ email: 'family@mail.example' }, { buyer: 'family' });
    const family = await signIn('family', `${cluster.shop}/auth/sign-in`, { ...PHONE, scale: 2 });
    await buyForFamily(family);
    writeFileSync(
      cameraFile(),
      await family.page.locator('.qr').last().screenshot({ type: 'jpeg', caret: 'initial' }),
    );
    const { order } = (await operator.orders.list({ buyer: 'family' })).orders[0]!;
    const { train } = order.run;
    const trains = `${cluster.staff}/en/trains?date=${date}`;

    const conductor = await signIn('conductor-1', trains, PHONE);
    await sees(conductor, /^3 of \d+ sold/);
    await follow(conductor.page, new RegExp(`^${train} `));
    await press(conductor.page, 'Scan a ticket');
    await sees(conductor, /^Valid$/);
    expect(await conductor.page.locator('#verdict').innerText()).toMatch(/5672.*Child fare/s);
    await press(conductor.page, 'Scan the next ticket');
    await sees(conductor, /^Checked on .* by conductor-1/);
    await follow(conductor.page, 'Passengers');
    await sees(conductor, '1/3 checked');
    await audited('conductor-1', '"staff"', 'checked');

    const clerk = await signIn('clerk-1', cluster.staff, { script: false });
    await sees(clerk, 'Find an order');
    await clerk.page.locator('#text').fill(bookingCode(order.orderId).toLowerCase());
    await clerk.page.locator('#train').fill(train);
    await clerk.page.locator('#date').fill(date);
    await press(clerk.page, 'Find');
    const [download] = await Promise.all([
      clerk.page.waitForEvent('download'),
      follow(clerk.page, 'Reprint'),
    ]);
    expect(readFileSync(await download.path(), 'utf8').match(/class="qr"/g)).toHaveLength(3);
    for (const ending of ['5670', '5672']) await clerk.page.getByLabel(ending).uncheck();
    await press(clerk.page, 'Refund the selected');
    await sees(clerk, 'By the terms of sale');
    await clerk.page.locator('#reason').fill('Illness');
    await press(clerk.page, 'Refund ¥553.00 in full');
    await sees(clerk, 'The selected tickets are refunded');
    await audited('clerk-1', 'Illness');

    const dispatcher = await signIn('dispatcher-1', trains);
    await follow(dispatcher.page, new RegExp(`^${train} `));
    await dispatcher.page.getByLabel('Minutes late').fill('25');
    await press(dispatcher.page, 'Save the delay');
    await sees(dispatcher, '25 min late');
    await dispatcher.page.getByLabel('Reason for the cancellation').fill('Typhoon');
    await press(dispatcher.page, 'Preview');
    await sees(dispatcher, '¥829.50');
    await press(dispatcher.page, `Cancel ${train}`);
    await sees(dispatcher, 'This train is cancelled');
    await audited('dispatcher-1', '"railway"', '1500 s late');
    await audited('dispatcher-1', '"railway"', 'Typhoon');

    await until(() =>
      cluster.mails.some((mail) => mail.includes('family@mail.example') && mail.includes('Typhoon')),
    );
    await until(async () => {
      await family.page.goto(`${cluster.shop}/en/`);
      return (await family.page.locator('main').innerText()).trim().startsWith('Train cancelled');
    });
    expect(await family.faults()).toEqual([]);
    await follow(conductor.page, 'Check tickets');
    await press(conductor.page, 'Scan a ticket');
    await sees(conductor, 'Reason: Typhoon');

    await conductor.page.context().setOffline(true);
    await press(conductor.page, 'Scan the next ticket');
    await conductor.page.getByRole('heading', { name: 'No result' }).waitFor();
  });

  it("gives each person the rights of their role, and the shop's credentials none", async () => {
    const [offer] = (await operator.tickets.search({ from: 'VNP', to: 'AOH', date: addDays(date, 1) }))
      .offers;
    const buyer = 'office-customer';
    const { run, reference, orderId } = await operator.tickets.buy({
      offer: offer!,
      class: 'second',
      passengers: ['P1', 'P2'],
      buyer,
      noPrice: true,
    });
    const post = (
      path: string,
      form: Record<string, string>,
      cookie = '',
      origin = cluster.staff,
    ): Promise<Response> =>
      fetch(`${cluster.staff}/en${path}`, {
        method: 'POST',
        body: new URLSearchParams(form),
        headers: { cookie, origin },
        redirect: 'manual',
      });
    const cookieOf = async (person: Person): Promise<string | undefined> =>
      (await post('/sign-in', { token: tokenOf(person, ROLES[person]) })).headers
        .getSetCookie()[0]
        ?.split(';')[0];
    const cancel = `/trains/cancel?${new URLSearchParams({ ...run, reason: 'None' })}`;
    const refund = `/orders/refund?${new URLSearchParams({ reference, buyer, ticket: '0' })}`;
    const form = { version: '1', back: '0' };
    for (const [person, path] of [
      ['conductor-1', refund],
      ['conductor-1', cancel],
      ['clerk-1', cancel],
      ['dispatcher-1', refund],
      ['dispatcher-1', '/orders'],
    ] as const)
      expect((await post(path, form, await cookieOf(person))).status, `${person} ${path}`).toBe(403);
    expect((await post(refund, form, await cookieOf('clerk-1'), cluster.shop)).status).toBe(403);
    expect((await post(refund, form)).headers.get('location')).toContain('/en/sign-in');

    expect([await cookieOf('shop-1'), await cookieOf('family')]).toEqual([undefined, undefined]);
    await sees(await signIn('shop-1', cluster.staff, PHONE), 'This token is not for staff');
    expect((await fetch(`${cluster.shop}/en${cancel}`)).status).toBe(404);
    // These are the two certificates that the gateway holds.
    for (const role of ['shop', 'reader'] as const) {
      const { staff, orders, tickets } = await cluster.connect(role);
      for (const call of [
        () => staff.findTickets({ passenger: 'P1', date: run.date }),
        () => orders.refundInFull(reference, 'None', { buyer }),
        () => tickets.cancelRun({ run, reason: 'None' }),
      ])
        await expect(call()).rejects.toMatchObject({ reason: 'PERMISSION_DENIED' });
    }

    const cli = async (person: Person, ...args: string[]): Promise<string> => {
      const { out, err } = await railkv([...args, '--config', 'secure.yaml', '--token', `${person}.token`], {
        cwd: cluster.directory,
      }).ended;
      return out + err;
    };
    expect(
      await Promise.all([
        cli('conductor-1', 'order', reference),
        cli('clerk-1', 'order', bookingCode(orderId), '--train', run.train, '--date', run.date),
        cli('family', 'order', reference),
      ]),
    ).toEqual(
      [`buyer ${buyer}`, `buyer ${buyer}`, 'ORDER_NOT_FOUND'].map((part) => expect.stringContaining(part)),
    );

    expect((await post(refund, form, await cookieOf('clerk-1'))).headers.get('location')).toContain(
      'outcome=refunded',
    );
    await audited('clerk-1', 'refund', orderId);
    expect(await cli('clerk-1', 'order', reference, '--buyer', buyer)).not.toContain('error');
    await cli('clerk-1', 'orders', '--buyer', buyer);
    await audited('clerk-1', 'Tickets/GetOrder', orderId);
    await audited('clerk-1', 'Orders/List', buyer, 'through service');
    expect(await cli('clerk-1', 'refund', reference, '--buyer', buyer)).not.toContain('error');
    expect((await operator.tickets.order(reference, { buyer, read: 'linearizable' })).state).toBe('refunded');
  });
});
