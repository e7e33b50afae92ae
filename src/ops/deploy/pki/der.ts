/**
 * The subset of DER encoding (X.690) that certificates need. The encoders compose from the innermost value outwards, and `values`
 * decodes one level of a structure. This module knows nothing about certificates.
 */

const SEQUENCE = 0x30;
const SET = 0x31;

function lengthOf(bytes: number): Buffer {
  if (bytes < 0x80) return Buffer.of(bytes);
  const digits: number[] = [];
  for (let rest = bytes; rest > 0; rest = Math.floor(rest / 256)) digits.unshift(rest % 256);
  return Buffer.of(0x80 + digits.length, ...digits);
}

function value(tag: number, ...contents: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(contents);
  return Buffer.concat([Buffer.of(tag), lengthOf(content.length), content]);
}

export const sequence = (...parts: readonly Uint8Array[]): Buffer => value(SEQUENCE, ...parts);
export const set = (...parts: readonly Uint8Array[]): Buffer => value(SET, ...parts);
export const octets = (bytes: Uint8Array): Buffer => value(0x04, bytes);
export const utf8 = (text: string): Buffer => value(0x0c, Buffer.from(text, 'utf8'));
export const boolean = (flag: boolean): Buffer => value(0x01, Buffer.of(flag ? 0xff : 0));
/** Explicit tagging: wraps a complete encoded value in the context-specific tag [number]. */
export const explicit = (number: number, inner: Uint8Array): Buffer => value(0xa0 + number, inner);
/** Implicit tagging: the context-specific tag [number] replaces the tag of a primitive value. */
export const implicit = (number: number, content: Uint8Array): Buffer => value(0x80 + number, content);

/** Encodes an INTEGER. @param bytes An unsigned big-endian number. */
export function integer(bytes: Uint8Array): Buffer {
  let start = 0;
  while (start < bytes.length - 1 && bytes[start] === 0) start += 1;
  const digits = bytes.subarray(start);
  return value(0x02, (digits[0] ?? 0) >= 0x80 ? Buffer.concat([Buffer.of(0), digits]) : digits);
}

/** Encodes a BIT STRING. @param unused The number of padding bits at the end of the last byte. */
export const bits = (bytes: Uint8Array, unused = 0): Buffer => value(0x03, Buffer.of(unused), bytes);

/** Encodes an OBJECT IDENTIFIER. @param dotted For example 2.5.4.3. */
export function oid(dotted: string): Buffer {
  const [first = 0, second = 0, ...rest] = dotted.split('.').map(Number);
  const bytes = [first * 40 + second];
  for (const arc of rest) {
    const digits = [arc % 128];
    for (let left = Math.floor(arc / 128); left > 0; left = Math.floor(left / 128))
      digits.unshift(0x80 + (left % 128));
    bytes.push(...digits);
  }
  return value(0x06, Buffer.from(bytes));
}

/** Encodes a time in whole seconds. Certificates use two-digit years (UTCTime) before 2050 (RFC 5280, 4.1.2.5). */
export function time(ms: number): Buffer {
  const digits = new Date(ms).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
  return new Date(ms).getUTCFullYear() < 2050
    ? value(0x17, Buffer.from(digits.slice(2), 'ascii'))
    : value(0x18, Buffer.from(digits, 'ascii'));
}

/** One decoded tag-length-value element. */
export interface DerValue {
  readonly tag: number;
  /** The complete encoding, including the tag and the length. */
  readonly whole: Buffer;
  readonly content: Buffer;
}

/** Splits `bytes` into consecutive DER values. @throws RangeError if the last value is truncated */
export function values(bytes: Buffer): DerValue[] {
  const found: DerValue[] = [];
  for (let at = 0; at < bytes.length;) {
    const start = at;
    const tag = bytes.readUInt8(at);
    let length = bytes.readUInt8(at + 1);
    at += 2;
    if (length >= 0x80) {
      const digits = length - 0x80;
      length = bytes.readUIntBE(at, digits);
      at += digits;
    }
    if (at + length > bytes.length) throw new RangeError('truncated DER value');
    found.push({ tag, whole: bytes.subarray(start, at + length), content: bytes.subarray(at, at + length) });
    at += length;
  }
  return found;
}
