/** Follows a sold order in Chromium and in the buyer's mailbox, at a railway with its own brand, while its train is delayed and cancelled. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { orderIdOf } from '../../src/railway/sales/ids.js';
import { addDays } from '../../src/rules/dates.js';
import { until } from '../until.js';
import { lacksBrowser, launchBrowser, visit } from './browser.js';
import { cluster } from './shared-cluster.js';
import { DEFAULT_BUYER } from './web-cluster.js';

describe.skipIf(lacksBrowser)('a sold order', () => {
  it('can be kept offline and by e-mail, and reports a late or cancelled train first', async () => {
    const { mails } = cluster;
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const railway = await cluster.connect();
    const buyer = { buyer: DEFAULT_BUYER };
    await railway.orders.updateContact({ email: 'buyer@mail.example', language: 'en' }, buyer);
    const date = addDays((await railway.tickets.sampleJourneys())[0]!.date, 3);
    const [offer] = (await railway.tickets.search({ from: 'VNP', to: 'AOH', date })).offers;
    const passengers = (await railway.orders.passengerIds(['E11111111', 'E22222222'])).map((id) => ({ id }));
    const { order } = await railway.orders.place({
      offer: offer!,
      class: 'second',
      passengers,
      price: 2 * 55_300,
      ...buyer,
    });
    await railway.orders.updateSavedPassengers(
      { save: [{ document: 'E11111111', label: 'Grandmother on the other side' }] },
      buyer,
    );
    const path = `/orders/${orderIdOf(order.reference)}`;

    const phone = await visit(browser, { width: 390, height: 844, script: false });
    const desktop = await visit(browser);
    const { page } = phone;
    /** Opens a page on a phone in English and on a desktop in Chinese, and returns the first English text of its content. */
    const check = async (at: string): Promise<string> => {
      await Promise.all([page.goto(`${cluster.shop}/en${at}`), desktop.page.goto(`${cluster.shop}/zh${at}`)]);
      expect([...(await phone.faults()), ...(await desktop.faults())]).toEqual([]);
      return (await page.locator('main').innerText()).trim().split('\n')[0] ?? '';
    };
    await page.goto(`${cluster.shop}/en${path}/pay`);
    await page.locator('button[value=good]').click();
    await page.locator('.ticket').first().waitFor();

    expect(await check(path)).toBe('You are ready to travel');
    const code = await page.locator('.qr').first().boundingBox();
    expect(code!.y + code!.height).toBeLessThan(664); // the part of this phone's screen that its browser leaves to the page
    // An automatic dark theme must leave the code as it is.
    const clip = { x: code!.x + 4, y: code!.y + 4, width: 100, height: 100 };
    const light = await page.screenshot({ clip });
    const devtools = await page.context().newCDPSession(page);
    await page.emulateMedia({ colorScheme: 'dark' });
    await devtools.send('Emulation.setAutoDarkModeOverride', { enabled: true });
    expect(light.equals(await page.screenshot({ clip }))).toBe(true);
    await devtools.send('Emulation.setAutoDarkModeOverride', { enabled: false });
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: 'Download' }).click(),
    ]);
    const file = join(cluster.directory, download.suggestedFilename());
    await download.saveAs(file);
    const offline = await visit(browser, { width: 390, height: 844 });
    await offline.page.context().setOffline(true);
    await offline.page.goto(pathToFileURL(file).href);
    expect([await offline.faults(), await offline.page.locator('.qr').count()]).toEqual([[], 2]);
    // A long label must not break the fare into two lines.
    expect((await offline.page.getByText('¥553').first().boundingBox())!.height).toBeLessThan(30);
    await until(() => mails.length === 1);
    for (const part of [
      `${cluster.shop}/en${path}`,
      'Coast Rail',
      'Beijing South',
      'Content-ID: <ticket-2@railkv>',
      'text/calendar',
    ])
      expect(mails[0]).toContain(part);

    const { stops } = await railway.tickets.run(order.run);
    await railway.tickets.setDelays(order.run, {
      stops: stops.map(() => ({ arrivalS: 4_500, departureS: 4_500 })),
      reason: 'Signal failure',
    });
    await until(async () => (await railway.orders.get(order.reference, buyer)).order.delay !== undefined);
    expect(await check(path)).toBe('Your train is 1 h 15 min late');

    await railway.tickets.cancelRun({ run: order.run, reason: 'Typhoon' });
    await until(() => mails.some((each) => each.includes('Typhoon')));
    await until(async () => (await check('/')) === 'Train cancelled');
    expect([await check(path), await check('/orders')]).toEqual(['Train cancelled', 'My orders']);
  });
});
