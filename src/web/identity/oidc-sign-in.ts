/**
 * Signs a passenger in at an OpenID Connect provider, with the authorization code flow and PKCE. The state of a sign-in in progress
 * is kept in a signed cookie, so the gateway that finishes it need not be the one that began it.
 */
import { createHmac } from 'node:crypto';
import { type Context, Hono } from 'hono';
import { html } from 'hono/html';
import * as oidc from 'openid-client';
import { describe } from '../../env/describe.js';
import type { Buyer, Gateway } from '../gateway.js';
import { safeReturnPath, signInUrlOf } from './return-path.js';
import { signInPage } from './sign-in-page.js';
import { SESSION_MS, type SessionKeys, SignedCookie } from './signed-cookie.js';

export interface OidcSettings {
  readonly issuer: string;
  readonly clientId: string;
  /** Absent for a public client. */
  readonly clientSecret: string | undefined;
  /** The scopes besides `openid`. */
  readonly scopes: readonly string[];
  /** The claims that must be `true`, such as `phone_number_verified`. */
  readonly require: readonly string[];
  readonly nameKey: string;
}

interface Attempt {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
  readonly returnTo: string;
}

const ATTEMPT_MS = 30 * 60_000;
const PROVIDER_TIMEOUT_S = 10;

const TEXTS = {
  en: {
    title: 'You are not signed in',
    again: 'Sign in again',
    failed: 'The sign-in was cancelled or has expired.',
    unverified:
      'Your account must be verified before it can buy tickets. Verify it with your account provider.',
    unavailable: 'Signing in is not possible at the moment. Please try again in a minute.',
  },
  zh: {
    title: '尚未登录',
    again: '重新登录',
    failed: '登录已取消或已过期。',
    unverified: '账号通过验证后才能购票，请先在账号服务商处完成验证。',
    unavailable: '暂时无法登录，请稍后再试。',
  },
};
const STATUS = { failed: 400, unverified: 403, unavailable: 503 } as const;

/** Derives a buyer's name from an account, so that neither the subject nor an e-mail address enters the Raft log. */
export function buyerNameOf(nameKey: string, issuer: string, subject: string): string {
  const digest = createHmac('sha256', nameKey).update(JSON.stringify([issuer, subject]));
  return `w_${digest.digest('hex').slice(0, 32)}`;
}

export class OidcSignIn {
  readonly #attempt: SignedCookie<Attempt>;
  /** Set by a sign-out, so that the provider's own session does not sign the next user of the browser in without asking. */
  readonly #signedOut: SignedCookie<true>;
  #discovered: Promise<oidc.Configuration> | undefined;

  constructor(
    private readonly gateway: Gateway,
    private readonly session: SignedCookie<Buyer>,
    keys: SessionKeys,
    private readonly settings: OidcSettings,
  ) {
    this.#attempt = new SignedCookie('railkv-sign-in', keys, gateway);
    this.#signedOut = new SignedCookie('railkv-signed-out', keys, gateway);
  }

  /** Returns the routes under /auth. */
  app(): Hono {
    return new Hono()
      .get('/auth/sign-in', (context) => this.#begin(context))
      .get('/auth/callback', (context) => this.#finish(context))
      .post('/auth/sign-out', async (context) => {
        this.session.clear(context);
        await this.#signedOut.set(context, true, 30 * 24 * 3_600_000);
        return context.redirect(`${this.gateway.basePath}/`, 303);
      });
  }

  get #callbackUrl(): string {
    return `${this.gateway.publicUrl}/auth/callback`;
  }

  /** Discovers the provider at the first sign-in, so that the gateway starts and serves searches while the provider is down. */
  #provider(): Promise<oidc.Configuration> {
    const { issuer, clientId, clientSecret } = this.settings;
    const authentication = clientSecret === undefined ? oidc.None() : oidc.ClientSecretBasic(clientSecret);
    // The cluster file accepts an http issuer only on loopback.
    const execute = issuer.startsWith('http:') ? [oidc.allowInsecureRequests] : [];
    this.#discovered ??= oidc
      .discovery(new URL(issuer), clientId, undefined, authentication, {
        execute,
        timeout: PROVIDER_TIMEOUT_S,
      })
      .catch((error: unknown) => {
        this.#discovered = undefined;
        throw error;
      });
    return this.#discovered;
  }

  async #begin(context: Context): Promise<Response> {
    const returnTo = safeReturnPath(context.req.query('returnTo'), this.gateway);
    const [state, nonce, verifier] = [oidc.randomState(), oidc.randomNonce(), oidc.randomPKCECodeVerifier()];
    try {
      const url = oidc.buildAuthorizationUrl(await this.#provider(), {
        redirect_uri: this.#callbackUrl,
        scope: [...new Set(['openid', ...this.settings.scopes])].join(' '),
        code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
        state,
        nonce,
        ...((await this.#signedOut.get(context)) && { prompt: 'login' }),
      });
      await this.#attempt.set(context, { state, nonce, verifier, returnTo }, ATTEMPT_MS);
      return context.redirect(url.href, 303);
    } catch (error) {
      return await this.#failed(context, error, returnTo);
    }
  }

  async #finish(context: Context): Promise<Response> {
    const attempt = await this.#attempt.get(context);
    // The cookie is not deleted here, because it may belong to a later sign-in in another tab.
    if (attempt === undefined || attempt.state !== context.req.query('state'))
      return await this.#refuse(context, 'failed', attempt?.returnTo ?? '/');
    this.#attempt.clear(context);
    const { returnTo } = attempt;
    try {
      const claims = await this.#claims(new URL(context.req.url).search, attempt);
      const missing = this.settings.require.filter((claim) => claims[claim] !== true);
      if (missing.length > 0) {
        this.gateway.log.info({ missing }, 'sign-in refused: a required claim is not true');
        return await this.#refuse(context, 'unverified', returnTo);
      }
      const name = buyerNameOf(this.settings.nameKey, claims.iss, claims.sub);
      const { email, email_verified: isVerified } = claims;
      const buyer = isVerified === true && typeof email === 'string' ? { name, email } : { name };
      await this.session.set(context, buyer, SESSION_MS);
      this.#signedOut.clear(context);
      return context.redirect(`${this.gateway.basePath}${returnTo}`, 303);
    } catch (error) {
      return await this.#failed(context, error, returnTo);
    }
  }

  /**
   * Exchanges the authorization code for the account's claims. Many providers leave claims out of the ID token, so missing claims are
   * read from the UserInfo endpoint.
   */
  async #claims(query: string, { state, nonce, verifier }: Attempt): Promise<oidc.IDToken> {
    const provider = await this.#provider();
    const tokens = await oidc.authorizationCodeGrant(provider, new URL(`${this.#callbackUrl}${query}`), {
      expectedState: state,
      expectedNonce: nonce,
      pkceCodeVerifier: verifier,
    });
    const claims = tokens.claims();
    if (claims === undefined) throw new Error('the provider returned no ID token');
    const { scopes, require } = this.settings;
    const wanted = scopes.includes('email') ? ['email', ...require] : require;
    if (wanted.every((claim) => claim in claims) || !provider.serverMetadata().userinfo_endpoint)
      return claims;
    const more = await oidc.fetchUserInfo(provider, tokens.access_token, claims.sub);
    // `email` and `email_verified` are taken from the same source, so that the verification of one address cannot apply to another.
    const { email, email_verified } = 'email' in claims ? claims : more;
    return { ...more, ...claims, email, email_verified };
  }

  #failed(context: Context, error: unknown, returnTo: string): Response | Promise<Response> {
    const isRefusal =
      error instanceof oidc.AuthorizationResponseError || error instanceof oidc.ResponseBodyError;
    const why = isRefusal ? error.error : describe(error);
    const isByVisitor = isRefusal && (why === 'access_denied' || why === 'invalid_grant');
    this.gateway.log[isByVisitor ? 'info' : 'warn']({ why, issuer: this.settings.issuer }, 'sign-in failed');
    return this.#refuse(context, isByVisitor ? 'failed' : 'unavailable', returnTo);
  }

  #refuse(context: Context, cause: keyof typeof STATUS, returnTo: string): Response | Promise<Response> {
    const isChinese = /^\/?zh\b/.test(
      returnTo === '/' ? (context.req.header('accept-language') ?? '') : returnTo,
    );
    const language = isChinese ? 'zh' : 'en';
    const texts = TEXTS[language];
    const content = html`<p>${texts[cause]}</p>
<a class="button" href="${signInUrlOf(this.gateway, returnTo)}">${texts.again}</a>`;
    return context.html(signInPage(this.gateway.basePath, language, texts.title, content), STATUS[cause]);
  }
}
