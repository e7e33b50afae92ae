/**
 * A transport that sends linearizable reads to any replica. The SDK tries the leader first, but the API allows any replica, and
 * only a follower can return a state that is behind what its leader has acknowledged.
 */
import type { Attempt } from '../../src/client/client-transport.js';
import { pb } from '../../src/proto/index.js';
import type { Method } from '../../src/proto/services.js';
import { SimClientTransport } from './client-transport.js';
import type { Cluster } from './cluster.js';
import type { SeededRandom } from './seeded-random.js';

const ELSEWHERE = 0.5;

interface Read {
  readonly routed?: pb.Routed.$Properties | null;
  readonly read?: pb.ReadOptions.$Properties | null;
}

export class RoamingTransport extends SimClientTransport {
  constructor(
    cluster: Cluster,
    private readonly random: SeededRandom,
  ) {
    super(cluster);
  }

  override unary<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    return super.unary(this.#elsewhere(request as Read) ?? address, method, request, attempt);
  }

  #elsewhere({ routed, read }: Read): string | undefined {
    const { readsAtFollowers = false } = this.cluster.network.weather;
    if (read?.level !== pb.ReadLevel.READ_LEVEL_LINEARIZABLE) return undefined;
    if (!readsAtFollowers && !this.random.chance(ELSEWHERE)) return undefined;
    const carriers = this.cluster.nodes.filter((node) => {
      const replica = node.replica(routed?.group ?? 0);
      return replica !== undefined && !(readsAtFollowers && replica.isLeader);
    });
    return carriers.length === 0 ? undefined : this.random.pick(carriers).address;
  }
}
