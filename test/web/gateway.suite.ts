/** Tests real gateways in front of a secure cluster of three nodes. The last test kills a node. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Offer, RailkvClient } from '../../src/client/index.js';
import { PARENT_PIPE_ENV } from '../../src/ops/local-cluster/parent-pipe.js';
import { freePort } from '../../src/ops/local-cluster/ports.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { railkv } from '../cluster/faults/command-line.js';
import { until } from '../until.js';
import { lacksPromtool, promtool } from './prometheus.js';
import { cluster, tokenOf } from './shared-cluster.js';

const JOURNEY = {
  from: 'VNP',
  to: 'AOH',
  date: new Date(Date.now() + 5 * 86_400_000).toISOString().slice(0, 10),
};

let operator: RailkvClient;
let offer: Offer;
let orderBody: (passenger: string) => string;

beforeAll(async () => {
  operator = await cluster.connect();
  offer = (await operator.tickets.search(JOURNEY)).offers[0] as Offer;
  const found = await fetch(`${cluster.shop}/v1/offers?${new URLSearchParams(JOURNEY)}`);
  const { data } = (await found.json()) as {
    data: { id: string; train: string; classes: { class: string; price: number }[] }[];
  };
  const { id, classes = [] } = data.find(({ train }) => train === offer.run.train) ?? {};
  const price = classes.find((each) => each.class === 'second')?.price;
  orderBody = (document) => JSON.stringify({ offer: id, class: 'second', passengers: [{ document }], price });
});

const as = (caller: string, role: CallerRole = 'buyer') => ({
  authorization: `Bearer ${tokenOf(caller, role)}`,
});

function place(
  shop: string,
  key: string,
  passenger: string,
  headers: Record<string, string>,
): Promise<Response> {
  const all = { ...headers, 'idempotency-key': key, 'content-type': 'application/json' };
  return fetch(`${shop}/v1/orders`, { method: 'POST', headers: all, body: orderBody(passenger) });
}

it("shows a seller's order to its buyer and to no other caller", async () => {
  const placed = await place(cluster.shop, 'kiosk-key-1', 'E10000001', {
    ...as('kiosk', 'seller'),
    'railkv-buyer': 'carol',
  });
  expect(placed.status).toBe(201);
  const order = placed.headers.get('location') ?? '';
  const statusFor = async (headers: Record<string, string>, path = '', method = 'GET') =>
    (await fetch(`${order}${path}`, { method, headers })).status;
  expect(await statusFor(as('carol'))).toBe(200);
  expect(await statusFor(as('bob'))).toBe(404);
  expect(await statusFor(as('bob'), '/cancel', 'POST')).toBe(404);
  expect(await statusFor(as('kiosk', 'seller'))).toBe(404);
  expect(await statusFor({ ...as('bob'), 'railkv-buyer': 'carol' })).toBe(403);
  expect(await statusFor({ 'x-railkv-caller': 'carol' })).toBe(401);
  expect(await statusFor(as('carol'), '/payment', 'POST')).toBe(200);
  expect(await statusFor(as('carol'), '/cancel', 'POST')).toBe(200);
  expect(readFileSync(join(cluster.directory, 'logs/web.log'), 'utf8')).toContain(
    '"seller":"kiosk","buyer":"carol"',
  );
});

it('keeps apart two agencies whose customers have the same name, except for the rule of one ticket', async () => {
  const [north, south] = ['north', 'south'].map((name) => ({
    ...as(name, 'agency'),
    'railkv-buyer': '1001',
  }));
  const placed = await place(cluster.shop, 'agency-key-1', 'E10000091', north!);
  const order = placed.headers.get('location') ?? '';
  expect((await fetch(order, { headers: south! })).status).toBe(404);
  expect((await fetch(order, { headers: as('railkv:north:1001') })).status).toBe(403);
  const second = await place(cluster.shop, 'agency-key-2', 'E10000091', south!);
  expect(await second.json()).toMatchObject({ reason: 'PASSENGER_HOLDS_TRAIN' });
  expect((await fetch(`${order}/cancel`, { method: 'POST', headers: north! })).status).toBe(200);
});

it('signs a visitor in, and refuses posts from another origin', async () => {
  const signIn = (origin: string) =>
    fetch(`${cluster.shop}/auth/sign-in`, {
      method: 'POST',
      headers: { origin },
      body: new URLSearchParams({ token: tokenOf('dave', 'buyer') }),
      redirect: 'manual',
    });
  const [cookie = ''] = (await signIn(cluster.shop)).headers.get('set-cookie')?.split(';') ?? [];
  const page = await fetch(`${cluster.shop}/en/orders`, { headers: { cookie } });
  expect([page.status, await page.text()]).toEqual([200, expect.stringContaining('/auth/sign-out')]);

  const origin = 'https://other.example';
  expect((await signIn(origin)).status).toBe(403);
  expect((await place(cluster.shop, 'cross-origin', 'E10000002', { ...as('dave'), origin })).status).toBe(
    403,
  );
  expect((await operator.orders.list({ buyer: 'dave' })).orders).toEqual([]);
});

it("lets the gateway's certificate neither buy at a node nor order for itself", async () => {
  const shop = await cluster.connect('shop');
  const request = { offer, class: 'second', passengers: [{ id: 'P1' }] };
  await expect(shop.tickets.buy({ ...request, buyer: 'eve' })).rejects.toMatchObject({
    reason: 'PERMISSION_DENIED',
  });
  await expect(shop.orders.place(request)).rejects.toThrow('a shop has no orders of its own');
});

it('refuses to run a shop with a certificate that has more rights', async () => {
  const started = cluster.addGateway({ 'shop-cert': 'certs/seller.crt' });
  await expect(started).rejects.toThrow('the shop needs a certificate with the role shop');
});

it('exits if the process that started it is gone while it still waits for the cluster', async () => {
  const args = [
    '--config',
    'secure.yaml',
    '--cluster',
    `127.0.0.1:${await freePort()}`,
    '--http',
    '127.0.0.1:0',
  ];
  // Standard input is closed from the start, as it is once the parent has died.
  const orphan = railkv(['web', ...args], { cwd: cluster.directory, env: { [PARENT_PIPE_ENV]: '1' } });
  expect(await orphan.ended).toMatchObject({ code: 0, err: '' });
});

it('shows the console only to a role that may view nodes', async () => {
  expect((await fetch(cluster.console)).status).toBe(401);
  expect((await fetch(cluster.console, { headers: as('bob') })).status).toBe(401);
  const page = await fetch(cluster.console, { headers: as('root', 'operator') });
  expect([page.status, await page.text()]).toEqual([200, expect.stringContaining('n3')]);
});

it('serves HTTPS under a path prefix, and exits with 0 on SIGTERM', async () => {
  const read = (name: string): string => readFileSync(join(cluster.directory, name), 'utf8');
  const address = `127.0.0.1:${await freePort()}`;
  const web = { cert: 'certs/service.crt', key: 'certs/service.key', publicUrl: `https://${address}/rail` };
  writeFileSync(join(cluster.directory, 'https.yaml'), stringify({ ...parse(read('secure.yaml')), web }));
  const { shop, process } = await cluster.addGateway({ config: 'https.yaml', shop: address });
  expect(shop).toBe(web.publicUrl);
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    get(`${shop}/`, { ca: read('certs/client-ca.crt') }, resolve).on('error', reject),
  );
  expect(response.resume().headers).toMatchObject({
    location: '/rail/en/',
    'strict-transport-security': expect.any(String),
  });
  process.child.kill('SIGTERM');
  expect(await process.ended).toMatchObject({
    code: 0,
    out: expect.stringContaining('the gateway has stopped'),
  });
});

it.skipIf(lacksPromtool)('exports metrics that promtool accepts and that docs/metrics.md lists', async () => {
  const input = await (await fetch(cluster.metrics)).text();
  promtool(['check', 'metrics'], input);
  const manual = readFileSync(new URL('../../docs/metrics.md', import.meta.url), 'utf8');
  const names = [...input.matchAll(/^# TYPE (railkv_web_\w+)/gm)].map(([, name]) => `\`${name}\``);
  expect(names.length).toBeGreaterThan(0);
  expect(names.filter((name) => !manual.includes(name))).toEqual([]);
});

it("loads none of the gateway's libraries for the help, which loads every command", async () => {
  // The debugger lists the loaded scripts. NODE_DEBUG=esm would make the command several times slower.
  const listScripts = `process.on('exit', () => {
    const session = new (require('node:inspector').Session)();
    const urls = [];
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
    session.post('Debugger.enable');
    require('node:fs').writeFileSync('scripts.txt', urls.join(' '));
  });`;
  writeFileSync(join(cluster.directory, 'list-scripts.cjs'), listScripts);
  await railkv(['--help'], { cwd: cluster.directory, env: { NODE_OPTIONS: '--require ./list-scripts.cjs' } })
    .ended;
  const loaded = readFileSync(join(cluster.directory, 'scripts.txt'), 'utf8');
  expect(loaded).toContain('cli/bundle/web-');
  const libraries = ['commander/', 'hono/dist/hono.js', '@hono/', 'openid-client/'];
  expect(libraries.filter((path) => loaded.includes(`node_modules/${path}`))).toEqual(['commander/']);
});

it('makes one order of 50 identical posts to two gateways, while a gateway and the leader are killed', async () => {
  const second = await cluster.addGateway();
  const shops = [cluster.shop, second.shop];
  const [route] = await operator.cluster.routes({ lines: [offer.run.line] });
  const leader = route?.replicas.find(({ replicaId }) => replicaId === route.leaderReplicaId)?.nodeId ?? '';
  const headers = as('alice');
  /** Repeats the post at the other gateway for as long as the outcome is unknown, as docs/http.md tells a program to do. */
  const post = async (first: number): Promise<string> => {
    let [attempt, last] = [first, { status: 0, text: '' }];
    await until(
      async () => {
        last = await place(shops[attempt++ % 2] ?? '', 'one-key-for-all', 'E10000003', headers)
          .then(async (response) => ({ status: response.status, text: await response.text() }))
          .catch(() => ({ status: 0, text: '' }));
        return ![0, 429, 503, 504].includes(last.status);
      },
      () => last,
    );
    expect(last).toMatchObject({ status: 201 });
    return (JSON.parse(last.text) as { id: string }).id;
  };

  const posts: Promise<string>[] = [];
  for (let sent = 0; sent < 50; sent++) {
    posts.push(post(sent));
    await sleep(2);
    if (sent === 10) cluster.kill(leader);
    if (sent === 25) second.process.child.kill('SIGKILL');
  }
  const ids = new Set(await Promise.all(posts));
  expect(ids.size).toBe(1);

  const stored = [];
  for await (const order of operator.staff.orders(offer.run)) if (order.buyer === 'alice') stored.push(order);
  expect(stored).toHaveLength(1);
  expect((await operator.orders.list({ buyer: 'alice' })).orders).toHaveLength(1);
  expect((await fetch(`${cluster.shop}/v1/orders/${[...ids][0]}`, { headers: as('bob') })).status).toBe(404);
});
