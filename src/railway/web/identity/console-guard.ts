/**
 * Restricts the console of a secure cluster to the roles that may run `railkv status`. A browser signs in with a token once, and a
 * script sends the token with each request.
 */
import { type Context, Hono } from 'hono';
import { RailkvError } from '../../../proto/errors.js';
import { ADMIN } from '../../../proto/services.js';
import type { Gateway } from '../gateway.js';
import type { RoutedApp } from '../http/routes.js';
import { type SessionKeys, SignedCookie } from './signed-cookie.js';
import { bearerToken, claimsOf, type TokenChecks, type TokenSession, TokenSignIn } from './token-sign-in.js';

/** The roles that may read the status of a node. `reader` comes first, because the sign-in form suggests the first role. */
const ROLES = [...new Set(['reader' as const, ...ADMIN.nodeStatus.roles])];

export interface GuardedConsole {
  /** The routes under /auth. */
  readonly auth: RoutedApp;
  /** The console, which answers 401 with the sign-in form until the visitor has signed in. */
  readonly pages: Pick<RoutedApp, 'fetch' | 'routeOf'>;
}

export function guardConsole(
  pages: RoutedApp,
  gateway: Gateway,
  checks: TokenChecks,
  keys: SessionKeys,
): GuardedConsole {
  const session = new SignedCookie<TokenSession>('railkv-console', keys, gateway);
  const signIn = new TokenSignIn(gateway, session, checks, ROLES);
  const refuse = (context: Context, fault?: string) => {
    const { pathname, search } = new URL(context.req.url);
    return signIn.form(context, 401, context.req.method === 'GET' ? `${pathname}${search}` : '/', fault);
  };
  const guard = new Hono().all('*', async (context) => {
    const token = bearerToken(context);
    try {
      if (token !== undefined) claimsOf(token, checks.verifyToken, ROLES);
      else if ((await signIn.visitorOf(context)) === undefined) return await refuse(context);
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      return await refuse(context, error.message);
    }
    return await pages.fetch(context.req.raw, context.env);
  });
  return { auth: signIn.app(), pages: { fetch: guard.fetch, routeOf: pages.routeOf } };
}
