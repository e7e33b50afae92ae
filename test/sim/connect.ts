/** Connects an SDK client to a simulated cluster. */

import type { RailkvClient } from '../../src/client/api.js';
import { silentLogger } from '../../src/env/env.js';
import { CLUSTER_NAME } from './client-transport.js';
import type { Cluster } from './cluster.js';
import { connectOver } from './connect-over.js';
import type { RememberingRoutes } from './remembering-routes.js';
import { RoamingTransport } from './roaming-transport.js';
import { pause } from './workload/until-done.js';
import type { World } from './world.js';

/** The fraction of clients that are given only the cluster's DNS name, and no node addresses. */
const ONLY_THE_NAME = 0.3;

/** Retries until a node responds. */
export async function connect(
  world: World,
  cluster: Cluster,
  caller: string,
  routes: RememberingRoutes,
): Promise<RailkvClient> {
  const clock = world.clock();
  const random = world.random();
  const env = { clock, random: world.random(), log: silentLogger };
  // Every client gets the DNS name, because all machines that it knows may be gone before it refreshes its addresses.
  const addresses = random.chance(ONLY_THE_NAME) ? [] : cluster.nodes.map(({ address }) => address);
  const seeds = [...addresses, CLUSTER_NAME];
  for (;;) {
    try {
      return await connectOver(new RoamingTransport(cluster, world.random()), env, { seeds, caller }, routes);
    } catch {
      await pause(world, 500);
    }
  }
}
