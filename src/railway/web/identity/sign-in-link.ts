/** Reads the token of a sign-in link, with which a trial on the visitor's own machine opens a site without a form. */
import type { Context } from 'hono';
import { isLoopback } from '../../../edge/address.js';
import type { Gateway } from '../gateway.js';

/**
 * Returns the `token` of the query, but only if the site's URL is on loopback. Elsewhere it is ignored, because a URL ends up in the
 * logs of proxies, and because anyone with a token could otherwise sign a visitor in to the wrong account with a link.
 */
export function linkedToken({ req }: Context, { publicUrl }: Pick<Gateway, 'publicUrl'>): string | undefined {
  return isLoopback(new URL(publicUrl).hostname.replace(/^\[|\]$/g, '')) ? req.query('token') : undefined;
}
