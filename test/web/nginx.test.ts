/** Runs the shop behind a real nginx with deploy/nginx.conf, in which only the addresses and the certificate are changed. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { RailkvError, type Reason } from '../../src/client/index.js';
import { silentLogger } from '../../src/env/env.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { problemResponse } from '../../src/railway/web/api/problem.js';
import { BODY_BYTES_MAX } from '../../src/railway/web/http/request-guard.js';
import { TestProvider } from '../../src/railway/web/identity/testing/test-provider.js';
import { Browser } from '../../src/railway/web/identity/testing/test-shop.js';
import { freePorts } from '../cluster/node-processes.js';
import { lacksProgram } from '../prerequisites.js';
import { readDeployed } from './prometheus.js';
import { startWebCluster } from './web-cluster.js';

const lacksNginx = lacksProgram('nginx -v');

/** Starts nginx, and returns a site whose requests go through it. */
async function startNginx(
  folder: string,
  [http, https]: readonly number[],
  gateways: readonly string[],
  config = readDeployed('nginx.conf'),
) {
  const subject = ['-subj', '/CN=localhost', '-addext', 'subjectAltName=IP:127.0.0.1'];
  const files = ['-keyout', 'tickets.key', '-out', 'tickets.crt'];
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...subject, ...files], {
    cwd: folder,
    stdio: 'pipe',
  });
  const site = config
    .replace(/server 10\.0\.0\.21:7500(.*\n).*\n/g, (_, options) =>
      gateways.map((url) => `server ${new URL(url).host}${options}`).join(''),
    )
    .replace('listen 80', `listen 127.0.0.1:${http}`)
    .replace('listen 443', `listen 127.0.0.1:${https}`)
    .replaceAll('/etc/nginx', folder);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  writeFileSync(
    join(folder, 'nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {} http { access_log off; ${temporary.join(' ')}\n${site}}`,
  );
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr']);
  onTestFinished(() => void nginx.kill());
  let log = '';
  nginx.stderr.on('data', (part) => {
    log += part;
  });
  await once(nginx.stderr, 'data');
  const ca = readFileSync(join(folder, 'tickets.crt'));
  const send = (path: string, { method = 'GET', headers, body }: RequestInit): Promise<Response> =>
    new Promise((resolve, reject) => {
      const all = { ...(headers as Record<string, string>), origin: `https://127.0.0.1:${https}` };
      request(
        { host: '127.0.0.1', port: https, path, method, headers: all, ca, agent: false },
        (response) => {
          const pairs = Object.entries(response.headersDistinct).flatMap(([name, values = []]) =>
            values.map((value): [string, string] => [name, value]),
          );
          text(response).then(
            (page) => resolve(new Response(page, { status: response.statusCode ?? 0, headers: pairs })),
            reject,
          );
        },
      )
        .on('error', reject)
        .end(body?.toString());
    });
  await expect
    .poll(
      () =>
        send('/assets/icon.svg', {}).then(
          ({ status }) => status,
          () => log,
        ),
      { timeout: 60_000 },
    )
    .toBe(200);
  return { request: send, log: () => log };
}

/** Starts nginx in front of servers that pass requests with a query to `handle`, and accept the others. */
async function startWithFakeGateways(
  handle: (response: ServerResponse, gateway: number) => void,
  count: number,
  edit = (config: string): string => config,
) {
  const folder = temporaryFolder();
  const ports = await freePorts(2 + count);
  const servers = ports
    .slice(2)
    .map((port, at) =>
      createServer(({ url }, response) =>
        url?.includes('?') ? handle(response, at) : response.end(),
      ).listen(port, '127.0.0.1'),
    );
  const stop = (...gateways: number[]): void => {
    for (const at of gateways) servers[at]?.close().closeAllConnections();
  };
  onTestFinished(() => stop(...servers.keys()));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  // nginx remembers a failure throughout a test, so that the counts of attempts do not depend on time.
  const config = edit(readDeployed('nginx.conf').replace(/fail_timeout=\w+/g, 'fail_timeout=1h'));
  const urls = ports.slice(2).map((port) => `http://127.0.0.1:${port}`);
  return { ...(await startNginx(folder, ports, urls, config)), stop };
}

/** Compares an error of nginx with the gateway's response for the same reason. */
async function expectProblem(response: Response, reason: Reason, base = ''): Promise<void> {
  const own = problemResponse(
    { publicUrl: `https://tickets.example${base}`, log: silentLogger, clock: { wallMs: () => 0 } },
    new RailkvError(reason, ''),
  );
  expect(response.status).toBe(own.status);
  expect(await response.json()).toEqual({ ...((await own.json()) as object), detail: expect.any(String) });
  for (const name of ['content-type', 'cache-control', 'retry-after'])
    expect(response.headers.get(name)).toBe(own.headers.get(name));
  expect(response.headers.get('access-control-allow-origin')).toBe('*');
}

describe.skipIf(lacksNginx)('nginx', () => {
  const SEARCHES = [
    '/v1/offers?from=A',
    '/v1/itineraries?from=A',
    '/en/trains?from=A',
    '/tickets/zh/trains?from=A',
  ];

  const WRITES = ['POST', 'PUT', 'DELETE'];

  it('retries a search once while all gateways refuse, and marks none as down', async () => {
    let status = 503;
    const attempts: number[] = [];
    const site = await startWithFakeGateways((response, gateway) => {
      attempts.push(gateway);
      response.writeHead(status).end('from a gateway');
    }, 4);
    const searchAll = async (): Promise<number[]> => {
      for (const path of SEARCHES) {
        const response = await site.request(path, {});
        expect([response.status, await response.text()]).toEqual([status, 'from a gateway']);
      }
      return attempts.splice(0);
    };
    // Discovering that a gateway refuses takes one further attempt.
    expect(await searchAll()).toHaveLength(2 * SEARCHES.length + 4);
    expect(await searchAll()).toHaveLength(2 * SEARCHES.length);
    for (status of [200, 429]) expect((await searchAll()).sort((a, b) => a - b)).toEqual([0, 1, 2, 3]);
  });

  it('finds the one healthy gateway beside one that is stopped and two that refuse', async () => {
    const site = await startWithFakeGateways(
      (response, gateway) => response.writeHead(gateway === 3 ? 200 : 503).end(),
      4,
    );
    site.stop(0);
    const statuses: number[] = [];
    for (let turn = 0; turn < 30; turn += 1)
      statuses.push((await site.request('/v1/offers?from=A', {})).status);
    expect(statuses.filter((status) => status !== 200).length).toBeLessThanOrEqual(2);
    expect(new Set(statuses.slice(10))).toEqual(new Set([200]));
  });

  it.each(['GET', ...WRITES])(
    'passes a %s by stopped gateways, and refuses it if all are stopped',
    async (method) => {
      const site = await startWithFakeGateways(
        (response) => response.req.pipe(response),
        4,
        (config) => config.replace(/keepalive \d+;/g, ''),
      );
      const [path, body] = [
        method === 'GET' ? '/v1/offers?from=A' : '/v1/key?name=a',
        method.startsWith('P') ? '{}' : '',
      ];
      site.stop(1, 2);
      for (let turn = 0; turn < 4; turn += 1) {
        const response = await site.request(path, { method, body });
        expect([response.status, await response.text()]).toEqual([200, body]);
      }
      site.stop(0, 3);
      await expectProblem(await site.request(path, { method, body }), 'SERVER_BUSY');
    },
  );

  it('sends one search to a silent gateway, and repeats it elsewhere after the timeout', async () => {
    let unanswered = 0;
    const site = await startWithFakeGateways(
      (response, gateway) => (gateway === 0 ? unanswered++ : response.end()),
      3,
      (config) => config.replaceAll('read_timeout 15s', 'read_timeout 3s'),
    );
    for (const path of [...SEARCHES, ...SEARCHES]) expect((await site.request(path, {})).status).toBe(200);
    expect(unanswered).toBe(1);
  });

  it.each(['crashes', 'stays silent'])(
    'never repeats a write whose gateway %s, and reports an unknown outcome',
    async (fault) => {
      const received: unknown[] = [];
      const site = await startWithFakeGateways(
        (response) => {
          received.push(response.req.method);
          if (fault === 'crashes') response.destroy();
        },
        6,
        (config) => config.replace('read_timeout 30s', 'read_timeout 1s'),
      );
      for (const method of WRITES)
        await expectProblem(await site.request('/v1/key?name=a', { method }), 'UNKNOWN');
      expect(received).toEqual(WRITES);
    },
  );

  it('refuses a large body itself, because a gateway would close the connection and count as down', async () => {
    const site = await startWithFakeGateways((response) => {
      if (Number(response.req.headers['content-length']) > BODY_BYTES_MAX) response.destroy();
      else response.req.resume().on('end', () => response.end());
    }, 2);
    const send = (method: string, path: string, bytes: number, isChunked: boolean): Promise<Response> =>
      site.request(path, {
        method,
        body: 'x'.repeat(bytes),
        headers: isChunked ? { 'transfer-encoding': 'chunked' } : { 'content-length': `${bytes}` },
      });
    for (const method of ['GET', ...WRITES])
      for (const path of ['/v1/key?name=a', '/v1/offers?from=A'])
        for (const isChunked of [false, true]) {
          await expectProblem(await send(method, path, BODY_BYTES_MAX + 1, isChunked), 'MESSAGE_TOO_LARGE');
          expect((await send(method, path, BODY_BYTES_MAX, isChunked)).status).toBe(200);
        }
  });

  it('forwards a payment while searches hold all of their connections, and refuses as the API does', async () => {
    const waiting: ServerResponse[] = [];
    const site = await startWithFakeGateways(
      (response) => waiting.push(response),
      2,
      (config) =>
        config.replace(/max_conns=\d+/g, 'max_conns=2').replace('railkv_addresses 200', 'railkv_addresses 8'),
    );
    const held = SEARCHES.map((path) => site.request(path, {}));
    await expect.poll(() => waiting.length, { timeout: 60_000 }).toBe(4);
    await expectProblem(await site.request('/tickets/v1/offers?from=B', {}), 'SERVER_BUSY', '/tickets');
    const { status, headers } = await site.request('/en/trains?from=B', {});
    expect([status, headers.get('content-type'), headers.get('retry-after')]).toEqual([
      503,
      'text/plain',
      '1',
    ]);
    expect((await site.request('/v1/orders/a/payment', { method: 'POST' })).status).toBe(200);
    const large = { method: 'POST', headers: { 'content-length': '2000000' } };
    await expectProblem(await site.request('/v1/orders', large), 'MESSAGE_TOO_LARGE');
    const cookies = await site.request('/v1/orders', { headers: { cookie: 'x'.repeat(17_000) } });
    expect([cookies.status, await cookies.json()]).toMatchObject([431, { reason: 'MESSAGE_TOO_LARGE' }]);

    held.push(...SEARCHES.map(() => site.request('/v1/stations?q=A', {})));
    await expect.poll(() => waiting.length, { timeout: 60_000 }).toBe(8);
    await expectProblem(await site.request('/v1/offers?from=B', {}), 'RATE_LIMITED');
    for (const method of WRITES)
      await expectProblem(await site.request('/v1/key', { method }), 'RATE_LIMITED');
    for (const response of waiting) response.end();
    for (const response of await Promise.all(held)) expect(response.status).toBe(200);
  });
});

describe.skipIf(lacksNginx)('behind nginx, the shop', () => {
  it('answers 95 % of the searches while four gateways restart two at a time', {
    tags: ['campaign'],
  }, async () => {
    const folder = temporaryFolder();
    const cluster = await startWebCluster();
    onTestFinished(() => cluster.stop());
    const ports = await freePorts(6);
    const gateways = await Promise.all(
      ports.slice(2).map((port) => cluster.addGateway({ shop: `127.0.0.1:${port}` })),
    );
    const site = await startNginx(
      folder,
      ports,
      gateways.map(({ shop }) => shop),
    );
    const date = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);
    const search = async (): Promise<boolean> => {
      const response = await site.request(
        `/v1/offers?${new URLSearchParams({ from: '北京南', to: '上海虹桥', date })}`,
        {},
      );
      return response.ok && ((await response.json()) as { data: unknown[] }).data.length > 0;
    };
    expect(await search()).toBe(true);
    const searches: Promise<boolean>[] = [];
    const load = setInterval(() => searches.push(search().catch(() => false)), 50);
    onTestFinished(() => clearInterval(load));
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      await Promise.all(
        gateways.splice(0, 2).map(async ({ shop, process }) => {
          process.child.kill(signal);
          await process.ended;
          await cluster.addGateway({ shop: new URL(shop).host });
        }),
      );
      // The manual asks for this pause, in which nginx tries the restarted gateways again.
      await sleep(3_000);
    }
    clearInterval(load);
    const found = (await Promise.all(searches)).filter(Boolean).length;
    process.stdout.write(`${found} of ${searches.length} searches succeeded\n`);
    expect(found / searches.length).toBeGreaterThanOrEqual(0.95);
  });

  it('signs a visitor in and out, survives long addresses and many cookies, and outlives a gateway', async () => {
    const folder = temporaryFolder();
    const ports = await freePorts(4);
    const publicUrl = `https://127.0.0.1:${ports[1]}`;
    const gateways = ports.slice(2).map((port) => `127.0.0.1:${port}`);
    const provider = await TestProvider.start(undefined, { publicUrl });
    onTestFinished(() => provider.close());
    const { issuer, clientId, clientSecret = '' } = provider.settings();
    const [secret, key] = [join(folder, 'client.secret'), join(folder, 'key')];
    writeFileSync(secret, clientSecret);
    writeFileSync(key, 'k'.repeat(32));
    const oidc = { issuer, clientId, clientSecretFrom: secret };
    const web = {
      shop: gateways[0],
      publicUrl,
      trustedProxies: ['127.0.0.1'],
      oidc,
      sessionKeys: key,
      nameKey: key,
    };
    const cluster = await startWebCluster({ web, args: ['--no-sample'] });
    onTestFinished(() => cluster.stop());
    const second = await cluster.addGateway({ shop: gateways[1] ?? '' });
    const site = await startNginx(
      folder,
      ports,
      gateways.map((address) => `http://${address}`),
    );
    const browser = new Browser();

    // Each length is tried at both gateways, with the longest path that is kept among them.
    let location = '';
    for (const query of ['\\'.repeat(1_985), 'x'.repeat(7_000), 'x'.repeat(495)])
      for (const _ of gateways) {
        const response = await browser.get(
          site,
          `/auth/sign-in?${new URLSearchParams({ returnTo: `/en/contact?ref=${query}` })}`,
        );
        expect(response.status).toBe(303);
        location = response.headers.get('location') ?? '';
      }
    const back = await browser.get(site, await provider.authorize(location));
    expect(back.headers.get('location')).toBe(`/en/contact?ref=${'x'.repeat(495)}`);
    expect(
      (await browser.post(site, '/en/contact', { email: 'alice@mail.example', language: 'en' })).status,
    ).toBe(303);
    for (let room = 0; room < 40; room++)
      browser.cookies.set(`__Host-railkv-pass-${'r'.repeat(30)}${room}`, 'x');
    expect((await browser.post(site, '/auth/sign-out', {})).status).toBe(200);
    expect(browser.cookies.has('__Host-railkv-session')).toBe(false);
    expect(site.log()).not.toMatch(/\[(error|warn|crit|emerg)\]/);

    second.process.child.kill('SIGTERM');
    await second.process.ended;
    for (const _ of gateways) expect((await browser.get(site, '/en/')).status).toBe(200);
  });
});
