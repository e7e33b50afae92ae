/** A table of JSON records in the services' part of the key-value store. Each record is one key below a common prefix. */

import type { z } from 'zod';
import { RailkvError } from '../../proto/errors.js';
import type { KvApi } from '../api.js';
import type { CallOptions, ReadLevel } from '../call-options.js';

export type RecordStore = Pick<KvApi, 'get' | 'put' | 'delete' | 'scan' | 'compareAndSet'>;

const LINEARIZABLE = { read: 'linearizable' } as const;
const WRITE_TRIES = 8;

export class StoredRecords<Value> {
  /** @param prefix It ends with a slash. */
  constructor(
    private readonly kv: RecordStore,
    private readonly prefix: string,
    private readonly schema: z.ZodType<Value>,
  ) {}

  async get(name: string): Promise<Value | undefined> {
    const stored = await this.kv.get(this.prefix + name, LINEARIZABLE);
    return stored && this.#parse(name, stored.value);
  }

  /** Returns the records by name, in the order of their names. */
  async all(limit?: number, read: ReadLevel = 'linearizable'): Promise<Map<string, Value>> {
    const range = { from: this.prefix, to: `${this.prefix.slice(0, -1)}0` };
    const records = new Map<string, Value>();
    for await (const { key, value } of this.kv.scan({ ...range, read, ...(limit && { limit }) })) {
      const name = key.slice(this.prefix.length);
      records.set(name, this.#parse(name, value));
    }
    return records;
  }

  async put(name: string, value: Value): Promise<void> {
    await this.kv.put(this.prefix + name, JSON.stringify(value));
  }

  async delete(name: string): Promise<void> {
    await this.kv.delete(this.prefix + name);
  }

  /**
   * Changes a record atomically.
   * @param change Returns the new value, or undefined to leave the record as it is.
   * @returns the value that was written, or undefined if the record does not exist or was left as it is
   * @throws RailkvError SERVER_BUSY if other processes keep changing the record
   */
  async update(name: string, change: (value: Value) => Value | undefined): Promise<Value | undefined> {
    return await updateJson(
      this.kv,
      this.prefix + name,
      (stored) => stored && change(this.#parse(name, stored)),
    );
  }

  #parse(name: string, bytes: Uint8Array): Value {
    try {
      return this.schema.parse(JSON.parse(new TextDecoder().decode(bytes)));
    } catch (cause) {
      const message = `the key ${this.prefix}${name} does not hold a valid record: correct it with railkv kv put, or delete it`;
      throw new RailkvError('INVALID_REQUEST', message, { cause });
    }
  }
}

/**
 * Stores the result of `change` as JSON with a compare-and-set, and returns it. If the result is undefined, nothing is written.
 * @throws RailkvError SERVER_BUSY, with the text `busy`, if a concurrent change precedes each of the `tries` attempts
 */
export async function updateJson<Value>(
  kv: Pick<KvApi, 'get' | 'compareAndSet'>,
  key: string,
  change: (stored: Uint8Array | undefined) => Value,
  options: { readonly tries?: number; readonly busy?: string; readonly call?: CallOptions } = {},
): Promise<Value> {
  const { tries = WRITE_TRIES, busy = `other processes keep changing the key ${key}`, call } = options;
  let stored = (await kv.get(key, { ...call, ...LINEARIZABLE }))?.value;
  for (let tried = 0; tried < tries; tried += 1) {
    const next = change(stored);
    if (next === undefined) return next;
    const swap = await kv.compareAndSet(key, { expected: stored ?? null, value: JSON.stringify(next) }, call);
    if (swap.swapped) return next;
    stored = swap.value;
  }
  throw new RailkvError('SERVER_BUSY', `${busy}: try again`);
}
