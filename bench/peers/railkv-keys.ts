/** The workloads on plain keys, over the SDK of a build. */
import { join } from 'node:path';
import type { KvApi } from '../../src/client/index.js';
import type { Open, Requests } from '../load/load-process.js';
import { sdkOf } from '../load/sdk-requests.js';
import { Deliveries, LOCK, onFreePair, VALUE } from './key-loads.js';
import { type KeyWork, WATCHERS } from './works.js';

export interface RailkvKeysOptions {
  readonly dist: string;
  readonly seeds: readonly string[];
  readonly kind: KeyWork['kind'];
}

export const railkvKeys = join(import.meta.dirname, 'railkv-keys.js');

export const open: Open<RailkvKeysOptions> = async ({ dist, seeds, kind }, caller) => {
  const client = await (await sdkOf(dist)).connect({ seeds, caller });
  const send = await LOADS[kind](client.kv, caller);
  return { send, close: () => client.close() };
};

const transactions = (kv: KvApi, caller: string): Requests['send'] =>
  onFreePair(caller, async (keys, revision) => {
    const result = await kv.txn({
      conditions: keys.map((key) => ({ key, revision })),
      success: keys.map((key) => ({ op: 'put', key, value: VALUE })),
    });
    return result.succeeded ? result.revision : undefined;
  });

const lockTurns =
  (kv: KvApi): Requests['send'] =>
  async () =>
    (await kv.lock(LOCK)).release();

const LOADS = { txn: transactions, watch: watchedWrites, lock: lockTurns };

async function watchedWrites(kv: KvApi, caller: string): Promise<Requests['send']> {
  const deliveries = new Deliveries(caller);
  const follow = async (key: string, ready: () => void): Promise<void> => {
    for await (const { changes } of kv.watch({ key })) {
      ready();
      if (changes.length > 0) deliveries.arrived(key);
    }
  };
  for (let n = 0; n < WATCHERS; n += 1)
    await new Promise<void>((ready, reject) => void follow(deliveries.keyOf(n), ready).catch(reject));
  return (n) => deliveries.of(n, (key) => kv.put(key, VALUE));
}
