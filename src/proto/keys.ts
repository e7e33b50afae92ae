/**
 * Encodes the keys that define ranges and by which requests are routed. The encoding is part of the wire protocol.
 *
 * A key is a key-space byte followed by a tuple of strings, encoded so that byte order equals tuple order. Each component is its
 * UTF-8, with 00 escaped as 00 FF, terminated by 00 00. The keys of a line are therefore contiguous, and so are those of a train.
 */

/** The key space of runs, whose components are line, train and date. */
export const SPACE_LINES = 0x10;
/** The key space of plain keys (the general key-value API). Their only component is the user's key. */
export const SPACE_PLAIN = 0x20;

/**
 * The plain keys that begin with `railkv/` are reserved for the services, which store buyers' contact details and order lists
 * there. Other callers may not read them, because they contain personal data.
 */
export const SERVICE_KEYS = { from: 'railkv/', to: 'railkv0' } as const;
export const isServiceKey = (key: string): boolean => key.startsWith(SERVICE_KEYS.from);

/** The keys in which timetable imports store their sources and findings. */
export const IMPORT_KEYS = { from: 'railkv-timetable/', to: 'railkv-timetable0' } as const;

/** The keys in which a deployment's periodic jobs record their last success: see jobs.ts. */
export const JOB_KEYS = { from: 'railkv-jobs/', to: 'railkv-jobs0' } as const;

/** The id of the placement driver's group, which stores cluster metadata and owns no key range. */
export const PLACEMENT_GROUP = 0;

/** The maximum length of a component in UTF-8 bytes. It keeps every stored key under 1 KiB. */
export const COMPONENT_BYTES_MAX = 256;

/** The maximum size of a plain key's value. It is part of the data format and cannot be configured. */
export const PLAIN_VALUE_BYTES_MAX = 64 * 1024;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true });

/** Encodes `space` and the components in an order-preserving way. */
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

/** The slow path of `encodeKey`, for components that contain NUL or non-ASCII characters. */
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

/**
 * The inverse of `encodeKey`.
 * @throws RangeError if the bytes are not a valid key.
 */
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
    } else
      throw new RangeError(`byte ${at} of the key is a zero that starts neither an escape nor a terminator`);
    at += 2;
  }
  if (bytes.length > 0) throw new RangeError('the last component of the key has no terminator');
  return { space: key[0]!, components };
}

/** Returns the smallest key above every key that starts with `prefix`, or an empty array if there is none. */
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

const CODE_POINT_MAX = 0x10ffff;
const BELOW_SURROGATES = 0xd7ff;
const ABOVE_SURROGATES = 0xe000;

/** Returns the smallest plain key above every plain key that begins with `prefix`, or an empty string if there is none. */
export function endOfPrefix(prefix: string): string {
  const points = Array.from(prefix, (character) => character.codePointAt(0) ?? 0);
  while (points.at(-1) === CODE_POINT_MAX) points.pop();
  const last = points.pop();
  if (last === undefined) return '';
  return String.fromCodePoint(...points, last === BELOW_SURROGATES ? ABOVE_SURROGATES : last + 1);
}

export const lineKey = (line: string): Uint8Array => encodeKey(SPACE_LINES, [line]);
export const trainKey = (line: string, train: string): Uint8Array => encodeKey(SPACE_LINES, [line, train]);
export const runKey = (line: string, train: string, date: string): Uint8Array =>
  encodeKey(SPACE_LINES, [line, train, date]);
export const plainKey = (key: string): Uint8Array => encodeKey(SPACE_PLAIN, [key]);
/** Returns true if an encoded key, or the start of a range, is in the key space of plain keys. */
export const isPlainSpace = (key: Uint8Array): boolean => key[0] === SPACE_PLAIN;

/** Whether a group holds lines. Group 0 and the groups of plain keys sell no tickets. */
export const sellsTickets = (group: number, range: { readonly start: Uint8Array }): boolean =>
  group !== PLACEMENT_GROUP && !isPlainSpace(range.start);

/** Compares keys bytewise, as LevelDB does, and returns -1, 0 or 1. Keys are too short to be worth a call into native code. */
export function compareKeys(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let at = 0; at < length; at += 1) if (a[at] !== b[at]) return a[at]! < b[at]! ? -1 : 1;
  return Math.sign(a.length - b.length);
}

/** Returns true if `key` is in [start, end). An empty `end` means that there is no upper bound. */
export function inRange(key: Uint8Array, start: Uint8Array, end: Uint8Array): boolean {
  return compareKeys(key, start) >= 0 && (end.length === 0 || compareKeys(key, end) < 0);
}
