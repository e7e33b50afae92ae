/**
 * The format of the request ids that the SDK generates. Such an id contains its expiry time, so a node can refuse it for ever without
 * keeping a record. It has 16 random characters, a dash and 7 characters of time. The time comes first, except in the id of an order.
 */

/** Crockford's base 32, which has no easily confused characters. */
export const ID_ALPHABET = '0123456789abcdefghjkmnpqrstvwxyz';
export const ID_RANDOM_CHARACTERS = 16;
const TIME_CHARACTERS = 7;

/** Seconds from the year 2021 to 2072. The range is narrow, so that an id of a caller, such as a hexadecimal one, hardly ever matches. */
const TIME = '(?:1[ghjkmnp-tv-z]|2[0-9a-hjkmnp-tv-z])[0-9a-hjkmnp-tv-z]{5}';
const RANDOM = `[0-9a-hjkmnp-tv-z]{${ID_RANDOM_CHARACTERS}}`;
const GENERATED = new RegExp(`^(?:${RANDOM}-${TIME}|${TIME}-${RANDOM})$`);

export const isGeneratedId = (id: string): boolean => GENERATED.test(id);

/** Whether a generated id is that of an order. */
export const isOrderId = (generatedId: string): boolean => generatedId[ID_RANDOM_CHARACTERS] === '-';

/** @param notAfterMs The expiry in milliseconds since the epoch. It is rounded up to a whole second. */
export function encodeExpiry(notAfterMs: number): string {
  let seconds = Math.ceil(notAfterMs / 1_000);
  let time = '';
  for (let at = 0; at < TIME_CHARACTERS; at += 1) {
    time = ID_ALPHABET.charAt(seconds % 32) + time;
    seconds = Math.floor(seconds / 32);
  }
  return time;
}

/** Returns the expiry of a generated id in milliseconds since the epoch, or undefined for any other id. */
export function expiryOf(id: string): number | undefined {
  if (!isGeneratedId(id)) return undefined;
  let seconds = 0;
  for (const character of isOrderId(id) ? id.slice(-TIME_CHARACTERS) : id.slice(0, TIME_CHARACTERS))
    seconds = seconds * 32 + ID_ALPHABET.indexOf(character);
  return seconds * 1_000;
}
