/** Checks that every page and e-mail of a purchase isolates names that are written from right to left, and that data stays bare. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readTemplates } from '../src/railway/services/main/template-files.js';
import { mailContent } from '../src/railway/services/notifications/mail-content.js';
import { MESSAGE_KINDS, messagesOf } from '../src/railway/services/notifications/message.js';
import { shopApp } from '../src/railway/web/shop/app.js';
import { Visitor } from '../src/railway/web/shop/testing/visitor.js';
import { escapeAndIsolate, needsIsolation } from '../src/text/isolate.js';
import { projectRoot } from './cluster/project-root.js';
import { runOf } from './node/booking-office.js';
import { publish } from './sim/sample-commands.js';
import { clerkOf, headerIdentity, JOURNEY, simGateway } from './web/sim-gateway.js';

const ISOLATES = /[\u2068\u2069]/;

const bareNamesIn = (markup: string): string[] => markup.split(/<bdi>[^<]*|<[^>]*>/).filter(needsIsolation);

function expectIsolated(markup: string): void {
  expect(markup).toMatch(ISOLATES);
  expect(bareNamesIn(markup)).toEqual([]);
  expect(markup.match(/ (href|action|value)="[^"]*"/g)?.join() ?? '').not.toMatch(/[\u2068\u2069]|%E2%81%A8/);
}

it('isolates Hebrew names in the shop, the staff site and e-mails, but not in forms and links', async () => {
  const sim = await simGateway();
  const { gateway } = sim;
  const run = { ...runOf('G1'), train: 'ח1', date: '2026-12-03' };
  const command = { ...publish(sim.cluster.time.nowMs, run), requestId: 'hebrew' };
  for (const [at, stop] of command.publish!.stops!.entries())
    Object.assign(stop, {
      name: `תחנה ${at}`,
      lineName: 'קו החוף',
      headsign: 'נהריה',
      trainName: 'ברק',
      platform: 'א',
    });
  await sim.cluster.execute(2, command);
  await sim.sleep(2_000);

  const shop = new Visitor(shopApp(gateway, sim.sales, headerIdentity));
  expectIsolated(
    (await shop.open(`/en/trains?${new URLSearchParams({ ...JOURNEY, date: run.date })}`)).markup,
  );
  expectIsolated((await shop.follow('Second class')).markup);
  const { url, markup } = await shop.press('Reserve and continue', { document: 'E11111111' });
  expectIsolated(markup);
  await sim.payAtBank((await shop.follow('Pay ¥')).url);
  for (const page of [
    url,
    `${url}/change`,
    `${url}/refund`,
    `${url}/ticket`,
    '/en/orders',
    url.replace('/en/', '/zh/'),
  ])
    expectIsolated((await shop.open(page)).markup);

  const { order } = (await sim.sales.orders({ name: 'alice' })).orders[0]!;
  expect(JSON.stringify(order)).not.toMatch(ISOLATES);
  const staff = await clerkOf(sim);
  const query = new URLSearchParams({ ...run, reference: order.reference, buyer: 'alice', ticket: '0' });
  for (const page of [
    'trains',
    'trains/run',
    'trains/passengers',
    'trains/check',
    'orders/order',
    'orders/refund',
  ])
    expectIsolated((await staff.open(`/en/${page}?${query}`)).markup);

  const templates = readTemplates(join(projectRoot, 'examples/messages'));
  for (const kind of MESSAGE_KINDS) {
    const mail = await mailContent({ ...messagesOf(order, 'alice')[0]!, kind }, templates, 'en', {});
    // The reference stays bare in the text, so that it can be copied.
    const all = `${mail.subject}<p>${mail.text}${mail.html}`.replaceAll(`Order: ${order.reference}`, '');
    expect(bareNamesIn(all)).toEqual([]);
    expect(mail.text).not.toContain('\\u206');
  }
});

it('still escapes the controls with which a value could reverse the text around it', () => {
  expect(escapeAndIsolate('a\u202eb\u2068')).toBe('a\\u202eb\\u2068');
  expect(escapeAndIsolate('\u2068א\n\u2069 1')).toBe('\u2068א\\n\u2069 1');
});
