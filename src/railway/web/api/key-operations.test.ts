import type { Hono } from 'hono';
import { beforeAll, expect, it, vi } from 'vitest';
import { checkedBody } from '../../../../test/web/openapi-check.js';
import { headerIdentity, type SimGateway, simGateway } from '../../../../test/web/sim-gateway.js';
import { RailkvError } from '../../../client/index.js';
import { TokenClients } from '../identity/token-clients.js';
import { apiApp } from './app.js';
import { KeyAccess } from './key-access.js';
import type { Json } from './resources.js';

let sim: SimGateway;
let app: Pick<Hono, 'request'>;
beforeAll(async () => {
  sim = await simGateway({ nodes: 3, replicas: 3, ackQuorum: 2 });
  const { clock } = sim.gateway;
  const keys = new KeyAccess(new TokenClients(async () => sim.railway, clock), undefined, clock, 1);
  app = apiApp(sim.gateway, sim.sales, headerIdentity, keys);
});

async function send(method: string, path: string, body?: object, headers: Record<string, string> = {}) {
  const response = await app.request(`/v1${path}`, {
    method,
    headers: { 'content-type': 'application/json', ...headers },
    ...(body && { body: JSON.stringify(body) }),
  });
  const json = (await checkedBody(method, path, response)) as Partial<Json<'keyChanges'>>;
  return { ...json, status: response.status, etag: response.headers.get('etag') ?? '' };
}

it('keys are off unless configured', async () => {
  const response = await apiApp(sim.gateway, sim.sales, headerIdentity).request('/v1/key?name=a');
  expect(await response.json()).toMatchObject({
    status: 404,
    detail: expect.stringContaining('web.plainKeys'),
  });
});

it('stores text, empty and binary values', async () => {
  const path = `/key?name=${encodeURIComponent('北京/../a b+%')}`;
  for (const value of [{ value: '\ufeff你好' }, { value: '' }, { base64: '/wA=' }]) {
    const { etag } = await send('PUT', path, value);
    expect(await send('GET', path)).toMatchObject({ key: '北京/../a b+%', ...value, etag });
  }
});

it('runs a write with an idempotency key once, although it is repeated after 23 hours', async () => {
  const put = (value: string, key: string) =>
    send('PUT', '/key?name=once', { value }, { 'idempotency-key': key });
  const first = await put('old', 'first-write');
  await put('new', 'second-write');
  sim.cluster.time.skipTo(sim.cluster.time.nowMs + 23 * 3_600_000);
  expect(await put('old', 'first-write')).toMatchObject({
    status: first.status,
    etag: first.etag,
    replayed: true,
  });
  expect(first).not.toHaveProperty('replayed');
  expect(await put('other', 'first-write')).toMatchObject({ reason: 'REQUEST_ID_REUSED' });
  expect(await send('GET', '/key?name=once')).toMatchObject({ value: 'new' });
});

it('writes only if the preconditions hold', async () => {
  const put = (headers: Record<string, string>) => send('PUT', '/key?name=c', { value: 'v' }, headers);
  expect(await put({ 'if-match': '*' })).toMatchObject({ status: 412 });
  const first = await put({ 'if-none-match': '*' });
  expect(await put({ 'if-none-match': '*' })).toMatchObject({ status: 412 });
  for (const tag of ['', '""', '"null"'])
    expect(await put({ 'if-match': tag })).toMatchObject({ status: 400 });
  const second = await put({ 'if-match': first.etag });
  const remove = (tag: string) => send('DELETE', '/key?name=c', undefined, { 'if-match': tag });
  expect(await remove(first.etag)).toMatchObject({ status: 412 });
  expect(await remove(second.etag)).toMatchObject({ found: true });
  expect(await send('GET', '/key?name=c')).toMatchObject({ status: 404, reason: 'KEY_NOT_FOUND' });
});

it('runs a transaction once for each idempotency key', async () => {
  const add = (by: number) =>
    send(
      'POST',
      '/transactions',
      { success: [{ op: 'add', key: 'n', by }] },
      { 'idempotency-key': 'key-0001' },
    );
  for (const result of [await add(2), await add(2)])
    expect(result).toMatchObject({ results: [{ value: '2' }] });
  expect(await add(3)).toMatchObject({ status: 422 });
});

it('refuses an addition that a retry would repeat', async () => {
  const success = [{ op: 'add', key: 'counter' }];
  expect(await send('POST', '/transactions', { success })).toMatchObject({
    status: 400,
    detail: expect.stringContaining('Idempotency-Key'),
  });
  const conditions = [{ key: 'counter', revision: 0 }];
  expect(await send('POST', '/transactions', { conditions, success })).toMatchObject({ succeeded: true });
});

it.each([
  [400, 'same tag', [{ op: 'get', key: '{u}/b' }]],
  [400, 'divide it', Array.from({ length: 64 }, () => ({ op: 'get', key: '{t}/b' }))],
  [400, 'at least 5000', [{ op: 'renew', key: '{t}/b', ttlMs: 30 }]],
  [400, 'success[1].value', [{ op: 'put', key: '{t}/b' }]],
  [403, 'railkv/', [{ op: 'get', key: 'railkv/contact/ada' }]],
  [409, 'floor', [{ op: 'add', key: '{t}/b', by: -1, floor: 0 }]],
])('a transaction that is rejected with %i (%s) changes nothing', async (status, detail, more) => {
  const success = [{ op: 'put', key: '{t}/a', value: 'v' }, ...more];
  expect(
    await send('POST', '/transactions', { success }, { 'idempotency-key': sim.gateway.newKey() }),
  ).toMatchObject({
    status,
    detail: expect.stringContaining(detail),
  });
  expect(await sim.railway.kv.get('{t}/a')).toBeUndefined();
});

it('hides the keys of the services, and rejects malformed queries', async () => {
  await sim.railway.kv.put('railkv/secret', 'x');
  for (const path of ['/key?name=railkv/secret', '/keys?prefix=railkv/'])
    expect(await send('GET', path)).toMatchObject({ status: 403 });
  expect(await send('GET', '/keys?prefix=rail')).toMatchObject({ changes: [] });
  for (const path of ['/key', '/key?name=%FF', '/keys?wait=11', '/keys?cursor=x', '/keys?name=a&prefix=a'])
    expect(await send('GET', path), path).toMatchObject({ status: 400 });
});

it('lists many keys in pages', async () => {
  await Promise.all(Array.from({ length: 50 }, (_, n) => sim.railway.kv.put(`l/${n}`, 'x'.repeat(60_000))));
  const pages = [await send('GET', '/keys?prefix=l/')];
  while (pages.at(-1)?.caughtUp === false)
    pages.push(await send('GET', `/keys?prefix=l/&cursor=${pages.at(-1)?.cursor}`));
  expect(pages.length).toBeGreaterThan(1);
  expect(new Set(pages.flatMap(({ changes = [] }) => changes.map(({ key }) => key))).size).toBe(50);
});

it('waits for a change, with a limit on the time and on the waiting requests', async () => {
  await send('PUT', '/key?name=w', { value: 'v', ttlMs: 8_000 });
  const { cursor } = await send('GET', '/keys?name=w');
  const wait = (seconds: number) => send('GET', `/keys?name=w&cursor=${cursor}&wait=${seconds}`);
  const both = (await Promise.all([wait(1), wait(1)])).sort((a, b) => a.status - b.status);
  expect(both).toMatchObject([{ changes: [], caughtUp: true }, { reason: 'SERVER_BUSY' }]);
  expect(await wait(10)).toMatchObject({ changes: [{ key: 'w', deleted: true }] });
});

it('makes no further attempt after the caller has disconnected', async () => {
  const { network, nodes } = sim.cluster;
  for (const a of nodes) for (const b of nodes) if (a !== b) network.cut(a.id, b.id);
  await sim.sleep(4_000);
  const left = new AbortController();
  const headers = { 'content-type': 'application/json' };
  const sent = app.request('/v1/key?name=left', {
    method: 'PUT',
    headers,
    body: '{"value": "v"}',
    signal: left.signal,
  });
  await sim.sleep(500);
  left.abort();
  network.heal();
  await sent;
  await sim.sleep(8_000);
  expect(await send('GET', '/key?name=left')).toMatchObject({ status: 404 });
});

it('says how to repeat a write that was abandoned in a failover', async () => {
  const txn = vi.spyOn(sim.railway.kv, 'txn').mockRejectedValue(new RailkvError('ABANDONED', ''));
  expect(await send('DELETE', '/key?name=a')).toMatchObject({ status: 503 });
  expect(await send('DELETE', '/key?name=a', undefined, { 'idempotency-key': 'key-0002' })).toMatchObject({
    detail: expect.stringContaining('new Idempotency-Key'),
  });
  txn.mockRestore();
});
