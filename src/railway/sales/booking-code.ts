/**
 * The booking code of an order: six characters that a passenger can read out to the staff.
 *
 * The code is derived from the order id, so it is stored nowhere and every order has one. It is neither a secret nor unique: two given
 * orders share a code with a probability of 2^-30. Staff therefore search for it on one train and date, and see every match.
 * The derivation must never change, because tickets carry the code.
 */

/** Crockford's base 32, which has no I, L, O or U. */
const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const LENGTH = 6;
const CODE = new RegExp(`^[${ALPHABET}]{${LENGTH}}$`);

/** Returns the top 30 bits of the id's 32-bit FNV-1a hash. The hash is mixed once more, so that similar ids get dissimilar codes. */
export function bookingCode(orderId: string): string {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(orderId)) hash = Math.imul(hash ^ byte, 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return Array.from({ length: LENGTH }, (_, at) => ALPHABET.charAt((hash >>> (27 - 5 * at)) & 31)).join('');
}

/**
 * Reads a code as people type it: in either case and width, with spaces or hyphens, and with O for 0 and I or L for 1.
 * @returns undefined if the text is not a booking code.
 */
export function parseBookingCode(text: string): string | undefined {
  const code = text
    .normalize('NFKC')
    .toUpperCase()
    .replace(/[\s-]/g, '')
    .replaceAll('O', '0')
    .replace(/[IL]/g, '1');
  return CODE.test(code) ? code : undefined;
}
