/** Creates a client that is connected to a fake cluster, with a virtual clock and seeded randomness. */

import { silentLogger } from '../../env/env.js';
import { seededRandom } from '../../env/seeded-random.js';
import type { RailkvClient } from '../api.js';
import { guarded } from '../arguments/guard.js';
import { connectOver } from '../connect.js';
import { traced } from '../grpc/tracing.js';
import type { ConnectOptions } from '../options.js';
import { addressOf, FakeCluster, NODES } from './fake-cluster.js';
import { VirtualClock } from './virtual-clock.js';

export interface TestClient {
  readonly clock: VirtualClock;
  readonly cluster: FakeCluster;
  readonly railkv: RailkvClient;
  /** The same client as an application gets it, which checks its arguments. */
  readonly application: RailkvClient;
  /** Advances virtual time until the promise settles. */
  run<T>(promise: Promise<T>): Promise<T>;
}

export async function testClient(
  options: Partial<ConnectOptions> & { seed?: number } = {},
): Promise<TestClient> {
  const clock = new VirtualClock();
  const cluster = new FakeCluster(clock);
  const env = {
    clock,
    random: seededRandom(options.seed ?? 1),
    log: silentLogger,
  };
  const connecting = connectOver(cluster, env, { seeds: NODES.map(addressOf), caller: 'alice', ...options });
  const railkv = await clock.run(connecting);
  return {
    clock,
    cluster,
    railkv,
    application: traced(railkv, guarded),
    run: (promise) => clock.run(promise),
  };
}

/** A fully specified trip, so that a test can buy tickets without searching for the train first. */
const TRIP = {
  run: { line: 'jinghu', train: 'G1', date: '2026-12-01' },
  from: { station: 'BJN', stop: 0 },
  to: { station: 'SHQ', stop: 3 },
} as const;

export const PURCHASE = { offer: TRIP, class: 'second', passengers: ['alice'] } as const;
