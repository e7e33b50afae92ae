/**
 * Generates request ids. They are random, and short enough to be readable in an order reference.
 *
 * The request id of a purchase is stored for as long as its order exists. The result of any other command is deleted after the
 * command expires (notAfter). The ids of those commands embed the expiry time, so that a late `settle` can recognise that the
 * result may have been deleted, and does not report that the command never ran.
 */
import type { Random } from '../../env/env.js';

/** Crockford's base 32, which has no easily confused characters. */
const ALPHABET = '0123456789abcdefghjkmnpqrstvwxyz';
/** Seven characters hold 35 bits of seconds, which is enough for a thousand years. */
const TIME_CHARACTERS = 7;
const ORDER_ID = /^[0-9a-hjkmnp-tv-z]{24}$/;
const TIMED = /^[0-9a-hjkmnp-tv-z]{7}-[0-9a-hjkmnp-tv-z]{16}$/;

/** Returns the id of a purchase, which also becomes the order's id: 24 characters with 120 random bits. */
export function makeOrderId(random: Random): string {
  return randomText(random, 24);
}

/** Returns true if an id has the format that `makeOrderId` generates. */
export const isOrderId = (id: string): boolean => ORDER_ID.test(id);

/** Returns a random id for something that spans several requests: a `changeGroup` call, an outbox consumer or a lock's waiter. */
export function makeRandomId(random: Random): string {
  return randomText(random, 24);
}

/**
 * Returns a 24-character id that consists of the expiry time, a dash and 80 random bits.
 * @param notAfterMs The expiry in milliseconds since the epoch. It is rounded up to a whole second.
 */
export function makeTimedId(random: Random, notAfterMs: number): string {
  let seconds = Math.ceil(notAfterMs / 1_000);
  let time = '';
  for (let at = 0; at < TIME_CHARACTERS; at += 1) {
    time = ALPHABET.charAt(seconds % 32) + time;
    seconds = Math.floor(seconds / 32);
  }
  return `${time}-${randomText(random, 16)}`;
}

/** Returns the expiry embedded in an id from `makeTimedId`, in milliseconds since the epoch, or undefined for any other id. */
export function notAfterOf(requestId: string): number | undefined {
  if (!TIMED.test(requestId)) return undefined;
  let seconds = 0;
  for (const character of requestId.slice(0, TIME_CHARACTERS)) {
    seconds = seconds * 32 + ALPHABET.indexOf(character);
  }
  return seconds * 1_000;
}

/**
 * Returns a random base-32 string, taking six characters from each random number. The string is built in one call, because a
 * concatenated string would be copied again when it is encoded.
 */
function randomText(random: Random, length: number): string {
  const codes = new Array<number>(length);
  for (let at = 0, bits = 0; at < length; at += 1, bits >>>= 5) {
    if (at % 6 === 0) bits = Math.floor(random.next() * 2 ** 30);
    codes[at] = ALPHABET.charCodeAt(bits & 31);
  }
  return String.fromCharCode(...codes);
}
