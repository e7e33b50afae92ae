/** Runs oidc-provider, a certified OpenID Connect server, on loopback, and changes its behaviour as a profile describes. */
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import Provider, { type ClientMetadata } from 'oidc-provider';
import type { OidcSettings } from '../identity-provider.js';
import { CONFORMING, type ProviderProfile, type TestAccount } from './provider-profiles.js';
import { Browser, PUBLIC_URL } from './test-shop.js';

export const ALICE: TestAccount = { id: 'alice', email: 'alice@mail.example', isVerified: true };
export const BOB: TestAccount = { id: 'bob', email: 'bob@mail.example', isVerified: false };

export interface ProviderOptions {
  readonly publicUrl?: string;
  /** The methods that discovery lists. */
  readonly authMethods?: readonly NonNullable<OidcSettings['clientAuth']>[];
}

export class TestProvider {
  /** The account that the visitor enters when the provider asks. Without one, the visitor cancels. */
  account: TestAccount | undefined = ALICE;
  /** How long ago a visitor who is asked seems to have entered the credentials. */
  authenticationAgeS = 0;
  /** The paths that begin with this text get status 503. */
  down: string | undefined;
  /** How often the provider has asked for an account. */
  prompts = 0;
  readonly #accounts = new Map<string, TestAccount>();
  readonly #provider: Provider;
  readonly #publicUrl: string;

  static async start(
    profile: ProviderProfile = CONFORMING,
    options: ProviderOptions = {},
  ): Promise<TestProvider> {
    const server = createServer();
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return new TestProvider(
      server,
      `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      profile,
      options,
    );
  }

  /** The clients are the profile's, `second` with the same secret, and `public` without one. */
  private constructor(
    private readonly server: ReturnType<typeof createServer>,
    readonly issuer: string,
    private readonly profile: ProviderProfile,
    { publicUrl = PUBLIC_URL, authMethods = ['client_secret_basic', 'client_secret_post'] }: ProviderOptions,
  ) {
    this.#publicUrl = publicUrl;
    const client: Omit<ClientMetadata, 'client_id'> = {
      redirect_uris: [`${publicUrl}/auth/callback`],
      id_token_signed_response_alg: 'ES256',
      subject_type: profile.pairwise ? 'pairwise' : 'public',
      require_auth_time: profile.authTime === 'always',
    };
    const confidential = {
      ...client,
      client_secret: profile.clientSecret,
      token_endpoint_auth_method: authMethods[0],
    };
    this.#provider = new Provider(issuer, {
      clients: [
        { ...confidential, client_id: profile.clientId },
        { ...confidential, client_id: 'second' },
        { ...client, client_id: 'public', token_endpoint_auth_method: 'none' },
      ],
      clientAuthMethods: [...authMethods, 'none'],
      pkce: { required: () => true },
      claims: { ...profile.scopes },
      conformIdTokenClaims: false,
      subjectTypes: ['public', 'pairwise'],
      pairwiseIdentifier: (_, id, { clientId }) => `${id}@${clientId}`,
      findAccount: (_, sub) => ({
        accountId: sub,
        claims: (use) => ({
          sub,
          ...profile.claims(this.#accounts.get(sub) ?? BOB, use === 'userinfo' ? use : 'id_token'),
        }),
      }),
      jwks: {
        keys: [generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ format: 'jwk' })],
      },
      cookies: { keys: ['the cookie key of the provider'] },
      features: {
        devInteractions: { enabled: false },
        rpInitiatedLogout: { enabled: profile.signOutNeeds !== undefined },
      },
      ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    });
    const serve = this.#provider.callback();
    server.on('request', (request, response) => {
      const url = new URL(request.url ?? '', issuer);
      const error = this.#refusalOf(url, request);
      if (this.down !== undefined && url.pathname.startsWith(this.down)) response.writeHead(503).end();
      else if (error)
        response.writeHead(400, { 'content-type': 'application/json' }).end(JSON.stringify({ error }));
      else if (url.pathname.startsWith('/interaction/')) void this.#interact(request, response);
      else {
        if (url.pathname === '/auth') this.#adaptAuthorization(url, request, response);
        void serve(request, response);
      }
    });
  }

  /** Returns the settings of a gateway for this provider. */
  settings(more: Partial<OidcSettings> = {}): OidcSettings {
    const { clientId, clientSecret, settings } = this.profile;
    return {
      issuer: this.issuer,
      clientId,
      clientSecret,
      scopes: ['email'],
      require: [],
      nameKey: 'names',
      ...settings,
      ...more,
    };
  }

  /**
   * Follows the provider's redirects, and returns the path with which it sends the browser back to the shop.
   * @param browser Holds the provider's cookies, and thus its session.
   */
  async authorize(start: string, browser = new Browser()): Promise<string> {
    let url = new URL(start);
    while (url.origin === this.issuer) {
      const response = await browser.get({ request: fetch }, url.href);
      const location = response.headers.get('location');
      if (location === null)
        throw new Error(`the provider responded with ${response.status}: ${await response.text()}`);
      url = new URL(location, this.issuer);
    }
    return url.href.slice(this.#publicUrl.length);
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  #refusalOf(
    { pathname, searchParams: query }: URL,
    { headers: { authorization } }: IncomingMessage,
  ): string | undefined {
    const {
      clientId,
      clientSecret,
      registeredAuth,
      comparesRawBasic,
      scopes,
      signOutNeeds = [],
    } = this.profile;
    if (pathname === '/session/end' && !signOutNeeds.every((name) => query.has(name)))
      return 'invalid_request';
    const asked = query.get('scope')?.split(' ') ?? [];
    if (asked.some((scope) => scope !== 'openid' && !(scope in scopes))) return 'invalid_scope';
    if (pathname !== '/token') return undefined;
    const method = authorization === undefined ? 'client_secret_post' : 'client_secret_basic';
    const isAltered =
      comparesRawBasic && authorization && authorization !== `Basic ${btoa(`${clientId}:${clientSecret}`)}`;
    return isAltered || (registeredAuth ?? method) !== method ? 'invalid_client' : undefined;
  }

  /** Rewrites an authorization request, so that oidc-provider acts only on the parameters that the profile knows. */
  #adaptAuthorization(url: URL, request: IncomingMessage, response: ServerResponse): void {
    const { searchParams: query } = url;
    const { prompt, authTime } = this.profile;
    const asks = query.get('prompt') === prompt;
    query.delete('prompt');
    if (authTime !== 'with max_age') query.delete('max_age');
    // The session is ended to make oidc-provider ask, because `prompt=login` would also add `auth_time` to the token.
    if (asks) {
      request.headers.cookie = '';
      response.setHeader('set-cookie', ['_session=', '_session.legacy=']);
    }
    request.url = `${url.pathname}${url.search}`;
  }

  async #interact(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { account } = this;
    const provider = this.#provider;
    this.prompts += 1;
    if (account === undefined)
      return await provider.interactionFinished(request, response, { error: 'access_denied' });
    this.#accounts.set(account.id, account);
    const { params } = await provider.interactionDetails(request, response);
    const grant = new provider.Grant({ accountId: account.id, clientId: String(params['client_id']) });
    grant.addOIDCScope(String(params['scope']));
    const login = { accountId: account.id, ts: Math.floor(Date.now() / 1_000) - this.authenticationAgeS };
    await provider.interactionFinished(request, response, {
      login,
      consent: { grantId: await grant.save() },
    });
  }
}
