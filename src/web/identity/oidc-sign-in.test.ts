/** Tests the sign-in against oidc-provider, a certified OpenID Connect server, on loopback. */
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Hono } from 'hono';
import Provider from 'oidc-provider';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { buyerNameOf, type OidcSettings } from './oidc-sign-in.js';
import { Browser, PUBLIC_URL, testShop } from './testing/test-shop.js';

const ACCOUNTS: Record<string, object> = {
  alice: { email: 'alice@mail.example', email_verified: true, phone_number_verified: true },
  bob: { email: 'bob@mail.example', email_verified: false, phone_number_verified: false },
};
const CALLBACK = `${PUBLIC_URL}/auth/callback`;
const SECRET = 'the secret of the test client';

const server = createServer();
let issuer: string;
/** The account that the provider signs in next. Without one, the visitor cancels. */
let account: string | undefined;
let isDown: boolean;

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = { redirect_uris: [CALLBACK], id_token_signed_response_alg: 'ES256' as const };
  const provider = new Provider(issuer, {
    clients: [
      { ...client, client_id: 'shop', client_secret: SECRET },
      { ...client, client_id: 'public', token_endpoint_auth_method: 'none' },
    ],
    pkce: { required: () => true },
    claims: { email: ['email', 'email_verified'], phone: ['phone_number_verified'] },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...ACCOUNTS[sub] }) }),
    jwks: { keys: [generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ format: 'jwk' })] },
    cookies: { keys: ['the cookie key of the provider'] },
    features: { devInteractions: { enabled: false } },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
  });
  const serve = provider.callback();
  server.on('request', (request, response) => {
    const interact = async (): Promise<void> => {
      if (account === undefined)
        return await provider.interactionFinished(request, response, { error: 'access_denied' });
      const { params } = await provider.interactionDetails(request, response);
      const grant = new provider.Grant({ accountId: account, clientId: String(params['client_id']) });
      grant.addOIDCScope(String(params['scope']));
      const result = { login: { accountId: account }, consent: { grantId: await grant.save() } };
      await provider.interactionFinished(request, response, result);
    };
    if (isDown) response.writeHead(503).end();
    else void (request.url?.startsWith('/interaction/') ? interact() : serve(request, response));
  });
});
afterAll(() => {
  server.close();
  server.closeAllConnections();
});
beforeEach(() => {
  account = 'alice';
  isDown = false;
});

function shopWith(settings: Partial<OidcSettings> = {}): Hono {
  const oidc = {
    issuer,
    clientId: 'shop',
    clientSecret: SECRET,
    scopes: ['email', 'phone'],
    require: [],
    nameKey: 'names',
  };
  return testShop({ oidc: { ...oidc, ...settings } }).app;
}

/** Begins a sign-in, and returns the provider's address that the browser is sent to. */
async function begin(browser: Browser, shop: Hono, returnTo = '/en/orders'): Promise<URL> {
  const response = await browser.get(shop, `/auth/sign-in?${new URLSearchParams({ returnTo })}`);
  return new URL(response.headers.get('location') ?? '');
}

/** Follows the provider's redirects, and returns the path with which it sends the browser back. */
async function authorize(start: URL): Promise<string> {
  const browser = new Browser();
  let url = start;
  while (url.origin === issuer) {
    const response = await browser.get({ request: fetch }, url.href);
    const location = response.headers.get('location');
    if (location === null)
      throw new Error(`the provider answered ${response.status}: ${await response.text()}`);
    url = new URL(location, issuer);
  }
  return url.href.slice(PUBLIC_URL.length);
}

const signIn = async (browser: Browser, shop: Hono, returnTo?: string): Promise<Response> =>
  await browser.get(shop, await authorize(await begin(browser, shop, returnTo)));

it.each([{}, { clientId: 'public', clientSecret: undefined }])(
  'begins at one gateway and ends at another, with the client %j',
  async (client) => {
    const browser = new Browser();
    const url = await begin(browser, shopWith(client), '/en/orders?page=2');
    expect([...url.searchParams.keys()]).toEqual(
      expect.arrayContaining(['state', 'nonce', 'code_challenge']),
    );
    const back = await browser.get(shopWith(client), await authorize(url));
    expect(back.headers.get('location')).toBe('/rail/en/orders?page=2');
    const name = buyerNameOf('names', issuer, 'alice');
    expect(await browser.buyerAt(shopWith(client))).toEqual({ name, email: 'alice@mail.example' });
    expect([...browser.cookies.keys()]).toEqual(['__Host-railkv-session']);
  },
);

it('derives a name that never changes, and that differs by key, issuer and subject', () => {
  expect(buyerNameOf('names', 'https://id.example', 'alice')).toBe('w_2e9657e7bd7b58d953270d219f168461');
  const names = [buyerNameOf('k', 'ab', 'c'), buyerNameOf('k', 'a', 'bc'), buyerNameOf('other', 'ab', 'c')];
  expect(new Set(names).size).toBe(3);
});

it('keeps an e-mail address only if it is verified', async () => {
  account = 'bob';
  const [browser, shop] = [new Browser(), shopWith()];
  await signIn(browser, shop);
  expect(await browser.buyerAt(shop)).toEqual({ name: buyerNameOf('names', issuer, 'bob') });
});

it("refuses an account that lacks a required claim, in the visitor's language", async () => {
  const shop = shopWith({ require: ['phone_number_verified'] });
  expect((await signIn(new Browser(), shop)).status).toBe(303);
  account = 'bob';
  const browser = new Browser();
  const refused = await signIn(browser, shop, '/zh/orders');
  expect([refused.status, await refused.text()]).toEqual([
    403,
    expect.stringContaining('账号通过验证后才能购票'),
  ]);
  expect(await browser.buyerAt(shop)).toBeNull();
});

it("refuses the callback of another browser's sign-in, also with the own state, and a callback that was used before", async () => {
  const [first, second, shop] = [new Browser(), new Browser(), shopWith()];
  const callback = await authorize(await begin(first, shop));
  expect((await second.get(shop, callback)).status).toBe(400);
  const state = (await begin(second, shop)).searchParams.get('state');
  expect((await second.get(shop, callback)).status).toBe(400);
  expect((await second.get(shop, callback.replace(/state=[^&]+/, `state=${state}`))).status).toBe(400);
  expect(await second.buyerAt(shop)).toBeNull();

  const own = await authorize(await begin(first, shop));
  const { cookie } = first;
  expect((await first.get(shop, own)).status).toBe(303);
  expect((await shop.request(own, { headers: { cookie } })).status).toBe(400);
});

it('refuses an ID token with another nonce', async () => {
  const [browser, shop] = [new Browser(), shopWith()];
  const url = await begin(browser, shop);
  url.searchParams.set('nonce', 'another');
  expect((await browser.get(shop, await authorize(url))).status).toBe(503);
  expect(await browser.buyerAt(shop)).toBeNull();
});

it('never returns to another site', async () => {
  const back = await signIn(new Browser(), shopWith(), 'https://other.example/');
  expect(back.headers.get('location')).toBe('/rail/');
});

it('offers another try after a cancelled sign-in, and while the provider is down', async () => {
  const [browser, shop] = [new Browser(), shopWith()];
  isDown = true;
  expect((await browser.get(shop, '/auth/sign-in')).status).toBe(503);
  isDown = false;
  account = undefined;
  const cancelled = await signIn(browser, shop);
  expect(cancelled.status).toBe(400);
  expect(await cancelled.text()).toContain('href="/rail/auth/sign-in?returnTo=%2Fen%2Forders"');
});

it('signs out, and then makes the provider ask for credentials again', async () => {
  const [browser, shop] = [new Browser(), shopWith()];
  await signIn(browser, shop);
  expect((await begin(browser, shop)).searchParams.get('prompt')).toBeNull();
  await browser.post(shop, '/auth/sign-out', {});
  expect(await browser.buyerAt(shop)).toBeNull();
  expect((await begin(browser, shop)).searchParams.get('prompt')).toBe('login');
});
