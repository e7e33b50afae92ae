/**
 * The gateway's client of an OpenID Connect provider. It runs the authorization code flow with PKCE, and reduces the provider's claims
 * to an `Account`. Providers differ in how they take the client secret, where they put a claim and which type it has, and
 * testing/provider-profiles.ts lists the differences that are handled here.
 */
import * as oidc from 'openid-client';
import type { Gateway } from '../gateway.js';
import { failureOf } from './sign-in-failure.js';

export interface OidcSettings {
  readonly issuer: string;
  readonly clientId: string;
  /** Absent for a public client. */
  readonly clientSecret: string | undefined;
  /** How the secret is sent. By default it is sent with Basic authentication, unless the provider lists only other methods. */
  readonly clientAuth?: 'client_secret_basic' | 'client_secret_post' | undefined;
  /** The scopes besides `openid` and those that release the configured claims. */
  readonly scopes: readonly string[];
  /** The claims that must be `true`, such as `phone_number_verified`. */
  readonly require: readonly string[];
  /** The claim of the ID token that identifies an account. The default is `sub`. */
  readonly subjectClaim?: string | undefined;
  /** The claim that is `true` if the provider has verified `email`. The default is `email_verified`. */
  readonly emailVerifiedClaim?: string | undefined;
  /** The `prompt` that makes the provider ask for the account again. The default is `login`, or `select_account` for Google. */
  readonly prompt?: 'login' | 'select_account' | undefined;
  /** How far the provider's clock may differ from the gateway's, in milliseconds. */
  readonly clockTolerance?: number | undefined;
  /** The length of the longest ID token that is kept for the sign-out. */
  readonly idTokenBytes?: number | undefined;
  readonly nameKey: string;
}

/** The random values that bind a callback to the browser that began the sign-in. */
export interface FlowSecrets {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

export interface Account {
  readonly issuer: string;
  readonly subject: string;
  /** Absent unless the provider has verified it. */
  readonly email: string | undefined;
  /** The required claims that are not `true`. */
  readonly unmet: readonly string[];
  /** How long ago the provider last checked the visitor's credentials, if it returned `auth_time`. */
  readonly authenticationAgeMs: number | undefined;
  readonly idToken: string;
}

type Claims = Readonly<Record<string, unknown>>;

const TIMEOUT_S = 10;
const CLOCK_TOLERANCE_MS = 60_000;
/** The age at which the provider's metadata is read again, because its endpoints can move. */
const METADATA_MS = 5 * 60_000;
const GOOGLE = 'https://accounts.google.com';
/** RFC 5321 allows no longer address. */
const EMAIL_BYTES_MAX = 254;

/** The scope without which a provider withholds a claim (OpenID Connect Core, section 5.4). `oid` is a claim of Entra ID. */
const SCOPE_OF_CLAIM: ReadonlyMap<string, string> = new Map([
  ['email_verified', 'email'],
  ['phone_number_verified', 'phone'],
  ['oid', 'profile'],
]);

/** Cognito's UserInfo endpoint returns flags as strings. */
const isTrue = (claim: unknown): boolean => claim === true || claim === 'true';

export const newFlowSecrets = (): FlowSecrets => ({
  state: oidc.randomState(),
  nonce: oidc.randomNonce(),
  verifier: oidc.randomPKCECodeVerifier(),
});

export class IdentityProvider {
  readonly #callbackUrl: string;
  readonly #scopes: ReadonlySet<string>;
  readonly #subjectClaim: string;
  readonly #verifiedClaim: string;
  #discovered: Promise<oidc.Configuration> | undefined;
  #askedMs = 0;

  constructor(
    private readonly gateway: Pick<Gateway, 'publicUrl' | 'log' | 'clock'>,
    private readonly settings: OidcSettings,
  ) {
    this.#callbackUrl = `${gateway.publicUrl}/auth/callback`;
    this.#subjectClaim = settings.subjectClaim ?? 'sub';
    this.#verifiedClaim = settings.emailVerifiedClaim ?? 'email_verified';
    const implied = [...settings.require, this.#subjectClaim].flatMap(
      (claim) => SCOPE_OF_CLAIM.get(claim) ?? [],
    );
    this.#scopes = new Set(['openid', ...settings.scopes, ...implied]);
  }

  /** @param asksAgain Makes the provider ask for the account, although it may have a session of its own. */
  async authorizationUrl({ state, nonce, verifier }: FlowSecrets, asksAgain: boolean): Promise<string> {
    const { issuer, prompt = issuer.startsWith(GOOGLE) ? 'select_account' : 'login' } = this.settings;
    return oidc.buildAuthorizationUrl(await this.#configuration(), {
      redirect_uri: this.#callbackUrl,
      scope: [...this.#scopes].join(' '),
      code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
      state,
      nonce,
      // Only `max_age` obliges the provider to return `auth_time`, which shows whether it has asked.
      ...(asksAgain && { prompt, max_age: '0' }),
    }).href;
  }

  /** Exchanges the authorization code in the callback's query for the account. */
  async account(query: string, { state, nonce, verifier }: FlowSecrets): Promise<Account> {
    const tokens = await oidc.authorizationCodeGrant(
      await this.#configuration(),
      new URL(`${this.#callbackUrl}${query}`),
      {
        expectedState: state,
        expectedNonce: nonce,
        pkceCodeVerifier: verifier,
      },
    );
    const token = tokens.claims();
    if (token === undefined || tokens.id_token === undefined)
      throw new Error('the provider returned no ID token');
    const subject = token[this.#subjectClaim];
    if (typeof subject !== 'string' || subject === '')
      throw new Error(`the ID token lacks the claim ${this.#subjectClaim}: check web.oidc.subjectClaim`);
    const claims = await this.#withUserInfo(token, tokens.access_token);
    const absent = this.settings.require.filter((claim) => claims[claim] === undefined);
    if (absent.length > 0)
      this.gateway.log.warn(
        { absent },
        'the identity provider did not return a required claim: check web.oidc.require and web.oidc.scopes',
      );
    const { email } = claims;
    const isUsable = typeof email === 'string' && Buffer.byteLength(email) <= EMAIL_BYTES_MAX;
    return {
      issuer: token.iss,
      subject,
      email: isUsable && isTrue(claims[this.#verifiedClaim]) ? email : undefined,
      unmet: this.settings.require.filter((claim) => !isTrue(claims[claim])),
      // Both times come from the provider's clock, so the age does not depend on the gateway's.
      authenticationAgeMs: token.auth_time === undefined ? undefined : 1_000 * (token.iat - token.auth_time),
      idToken: tokens.id_token,
    };
  }

  /**
   * Returns the address that ends the provider's own session (RP-Initiated Logout), or undefined if the provider has none or is down.
   * It has no `post_logout_redirect_uri`, because providers refuse one that is not registered. Cognito needs `logout_uri` in its
   * place, which other providers ignore. Okta needs `id_token_hint`.
   */
  async signOutUrl(idToken: string | undefined): Promise<string | undefined> {
    const configuration = await this.#configuration().catch(() => undefined);
    if (configuration?.serverMetadata().end_session_endpoint === undefined) return undefined;
    const parameters = {
      logout_uri: `${this.gateway.publicUrl}/`,
      ...(idToken && { id_token_hint: idToken }),
    };
    return oidc.buildEndSessionUrl(configuration, parameters).href;
  }

  /** Adds the claims that the ID token lacks. If UserInfo is down, the sign-in fails only if a required claim is among them. */
  async #withUserInfo(token: oidc.IDToken, accessToken: string): Promise<Claims> {
    const configuration = await this.#configuration();
    const flags = [...new Set(['email_verified', this.#verifiedClaim])];
    const hasAll = (claims: readonly string[]): boolean => claims.every((claim) => claim in token);
    const hasRequired = hasAll(this.settings.require);
    const hasEmail = !this.#scopes.has('email') || hasAll(['email', this.#verifiedClaim]);
    if ((hasRequired && hasEmail) || !configuration.serverMetadata().userinfo_endpoint) return token;
    try {
      const info = await oidc.fetchUserInfo(configuration, accessToken, token.sub);
      // A flag counts only for the address that its own source names, so that the verification of one address cannot apply to another.
      const email = token['email'] ?? info.email;
      const sources: readonly Claims[] = [token, info].filter((source) => source['email'] === email);
      const verified = flags.map((flag) => [flag, sources.find((source) => flag in source)?.[flag]]);
      return { ...info, ...token, ...Object.fromEntries(verified) };
    } catch (error) {
      if (!hasRequired) throw error;
      this.gateway.log.warn(
        { why: (await failureOf(error)).why },
        'UserInfo request failed, signing in without an e-mail address',
      );
      return token;
    }
  }

  /**
   * Discovers the provider at the first sign-in, so that the gateway starts and serves searches while the provider is down. Old
   * metadata is read again in the background, and stays in use if that fails.
   */
  #configuration(): Promise<oidc.Configuration> {
    const { clock, log } = this.gateway;
    const nowMs = clock.monotonicMs();
    if (this.#discovered === undefined) {
      this.#askedMs = nowMs;
      this.#discovered = this.#discover().catch((error: unknown) => {
        this.#discovered = undefined;
        throw error;
      });
    } else if (nowMs - this.#askedMs >= METADATA_MS) {
      this.#askedMs = nowMs;
      void this.#discover().then(
        (configuration) => {
          this.#discovered = Promise.resolve(configuration);
        },
        async (error: unknown) => {
          const { why, next } = await failureOf(error);
          log.warn({ why, next }, "refresh of the identity provider's metadata failed, keeping the old one");
        },
      );
    }
    return this.#discovered;
  }

  #discover(): Promise<oidc.Configuration> {
    const { issuer, clientId, clockTolerance = CLOCK_TOLERANCE_MS } = this.settings;
    // The cluster file accepts an http issuer only on loopback.
    const execute = issuer.startsWith('http:') ? [oidc.allowInsecureRequests] : [];
    const client = { [oidc.clockTolerance]: clockTolerance / 1_000 };
    return oidc.discovery(new URL(issuer), clientId, client, clientAuthentication(this.settings), {
      execute,
      timeout: TIMEOUT_S,
    });
  }
}

/**
 * The library's `ClientSecretBasic` is not used, because it percent-encodes `-`, `_` and `.`. Every Google client id has such
 * characters, and Google does not decode them. A provider that does decode reads the same credentials either way.
 */
function clientAuthentication({ clientId, clientSecret, clientAuth }: OidcSettings): oidc.ClientAuth {
  if (clientSecret === undefined) return oidc.None();
  return (server, client, body, headers) => {
    const listsBasic = server.token_endpoint_auth_methods_supported?.includes('client_secret_basic') ?? true;
    if (clientAuth === undefined ? listsBasic : clientAuth === 'client_secret_basic')
      headers.set(
        'authorization',
        `Basic ${btoa([clientId, clientSecret].map(encodeURIComponent).join(':'))}`,
      );
    else oidc.ClientSecretPost(clientSecret)(server, client, body, headers);
  };
}
