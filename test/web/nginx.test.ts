/** Runs the shop behind a real nginx with deploy/nginx.conf, in which only the addresses and the certificate are changed. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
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
    .replace(/10\.0\.0\.2(\d):7500/g, (_, number) => new URL(gateways[number - 1] ?? '').host)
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
            values.map((value) => [name, value]),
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

/** Starts nginx with two connections for searches to each of two servers. They pass requests with a query to `search`, and accept the others. */
async function startWithFakeGateways(
  search: (response: ServerResponse, gateway: number) => void,
): ReturnType<typeof startNginx> {
  const folder = mkdtempSync(join(tmpdir(), 'railkv-nginx-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const ports = await freePorts(4);
  const gateways = ports.slice(2).map(async (port, at) => {
    const server = createServer(({ url }, response) =>
      url?.includes('?') ? search(response, at) : response.end(),
    );
    onTestFinished(() => server.close().closeAllConnections());
    await once(server.listen(port, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${port}`;
  });
  const config = readDeployed('nginx.conf').replace(/max_conns=\d+/g, 'max_conns=2');
  return startNginx(folder, ports, await Promise.all(gateways), config);
}

describe.skipIf(lacksNginx)('nginx', () => {
  const SEARCHES = [
    '/v1/offers?from=A',
    '/v1/itineraries?from=A',
    '/en/trains?from=A',
    '/tickets/zh/trains?from=A',
  ];

  it('retries a refused search at the other gateway, and marks neither as down', async () => {
    let refusing = [0, 1];
    let attempts = 0;
    const site = await startWithFakeGateways((response, gateway) => {
      attempts += 1;
      response.writeHead(refusing.includes(gateway) ? 503 : 200).end('from a gateway');
    });
    for (const path of SEARCHES) {
      const response = await site.request(path, {});
      expect([response.status, await response.text()]).toEqual([503, 'from a gateway']);
    }
    expect(attempts).toBe(2 * SEARCHES.length);
    for (refusing of [[0], [1]])
      for (const path of SEARCHES) expect((await site.request(path, {})).status).toBe(200);
  });

  it('forwards a payment while searches hold all of their connections, and refuses a further search', async () => {
    const waiting: ServerResponse[] = [];
    const site = await startWithFakeGateways((response) => waiting.push(response));
    const searches = SEARCHES.map((path) => site.request(path, {}));
    await expect.poll(() => waiting.length, { timeout: 60_000 }).toBe(4);
    const { status, headers } = await site.request('/v1/offers?from=B', {});
    expect([status, headers.get('retry-after')]).toEqual([503, '1']);
    expect((await site.request('/v1/orders/a/payment', { method: 'POST' })).status).toBe(200);
    for (const response of waiting) response.end();
    for (const response of await Promise.all(searches)) expect(response.status).toBe(200);
  });
});

describe.skipIf(lacksNginx)('behind nginx, the shop', () => {
  it('signs a visitor in and out, survives long addresses and many cookies, and outlives a gateway', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'railkv-nginx-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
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
    const second = await cluster.addGateway('--shop', gateways[1] ?? '');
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
