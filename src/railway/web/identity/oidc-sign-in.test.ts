/** Tests the sign-in against a certified OpenID Connect server, which also imitates five common providers. */
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { OidcSettings } from './identity-provider.js';
import { buyerNameOf } from './oidc-sign-in.js';
import { SignInBlocked } from './sign-in-failure.js';
import { CONFORMING, PROFILES, type ProviderProfile } from './testing/provider-profiles.js';
import { ALICE, BOB, type ProviderOptions, TestProvider } from './testing/test-provider.js';
import { Browser, testShop } from './testing/test-shop.js';

// Each provider warns that it keeps its data in memory.
beforeEach(() => void vi.spyOn(console, 'warn').mockReturnValue());

/** A provider, a shop and one visitor, whose browser has cookies of both. */
async function scene(settings: Partial<OidcSettings> = {}, profile = CONFORMING, options?: ProviderOptions) {
  const provider = await TestProvider.start(profile, options);
  onTestFinished(() => provider.close());
  const shop = testShop({ oidc: provider.settings(settings) });
  const [browser, atProvider] = [new Browser(), new Browser()];
  /** Begins a sign-in, and returns the provider's address that the browser is sent to. */
  const begin = async (returnTo = '/en/orders', visitor = browser): Promise<string> =>
    (await visitor.get(shop.app, `/auth/sign-in?${new URLSearchParams({ returnTo })}`)).headers.get(
      'location',
    ) ?? '';
  const finish = async (url: string, app = shop.app): Promise<Response> =>
    await browser.get(app, await provider.authorize(url, atProvider));
  return {
    ...shop,
    provider,
    browser,
    begin,
    finish,
    signIn: async (returnTo?: string) => await finish(await begin(returnTo)),
    signOut: () => browser.post(shop.app, '/auth/sign-out', { returnTo: '/en/' }),
    buyer: () => browser.buyerAt(shop.app),
    nameOf: (subject: string) => buyerNameOf('names', provider.issuer, subject),
  };
}

const signOutLinkIn = (page: string): string | undefined =>
  /href="([^"]*session\/end[^"]*)"/.exec(page)?.[1]?.replaceAll('&amp;', '&');

it.each([{}, { clientId: 'public', clientSecret: undefined }])(
  'begins at one gateway and ends at another, with the client %j',
  async (client) => {
    const { provider, browser, begin, finish, buyer, nameOf } = await scene(client);
    const url = await begin('/en/orders?page=2');
    expect([...new URL(url).searchParams.keys()]).toEqual(
      expect.arrayContaining(['state', 'nonce', 'code_challenge']),
    );
    const back = await finish(url, testShop({ oidc: provider.settings(client) }).app);
    expect(back.headers.get('location')).toBe('/rail/en/orders?page=2');
    expect(await buyer()).toEqual({ name: nameOf('alice'), email: ALICE.email });
    expect([...browser.cookies.keys()]).toEqual(['__Host-railkv-session', 'railkv-id-token']);
  },
);

it('begins and finishes no sign-in while the cluster names buyers otherwise', async () => {
  const { provider, browser, begin, finish } = await scene();
  const naming = { check: () => Promise.reject(new SignInBlocked('another issuer', 'set it again')) };
  const { app, signIns } = testShop({ oidc: provider.settings({}), naming });
  expect((await finish(await begin(), app)).status).toBe(503);
  expect((await browser.get(app, '/auth/sign-in')).status).toBe(503);
  expect([await browser.buyerAt(app), signIns]).toEqual([null, ['failed', 'failed']]);
});

it('derives a name that never changes, and that differs by key, issuer and subject', () => {
  expect(buyerNameOf('names', 'https://id.example', 'alice')).toBe('w_2e9657e7bd7b58d953270d219f168461');
  const names = [buyerNameOf('k', 'ab', 'c'), buyerNameOf('k', 'a', 'bc'), buyerNameOf('other', 'ab', 'c')];
  expect(new Set(names).size).toBe(3);
});

describe.each<[string, ProviderProfile]>(
  Object.entries({ ...PROFILES, 'a conforming provider': CONFORMING }),
)('%s', (_, profile) => {
  it('signs in with a verified address, asks again after a sign-out, and withholds an unverified address', async () => {
    const { provider, signIn, signOut, buyer } = await scene({}, profile);
    await signIn();
    await signIn();
    expect([await buyer(), provider.prompts]).toEqual([{ name: expect.any(String), email: ALICE.email }, 1]);
    const page = await (await signOut()).text();
    expect([await buyer(), page]).toEqual([null, expect.stringContaining('may still be signed in')]);
    const link = signOutLinkIn(page);
    expect(link && (await fetch(link)).status).toBe(profile.signOutNeeds && 200);
    provider.account = BOB;
    await signIn();
    expect([await buyer(), provider.prompts]).toEqual([{ name: expect.any(String) }, 2]);
  });

  it("refuses an unverified account in the visitor's language, and lets the visitor choose another", async () => {
    const claim =
      'phone' in profile.scopes
        ? 'phone_number_verified'
        : (profile.settings?.emailVerifiedClaim ?? 'email_verified');
    const { provider, signIn, buyer, warnings } = await scene({ require: [claim] }, profile);
    provider.account = BOB;
    const refused = await signIn('/zh/orders');
    expect([refused.status, await refused.text(), await buyer()]).toEqual([
      403,
      expect.stringContaining('使用其他账号'),
      null,
    ]);
    provider.account = ALICE;
    expect([(await signIn()).status, warnings]).toEqual([303, []]);
  });
});

describe('the client secret', () => {
  const onlyForm = { ...CONFORMING, registeredAuth: 'client_secret_post' } as const;

  it('goes into the form if the provider lists no Basic authentication', async () => {
    const { signIn } = await scene({}, onlyForm, { authMethods: ['client_secret_post'] });
    expect((await signIn()).status).toBe(303);
  });

  it('goes into the form if the settings say so', async () => {
    expect((await (await scene({}, onlyForm)).signIn()).status).toBe(503);
    expect((await (await scene({ clientAuth: 'client_secret_post' }, onlyForm)).signIn()).status).toBe(303);
  });
});

describe('the claims', () => {
  it('give the same name after a change of the client id, if the subject claim does not depend on it', async () => {
    const { provider, browser, signIn, buyer, nameOf } = await scene({}, PROFILES['Entra ID']);
    await signIn();
    expect(await buyer()).toMatchObject({ name: nameOf('object-alice') });
    const { app } = testShop({ oidc: provider.settings({ clientId: 'second' }) });
    const url = (await browser.get(app, '/auth/sign-in')).headers.get('location') ?? '';
    expect((await browser.get(app, await provider.authorize(url))).status).toBe(303);
    expect(await buyer()).toMatchObject({ name: nameOf('object-alice') });
  });

  it('sign no visitor in if they lack the subject claim', async () => {
    const { signIn, buyer } = await scene({ subjectClaim: 'employee' });
    expect([(await signIn()).status, await buyer()]).toEqual([503, null]);
  });

  it('may have flags that are strings', async () => {
    const { claims } = PROFILES.Cognito;
    const { signIn, buyer } = await scene(
      {},
      { ...CONFORMING, claims: (account) => claims(account, 'userinfo') },
    );
    await signIn();
    expect(await buyer()).toMatchObject({ email: ALICE.email });
  });

  it("never apply UserInfo's flag to another address in the ID token", async () => {
    const claims: ProviderProfile['claims'] = ({ email }, use) =>
      use === 'id_token' ? { email: BOB.email } : { email, email_verified: true };
    const { signIn, buyer, nameOf } = await scene({}, { ...CONFORMING, claims });
    await signIn();
    expect(await buyer()).toEqual({ name: nameOf('alice') });
  });

  it('cause a warning if a required one is absent', async () => {
    const { signIn, warnings } = await scene({ require: ['is_resident'] });
    expect([(await signIn()).status, warnings]).toEqual([403, [expect.stringContaining('required claim')]]);
  });

  it.each([
    [[], 303],
    [['phone_number_verified'], 503],
  ])('need UserInfo only for a required claim: %j gives %i while it is down', async (require, status) => {
    const { provider, signIn } = await scene({ require });
    provider.down = '/me';
    expect((await signIn()).status).toBe(status);
  });

  it('replace a stored e-mail address, but store none for a buyer who has none', async () => {
    const { signIn, addresses, nameOf } = await scene();
    await signIn();
    expect(addresses.size).toBe(0);
    addresses.set(nameOf('alice'), 'former@mail.example');
    await signIn();
    expect([...addresses.values()]).toEqual([ALICE.email]);
  });
});

it('returns each of three tabs to its own page, and drops the oldest attempt for a fourth', async () => {
  const { begin, finish, time } = await scene();
  const urls: string[] = [];
  for (const tab of [1, 2, 3, 4]) {
    time.nowMs += 1;
    urls.push(await begin(`/en/${tab}`));
  }
  const locations: (string | null)[] = [];
  for (const url of urls) locations.push((await finish(url)).headers.get('location'));
  expect(locations).toEqual([null, '/rail/en/2', '/rail/en/3', '/rail/en/4']);
});

it("refuses the callback of another browser's sign-in, also with the own state, and a callback that was used before", async () => {
  const { app, provider, browser, begin } = await scene();
  const second = new Browser();
  const callback = await provider.authorize(await begin());
  expect((await second.get(app, callback)).status).toBe(400);
  const state = new URL(await begin('/', second)).searchParams.get('state');
  expect((await second.get(app, callback)).status).toBe(400);
  expect((await second.get(app, callback.replace(/state=[^&]+/, `state=${state}`))).status).toBe(400);
  expect(await second.buyerAt(app)).toBeNull();

  const own = await provider.authorize(await begin());
  const { cookie } = browser;
  expect((await browser.get(app, own)).status).toBe(303);
  expect((await app.request(own, { headers: { cookie } })).status).toBe(400);
});

it('reports the open session to a visitor who goes back to the provider after signing in', async () => {
  const { begin, finish, buyer } = await scene();
  const url = await begin();
  await finish(url);
  const signedIn = await buyer();
  expect(await (await finish(url)).text()).toContain('You are already signed in');
  expect(await buyer()).toEqual(signedIn);
});

it('refuses an ID token with another nonce', async () => {
  const { begin, finish, buyer } = await scene();
  const response = await finish((await begin()).replace(/nonce=[^&]+/, 'nonce=another'));
  expect([response.status, await buyer()]).toEqual([503, null]);
});

it('never returns to another site', async () => {
  const { signIn } = await scene();
  expect((await signIn('https://other.example/')).headers.get('location')).toBe('/rail/');
});

it('offers another try after a cancelled sign-in, and while the provider is down', async () => {
  const { app, provider, browser, signIn, signIns } = await scene();
  provider.down = '/';
  expect((await browser.get(app, '/auth/sign-in')).status).toBe(503);
  provider.down = undefined;
  provider.account = undefined;
  const cancelled = await signIn();
  expect(cancelled.status).toBe(400);
  expect(await cancelled.text()).toContain('href="/rail/auth/sign-in?returnTo=%2Fen%2Forders"');
  provider.account = ALICE;
  await signIn();
  expect(signIns).toEqual(['failed', 'refused', 'succeeded']);
});

describe('a sign-out', () => {
  it('has the ID token only if that fits the limit, and the gateway warns once otherwise', async () => {
    const { signIn, signOut, warnings } = await scene({ idTokenBytes: 100 });
    await signIn();
    await signIn();
    expect(signOutLinkIn(await (await signOut()).text())).not.toContain('id_token_hint');
    expect(warnings).toEqual([expect.stringContaining('raise web.oidc.idTokenBytes')]);
  });

  it("does not let the provider's old session sign the next visitor in", async () => {
    const { provider, signIn, signOut, buyer } = await scene({}, { ...PROFILES.Cognito, prompt: undefined });
    provider.authenticationAgeS = 300;
    await signIn();
    await signOut();
    const refused = await signIn();
    expect([refused.status, await buyer(), provider.prompts]).toEqual([403, null, 1]);
    expect(signOutLinkIn(await refused.text())).toContain(provider.issuer);
  });

  it("deletes the visitor's typed input and passes", async () => {
    const { browser, signIn, signOut } = await scene();
    await signIn();
    for (const name of ['__Host-railkv-draft', '__Host-railkv-pass-sale', 'other'])
      browser.cookies.set(name, 'x');
    await signOut();
    expect([...browser.cookies.keys()]).toEqual(['other', '__Host-railkv-signed-out']);
  });
});
