/** Tests the listener over real sockets, because its checks work on raw requests. */
import { once } from 'node:events';
import { type IncomingHttpHeaders, request } from 'node:http';
import { connect } from 'node:net';
import { gunzipSync } from 'node:zlib';
import type { Context } from 'hono';
import { describe, expect, it, onTestFinished } from 'vitest';
import { until } from '../../../../test/until.js';
import { WAIT_MS_MAX } from '../../../edge/admission/slice-queue.js';
import { readBody } from '../../../edge/http/incoming-message.js';
import { type Clock, silentLogger } from '../../../env/env.js';
import type { Gateway } from '../gateway.js';
import { assetsApp } from '../http/assets.js';
import { REPLAY_MS } from '../http/replay-cache.js';
import { NO_CLUSTER } from '../http/request-guard.js';
import { routedApp } from '../http/routes.js';
import { refusalPage } from '../shop/pages/errors.js';
import { readAssets } from './asset-files.js';
import { type ListenerLimits, type Mount, WebListener } from './web-listener.js';
import { WebMetrics } from './web-metrics.js';

const assets = readAssets();
const SAME_ORIGIN = { 'sec-fetch-site': 'same-origin' };

interface Reply {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

async function serve(
  options: {
    publicUrl?: string;
    limits?: Partial<ListenerLimits>;
    trustedProxies?: string[];
    soon?: Clock['soon'];
    shop?: Partial<Mount>;
  } = {},
) {
  const state = { nowMs: 0, calls: 0, isBlocked: false, waiting: [] as (() => void)[] };
  const clock: Clock = {
    wallMs: () => state.nowMs,
    monotonicMs: () => state.nowMs,
    after: (ms, callback) => {
      const timer = setTimeout(callback, ms);
      return { cancel: () => clearTimeout(timer) };
    },
    soon: options.soon ?? setImmediate,
  };
  const counted = (headers: Record<string, string>) => () =>
    new Response(Buffer.from(String(++state.calls)), { headers: { ...headers } });
  const PUBLIC = { 'cache-control': 'public, max-age=1' };
  const api = routedApp([
    ['GET', '/v1/public', 'read', counted(PUBLIC)],
    ['GET', '/v1/offers', 'query', counted(PUBLIC)],
    ['GET', '/v1/private', 'read', counted({})],
    ['GET', '/v1/varies', 'read', counted({ ...PUBLIC, vary: 'accept-language' })],
    ['GET', '/v1/cookie', 'read', counted({ ...PUBLIC, 'set-cookie': 'a=b' })],
    ['POST', '/v1/echo', 'sale', async (context) => context.text(await context.req.text())],
  ]);
  const slow = async (context: Context) => {
    await new Promise<void>((resolve) => state.waiting.push(resolve));
    return context.text('done');
  };
  const pages = routedApp([
    ['GET', '/', 'read', (context) => context.text(`home ${context.req.query('q')}`)],
    ['GET', '/orders/:id', 'read', (context) => context.text(context.req.path)],
    [
      'GET',
      '/redirect',
      'read',
      (context) => context.redirect(`/${'x'.repeat(Number(context.req.query('bytes')))}`),
    ],
    ['GET', '/congested', 'read', (context) => context.text(`${context.env.incoming.areSearchesCongested}`)],
    ['GET', '/slow', 'read', slow],
    ['GET', '/en/trains', 'query', slow],
    ['POST', '/form', 'sale', (context) => context.text('posted')],
  ]);
  const metrics = new WebMetrics();
  const limits = { connections: 100, requestsInProgress: 100, requestsPerAddress: 100, ...options.limits };
  const warnings: object[] = [];
  const log = { ...silentLogger, warn: (fields: object) => void warnings.push(fields) };
  const settings = { address: '127.0.0.1:0', trustedProxies: [], ...options, limits, log };
  const listener = await WebListener.open(settings, clock, metrics);
  onTestFinished(() => listener.close(0));
  listener.mount([
    { name: 'assets', prefix: '/assets', app: assetsApp(assets) },
    {
      name: 'api',
      prefix: '/v1',
      app: api,
      forPrograms: true,
      blocker: () => (state.isBlocked ? NO_CLUSTER : undefined),
      refusal: ({ status, error }) => new Response(error.reason, { status }),
    },
    { name: 'shop', prefix: '', app: pages, ...options.shop },
  ]);
  if (options.limits) await listener.expectCrowds();
  const port = Number(listener.address.split(':')[1]);
  const send = (path: string, headers: Record<string, string> = {}, body?: string): Promise<Reply> =>
    new Promise((resolve, reject) => {
      const method = body === undefined ? 'GET' : 'POST';
      request({ host: '127.0.0.1', port, path, method, headers, agent: false }, (response) => {
        const { statusCode: status, headers } = response;
        readBody(response, 2 ** 20).then((body = Buffer.of()) => resolve({ status, headers, body }), reject);
      })
        .on('error', reject)
        .end(body);
    });
  const text = async (...args: Parameters<typeof send>): Promise<string> => {
    const { status, body } = await send(...args);
    return `${status} ${body}`;
  };
  return { listener, port, state, warnings, send, text, metrics: () => metrics.registry.metrics() };
}

describe('the listener', () => {
  it('sets the security headers on every response, and lets an application replace the cache policy', async () => {
    const { send } = await serve({ publicUrl: 'https://tickets.example' });
    for (const reply of [await send('/'), await send('/missing'), await send('/form', {}, '')]) {
      expect(reply.headers).toMatchObject({
        'content-security-policy': expect.stringMatching(/^default-src 'none'; script-src 'self';/),
        'x-content-type-options': 'nosniff',
        'strict-transport-security': expect.stringContaining('max-age'),
        'cache-control': 'no-store',
      });
    }
    expect((await send('/v1/public')).headers['cache-control']).toBe('public, max-age=1');
  });

  it('removes the path prefix, and serves nothing outside it', async () => {
    const { text } = await serve({ publicUrl: 'https://tickets.example/rail' });
    expect(await text('/rail?q=1')).toBe('200 home 1');
    expect(await text('/rail/orders/7')).toBe('200 /orders/7');
    for (const path of ['/orders/7', '/railway/orders/7'])
      expect(await text(path)).toBe('404 not found: the site is at https://tickets.example/rail/\n');
  });

  it('on loopback accepts only its own host names', async () => {
    const { send } = await serve({ publicUrl: 'https://tickets.example' });
    for (const host of ['localhost:9', '127.0.0.1', '[::1]:7500', 'tickets.example'])
      expect((await send('/', { host })).status, host).toBe(200);
    for (const host of ['other.example', '127.0.0.1.other.example', 'localhost.other.example:7500'])
      expect((await send('/', { host })).status, host).toBe(403);
  });

  it('accepts the name of an upstream block only from a trusted proxy, and logs a refused name once', async () => {
    expect((await (await serve()).send('/', { host: 'gateways' })).status).toBe(403);
    const { send, warnings } = await serve({ trustedProxies: ['127.0.0.1'] });
    expect((await send('/', { host: 'gateways' })).status).toBe(200);
    for (const host of ['other.example', 'gateways.']) expect((await send('/', { host })).status).toBe(403);
    expect(warnings).toMatchObject([{ host: 'other.example' }]);
  });

  it("replaces a response whose headers would not fit a proxy's buffer", async () => {
    const { send, metrics } = await serve({ publicUrl: 'https://tickets.example' });
    const statuses = new Set<number | undefined>();
    for (let bytes = 3_000; bytes < 4_200; bytes += 50) {
      const { status, headers } = await send(`/redirect?bytes=${bytes}`);
      statuses.add(status);
      expect(
        Object.entries(headers)
          .map((header) => `${header.join(': ')}\r\n`)
          .join('').length,
      ).toBeLessThan(3_900);
    }
    expect([...statuses]).toEqual([302, 500]);
    expect(await metrics()).toContain('railkv_web_refusals_total{cause="headers"}');
  });

  it('refuses a change from another origin, and a form that proves no origin', async () => {
    const { send, port } = await serve();
    const statuses = async (headers: Record<string, string>) => [
      (await send('/form', headers, '')).status,
      (await send('/v1/echo', headers, '')).status,
    ];
    const origin = `http://127.0.0.1:${port}`;
    expect(await statuses(SAME_ORIGIN)).toEqual([200, 200]);
    expect(await statuses({ origin })).toEqual([200, 200]);
    expect(await statuses({})).toEqual([403, 200]);
    expect(await statuses({ origin: 'http://127.0.0.1:9' })).toEqual([403, 403]);
    expect(await statuses({ origin: 'null' })).toEqual([403, 403]);
    expect(await statuses({ origin, 'sec-fetch-site': 'same-site' })).toEqual([403, 403]);
    expect((await send('/v1/../form', {}, '')).status).toBe(404);
  });

  it.each([{}, { 'transfer-encoding': 'chunked' }])(
    'accepts 16 KiB and no more, with the headers %j',
    async (headers) => {
      const { text } = await serve();
      const body = 'x'.repeat(16 * 1024);
      expect(await text('/v1/echo', headers, body)).toBe(`200 ${body}`);
      expect(await text('/v1/echo', headers, `${body}x`)).toBe('413 MESSAGE_TOO_LARGE');
    },
  );

  it('limits the rate of an address, also for replayed responses and whatever it claims to forward', async () => {
    const { send, state, metrics } = await serve({ limits: { requestsPerAddress: 1 } });
    for (let sent = 0; sent < 4; sent++) expect((await send('/v1/public')).status).toBe(200);
    const refused = await send('/v1/public', { 'x-forwarded-for': '192.0.2.1' });
    expect(refused).toMatchObject({ status: 429, headers: { 'retry-after': '1' } });
    state.nowMs += 1_000;
    expect((await send('/v1/public')).status).toBe(200);
    expect(await metrics()).toContain('railkv_web_refusals_total{cause="rate"} 1');
  });

  it('refuses requests beyond the limit of those in progress, and finishes those when it closes', async () => {
    const { listener, send, text, state } = await serve({ limits: { requestsInProgress: 1 } });
    const slow = text('/slow');
    await until(() => state.waiting.length === 1);
    expect(await send('/')).toMatchObject({ status: 503, headers: { 'retry-after': '1' } });
    const closed = listener.close(1_000);
    await expect(send('/')).rejects.toThrow(/ECONNREFUSED/);
    state.waiting[0]?.();
    expect(await slow).toBe('200 done');
    await closed;
  });

  it('returns a refused form to its sender, and to no other visitor', async () => {
    const shop: Partial<Mount> = { refusal: (refused) => refusalPage({ basePath: '' } as Gateway, refused) };
    const { text, state, metrics } = await serve({ limits: { requestsInProgress: 1 }, shop });
    const slow = text('/slow');
    await until(() => state.waiting.length === 1);
    expect(await text('/form', SAME_ORIGIN, 'document=E1%22%3E')).toMatch(
      /^503 .*<form method="post">.*name="document" value="E1&quot;&gt;"/s,
    );
    expect(await text('/')).not.toContain('<form');
    expect(await metrics()).toContain('railkv_web_refused_total{class="order"} 1');
    state.waiting[0]?.();
    await slow;
  });

  it('closes connections beyond the limit, and does not count a stalled upload as a request in progress', async () => {
    const { port, send, metrics } = await serve({ limits: { connections: 2, requestsInProgress: 1 } });
    const stalled = async () => {
      const socket = connect(port, '127.0.0.1').on('error', () => {});
      onTestFinished(() => void socket.destroy());
      socket.write(
        'POST /v1/echo HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n',
      );
      await Promise.race([once(socket, 'data'), once(socket, 'close')]).catch(() => {});
      return socket.bytesRead > 0;
    };
    await stalled();
    expect((await send('/')).status).toBe(200);
    await until(stalled);
    await expect(send('/')).rejects.toThrow(/ECONNRESET|hang up|EPIPE/);
    expect(await metrics()).toContain('railkv_web_refusals_total{cause="connections"}');
  });

  it('counts a refusal as a response of its application', async () => {
    const { send, metrics } = await serve({ shop: { blocker: () => NO_CLUSTER } });
    await send('/');
    expect(await metrics()).toContain('request_seconds_count{app="shop",route="refused",status="503"} 1');
  });

  it('labels the metrics with the pattern of a route, never with a path', async () => {
    const { send, metrics } = await serve();
    for (const path of ['/orders/1', '/orders/2?a=b', '/invented']) await send(path);
    const counts = (await metrics()).split('\n').filter((line) => line.includes('request_seconds_count'));
    expect(counts).toEqual([
      'railkv_web_request_seconds_count{app="shop",route="GET /orders/:id",status="200"} 2',
      'railkv_web_request_seconds_count{app="shop",route="other",status="404"} 1',
    ]);
  });
});

describe('a repeated request', () => {
  it('is replayed with the same headers, for a moment', async () => {
    const { send, text, state } = await serve();
    await send('/v1/public');
    const [second, third] = [await send('/v1/public'), await send('/v1/public')];
    expect([String(second.body), String(third.body)]).toEqual(['2', '2']);
    expect({ ...third.headers, date: '' }).toEqual({ ...second.headers, date: '' });
    expect(await text('/v1/public?other')).toBe('200 3');
    expect(await text('/v1/public', { 'if-none-match': '"1"' })).toBe('200 4');
    state.nowMs += REPLAY_MS;
    expect(await text('/v1/public')).toBe('200 5');
  });

  it.each(['private', 'varies', 'cookie'])(
    'is never replayed if its response may differ by caller: %s',
    async (path) => {
      const { text } = await serve();
      for (const call of [1, 2, 3]) expect(await text(`/v1/${path}`)).toBe(`200 ${call}`);
    },
  );
});

it('serves assets and uPlot with a tag, compressed if the browser accepts it', async () => {
  const { send } = await serve();
  const path = '/assets/uPlot.iife.min.js';
  const plain = await send(path, { 'accept-encoding': 'gzip;q=0' });
  expect(plain.headers['content-type']).toMatch(/^text\/javascript/);
  expect(String(plain.body)).toContain('uPlot');
  expect(gunzipSync((await send(path, { 'accept-encoding': 'br, gzip' })).body).equals(plain.body)).toBe(
    true,
  );
  expect((await send(path, { 'if-none-match': plain.headers.etag ?? '' })).status).toBe(304);
  for (const name of ['missing.js', '..%2Fgateway.js', '../gateway.js'])
    expect((await send(`/assets/${name}`)).status).toBe(404);
});

describe('a search', () => {
  it('is overtaken by other requests, and gets 503 with Retry-After once it has waited too long', async () => {
    const due: (() => void)[] = [];
    const { send, text, state, metrics } = await serve({ soon: (callback) => void due.push(callback) });
    const searchAfter = async (waitMs: number): Promise<Reply> => {
      const reply = send('/v1/offers?from=A');
      await until(() => due.length > 0);
      expect(await text('/v1/echo', {}, 'order')).toBe('200 order');
      state.nowMs += waitMs;
      while (due.length > 0) due.pop()?.();
      return await reply;
    };
    const secure = { 'x-content-type-options': 'nosniff' };
    const shed = {
      status: 503,
      headers: { ...secure, 'retry-after': '1' },
      body: Buffer.from('SERVER_BUSY'),
    };
    expect([await searchAfter(WAIT_MS_MAX + 1), await searchAfter(WAIT_MS_MAX + 1)]).toMatchObject([
      shed,
      shed,
    ]);
    expect(state.calls).toBe(0);
    expect(await searchAfter(WAIT_MS_MAX)).toMatchObject({ status: 200, headers: secure });
    expect(await metrics()).toContain('railkv_web_refusals_total{cause="busy"} 2');
  });

  it('is reported to the other pages while it has waited for long', async () => {
    const steps: (() => void)[] = [];
    const { send, text, state } = await serve({ soon: (step) => void steps.push(step) });
    const search = send('/v1/offers');
    await until(() => steps.length > 0);
    state.nowMs += 1_000;
    const during = await text('/congested');
    steps[0]?.();
    await search;
    expect([during, await text('/congested')]).toEqual(['200 true', '200 undefined']);
  });

  it('leaves a quarter of the requests in progress to other requests', async () => {
    const { send, text, state } = await serve({ limits: { requestsInProgress: 4 } });
    const slow = [1, 2, 3].map(() => text('/en/trains'));
    await until(() => state.waiting.length === 3);
    expect((await send('/v1/offers')).status).toBe(503);
    expect(await text('/v1/echo', {}, 'order')).toBe('200 order');
    for (const finish of state.waiting) finish();
    expect(await Promise.all(slow)).toEqual(Array(3).fill('200 done'));
  });
});

it('lets other requests overtake the poll for a distant turn, and refuses further ones while it waits', async () => {
  const steps: (() => void)[] = [];
  const shop: Partial<Mount> = {
    distantTurnMs: (_, cookies) => (cookies === 'distant' ? 30_000 : undefined),
  };
  const { send, text, state, metrics } = await serve({ soon: (step) => void steps.push(step), shop });
  const waiting = text('/?q=1', { cookie: 'distant' });
  await until(() => steps.length > 0);
  state.nowMs += 1_000;
  expect(await text('/?q=2', { cookie: 'near' })).toBe('200 home 2');
  expect(await send('/', { cookie: 'distant' })).toMatchObject({
    status: 503,
    headers: { 'retry-after': '25' },
  });
  steps[0]?.();
  expect(await waiting).toBe('200 home 1');
  expect(await metrics()).toContain('railkv_web_refused_total{class="room-poll"} 1');
});

describe('a connection', () => {
  it('may send a request target in absolute form, whose host counts instead of the Host header', async () => {
    const { send } = await serve();
    expect((await send('http://localhost/orders/7', { host: 'other.example' })).body.toString()).toBe(
      '/orders/7',
    );
    expect((await send('http://localhost?q=1')).body.toString()).toBe('home 1');
    expect((await send('http://other.example/')).status).toBe(
      (await send('/', { host: 'other.example' })).status,
    );
  });

  it('is kept open for the configured idle time', async () => {
    const { send } = await serve({ limits: { idle: 620_000 } });
    expect((await send('/', { connection: 'keep-alive' })).headers['keep-alive']).toBe('timeout=620');
  });
});

it('refuses the requests of an application that cannot work, and only those', async () => {
  const { send, state } = await serve();
  state.isBlocked = true;
  expect([(await send('/v1/private')).status, (await send('/')).status]).toEqual([503, 200]);
  state.isBlocked = false;
  expect((await send('/v1/private')).status).toBe(200);
});
