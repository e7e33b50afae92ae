import { generateKeyPairSync } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { inflateSync } from 'node:zlib';
import jsQR from 'jsqr';
import { expect, it } from 'vitest';
import {
  BarcodeVerifier,
  type Order,
  RailkvError,
  type RunDetail,
  type RunKey,
} from '../../../client/index.js';
import { BarcodeSigner } from '../../../rules/orders/barcode.js';
import { bookingCode } from '../../sales/booking-code.js';
import { orderIdOf } from '../../sales/ids.js';
import { readTemplates } from '../main/template-files.js';
import { type MailSender, mailContent } from './mail-content.js';
import { messagesOf } from './message.js';
import { orderOf } from './testing/fake-ledger.js';
import { withTrainNames } from './train-names.js';

const TEMPLATES = readTemplates(fileURLToPath(new URL('../../../../examples/messages', import.meta.url)));
const KEYS = generateKeyPairSync('ed25519');
const SOLD = orderOf('o1', [{ kind: 'sold', atMs: 0 }]);
const SENDER: MailSender = {
  brand: { name: { en: 'Coast Rail', zh: '海岸铁路' }, links: { help: { en: 'tel:123', zh: 'tel:123' } } },
  shopUrl: 'https://tickets.example',
  barcodes: new BarcodeSigner(KEYS.privateKey),
  tickets: {
    stations: async () => [
      {
        asked: 'VNP',
        station: { code: 'VNP', name: '北京南', also: ['Beijing South'] },
        lines: [],
        near: [],
      },
    ],
  },
};

const mailOf = (order: Order, at = 0, sender = SENDER) =>
  mailContent(messagesOf(order, 'alice')[at]!, TEMPLATES, 'en', sender);

/** Scans a PNG image that has one bit for each pixel, one data chunk and no filter. */
function scan(png: Buffer): string {
  const size = png.readUInt32BE(16);
  const rows = inflateSync(png.subarray(png.indexOf('IDAT') + 4));
  const pixels = Uint8ClampedArray.from({ length: 4 * size * size }, (_, at) => {
    const [x, y] = [(at >> 2) % size, Math.floor((at >> 2) / size)];
    return (rows[(y * rows.length) / size + 1 + (x >> 3)]! >> (7 - (x & 7))) & 1 ? 0 : 255;
  });
  return jsQR.default(pixels, size, size)?.data ?? '';
}

it('a confirmation has a genuine QR code for each ticket, the link, the brand and a calendar entry', async () => {
  const { text, html, attachments } = await mailOf(SOLD);
  const link = `https://tickets.example/en/orders/${orderIdOf(SOLD.reference)}`;
  for (const part of [link, bookingCode('o1'), 'Coast Rail', 'tel:123', 'Beijing South', '上海虹桥'])
    expect([text, html]).toEqual([expect.stringContaining(part), expect.stringContaining(part)]);
  const images = attachments.filter(({ cid }) => html.includes(`src="cid:${cid}"`));
  const verifier = new BarcodeVerifier(KEYS.publicKey.export({ type: 'spki', format: 'pem' }).toString());
  expect(images.map(({ content }) => JSON.stringify(verifier.verify(scan(content))))).toEqual([
    expect.stringMatching(/"ticket":0/),
    expect.stringMatching(/"ticket":1/),
  ]);
  expect(String(attachments.at(-1)?.content)).toMatch(/DTSTART:20261222T010000Z.*STATUS:CONFIRMED/s);
});

it('a cancellation has no ticket, escapes its reason, and cancels the calendar entry', async () => {
  const tickets = SOLD.tickets.map((ticket) => ({ ...ticket, state: 'refunded' as const }));
  const changes = [...SOLD.changes!, { kind: 'withdrawn', atMs: 1, reason: '<b>Storm' } as const];
  const uid = /UID:.*/.exec(String((await mailOf(SOLD)).attachments.at(-1)?.content))?.[0];
  // The confirmation is checked too, because it may be delivered after the cancellation.
  for (const at of [0, 1]) {
    const { html, attachments } = await mailOf({ ...SOLD, state: 'refunded', tickets, changes }, at);
    expect([html.includes('&lt;b&gt;Storm'), html.includes('cid:'), attachments.length]).toEqual([
      true,
      false,
      1,
    ]);
    for (const part of [uid, 'SEQUENCE:2', 'STATUS:CANCELLED'])
      expect(String(attachments[0]?.content)).toContain(part);
  }
});

it('without a barcode key, a shop and a brand, the text is that of the template', async () => {
  const { text, html } = await mailOf(SOLD, 0, {});
  expect(text).toBe(TEMPLATES.render(messagesOf(SOLD, 'alice')[0]!, 'en').text);
  expect(html).not.toMatch(/<img|<a /);
});

it('a calendar entry that is published names its method and its organizer', async () => {
  const { attachments } = await mailOf(SOLD, 0, { from: 'Tickets <tickets@railway.example>' });
  expect(attachments.at(-1)?.contentType).toContain('method=PUBLISH');
  expect(String(attachments.at(-1)?.content)).toMatch(
    /METHOD:PUBLISH.*ORGANIZER.*mailto:tickets@railway.example\r/s,
  );
});

it('shows the line, the destination and the platform', async () => {
  const { text, html } = await mailOf({
    ...SOLD,
    lineName: 'RE1',
    headsign: 'Cedar',
    from: { ...SOLD.from, platform: '7' },
  });
  expect(text).toContain('RE1 towards Cedar\nDeparture platform: 7');
  expect(html).toMatch(/RE1 towards Cedar.*Platform\s7/s);
});

it('calls the train by its display name, and marks a time of the repeated hour', async () => {
  const { subject, text, html, attachments } = await mailOf({
    ...SOLD,
    run: { ...SOLD.run, train: 'D6/trip_1' },
    trainName: 'D6',
    from: { ...SOLD.from, timezone: 'Europe/Berlin' },
    departureMs: Date.parse('2026-10-25T01:30Z'),
  });
  for (const part of [subject, text, html, String(attachments.at(-1)?.content)]) {
    expect(part).toContain('D6');
    expect(part).not.toContain('trip_1');
  }
  expect(text).toContain('02:30 (winter time)');
  expect(html).toContain('02:30</b><br>winter time');
});

it('names the trains of other orders, by their keys if their runs cannot be read', async () => {
  const run = async ({ line }: RunKey): Promise<RunDetail> => {
    if (line === 'down') throw new RailkvError('DEADLINE_EXCEEDED', 'no response');
    return { stops: [{ trainName: 'D6' }] } as unknown as RunDetail;
  };
  const missingLegs = ['up/t1/2026-12-22/o', 'down/t2/2026-12-22/o'];
  const message = await withTrainNames(
    { run, order: async () => SOLD },
    { ...messagesOf(SOLD, 'alice')[0]!, missingLegs },
  );
  expect((await mailContent(message, TEMPLATES, 'en', SENDER)).text).toContain(
    'D6 (2026-12-22), t2 (2026-12-22)',
  );
});

it('adds the departure to a name that two trains of a message share', async () => {
  const run = async (): Promise<RunDetail> => ({ stops: [{ trainName: 'Coast' }] }) as unknown as RunDetail;
  const order = async (reference: string): Promise<Order> => ({
    ...SOLD,
    trainName: 'Coast',
    from: { ...SOLD.from, timezone: 'UTC' },
    departureMs: Date.parse(reference.includes('t1') ? '2026-12-22T08:00Z' : '2026-12-22T17:30Z'),
  });
  const missingLegs = ['up/t1/2026-12-22/o', 'up/t2/2026-12-22/o'];
  const message = await withTrainNames({ run, order }, { ...messagesOf(SOLD, 'alice')[0]!, missingLegs });
  expect((await mailContent(message, TEMPLATES, 'en', SENDER)).text).toContain(
    'Coast 08:00 (2026-12-22), Coast 17:30 (2026-12-22)',
  );
});
