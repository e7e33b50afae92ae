/** Tests how buyers and operators are identified without an identity provider. oidc-sign-in.test.ts tests the sign-in with one. */
import { generateKeyPairSync, sign } from 'node:crypto';
import { Hono } from 'hono';
import { describe, expect, it } from 'vitest';
import { SecureIdentity, type TokenTrace } from '../../../edge/grpc/secure-identity.js';
import { routedApp } from '../http/routes.js';
import { guardConsole } from './console-guard.js';
import { safeReturnPath } from './return-path.js';
import { SESSION_MS } from './signed-cookie.js';
import { Browser, KEY, NOW_MS, testGateway, testShop } from './testing/test-shop.js';

const keys = generateKeyPairSync('ed25519');
let publicKeys = [keys.publicKey];
const withdrawn = new Map<string, number>();
const tokens = new SecureIdentity({
  cluster: 'main',
  tokenKeys: () => publicKeys,
  withdrawals: () => withdrawn,
  nowMs: () => NOW_MS,
});
const verifyToken = (token: string) => tokens.claimsOf(token);
const isRevoked = (trace: TokenTrace) => tokens.isRevoked(trace);

function tokenOf(sub: string, role: string, lifeMs = 86_400_000): string {
  const part = (claims: object): string => Buffer.from(JSON.stringify(claims)).toString('base64url');
  const signed = `${part({ alg: 'EdDSA' })}.${part({ sub, role, aud: 'main', exp: (NOW_MS + lifeMs) / 1_000 })}`;
  return `${signed}.${sign(null, Buffer.from(signed), keys.privateKey).toString('base64url')}`;
}

const bearer = (...args: Parameters<typeof tokenOf>) => ({ authorization: `Bearer ${tokenOf(...args)}` });

describe('on an insecure cluster', () => {
  it('the buyer is the name in the header, or the default name, and there is no sign-in', async () => {
    const { program, identity, app } = testShop();
    expect(await program({})).toEqual({ name: 'local' });
    expect(await program({ 'x-railkv-caller': 'alice' })).toEqual({ name: 'alice' });
    for (const name of ['', 'two words'])
      expect(await program({ 'x-railkv-caller': name })).toBe('UNAUTHENTICATED');
    expect(await new Browser().buyerAt(app)).toEqual({ name: 'local' });
    expect([identity.signInUrl('/'), identity.signOutUrl]).toEqual([undefined, undefined]);
  });
});

describe('a program on a secure cluster', () => {
  const { program } = testShop({ verifyToken });

  it('is the subject of its token, and only a seller may name another buyer', async () => {
    const forBob = { 'railkv-buyer': 'bob' };
    expect(await program({ ...bearer('alice', 'buyer'), 'x-railkv-caller': 'bob' })).toEqual({
      name: 'alice',
      soldBy: 'direct',
    });
    expect(await program({ ...bearer('alice', 'buyer'), ...forBob })).toBe('PERMISSION_DENIED');
    expect(await program({ ...bearer('kiosk', 'seller'), ...forBob })).toEqual({
      name: 'bob',
      seller: 'kiosk',
      soldBy: 'seller:kiosk',
    });
    expect(await program(bearer('kiosk', 'seller'))).toEqual({
      name: 'kiosk',
      seller: 'kiosk',
      soldBy: 'seller:kiosk',
    });
    expect(await program({ ...bearer('kiosk', 'seller'), 'railkv-buyer': 'a b' })).toBe('INVALID_REQUEST');
  });

  it('is refused without a valid token of a buyer or seller', async () => {
    expect(await program({ 'x-railkv-caller': 'alice' })).toBe('UNAUTHENTICATED');
    expect(await program({ authorization: `Bearer ${tokenOf('alice', 'buyer').slice(0, -4)}` })).toBe(
      'UNAUTHENTICATED',
    );
    expect(await program(bearer('alice', 'buyer', -1_000))).toBe('TOKEN_EXPIRED');
    for (const role of ['operator', 'shop', 'reader'])
      expect(await program(bearer('root', role))).toBe('PERMISSION_DENIED');
  });

  it('has a limit on its changes, which neither reads nor other callers use up', async () => {
    const { program, time } = testShop({ verifyToken });
    const admitted = async (headers: Record<string, string>, tries: number): Promise<number> => {
      const results = await Promise.all(Array.from({ length: tries }, () => program(headers, 'POST')));
      return results.filter((result) => result !== 'RATE_LIMITED').length;
    };
    const alice = bearer('alice', 'buyer');
    expect(await admitted({ ...bearer('kiosk', 'seller'), 'railkv-buyer': 'alice' }, 25)).toBe(20);
    expect(await admitted(alice, 12)).toBe(10);
    expect(await program(alice)).toMatchObject({ name: 'alice' });
    expect(await admitted(bearer('bob', 'buyer'), 1)).toBe(1);
    time.nowMs += 1_000;
    expect(await admitted(alice, 2)).toBe(1);
  });
});

describe('a visitor who signs in with a token', () => {
  const signIn = (browser: Browser, app: Hono, token: string, returnTo = '/en/orders') =>
    browser.post(app, '/auth/sign-in', { token, returnTo });

  it('has a session that the API ignores, until signing out', async () => {
    const { app, program } = testShop({ verifyToken });
    const browser = new Browser();
    expect(await browser.buyerAt(app)).toBeNull();
    const { headers } = await signIn(browser, app, ` ${tokenOf('alice', 'buyer')}\n`);
    expect(headers.get('location')).toBe('/rail/en/orders');
    expect(headers.get('set-cookie')).toMatch(
      /^__Host-railkv-session=[^;]+; Max-Age=43200; Path=\/; HttpOnly; Secure; SameSite=Lax$/,
    );
    expect(await browser.buyerAt(app)).toEqual({ name: 'alice' });
    expect(await program({ cookie: browser.cookie })).toBe('UNAUTHENTICATED');
    await browser.post(app, '/auth/sign-out', {});
    expect(await browser.buyerAt(app)).toBeNull();
  });

  it.each([60_000, 2 * SESSION_MS])(
    'stays signed in for 12 hours at most, with a token for %d ms',
    async (lifeMs) => {
      const { app, time } = testShop({ verifyToken });
      const browser = new Browser();
      await signIn(browser, app, tokenOf('alice', 'buyer', lifeMs));
      time.nowMs += Math.min(lifeMs, SESSION_MS) - 1;
      expect(await browser.buyerAt(app)).not.toBeNull();
      time.nowMs += 1;
      expect(await browser.buyerAt(app)).toBeNull();
    },
  );

  it('stays signed in while the keys are rotated, and cannot alter the cookie', async () => {
    const browser = new Browser();
    await signIn(browser, testShop({ verifyToken }).app, tokenOf('alice', 'buyer'));
    expect(await browser.buyerAt(testShop({ verifyToken, sessionKeys: ['new', KEY] }).app)).toEqual({
      name: 'alice',
    });
    expect(await browser.buyerAt(testShop({ verifyToken, sessionKeys: ['new'] }).app)).toBeNull();
    const name = '__Host-railkv-session';
    const [, signature] = browser.cookies.get(name)?.split('.') ?? [];
    const forged = Buffer.from(JSON.stringify([name, NOW_MS + 1_000, { name: 'bob' }])).toString('base64url');
    browser.cookies.set(name, `${forged}.${signature}`);
    expect(await browser.buyerAt(testShop({ verifyToken }).app)).toBeNull();
  });

  it('sees why a token is refused, as text', async () => {
    const token = `${Buffer.from('{"alg":"<b>"}').toString('base64url')}.a.b`;
    const refused = await signIn(new Browser(), testShop({ verifyToken }).app, token);
    expect([refused.status, refused.headers.has('set-cookie')]).toEqual([401, false]);
    expect(await refused.text()).toContain('the token is signed with &lt;b&gt;');
  });
});

describe('the console of a secure cluster', () => {
  const inner = routedApp([['ALL', '*', 'read', (context) => context.text('secret')]]);
  const { auth, pages } = guardConsole(inner, testGateway().gateway, { verifyToken, isRevoked }, [KEY]);
  const app = new Hono()
    .all('/auth/*', ({ req }) => auth.fetch(req.raw))
    .all('*', ({ req }) => pages.fetch(req.raw));

  it('shows the sign-in form until a role that may view nodes has signed in', async () => {
    const browser = new Browser();
    const form = await browser.get(app, '/groups?page=2');
    expect(form.status).toBe(401);
    expect(await form.text()).toContain('name="returnTo" value="/groups?page=2"');
    expect((await browser.post(app, '/doctor', {})).status).toBe(401);
    expect((await browser.post(app, '/auth/sign-in', { token: tokenOf('alice', 'buyer') })).status).toBe(401);
    expect((await browser.post(app, '/auth/sign-in', { token: tokenOf('root', 'operator') })).status).toBe(
      303,
    );
    expect(await (await browser.get(app, '/groups')).text()).toBe('secret');
  });

  it.each([
    ['its holder is withdrawn', () => withdrawn.set('ana', NOW_MS)],
    ['its key is replaced', () => (publicKeys = [generateKeyPairSync('ed25519').publicKey])],
  ])('ends the sessions of a token here and in the shop when %s', async (_, revoke) => {
    const [browser, shop] = [new Browser(), testShop({ verifyToken, isRevoked }).app];
    await browser.post(app, '/auth/sign-in', { token: tokenOf('ana', 'operator') });
    await browser.post(shop, '/auth/sign-in', { token: tokenOf('ana', 'buyer') });
    const seen = async () => [(await browser.get(app, '/groups')).status, await browser.buyerAt(shop)];
    expect(await seen()).toEqual([200, { name: 'ana' }]);
    revoke();
    const after = await seen();
    withdrawn.clear();
    publicKeys = [keys.publicKey];
    expect(after).toEqual([401, null]);
  });

  it.each([
    ['https://localhost:7501', 303],
    ['https://[::1]:7501', 303],
    ['https://console.example', 200],
  ])('at %s, responds to a link that has a token with %d', async (publicUrl, status) => {
    const gateway = { ...testGateway().gateway, publicUrl, basePath: '' };
    const guarded = guardConsole(inner, gateway, { verifyToken, isRevoked }, [KEY]);
    const open = (role: string) => guarded.auth.request(`/auth/sign-in?token=${tokenOf('ana', role)}`);
    const response = await open('reader');
    expect([response.status, response.headers.has('set-cookie')]).toEqual([status, status === 303]);
    expect((await open('buyer')).headers.has('set-cookie')).toBe(false);
  });

  it('refuses a copy of the cookie after a sign-out, as the shop does, and accepts a new session', async () => {
    const [browser, copy, shop] = [new Browser(), new Browser(), testShop({ verifyToken }).app];
    const signIn = async (): Promise<void> => {
      await browser.post(app, '/auth/sign-in', { token: tokenOf('ana', 'operator') });
      await browser.post(shop, '/auth/sign-in', { token: tokenOf('ana', 'buyer') });
    };
    const seenBy = async (who: Browser) => [(await who.get(app, '/groups')).status, await who.buyerAt(shop)];
    await signIn();
    for (const [name, value] of browser.cookies) copy.cookies.set(name, value);
    expect(await seenBy(copy)).toEqual([200, { name: 'ana' }]);
    for (const site of [app, shop]) await browser.post(site, '/auth/sign-out', {});
    await signIn();
    expect([await seenBy(copy), await seenBy(browser)]).toEqual([
      [401, null],
      [200, { name: 'ana' }],
    ]);
  });

  it('accepts a token in the header', async () => {
    expect((await app.request('/', { headers: bearer('grafana', 'reader') })).status).toBe(200);
    expect((await app.request('/', { headers: bearer('web-1', 'shop') })).status).toBe(401);
  });

  it("does not accept a buyer's session, although both are signed with the same key", async () => {
    const browser = new Browser();
    await browser.post(testShop({ verifyToken }).app, '/auth/sign-in', { token: tokenOf('alice', 'buyer') });
    browser.cookies.set('__Host-railkv-console', browser.cookies.get('__Host-railkv-session') ?? '');
    expect((await browser.get(app, '/')).status).toBe(401);
  });
});

describe('the path to return to', () => {
  const root = { publicUrl: 'https://tickets.example', basePath: '' };
  const prefixed = { publicUrl: 'https://tickets.example/rail', basePath: '/rail' };

  it.each([root, prefixed])('is kept if it is a path of the site $publicUrl', (site) => {
    expect(safeReturnPath('/zh/trains?from=北京', site)).toBe('/zh/trains?from=%E5%8C%97%E4%BA%AC');
  });

  it.each([
    'https://other.example/',
    '//other.example',
    '/\\other.example',
    '/\t/other.example',
    '/.//other.example',
    '/a/..//other.example',
    '@other.example',
    `/${'a'.repeat(3_000)}`,
    undefined,
  ])('is replaced if it could lead elsewhere, case %#', (returnTo) => {
    expect(safeReturnPath(returnTo, root)).toBe('/');
  });

  it('loses a query that is too long, and keeps its page', () => {
    for (const text of ['x'.repeat(600), '\\'.repeat(200)])
      expect(safeReturnPath(`/zh/trains?ref=${text}`, prefixed)).toBe('/zh/trains');
  });

  it('cannot leave the prefix', () => {
    for (const path of ['/../admin', '/%2e%2e/admin', '/../railway'])
      expect(safeReturnPath(path, prefixed)).toBe('/');
  });
});
