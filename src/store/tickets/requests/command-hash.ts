/**
 * A 64-bit hash of a command's bytes, which distinguishes a retry from the reuse of a request id for another command. It is part
 * of the row format. It need not be cryptographic, because request ids are scoped by caller and a collision harms only that
 * caller.
 *
 * `not_after_ms` is excluded, because a caller that retries after a crash sends a later one.
 */
export interface CommandHash {
  readonly low: number;
  readonly high: number;
}

export function commandHash(bytes: Uint8Array): CommandHash {
  const { from, to } = notAfterField(bytes);
  let low = 0x811c9dc5 | 0; // an int32 from the start, or V8 would repeatedly deoptimise the loop
  let high = 0x9e3779b9 ^ (bytes.length - (to - from));
  for (let at = 0; at < bytes.length; at += 1) {
    if (at === from) at = to;
    const byte = bytes[at];
    if (byte === undefined) break;
    low = Math.imul(low ^ byte, 0x01000193);
    high = Math.imul(high ^ byte, 0x85ebca6b);
    high ^= high >>> 13;
  }
  return { low: low >>> 0, high: high >>> 0 };
}

const TAG_REQUEST_ID = 0x0a; // field 1, bytes with a length
const TAG_NOT_AFTER = 0x10; // field 2, varint
const MORE = 0x80;

/**
 * The byte range [from, to) of `not_after_ms`, which every encoder writes directly after `request_id`. The range is empty if the
 * field is not there. A request id has at most 64 bytes, so its length prefix is one byte.
 */
function notAfterField(bytes: Uint8Array): { readonly from: number; readonly to: number } {
  const from = bytes[0] === TAG_REQUEST_ID ? 2 + (bytes[1] ?? 0) : 0;
  if (bytes[from] !== TAG_NOT_AFTER) return { from, to: from };
  let to = from + 1;
  while ((bytes[to] ?? 0) >= MORE) to += 1;
  return { from, to: to + 1 };
}
