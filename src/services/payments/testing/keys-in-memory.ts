/** An in-memory key-value store for tests. Payment service processes use this store to divide the reconciliation work among them. */
import type { KvInput } from '../../../client/kv/kv-types.js';
import type { SharesStore } from '../reconciliation-shares.js';

const POSITION = { group: 1, index: 1 };
const bytesOf = (value: KvInput): Buffer => Buffer.from(value);

export function keysInMemory(values = new Map<string, Buffer>()): SharesStore {
  return {
    async get(key) {
      const value = values.get(key);
      return value && { value, asOf: { ...POSITION, ageMs: 0, nodeId: 'n1' } };
    },
    async compareAndSet(key, { expected, value: wanted }) {
      const before = values.get(key);
      const swapped = expected === null ? before === undefined : before?.equals(bytesOf(expected)) === true;
      if (swapped) values.set(key, bytesOf(wanted));
      const value = values.get(key);
      return { position: POSITION, swapped, ...(value && { value }) };
    },
  };
}
