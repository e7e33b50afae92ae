/**
 * Generates request ids. They are random, and short enough to be readable in an order reference.
 *
 * The result of a command with a generated id is deleted soon after the command expires, unless it is an order. The id contains that
 * expiry, so that a late repeat does not run again, and a late `settle` does not report that the command never ran.
 */
import type { Random } from '../../env/env.js';
import {
  encodeExpiry,
  expiryOf,
  ID_ALPHABET,
  ID_RANDOM_CHARACTERS,
  isOrderId,
} from '../../proto/generated-ids.js';

/** Returns the id of a purchase, which also becomes the order's id: 80 random bits, a dash and the expiry time. */
export function makeOrderId(random: Random, notAfterMs: number): string {
  return `${randomText(random, ID_RANDOM_CHARACTERS)}-${encodeExpiry(notAfterMs)}`;
}

/** Returns a random id for something that spans several requests: a `changeGroup` call, an outbox consumer or a lock's waiter. */
export function makeRandomId(random: Random): string {
  return randomText(random, 24);
}

/** Returns the id of any other command: the expiry time, a dash and 80 random bits. */
export function makeTimedId(random: Random, notAfterMs: number): string {
  return `${encodeExpiry(notAfterMs)}-${randomText(random, ID_RANDOM_CHARACTERS)}`;
}

/** Returns the expiry of an id from `makeTimedId`, in milliseconds since the epoch, or undefined for any other id. */
export const notAfterOf = (requestId: string): number | undefined =>
  isOrderId(requestId) ? undefined : expiryOf(requestId);

/**
 * Returns a random base-32 string, taking six characters from each random number. The string is built in one call, because a
 * concatenated string would be copied again when it is encoded.
 */
function randomText(random: Random, length: number): string {
  const codes = new Array<number>(length);
  for (let at = 0, bits = 0; at < length; at += 1, bits >>>= 5) {
    if (at % 6 === 0) bits = Math.floor(random.next() * 2 ** 30);
    codes[at] = ID_ALPHABET.charCodeAt(bits & 31);
  }
  return String.fromCharCode(...codes);
}
