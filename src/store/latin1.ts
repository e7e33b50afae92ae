/** Converts keys to and from latin1 strings, which a Map compares by value and which sort in byte order. */

/** The undocumented native function behind Buffer's toString. It works on any Uint8Array, which saves creating a Buffer. */
const { latin1Slice = publicSlice } = Buffer.prototype as { latin1Slice?: typeof publicSlice };

function publicSlice(this: Uint8Array, start: number, end: number): string {
  return Buffer.from(this.buffer, this.byteOffset, this.byteLength).toString('latin1', start, end);
}

export const toLatin1 = (bytes: Uint8Array, start = 0, end = bytes.length): string =>
  latin1Slice.call(bytes, start, end);

/** @param bytes the target, which must have the length of the text */
export function fromLatin1(text: string, bytes: Uint8Array = new Uint8Array(text.length)): Uint8Array {
  for (let at = 0; at < text.length; at += 1) bytes[at] = text.charCodeAt(at);
  return bytes;
}
