/** Keys of the routed key space: what ranges are made of and routes are looked up by. Part of the wire contract.
 *
 *  A key is a space byte and a tuple of strings, encoded so that byte order is tuple order: each component is its UTF-8
 *  with 00 written as 00 FF, ended by 00 00. A line's keys are thus contiguous, and within them a train's, over all dates.
 */

/** Runs: (line, train, date). */
export const SPACE_LINES = 0x10;
/** Plain keys: (key). */
export const SPACE_PLAIN = 0x20;

/** Plain keys in this range, which all begin with `railkv/`, are the services' own: where buyers are told, and which orders they have.
 *  Names and addresses of people are for nobody else. */
export const SERVICE_KEYS = { from: 'railkv/', to: 'railkv0' } as const;
export const isServiceKey = (key: string): boolean => key.startsWith(SERVICE_KEYS.from);

/** The group of the placement driver, which holds none of these keys. */
export const PLACEMENT_GROUP = 0;

/** Longest component in UTF-8 bytes: what keeps every key of ours under 1 KiB. */
export const COMPONENT_BYTES_MAX = 256;

/** Longest value of a plain key. Part of the format: no configuration changes it. */
export const PLAIN_VALUE_BYTES_MAX = 64 * 1024;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true });

/** @returns `space`, then each component, order-preserving. */
export function encodeKey(space: number, components: readonly string[]): Uint8Array {
  let length = 1;
  for (const component of components) length += component.length + 2;
  const key = new Uint8Array(length);
  key[0] = space;
  let at = 1;
  for (const component of components) {
    for (let i = 0; i < component.length; i += 1, at += 1) {
      const code = component.charCodeAt(i);
      if (code === 0 || code > 0x7f) return encodeAnyKey(space, components);
      key[at] = code;
    }
    at += 2;
  }
  return key;
}

/** Of components that are not all plain ASCII. */
function encodeAnyKey(space: number, components: readonly string[]): Uint8Array {
  const out: number[] = [space];
  for (const component of components) {
    for (const byte of encoder.encode(component)) {
      out.push(byte);
      if (byte === 0) out.push(0xff);
    }
    out.push(0, 0);
  }
  return Uint8Array.from(out);
}

/** The inverse of `encodeKey`. @throws RangeError when the bytes are not such a key. */
export function decodeKey(key: Uint8Array): { space: number; components: string[] } {
  if (key.length === 0) throw new RangeError('an empty key has no space byte');
  const components: string[] = [];
  let bytes: number[] = [];
  let at = 1;
  while (at < key.length) {
    const byte = key[at]!;
    if (byte !== 0) {
      bytes.push(byte);
      at += 1;
      continue;
    }
    const next = key[at + 1];
    if (next === 0xff) bytes.push(0);
    else if (next === 0) {
      components.push(decoder.decode(Uint8Array.from(bytes)));
      bytes = [];
    } else throw new RangeError(`byte ${at} of the key is neither escaped nor an end`);
    at += 2;
  }
  if (bytes.length > 0) throw new RangeError('the last component of the key has no end');
  return { space: key[0]!, components };
}

/** The smallest key above every key that starts with `prefix`; empty when there is none. */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  for (let length = prefix.length; length > 0; length -= 1) {
    if (prefix[length - 1]! < 0xff) {
      const end = prefix.slice(0, length);
      end[length - 1]! += 1;
      return end;
    }
  }
  return new Uint8Array(0);
}

export const lineKey = (line: string): Uint8Array => encodeKey(SPACE_LINES, [line]);
export const trainKey = (line: string, train: string): Uint8Array => encodeKey(SPACE_LINES, [line, train]);
export const runKey = (line: string, train: string, date: string): Uint8Array =>
  encodeKey(SPACE_LINES, [line, train, date]);
export const plainKey = (key: string): Uint8Array => encodeKey(SPACE_PLAIN, [key]);
/** Whether a routed key, or the start of a range, lies among the plain keys. */
export const isPlainSpace = (key: Uint8Array): boolean => key[0] === SPACE_PLAIN;

/** Byte order, as LevelDB and ranges have it: -1, 0 or 1. Keys are too short to be worth a call into native code. */
export function compareKeys(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let at = 0; at < length; at += 1) if (a[at] !== b[at]) return a[at]! < b[at]! ? -1 : 1;
  return Math.sign(a.length - b.length);
}

/** Whether `key` lies in [start, end); an empty end is open. */
export function inRange(key: Uint8Array, start: Uint8Array, end: Uint8Array): boolean {
  return compareKeys(key, start) >= 0 && (end.length === 0 || compareKeys(key, end) < 0);
}
