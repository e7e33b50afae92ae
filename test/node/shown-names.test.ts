/** Tests the names of stations, lines and trains from the list to the ticket and the e-mail. */
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import { readTemplates } from '../../src/railway/services/main/template-files.js';
import { mailContent } from '../../src/railway/services/notifications/mail-content.js';
import { messagesOf } from '../../src/railway/services/notifications/message.js';
import { orderOf } from '../../src/railway/services/notifications/testing/fake-ledger.js';
import { apiApp } from '../../src/railway/web/api/app.js';
import { shopApp } from '../../src/railway/web/shop/app.js';
import { Visitor } from '../../src/railway/web/shop/testing/visitor.js';
import { projectRoot } from '../cluster/project-root.js';
import { FARE, headerIdentity, publishSample, type SimGateway, simGateway } from '../web/sim-gateway.js';

const DATE = '2026-12-08';
const TEMPLATES = readTemplates(join(projectRoot, 'examples/messages'));
const LINE = 'Down East';
const STATIONS = [
  { code: 'BOS', name: 'Boston' },
  { code: 'BBY', name: 'Boston' },
  { code: 'POR', name: 'Portland' },
];

let sim: SimGateway;
let alice: Visitor;
beforeAll(async () => {
  sim = await simGateway();
  alice = new Visitor(shopApp(sim.gateway, sim.sales, headerIdentity));
  const { tickets } = sim.railway;
  await tickets.registerLines([{ line: LINE, name: LINE, stations: STATIONS }]);
  const stops = STATIONS.map(({ code, name }, at) => {
    const timeS = 3_600 * (8 + at);
    return { station: code, name, arrivalS: timeS, departureS: timeS, trainName: 'Coast' };
  });
  const coaches = [{ number: 1, class: 'second', rows: 5, letters: 'AB' }];
  for (const train of ['t1', 't2'])
    await tickets.publish({
      run: { line: LINE, train, date: DATE },
      stops,
      coaches,
      dayStartMs: Date.parse(DATE),
      timezone: 'UTC',
    });
  const fare = { at: 'fares.csv:2', line: '', from: 'bby', to: 'por', class: 'second', amount: FARE };
  sim.services.fares = { ...sim.services.fares, pairs: [...sim.services.fares.pairs, fare] };
  await publishSample(sim, DATE);
  await sim.sleep(5_000);
});

/** Opens a page, and leaves out the link to the other language. */
const textOf = async (path: string): Promise<string> => (await alice.open(path)).text.replaceAll('中文', '');
const listOf = (from: string, to: string, language = 'en'): Promise<string> =>
  textOf(`/${language}/trains?${new URLSearchParams({ from, to, date: DATE })}`);

/** Buys a ticket for the first train, and returns the English texts that show it. */
async function purchase(
  from: string,
  to: string,
): Promise<Record<'form' | 'order' | 'orders' | 'file' | 'text' | 'html', string>> {
  const offer = offerIdOf((await sim.catalogue.search({ from, to, date: DATE })).offers[0]!);
  const form = await textOf(`/en/book/${offer}?class=second`);
  const api = apiApp(sim.gateway, sim.sales, headerIdentity);
  const response = await api.request('/v1/orders', {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': `names-test-${from}` },
    body: JSON.stringify({
      offer,
      class: 'second',
      passengers: [{ document: `${from}1234567` }],
      price: FARE,
    }),
  });
  const { id } = (await response.json()) as { id: string };
  await sim.payAtBank((await alice.open(`/en/orders/${id}/pay`)).url);
  const { order } = await sim.sales.order({ name: 'alice' }, id);
  const [sold] = messagesOf(orderOf('o1', [{ kind: 'sold', atMs: 0 }]), 'alice');
  const { text, html } = await mailContent({ ...sold!, order }, TEMPLATES, 'en', {
    tickets: sim.railway.tickets,
  });
  const file = await (await api.request(`/v1/orders/${id}/ticket?language=en`)).text();
  return {
    form,
    order: await textOf(`/en/orders/${id}`),
    orders: await textOf('/en/orders'),
    file,
    text,
    html,
  };
}

it('the sample timetable is in English throughout, and in Chinese for its own readers', async () => {
  const texts = { list: await listOf('Beijing', 'Nanjing'), ...(await purchase('VNP', 'NKH')) };
  for (const [name, text] of Object.entries(texts)) {
    expect(text, name).toContain('Beijing-Shanghai line towards Shanghai Hongqiao');
    expect(text, name).not.toMatch(/\p{Script=Han}/u);
  }
  for (const text of [await textOf('/en/'), await listOf('Beijing', 'Hangzhou')])
    expect(text).not.toMatch(/\p{Script=Han}/u);
  expect(await listOf('北京', '南京', 'zh')).toContain('京沪 开往上海虹桥');
});

it('stations and trains that would read alike are told apart', async () => {
  const list = await listOf('Boston', 'Portland');
  for (const part of ['Boston to Portland', '08:00 Boston (BOS) Coast (t1)', '09:00 Boston (BBY) Coast (t2)'])
    expect(list).toContain(part);
  for (const typed of ['BBY', 'Boston (BBY)']) {
    const own = await listOf(typed, 'POR');
    expect(own).toContain('Boston (BBY) to Portland');
    expect(own).not.toContain('(BOS)');
  }
  expect(JSON.parse((await alice.open('/en/stations?q=bost')).markup)).toEqual(
    expect.arrayContaining(['Boston (BOS)', 'Boston (BBY)']),
  );
  const texts = await purchase('BBY', 'POR');
  for (const [name, text] of Object.entries(texts)) expect(text, name).toContain('Boston (BBY)');
  for (const text of [texts.order, texts.file, texts.text]) expect(text).toContain(`Down East/t1/${DATE}/`);
});

it('the question for a place tells apart names that differ only in an accent', async () => {
  const stations = [
    { code: 'MS', name: 'Münster', city: 'MS' },
    { code: 'MU', name: 'Munster', city: 'MU' },
  ];
  await sim.railway.tickets.registerLines([{ line: 'heath', name: 'Heath', stations }]);
  await sim.sleep(60_000);
  const question = await listOf('munster', 'POR');
  for (const part of ['Which one do you mean?', 'Münster (MS)', 'Munster (MU)'])
    expect(question).toContain(part);
});
