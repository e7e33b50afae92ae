/** Converts the values of plain keys to and from their wire form. */
import type { pb } from '../../proto/index.js';
import { PLAIN_VALUE_BYTES_MAX } from '../../proto/keys.js';
import { invalidArgument, wrongType } from '../arguments/values.js';
import { copyOf } from '../routing/cluster-results.js';
import type { KvEntry, KvInput, KvWritten } from './kv-types.js';

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * Encodes a value. The size is checked here, because a node could only report that the whole message is too large.
 * @throws RailkvError INVALID_REQUEST if the value has a wrong type, is too large or is not valid Unicode.
 */
export function bytesOf(value: KvInput, name = 'value'): Uint8Array {
  if (typeof value !== 'string' && !ArrayBuffer.isView(value))
    throw wrongType(name, value, 'a string or a Uint8Array');
  if (typeof value === 'string' && /\p{Surrogate}/u.test(value))
    throw invalidArgument(name, `${name} is not valid Unicode: it contains a lone surrogate`);
  const bytes = typeof value === 'string' ? encoder.encode(value) : value;
  if (bytes[Symbol.toStringTag] !== 'Uint8Array') throw wrongType(name, value, 'a string or a Uint8Array');
  if (bytes.length <= PLAIN_VALUE_BYTES_MAX) return bytes;
  throw invalidArgument(
    name,
    `a value has at most ${PLAIN_VALUE_BYTES_MAX} bytes (64 KiB), this one has ${bytes.length}: split it over several keys`,
  );
}

type StoredValue = Pick<pb.KvPair, 'value' | 'revision' | 'expiresMs'>;

/** Builds a result from a stored value and the `other` fields. Its text is decoded on demand, because a value may be binary. */
export function entryFrom<Other extends object>(stored: StoredValue, other: Other): KvEntry & Other {
  const value = copyOf(stored.value);
  return {
    ...other,
    value,
    get text() {
      return decoder.decode(value);
    },
    revision: stored.revision,
    ...(stored.expiresMs ? { expiresMs: stored.expiresMs } : {}),
  };
}

export function writtenFrom({ position, kv }: pb.Answer): KvWritten {
  return {
    position: { group: position?.group ?? 0, index: position?.index ?? 0 },
    revision: kv?.revision ?? 0,
  };
}
