/**
 * Chooses how the shop and the API authenticate buyers. Programs send a token on a secure cluster and a name on an insecure one.
 * Visitors sign in at the identity provider if there is one, with a token if the cluster is secure, and otherwise not at all.
 */
import type { Context } from 'hono';
import { actingFor, ownBuyerId, soldByOf } from '../../../edge/identity/acting-for.js';
import { RailkvError } from '../../../proto/errors.js';
import { RESELLERS } from '../../../proto/roles.js';
import type { Buyer, Gateway, Identity } from '../gateway.js';
import { isSafeMethod } from '../http/request-guard.js';
import type { RoutedApp } from '../http/routes.js';
import { ChangeLimits, type ChangeRates } from './change-limits.js';
import type { OidcSettings } from './identity-provider.js';
import { BUYER_HEADER, localIdentity } from './local-identity.js';
import type { NamingGuard } from './naming-guard.js';
import { type CountSignIn, OidcSignIn } from './oidc-sign-in.js';
import { signInUrlOf } from './return-path.js';
import { type SessionKeys, SignedCookie } from './signed-cookie.js';
import { bearerToken, claimsOf, type TokenChecks, TokenSignIn, type VerifyToken } from './token-sign-in.js';

export interface IdentitySettings {
  /** Absent on an insecure cluster. */
  readonly verifyToken: VerifyToken | undefined;
  readonly isRevoked: TokenChecks['isRevoked'];
  /** The buyer of requests that name none, on an insecure cluster. */
  readonly defaultBuyer: string;
  readonly oidc: OidcSettings | undefined;
  readonly naming?: Pick<NamingGuard, 'check'> | undefined;
  readonly sessionKeys: SessionKeys;
  readonly limits: ChangeRates;
}

export interface ShopIdentity {
  readonly identity: Identity;
  /** The routes under /auth, if visitors sign in. */
  readonly auth?: RoutedApp;
}

export function shopIdentity(
  gateway: Gateway,
  settings: IdentitySettings,
  countSignIn: CountSignIn,
): ShopIdentity {
  const { verifyToken, isRevoked, oidc, sessionKeys } = settings;
  const limits = new ChangeLimits(settings.limits, gateway.clock);
  const local = localIdentity(settings.defaultBuyer, limits);
  const session = new SignedCookie<Buyer>('railkv-session', sessionKeys, gateway);
  const signIn = oidc
    ? new OidcSignIn(gateway, session, sessionKeys, oidc, countSignIn, settings.naming)
    : verifyToken && new TokenSignIn(gateway, session, { verifyToken, isRevoked }, ['buyer']);
  if (signIn === undefined) return { identity: local };
  return {
    auth: signIn.app(),
    identity: {
      async buyerOfHeaders(context) {
        if (verifyToken === undefined) return await local.buyerOfHeaders(context);
        const { method, path } = context.req;
        const buyer = limits.admit(method, buyerOfToken(context, verifyToken));
        // The order service sees only the gateway as its caller, so only this log line has the seller of every request.
        if (buyer.seller !== undefined && !isSafeMethod(method))
          gateway.log
            .child({}, { level: 'info' })
            .info({ seller: buyer.seller, buyer: buyer.name, method, path }, 'a seller requested a change');
        return buyer;
      },
      async buyerOfSession(context, countedAs) {
        const buyer = await (signIn instanceof TokenSignIn
          ? signIn.visitorOf(context)
          : session.get(context));
        return (
          buyer && limits.admit(countedAs ?? context.req.method, { ...buyer, name: ownBuyerId(buyer.name) })
        );
      },
      signInUrl: (returnTo) => signInUrlOf(gateway, returnTo),
      signOutUrl: `${gateway.basePath}/auth/sign-out`,
    },
  };
}

function buyerOfToken(context: Context, verify: VerifyToken): Buyer {
  const token = bearerToken(context);
  if (token === undefined)
    throw new RailkvError(
      'UNAUTHENTICATED',
      'this request needs the header "Authorization: Bearer TOKEN", with a token of railkv cert token',
    );
  const { caller: id, role } = claimsOf(token, verify, ['buyer', ...RESELLERS]);
  const name = actingFor({ id, role }, context.req.header(BUYER_HEADER)).caller;
  const soldBy = soldByOf({ id, role }, name, '');
  return role === 'buyer' ? { name, soldBy } : { name, seller: id, soldBy };
}
