/**
 * Derives a passenger id from the number of an identity document. The id is a keyed hash, so the number itself is never stored, and
 * every sales channel that asks the order service gets the same id for the same document.
 */
import { createHmac } from 'node:crypto';

/** Spaces, invisible characters, and the punctuation with which document numbers are printed, as in `A123456(7)`. */
const SEPARATORS = /[\s\p{Default_Ignorable_Code_Point}\p{Pd}.,/()\u00b7\u2212]/gu;
/** Letters of every script are allowed, because some numbers contain them, such as those of Chinese military cards. */
const DOCUMENT = /^[\p{L}0-9]{5,32}$/u;
export const DOCUMENT_SHAPE = '5 to 32 letters and digits';
/** A longer text is rejected before it is normalised. */
const TYPED_LENGTH_MAX = 128;

const ENDING_LENGTH = 4;
/** 96 bits make a collision negligible, even among all the documents in the world. */
const HASH_DIGITS = 24;
const DERIVED_ID = new RegExp(`^([\\p{L}0-9]{${ENDING_LENGTH}})~[0-9a-f]{${HASH_DIGITS}}$`, 'u');

/** Returns the value of a decimal digit of any script. Unicode encodes each script's digits consecutively, from 0 to 9. */
function asciiDigit(digit: string): string {
  const point = digit.codePointAt(0) ?? 0;
  let first = point;
  while (/\p{Nd}/u.test(String.fromCodePoint(first - 1))) first -= 1;
  return String((point - first) % 10);
}

/**
 * Returns the canonical form of a document number: upper case, with the digits 0 to 9 for those of other scripts, and without
 * full-width forms, spaces, hyphens, dots, slashes and brackets.
 * Two numbers belong to the same passenger exactly if their canonical forms are equal.
 * @returns undefined unless 5 to 32 letters and digits remain.
 */
export function normalizeDocument(text: string): string | undefined {
  if (text.length > TYPED_LENGTH_MAX) return undefined;
  const canonical = text
    .normalize('NFKC')
    .replace(SEPARATORS, '')
    .replace(/\p{Nd}/gu, asciiDigit)
    .toUpperCase()
    .normalize('NFC');
  return DOCUMENT.test(canonical) ? canonical : undefined;
}

/**
 * Returns the last four characters of the document number from which `orders.passengerIds` derived a passenger id. Staff compare them
 * with the document.
 * @returns undefined for an id that a program has chosen itself.
 */
export function documentEnding(passengerId: string): string | undefined {
  return DERIVED_ID.exec(passengerId)?.[1];
}

const hmac = (key: string | Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();

/** The HMAC key from which passenger ids are derived. The derivation must never change, or every passenger would get a second id. */
export class PassengerKey {
  readonly #key: Buffer;
  /** Tells whether two processes have the same key, without revealing it. */
  readonly fingerprint: string;

  /**
   * @param salt The random value that the cluster stores.
   * @param secret The secret that the cluster's administrator configures. The cluster does not store it. It may be empty.
   */
  constructor(salt: string, secret: string) {
    this.#key = hmac(salt, secret);
    this.fingerprint = hmac(this.#key, 'fingerprint').toString('hex', 0, 8);
  }

  /** @param document A result of `normalizeDocument`. */
  idOf(document: string): string {
    const ending = [...document].slice(-ENDING_LENGTH).join('');
    return `${ending}~${hmac(this.#key, `document ${document}`).toString('hex', 0, HASH_DIGITS / 2)}`;
  }
}
