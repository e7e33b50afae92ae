/** Carries the page that a visitor wanted through a sign-in, without letting a crafted link lead to another site. */
import type { Gateway } from '../gateway.js';

type Site = Pick<Gateway, 'publicUrl' | 'basePath'>;

/** The path is kept in a cookie and sent in a redirect, and the headers of both responses must fit a proxy's buffer. */
const LENGTH_MAX = 512;

/**
 * Returns `returnTo` in normal form if it is a path of this site, and otherwise `/`. A path that is too long loses its query.
 * @param returnTo A path with its query, without the site's `basePath`.
 */
export function safeReturnPath(returnTo: unknown, { publicUrl, basePath }: Site): string {
  if (typeof returnTo !== 'string' || !returnTo.startsWith('/')) return '/';
  // Parsing resolves dot segments, backslashes and tabs as a browser does, so the checks see the path that it would request.
  const { href, pathname, search } = new URL(`${publicUrl}${returnTo}`);
  const isHere = href.startsWith(new URL(`${publicUrl}/`).href) && !pathname.startsWith('//');
  if (!isHere) return '/';
  const path = pathname.slice(basePath.length);
  // A backslash is the only character of a normalised query that JSON would enlarge in the cookie.
  return [`${path}${search.replaceAll('\\', '%5C')}`, path].find(({ length }) => length <= LENGTH_MAX) ?? '/';
}

export const signInUrlOf = ({ basePath }: Site, returnTo: string): string =>
  `${basePath}/auth/sign-in?${new URLSearchParams({ returnTo })}`;
