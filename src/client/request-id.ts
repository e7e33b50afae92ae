/** Identities of commands: random, made once, and short enough to be read from an order reference.
 *
 *  An order keeps its id as long as it lives. Of every other command the answer is kept only until its notAfter, and who
 *  asks later must not be told that it never ran; so those ids carry that time. */
import type { Random } from '../env/env.js';

/** Crockford's base 32: nothing that is mistaken for something else. */
const ALPHABET = '0123456789abcdefghjkmnpqrstvwxyz';
/** 35 bits of seconds: enough for a thousand years. */
const TIME_CHARACTERS = 7;
const ORDER_ID = /^[0-9a-hjkmnp-tv-z]{24}$/;
const TIMED = /^[0-9a-hjkmnp-tv-z]{7}-[0-9a-hjkmnp-tv-z]{16}$/;

/** @returns 24 characters, 120 bits: for a purchase, whose id is the order's */
export function makeOrderId(random: Random): string {
  return randomText(random, 24);
}

/** Whether an id has the form that `makeOrderId` gives. */
export const isOrderId = (id: string): boolean => ORDER_ID.test(id);

/** For one caller of `changeGroup`, who asks again and again until the change is done. */
export function makeAskingId(random: Random): string {
  return randomText(random, 24);
}

/** @param notAfterMs ms since the epoch, rounded up to a second
 *  @returns 24 characters: the time, a dash, and 80 random bits */
export function makeTimedId(random: Random, notAfterMs: number): string {
  let seconds = Math.ceil(notAfterMs / 1_000);
  let time = '';
  for (let at = 0; at < TIME_CHARACTERS; at += 1) {
    time = ALPHABET.charAt(seconds % 32) + time;
    seconds = Math.floor(seconds / 32);
  }
  return `${time}-${randomText(random, 16)}`;
}

/** The time a `makeTimedId` carries, ms since the epoch; undefined for every other id. */
export function notAfterOf(requestId: string): number | undefined {
  if (!TIMED.test(requestId)) return undefined;
  let seconds = 0;
  for (const character of requestId.slice(0, TIME_CHARACTERS)) {
    seconds = seconds * 32 + ALPHABET.indexOf(character);
  }
  return seconds * 1_000;
}

/** Six characters of each number that is drawn. Made in one piece: a text that was joined is copied again when it is encoded. */
function randomText(random: Random, length: number): string {
  const codes = new Array<number>(length);
  for (let at = 0, bits = 0; at < length; at += 1, bits >>>= 5) {
    if (at % 6 === 0) bits = Math.floor(random.next() * 2 ** 30);
    codes[at] = ALPHABET.charCodeAt(bits & 31);
  }
  return String.fromCharCode(...codes);
}
