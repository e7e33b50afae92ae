/** What the scenes that begin with an older release share. */

import type { RailkvClient } from '../../../../src/client/index.js';
import { fail } from '../../../../src/env/invariant.js';
import { sdkOf } from '../../../cluster/sdk-of-build.js';
import { ALL_SERVICES, type ClusterPlan } from '../../cluster/cluster.js';
import type { Options } from '../../options.js';
import type { Stage } from '../../stage.js';

export const olderCluster =
  (plan: ClusterPlan) =>
  ({ from }: Options): ClusterPlan => ({
    services: [ALL_SERVICES, ALL_SERVICES],
    dist: from ?? fail('this scene needs --from, with a checkout of an older release'),
    ...plan,
  });

/** Connects with the older release's SDK. */
export async function connectOld({ cluster }: Stage): Promise<RailkvClient> {
  return (await sdkOf(cluster.options.dist)).connect({ seeds: cluster.nodes.seeds, caller: 'counter' });
}
