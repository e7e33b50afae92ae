/** Carries the page that a visitor wanted through a sign-in, without letting a crafted link lead to another site. */
import type { Gateway } from '../gateway.js';

type Site = Pick<Gateway, 'publicUrl' | 'basePath'>;

/** The path is kept in a cookie, and browsers drop cookies of more than 4 KiB. */
const LENGTH_MAX = 2_000;

/**
 * Returns `returnTo` in normal form if it is a path of this site, and otherwise `/`.
 * @param returnTo A path with its query, without the site's `basePath`.
 */
export function safeReturnPath(returnTo: unknown, { publicUrl, basePath }: Site): string {
  if (typeof returnTo !== 'string' || !returnTo.startsWith('/')) return '/';
  // Parsing resolves dot segments, backslashes and tabs as a browser does, so the checks see the path that it would request.
  const { href, pathname, search } = new URL(`${publicUrl}${returnTo}`);
  const isHere = href.startsWith(new URL(`${publicUrl}/`).href) && !pathname.startsWith('//');
  const path = `${pathname}${search}`.slice(basePath.length);
  return isHere && path.length <= LENGTH_MAX ? path : '/';
}

export const signInUrlOf = ({ basePath }: Site, returnTo: string): string =>
  `${basePath}/auth/sign-in?${new URLSearchParams({ returnTo })}`;
