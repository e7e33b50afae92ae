/** An in-memory key-value store for tests. Payment service processes keep their shared records in it. */
import type { KvInput } from '../../../../client/kv/kv-types.js';
import type { RecordStore } from '../../../../client/kv/stored-records.js';
import { entryFrom } from '../../../../client/kv/values.js';

const POSITION = { group: 1, index: 1 };
const bytesOf = (value: KvInput): Buffer => Buffer.from(value);

export function keysInMemory(values = new Map<string, Buffer>()): RecordStore {
  return {
    async put(key, value) {
      values.set(key, bytesOf(value));
      return { position: POSITION, revision: 0 };
    },
    async delete(key) {
      return { position: POSITION, revision: 0, found: values.delete(key) };
    },
    async *scan({ from = '', to, limit } = {}) {
      const keys = [...values.keys()].filter((key) => key >= from && (to === undefined || key < to)).sort();
      yield* keys.slice(0, limit).map((key) => entryFrom({ value: values.get(key) ?? null }, { key }));
    },
    async get(key) {
      const value = values.get(key);
      return value && entryFrom({ value }, { asOf: { ...POSITION, ageMs: 0, nodeId: 'n1' } });
    },
    async compareAndSet(key, { expected, value: wanted }) {
      const before = values.get(key);
      const swapped = expected === null ? before === undefined : before?.equals(bytesOf(expected)) === true;
      if (swapped) values.set(key, bytesOf(wanted));
      const value = values.get(key);
      return { position: POSITION, revision: 0, swapped, ...(value && { value }) };
    },
  };
}
