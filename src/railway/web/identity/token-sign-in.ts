/**
 * Signs a visitor in with a pasted token of `railkv cert token`. The console of a secure cluster uses it, and so does a shop without
 * an identity provider. The browser gets a session cookie and does not store the token, because a stolen token would also be valid at
 * the nodes.
 */
import type { Context } from 'hono';
import { html } from 'hono/html';
import type { TokenTrace } from '../../../edge/grpc/secure-identity.js';
import type { TokenClaims } from '../../../edge/identity/token.js';
import { RailkvError } from '../../../proto/errors.js';
import type { CallerRole } from '../../../proto/principal.js';
import type { Buyer, Gateway } from '../gateway.js';
import { type RoutedApp, routedApp } from '../http/routes.js';
import { safeReturnPath } from './return-path.js';
import { linkedToken } from './sign-in-link.js';
import { signInPage } from './sign-in-page.js';
import { clearVisitorCookies, SESSION_MS, type SignedCookie } from './signed-cookie.js';

/** Returns the claims of a valid token. @throws RailkvError UNAUTHENTICATED or TOKEN_EXPIRED */
export type VerifyToken = (token: string) => TokenClaims & TokenTrace;

export interface TokenChecks {
  readonly verifyToken: VerifyToken;
  /** Whether a token that was once valid has been revoked since. */
  readonly isRevoked: (trace: TokenTrace) => boolean;
}

/** The session keeps a trace of its token, so that it ends when the token is revoked. */
export type TokenSession = Buyer & Omit<TokenTrace, 'caller'>;

/** @throws RailkvError UNAUTHENTICATED, TOKEN_EXPIRED, or PERMISSION_DENIED if the token has none of the roles. */
export function claimsOf(
  token: string,
  verify: VerifyToken,
  roles: readonly CallerRole[],
): ReturnType<VerifyToken> {
  const claims = verify(token);
  if (roles.includes(claims.role)) return claims;
  throw new RailkvError(
    'PERMISSION_DENIED',
    `the token has the role ${claims.role}: use a token with the role ${roles.join(' or ')}`,
    { metadata: { role: claims.role, roles: roles.join(',') } },
  );
}

/** Returns the token of the Authorization header, whose scheme is case-insensitive. */
export const bearerToken = ({ req }: Context): string | undefined =>
  /^Bearer +(\S+)$/i.exec(req.header('authorization') ?? '')?.[1];

export class TokenSignIn {
  /** @param roles The roles that may sign in. The form suggests the first. */
  constructor(
    private readonly gateway: Gateway,
    private readonly session: SignedCookie<TokenSession>,
    private readonly checks: TokenChecks,
    private readonly roles: readonly CallerRole[],
  ) {}

  /** Returns the visitor who has signed in, unless the token has been revoked since. */
  async visitorOf(context: Context): Promise<Buyer | undefined> {
    const session = await this.session.get(context);
    if (session === undefined || this.checks.isRevoked({ ...session, caller: session.name }))
      return undefined;
    return { name: session.name };
  }

  /** Returns the routes under /auth. */
  app(): RoutedApp {
    const signOut = async (context: Context): Promise<Response> => {
      await this.session.end(context);
      clearVisitorCookies(context);
      return context.redirect(`${this.gateway.basePath}/`, 303);
    };
    const opened = (context: Context): Response | Promise<Response> => {
      const [token, returnTo] = [linkedToken(context, this.gateway), context.req.query('returnTo')];
      return token === undefined ? this.form(context, 200, returnTo) : this.#signIn(context, token, returnTo);
    };
    const posted = async (context: Context): Promise<Response> => {
      const form = new URLSearchParams(await context.req.text());
      return await this.#signIn(context, form.get('token') ?? '', form.get('returnTo'));
    };
    return routedApp([
      ['GET', '/auth/sign-in', 'read', opened],
      ['POST', '/auth/sign-in', 'sale', posted],
      ['POST', '/auth/sign-out', 'sale', signOut],
    ]);
  }

  form(context: Context, status: 200 | 401, returnTo: unknown, fault?: string): Response | Promise<Response> {
    const { basePath } = this.gateway;
    const content = html`<p>This cluster requires a token. Its operator creates one with
<code>railkv cert token NAME --role ${this.roles[0]}</code></p>
${fault && html`<p role="alert">The sign-in failed, because ${fault}.</p>`}
<form method="post" action="${basePath}/auth/sign-in">
<input type="hidden" name="returnTo" value="${safeReturnPath(returnTo, this.gateway)}">
<label for="token">Token</label>
<input id="token" name="token" type="password" autocomplete="off" required>
<button>Sign in</button>
</form>`;
    if (status === 401) context.header('www-authenticate', 'Bearer');
    return context.html(signInPage(this.gateway, 'en', 'Sign in', content), status);
  }

  async #signIn(context: Context, token: string, wanted: unknown): Promise<Response> {
    const { basePath, clock, log } = this.gateway;
    const returnTo = safeReturnPath(wanted, this.gateway);
    try {
      const { caller, role, expiresMs, issuedMs, keyId } = claimsOf(
        token.trim(),
        this.checks.verifyToken,
        this.roles,
      );
      await this.session.set(
        context,
        { name: caller, issuedMs, keyId },
        Math.min(SESSION_MS, expiresMs - clock.wallMs()),
      );
      log.info({ caller, role }, 'signed in with a token');
      return context.redirect(`${basePath}${returnTo}`, 303);
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      return await this.form(context, 401, returnTo, error.message);
    }
  }
}
