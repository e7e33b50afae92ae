/** Converts keys to and from latin1 strings, which a Map compares by value and which sort in byte order. */

export const toLatin1 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');

/** @param bytes the target, which must have the length of the text */
export function fromLatin1(text: string, bytes: Uint8Array = new Uint8Array(text.length)): Uint8Array {
  for (let at = 0; at < text.length; at += 1) bytes[at] = text.charCodeAt(at);
  return bytes;
}
