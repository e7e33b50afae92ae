/**
 * A cookie that only gateways with the same session keys can read or change. Its value is JSON that is compressed, and then encrypted
 * with AES-256-GCM under a key that is derived from the session key and the cookie's name.
 */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Context } from 'hono';
import { deleteCookie, getCookie, setCookie } from 'hono/cookie';
import type { SessionKeys } from './signed-cookie.js';

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** With its name and attributes, the cookie then takes at most 1,500 of the 4,096 bytes that nginx allows for a response's headers. */
const VALUE_LENGTH_MAX = 1_400;

export class EncryptedCookie<Value> {
  readonly #name: string;
  readonly #keys: readonly Buffer[];
  readonly #attributes: { path: '/'; httpOnly: true; sameSite: 'Lax'; secure: boolean };

  /** @param format The version of the value's shape. A cookie of another version counts as missing. */
  constructor(name: string, format: number, keys: SessionKeys, publicUrl: string) {
    const secure = publicUrl.startsWith('https:');
    this.#name = secure ? `__Host-${name}` : name;
    this.#keys = keys.map((key) => Buffer.from(hkdfSync('sha256', key, '', `${name} ${format}`, 32)));
    this.#attributes = { path: '/', httpOnly: true, sameSite: 'Lax', secure };
  }

  /** @returns False, without setting the cookie, if the value is too large. */
  set(context: Context, value: Value, lifeMs: number): boolean {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(CIPHER, this.#keys[0]!, nonce);
    const encrypted = [cipher.update(deflateRawSync(JSON.stringify(value))), cipher.final()];
    const text = Buffer.concat([nonce, ...encrypted, cipher.getAuthTag()]).toString('base64url');
    if (text.length > VALUE_LENGTH_MAX) return false;
    setCookie(context, this.#name, text, { ...this.#attributes, maxAge: Math.ceil(lifeMs / 1_000) });
    return true;
  }

  /** Returns undefined if the cookie is missing or altered. The caller checks expiry, because a browser need not obey `Max-Age`. */
  get(context: Context): Value | undefined {
    const bytes = Buffer.from(getCookie(context, this.#name) ?? '', 'base64url');
    if (bytes.length <= NONCE_BYTES + TAG_BYTES) return undefined;
    for (const key of this.#keys) {
      const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES));
      decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      const compressed = decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES));
      try {
        decipher.final();
      } catch {
        continue; // The cookie was encrypted with another key, or altered.
      }
      return JSON.parse(inflateRawSync(compressed).toString()) as Value;
    }
    return undefined;
  }

  clear(context: Context): void {
    deleteCookie(context, this.#name, this.#attributes);
  }
}
