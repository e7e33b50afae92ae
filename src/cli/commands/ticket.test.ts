import { existsSync, statSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Order } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { bookingCode } from '../../railway/sales/booking-code.js';
import { sampleOrder } from '../testing/samples.js';
import { TrialSite } from '../testing/trial-site.js';

const CLUSTER = `cluster: { name: test, replicas: 1 }
insecure: true
dataDirectory: data
nodes: [{ id: n1, peer: '127.0.0.1:1', client: '127.0.0.1:2', http: '127.0.0.1:3' }]
`;

function siteWith(brand: string, order: Order = sampleOrder()) {
  const site = new TrialSite(`${CLUSTER}brand: ${brand}\n`);
  writeFileSync(site.path('logo.svg'), '<svg/>');
  const orders = {
    get: async () => ({ order, price: 0, barcodes: [{ passengerId: 'P1', code: 'RKV1.abc' }] }),
  };
  const ticket = (...args: string[]) =>
    site.railkv(['ticket', order.reference, '--config', site.path('cluster.yaml'), ...args], { orders });
  return { site, ticket };
}

describe('railkv ticket', () => {
  it("saves a private file with the railway's brand and the QR code", async () => {
    const { site, ticket } = siteWith('{ name: Coast Rail, logo: logo.svg }');
    const file = site.path('t.html');
    expect(JSON.parse((await ticket('--file', file, '-o', 'json')).stdout)).toMatchObject({
      file,
      bookingCode: bookingCode('o1'),
    });
    expect(site.read('t.html')).toMatch(/data:image\/svg\+xml.*Coast Rail.*<svg class="qr"/s);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  it('prints a calendar entry in the chosen language', async () => {
    const { stdout } = await siteWith('{ name: Coast Rail }').ticket(
      '--calendar',
      '--language',
      'zh',
      '--file',
      '-',
    );
    expect(stdout).toContain('\r\nSUMMARY:G1 北京南 至 上海虹桥\r\n');
  });

  it('writes nothing for an order without a valid ticket', async () => {
    const { site, ticket } = siteWith('{ name: Coast Rail }', sampleOrder({ state: 'refunded' }));
    expect((await ticket('--file', site.path('t.html'))).stderr).toContain('the order is refunded');
    expect(existsSync(site.path('t.html'))).toBe(false);
  });

  it.each([
    ['{ name: A, logo: missing.png }', 'there is no such file'],
    ['{ name: A, logo: mail.password }', 'neither a PNG nor an SVG'],
    ['{ name: { en: A } }', 'brand.name'],
    ["{ name: A, colors: { primary: 'red;x' } }", 'six hexadecimal digits'],
    ["{ name: A, links: { terms: 'javascript:void(0)' } }", 'must be an https, http, mailto or tel URL'],
  ])('refuses the brand %s', async (brand, message) => {
    expect(await siteWith(brand).ticket('--file', '-')).toMatchObject({
      code: EXIT.usage,
      stderr: expect.stringContaining(message),
    });
  });
});
