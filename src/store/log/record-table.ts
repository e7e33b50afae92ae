/**
 * Tracks the hashes and the digest of all records in the `log` database, as of the last composed batch. Every batch stores the
 * digest in the database's head row, which lets recovery detect that LevelDB lost a record.
 */
import type { GroupId } from '../../raft/ids.js';
import { withChecksum } from '../checksum.js';
import type { Op } from '../engine.js';
import { addDigest, type Digest, rowHash, subtractDigest, ZERO_DIGEST } from '../state/digest.js';
import { type RecordKind, recordKey } from './log-layout.js';

interface Row extends Digest {
  readonly key: Uint8Array;
  /** The halves of the row's hash. They are changed in place, because every append rewrites the record of its group. */
  high: number;
  low: number;
}

export class RecordTable {
  readonly #rows: Record<RecordKind, Map<GroupId, Row>> = {
    group: new Map(),
    tombstone: new Map(),
    intent: new Map(),
    damage: new Map(),
    recovery: new Map(),
  };
  digest: Digest = ZERO_DIGEST;

  /** Sets a record, or deletes it if `value` is undefined. @returns the operation to write, or undefined if nothing changes */
  put(kind: RecordKind, group: GroupId, value: Uint8Array | undefined): Op | undefined {
    const table = this.#rows[kind];
    const old = table.get(group);
    if (old !== undefined) this.digest = subtractDigest(this.digest, old);
    if (value === undefined) {
      table.delete(group);
      return old === undefined ? undefined : { type: 'del', key: old.key };
    }
    const row = old ?? { key: recordKey(kind, group), high: 0, low: 0 };
    if (old === undefined) table.set(group, row);
    const { key } = row;
    ({ high: row.high, low: row.low } = rowHash(key, value));
    this.digest = addDigest(this.digest, row);
    return { type: 'put', key, value: withChecksum(key, value) };
  }

  has(kind: RecordKind, group: GroupId): boolean {
    return this.#rows[kind].has(group);
  }
}
