/** The refund terms of an order. The store does not interpret them: they are the bytes of an encoded `RefundTerms`. */

type Bytes = Uint8Array | null | undefined;

const NONE = new Uint8Array();
let latest: Uint8Array = NONE;

export const isSameTerms = (a: Bytes, b: Bytes): boolean =>
  a === b || (a?.length ?? 0) + (b?.length ?? 0) === 0 || Buffer.compare(a ?? NONE, b ?? NONE) === 0;

/**
 * Returns bytes that an order may keep, or null if it has no terms. Decoded bytes are a view of a whole log entry or row, which they
 * would keep in memory, so they are copied. Consecutive orders nearly always have the same terms, and then share one copy.
 */
export function storedTerms(decoded: Bytes): Uint8Array | null {
  if (!decoded?.length) return null;
  if (!isSameTerms(latest, decoded)) latest = new Uint8Array(decoded);
  return latest;
}
