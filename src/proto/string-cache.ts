/**
 * Decodes UTF-8 with a small direct-mapped cache of short strings. Most strings on the wire are the same few names, and returning
 * a cached one is faster than decoding it and creates no garbage.
 */

const SLOTS = 1_024; // Must be a power of two.
/** Longer strings are not cached, because they are mostly request ids and references, which occur only once. */
const BYTES_MAX = 16;

const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export class StringCache {
  /** The string that was last decoded for each slot. `#bytes` and `#lengths` hold its encoding. */
  readonly #texts: string[] = Array.from({ length: SLOTS }, () => '');
  readonly #bytes = new Uint8Array(SLOTS * BYTES_MAX);
  readonly #lengths = new Uint8Array(SLOTS);

  /** @throws TypeError if the bytes from `start` to `end` are not valid UTF-8. */
  read(bytes: Uint8Array, start: number, end: number): string {
    const length = end - start;
    if (length > BYTES_MAX) return decodeUtf8(bytes, start, end);
    const slot = slotOf(bytes, start, end);
    const known = slot * BYTES_MAX;
    if (this.#lengths[slot] === length) {
      let at = 0;
      while (at < length && this.#bytes[known + at] === bytes[start + at]) at += 1;
      if (at === length) return this.#texts[slot] ?? '';
    }
    const text = decodeUtf8(bytes, start, end);
    for (let at = 0; at < length; at += 1) this.#bytes[known + at] = bytes[start + at] ?? 0;
    this.#lengths[slot] = length;
    this.#texts[slot] = text;
    return text;
  }
}

function slotOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = end - start;
  for (let at = start; at < end; at += 1) hash = (Math.imul(hash, 31) + (bytes[at] ?? 0)) | 0;
  return (hash ^ (hash >>> 10)) & (SLOTS - 1);
}

function publicSlice(this: Uint8Array, start: number, end: number): string {
  return Buffer.from(this.buffer, this.byteOffset, this.byteLength).toString('utf8', start, end);
}

/** The undocumented native function behind Buffer's toString. It works on any Uint8Array, and protobufjs uses it too. */
const { utf8Slice = publicSlice } = Buffer.prototype as { utf8Slice?: typeof publicSlice };

function decodeUtf8(bytes: Uint8Array, start: number, end: number): string {
  const text = utf8Slice.call(bytes, start, end);
  // U+FFFD either replaces invalid UTF-8 or was really in the input. The strict decoder tells the two apart.
  return text.includes('\ufffd') ? strict.decode(bytes.subarray(start, end)) : text;
}
