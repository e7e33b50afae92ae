/**
 * The routes that sign a passenger in and out at an OpenID Connect provider. The state of a sign-in in progress is kept in a signed
 * cookie, so the gateway that finishes it need not be the one that began it.
 */
import { createHmac } from 'node:crypto';
import type { Context } from 'hono';
import { deleteCookie, getCookie, setCookie } from 'hono/cookie';
import { html } from 'hono/html';
import { describe } from '../../../env/describe.js';
import type { Buyer, Gateway } from '../gateway.js';
import { type RoutedApp, routedApp } from '../http/routes.js';
import {
  type Account,
  type FlowSecrets,
  IdentityProvider,
  newFlowSecrets,
  type OidcSettings,
} from './identity-provider.js';
import type { NamingGuard } from './naming-guard.js';
import { safeReturnPath, signInUrlOf } from './return-path.js';
import { failureOf } from './sign-in-failure.js';
import { signInPage } from './sign-in-page.js';
import { clearVisitorCookies, SESSION_MS, type SessionKeys, SignedCookie } from './signed-cookie.js';

/** `refused` means that the visitor cancelled or does not qualify, and `failed` that the provider or the settings are at fault. */
export const SIGN_IN_RESULTS = ['succeeded', 'refused', 'failed'] as const;
export type CountSignIn = (result: (typeof SIGN_IN_RESULTS)[number]) => void;

interface Attempt extends FlowSecrets {
  readonly returnTo: string;
  readonly beganMs: number;
}

const ATTEMPT_MS = 30 * 60_000;
/** Each tab that signs in has a cookie of its own. With more of them, a request's cookies could exceed the 8 KiB that nginx accepts. */
const ATTEMPTS_MAX = 3;
const ASK_AGAIN_MS = 30 * 24 * 3_600_000;
/** Allows for the rounding of the provider's times to seconds, and for different clocks of two gateways. */
const AGE_TOLERANCE_MS = 5_000;
/** By default a longer ID token is not kept for the sign-out, because the headers of the callback's response must fit a proxy's buffer. */
const ID_TOKEN_BYTES_MAX = 1_500;
const ID_TOKEN_COOKIE = 'railkv-id-token';
/** A sign-in waits this long for each call to the order service. */
const CONTACT_TIMEOUT_MS = 2_000;

const TEXTS = {
  en: {
    notSignedIn: 'You are not signed in',
    signedOutTitle: 'You are signed out',
    signedInTitle: 'You are already signed in',
    again: 'Sign in again',
    otherAccount: 'Use another account',
    signOutThere: 'Sign out of your account too',
    back: 'Back to the shop',
    signedIn: 'This browser is still signed in with the account that was used before.',
    failed: 'The sign-in was cancelled or has expired.',
    unverified:
      'Your account must be verified before it can buy tickets. Verify it with your account provider.',
    unavailable: 'Signing in is not possible at the moment. Please try again in a minute.',
    stale:
      'Your account provider did not ask who you are, because this browser is still signed in there. Sign out there first.',
    signedOut:
      'This browser may still be signed in at your account provider. On a shared computer, sign out there too.',
  },
  zh: {
    notSignedIn: '尚未登录',
    signedOutTitle: '您已退出',
    signedInTitle: '您已登录',
    again: '重新登录',
    otherAccount: '使用其他账号',
    signOutThere: '同时退出账号服务商',
    back: '返回购票',
    signedIn: '此浏览器仍以之前使用的账号登录。',
    failed: '登录已取消或已过期。',
    unverified: '账号通过验证后才能购票，请先在账号服务商处完成验证。',
    unavailable: '暂时无法登录，请稍后再试。',
    stale: '此浏览器在账号服务商处仍处于登录状态，因此未能核实您的身份。请先在账号服务商处退出。',
    signedOut: '此浏览器在账号服务商处可能仍处于登录状态。如使用公用电脑，请同时在账号服务商处退出。',
  },
};
const STATUS = {
  signedIn: 200,
  signedOut: 200,
  failed: 400,
  unverified: 403,
  stale: 403,
  unavailable: 503,
} as const;

/** Derives a buyer's name from an account, so that neither the subject nor an e-mail address enters the Raft log. */
export function buyerNameOf(nameKey: string, issuer: string, subject: string): string {
  const digest = createHmac('sha256', nameKey).update(JSON.stringify([issuer, subject]));
  return `w_${digest.digest('hex').slice(0, 32)}`;
}

export class OidcSignIn {
  readonly #provider: IdentityProvider;
  readonly #attempts: readonly SignedCookie<Attempt>[];
  /**
   * The time of the last sign-out or refusal. While it is set, the provider must ask for the account again, so that its own session
   * does not sign the next user of the browser in.
   */
  readonly #signedOut: SignedCookie<number>;
  /** The ID token is needed only for the sign-out, so browsers send it only to /auth. */
  readonly #idTokenAttributes: Parameters<typeof setCookie>[3];
  #hasWarnedOfLength = false;

  constructor(
    private readonly gateway: Gateway,
    private readonly session: SignedCookie<Buyer>,
    keys: SessionKeys,
    private readonly settings: OidcSettings,
    private readonly count: CountSignIn,
    private readonly naming: Pick<NamingGuard, 'check'> | undefined,
  ) {
    this.#provider = new IdentityProvider(gateway, settings);
    this.#attempts = Array.from(
      { length: ATTEMPTS_MAX },
      (_, at) => new SignedCookie(`railkv-sign-in-${at}`, keys, gateway),
    );
    this.#signedOut = new SignedCookie('railkv-signed-out', keys, gateway);
    const secure = gateway.publicUrl.startsWith('https:');
    this.#idTokenAttributes = { path: `${gateway.basePath}/auth`, httpOnly: true, sameSite: 'Lax', secure };
  }

  /** Returns the routes under /auth. */
  app(): RoutedApp {
    return routedApp([
      ['GET', '/auth/sign-in', 'read', (context) => this.#begin(context)],
      ['GET', '/auth/callback', 'read', (context) => this.#finish(context)],
      ['POST', '/auth/sign-out', 'sale', (context) => this.#signOut(context)],
    ]);
  }

  #attemptsOf(context: Context): Promise<{ cookie: SignedCookie<Attempt>; attempt: Attempt | undefined }[]> {
    return Promise.all(
      this.#attempts.map(async (cookie) => ({ cookie, attempt: await cookie.get(context) })),
    );
  }

  async #begin(context: Context): Promise<Response> {
    const returnTo = safeReturnPath(context.req.query('returnTo'), this.gateway);
    const attempt = { ...newFlowSecrets(), returnTo, beganMs: this.gateway.clock.wallMs() };
    try {
      await this.naming?.check();
      const url = await this.#provider.authorizationUrl(
        attempt,
        (await this.#signedOut.get(context)) !== undefined,
      );
      // The attempt takes a free cookie, or else that of the oldest attempt.
      const [oldest] = (await this.#attemptsOf(context)).sort(
        (a, b) => (a.attempt?.beganMs ?? 0) - (b.attempt?.beganMs ?? 0),
      );
      await oldest?.cookie.set(context, attempt, ATTEMPT_MS);
      return context.redirect(url, 303);
    } catch (error) {
      return await this.#failed(context, error, returnTo);
    }
  }

  async #finish(context: Context): Promise<Response> {
    const state = context.req.query('state');
    const own = (await this.#attemptsOf(context)).find(({ attempt }) => attempt && attempt.state === state);
    // The Back button repeats the callback of a sign-in that has succeeded.
    if (own?.attempt === undefined)
      return await this.#page(context, (await this.session.get(context)) ? 'signedIn' : 'failed', '/');
    own.cookie.clear(context);
    const { returnTo } = own.attempt;
    try {
      await this.naming?.check();
      const account = await this.#provider.account(new URL(context.req.url).search, own.attempt);
      const refusal = await this.#refusalOf(context, account);
      if (refusal !== undefined) {
        this.count('refused');
        return await this.#page(context, refusal, returnTo, await this.#provider.signOutUrl(account.idToken));
      }
      const { issuer, subject, email, idToken } = account;
      const buyer = { name: buyerNameOf(this.settings.nameKey, issuer, subject), ...(email && { email }) };
      await this.#followAddress(buyer);
      await this.session.set(context, buyer, SESSION_MS);
      this.#keepIdToken(context, idToken);
      this.#signedOut.clear(context);
      this.count('succeeded');
      return context.redirect(`${this.gateway.basePath}${returnTo}`, 303);
    } catch (error) {
      return await this.#failed(context, error, returnTo);
    }
  }

  #keepIdToken(context: Context, idToken: string): void {
    const { idTokenBytes = ID_TOKEN_BYTES_MAX } = this.settings;
    if (idToken.length <= idTokenBytes) {
      setCookie(context, ID_TOKEN_COOKIE, idToken, {
        ...this.#idTokenAttributes,
        maxAge: SESSION_MS / 1_000,
      });
      return;
    }
    deleteCookie(context, ID_TOKEN_COOKIE, this.#idTokenAttributes);
    if (this.#hasWarnedOfLength) return;
    this.#hasWarnedOfLength = true;
    this.gateway.log.warn(
      { bytes: idToken.length, limit: idTokenBytes },
      'ID token too long to keep, so the sign-out link has no id_token_hint: if the provider needs it, raise web.oidc.idTokenBytes',
    );
  }

  async #refusalOf(
    context: Context,
    { unmet, authenticationAgeMs }: Account,
  ): Promise<'unverified' | 'stale' | undefined> {
    const { clock, log } = this.gateway;
    const signedOutMs = await this.#signedOut.get(context);
    if (unmet.length > 0) {
      log.info({ missing: unmet }, 'sign-in refused: a required claim is not true');
      await this.#signedOut.set(context, clock.wallMs(), ASK_AGAIN_MS);
      return 'unverified';
    }
    // A token without `auth_time` is accepted, because Google and Entra ID omit that claim by default.
    if (signedOutMs === undefined || authenticationAgeMs === undefined) return undefined;
    if (authenticationAgeMs <= clock.wallMs() - signedOutMs + AGE_TOLERANCE_MS) return undefined;
    log.info(
      { authenticationAgeMs },
      'sign-in refused: the provider did not check the credentials after a sign-out',
    );
    return 'stale';
  }

  /**
   * Replaces the buyer's address for notifications with the account's verified one, because a former address may belong to another
   * person. A buyer who has no stored address wants no e-mail, and gets none.
   */
  async #followAddress({ name, email }: Buyer): Promise<void> {
    if (email === undefined) return;
    const { railkv, log } = this.gateway;
    const options = { buyer: name, timeoutMs: CONTACT_TIMEOUT_MS };
    try {
      const stored = (await railkv.orders.contact(options)).email;
      if (stored && stored !== email) await railkv.orders.updateContact({ email }, options);
    } catch (error) {
      log.warn(
        { buyer: name, error: describe(error) },
        'e-mail address update failed, keeping the stored one',
      );
    }
  }

  /** Responds with a page and not with a redirect to the provider, which the content security policy would block after a form. */
  async #signOut(context: Context): Promise<Response> {
    const returnTo = safeReturnPath(
      new URLSearchParams(await context.req.text()).get('returnTo'),
      this.gateway,
    );
    const providerUrl = await this.#provider.signOutUrl(getCookie(context, ID_TOKEN_COOKIE));
    await this.session.end(context);
    deleteCookie(context, ID_TOKEN_COOKIE, this.#idTokenAttributes);
    clearVisitorCookies(context);
    await this.#signedOut.set(context, this.gateway.clock.wallMs(), ASK_AGAIN_MS);
    return await this.#page(context, 'signedOut', returnTo, providerUrl);
  }

  async #failed(context: Context, error: unknown, returnTo: string): Promise<Response> {
    const { why, next, isByVisitor } = await failureOf(error);
    this.count(isByVisitor ? 'refused' : 'failed');
    this.gateway.log[isByVisitor ? 'info' : 'warn'](
      { why, next, issuer: this.settings.issuer },
      'sign-in failed',
    );
    return await this.#page(context, isByVisitor ? 'failed' : 'unavailable', returnTo);
  }

  /** @param providerUrl The address that ends the provider's own session. */
  #page(
    context: Context,
    cause: keyof typeof STATUS,
    returnTo: string,
    providerUrl?: string,
  ): Response | Promise<Response> {
    const isChinese = /^\/?zh\b/.test(
      returnTo === '/' ? (context.req.header('accept-language') ?? '') : returnTo,
    );
    const language = isChinese ? 'zh' : 'en';
    const texts = TEXTS[language];
    const again = [
      signInUrlOf(this.gateway, returnTo),
      cause === 'unverified' ? texts.otherAccount : texts.again,
    ];
    const signOut = [providerUrl, texts.signOutThere];
    const backLink = [`${this.gateway.basePath}/${language}/`, texts.back];
    const isNoFailure = cause === 'signedIn' || cause === 'signedOut';
    const links = isNoFailure
      ? [signOut, backLink, again]
      : cause === 'stale'
        ? [signOut, again, backLink]
        : [again, signOut, backLink];
    const buttons = links
      .filter(([href]) => href !== undefined)
      .map(([href, text], at) => html`<a class="button ${at > 0 && 'secondary'}" href="${href}">${text}</a>`);
    const title = isNoFailure ? texts[`${cause}Title`] : texts.notSignedIn;
    return context.html(
      signInPage(this.gateway, language, title, html`<p>${texts[cause]}</p>${buttons}`),
      STATUS[cause],
    );
  }
}
