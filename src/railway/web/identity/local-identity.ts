/**
 * The identity of visitors to an insecure cluster, which listens only on loopback. There is no sign-in: a request names its buyer in
 * a header, or else acts as the CLI's default caller, so that `railkv orders` lists the orders placed in the browser.
 */
import type { Context } from 'hono';
import { RailkvError } from '../../../proto/errors.js';
import { CALLER_SHAPE } from '../../../proto/principal.js';
import { CALLER_METADATA } from '../../../proto/services.js';
import type { Buyer, Identity } from '../gateway.js';
import type { ChangeLimits } from './change-limits.js';

/** The header in which a seller names the buyer that it acts for. */
export const BUYER_HEADER = 'railkv-buyer';

export function localIdentity(defaultBuyer: string, limits: ChangeLimits): Identity {
  const buyerOf = async ({ req }: Context, countedAs?: 'POST'): Promise<Buyer> => {
    const name = req.header(BUYER_HEADER) ?? req.header(CALLER_METADATA) ?? defaultBuyer;
    if (!CALLER_SHAPE.test(name))
      throw new RailkvError(
        'UNAUTHENTICATED',
        `the buyer's name is invalid: send 1 to 64 printable ASCII characters without spaces in the header ${CALLER_METADATA}`,
      );
    return limits.admit(countedAs ?? req.method, { name });
  };
  return { buyerOfHeaders: buyerOf, buyerOfSession: buyerOf, signInUrl: () => undefined };
}
