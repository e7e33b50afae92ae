/**
 * A cookie whose value the gateway signs, so that any gateway with the same keys can trust it without storing anything. The
 * visitor can read the value, but cannot change it or extend its life.
 */
import type { Context } from 'hono';
import { deleteCookie, getCookie, getSignedCookie, setSignedCookie } from 'hono/cookie';
import type { Gateway } from '../gateway.js';
import { EndedSessions, newSessionId } from './ended-sessions.js';

/** The first key signs, and every key verifies. A key is rotated by adding the new one before removing the old one. */
export type SessionKeys = readonly [string, ...string[]];

export const SESSION_MS = 12 * 3_600_000;

export class SignedCookie<Value> {
  readonly #name: string;
  readonly #ended = new EndedSessions();
  readonly #attributes: { path: '/'; httpOnly: true; sameSite: 'Lax'; secure: boolean };

  constructor(
    name: string,
    private readonly keys: SessionKeys,
    private readonly gateway: Pick<Gateway, 'clock' | 'publicUrl'>,
  ) {
    // The prefix `__Host-` stops other hosts of the domain from setting the cookie. It requires HTTPS, which every public URL has
    // unless it is on loopback.
    const secure = gateway.publicUrl.startsWith('https:');
    this.#name = secure ? `__Host-${name}` : name;
    this.#attributes = { path: '/', httpOnly: true, sameSite: 'Lax', secure };
  }

  async set(context: Context, value: Value, lifeMs: number): Promise<void> {
    // The name is signed too, so that a buyer's session cannot be presented as a session of the console.
    const signed = JSON.stringify([this.#name, this.gateway.clock.wallMs() + lifeMs, value, newSessionId()]);
    await setSignedCookie(context, this.#name, Buffer.from(signed).toString('base64url'), this.keys[0], {
      ...this.#attributes,
      maxAge: Math.ceil(lifeMs / 1_000),
    });
  }

  /** Returns undefined if the cookie is missing, altered, expired or ended. */
  async get(context: Context): Promise<Value | undefined> {
    return (await this.#read(context))?.value;
  }

  /** Deletes the cookie, and makes this gateway refuse every copy of it. */
  async end(context: Context): Promise<void> {
    const session = await this.#read(context);
    if (session !== undefined) this.#ended.add(session.id);
    this.clear(context);
  }

  async #read(context: Context): Promise<{ id: string; value: Value } | undefined> {
    for (const key of this.keys) {
      const text = await getSignedCookie(context, key, this.#name);
      if (!text) continue;
      const signed = Buffer.from(text, 'base64url').toString();
      // A cookie of release 0.10 has no id.
      const [name, untilMs, value, id = text] = JSON.parse(signed) as [string, number, Value, string?];
      const isValid = name === this.#name && untilMs > this.gateway.clock.wallMs() && !this.#ended.has(id);
      return isValid ? { id, value } : undefined;
    }
    return undefined;
  }

  clear(context: Context): void {
    deleteCookie(context, this.#name, this.#attributes);
  }
}

/** The shop's cookies with a visitor's typed input and with the passes of waiting rooms. */
const VISITOR_COOKIE = /^(__Host-)?railkv-(draft|pass-)[\w.-]{0,64}$/;
/** A sign-out deletes at most this many of them, because each deletion is a header of its response. */
const DELETIONS_MAX = 16;

/** Deletes the cookies that the next user of the browser must not inherit after a sign-out. The typed input comes first. */
export function clearVisitorCookies(context: Context): void {
  const names = Object.keys(getCookie(context)).filter((name) => VISITOR_COOKIE.test(name));
  for (const name of names.sort().slice(0, DELETIONS_MAX))
    deleteCookie(context, name, { path: '/', secure: name.startsWith('__Host-') });
}
