/**
 * The plain keys of a simulation: a few hot keys that all clients contend for, and many filler keys (the stock) that sort between
 * them. The stock is large enough for splits to divide it, for scans to cross groups, and for a migration to have work.
 */
import type { RailkvClient } from '../../../src/client/api.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Recorder } from './recorder.js';

export const HOT_KEYS_MAX = 4;
const STOCK_PER_HOT_KEY = 50;
const PUTS_AT_ONCE = 25;
const VALUE_BYTES_MAX = 600;
const TIMEOUT_MS = 3_000;

/** @param number from 1 */
export const hotKey = (number: number): string => `k${number}`;

export const STOCK_KEYS: readonly string[] = Array.from(
  { length: HOT_KEYS_MAX * STOCK_PER_HOT_KEY },
  (_, at) => `${hotKey(1 + (at % HOT_KEYS_MAX))}/${Math.floor(at / HOT_KEYS_MAX)}`,
);

/** Writes the first keys of the stock, once each. A put that fails is not repeated, because the checkers follow the log. */
export async function putStock(
  client: RailkvClient,
  caller: string,
  recorder: Recorder,
  random: SeededRandom,
): Promise<void> {
  const left = STOCK_KEYS.slice(0, random.pick([8, 40, STOCK_KEYS.length]));
  const put = (key: string): Promise<unknown> => {
    const value = key.padEnd(random.between(0, VALUE_BYTES_MAX), '.');
    const requestId = `stock-${key.replace('/', '-')}`;
    return recorder.run(caller, { type: 'put', key, value, requestId, fresh: true }, async () => {
      const { position } = await client.kv.put(key, value, { requestId, timeoutMs: TIMEOUT_MS });
      return { position };
    });
  };
  while (left.length > 0) await Promise.all(left.splice(0, PUTS_AT_ONCE).map(put));
}
