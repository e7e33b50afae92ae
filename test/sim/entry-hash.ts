/** Hashes the contents of an entry. The hash is the same in a message, in a log and when the entry is applied. */
import { crc32c } from 'node:zlib';
import type { Entry } from '../../src/raft/message.js';
import { writeU53 } from '../../src/store/checksum.js';

const HEADER_BYTES = 9;

const header = new Uint8Array(HEADER_BYTES);

export function entryHash({ term, type, data }: Pick<Entry, 'term' | 'type' | 'data'>): number {
  writeU53(header, 0, term);
  header[8] = type === 'normal' ? 0 : 1;
  return crc32c(data, crc32c(header));
}

/**
 * The same hash, computed from an entry's row in the log database. The row holds term, type, data and a 4-byte chained checksum,
 * which is left out.
 */
export const entryHashOfRow = (value: Uint8Array): number => crc32c(value.subarray(0, value.length - 4));
