/** The transport of a simulated backup. It adds the export of replicas, and while the faults last it delays and loses calls. */

import type { Attempt } from '../../../src/client/client-transport.js';
import { RailkvError } from '../../../src/proto/errors.js';
import { pb } from '../../../src/proto/index.js';
import type { Method } from '../../../src/proto/services.js';
import { SimClientTransport } from '../client-transport.js';
import type { Cluster } from '../cluster.js';
import { CLIENTS } from '../network.js';
import type { SeededRandom } from '../seeded-random.js';
import { pause } from '../workload/until-done.js';
import type { World } from '../world.js';

/** A stream that delivers nothing for this long counts as broken. */
const SILENCE_MS = 6_000;

export class BackupTransport extends SimClientTransport {
  constructor(
    cluster: Cluster,
    private readonly world: World,
    private readonly random: SeededRandom,
  ) {
    super(cluster);
  }

  /** Uneven delays let the nodes take their marks at different times, and long ones let a leader change within a round. */
  override async unary<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    const { world, random } = this;
    if (!world.calm && random.chance(0.3)) {
      await pause(world, random.between(1, random.chance(0.03) ? 1_500 : 60));
      if (random.chance(0.1)) throw new RailkvError('UNREACHABLE', `the call to ${address} was lost`);
    }
    return super.unary(address, method, request, attempt);
  }

  /** Serves Admin.ScanReplica, which is the only server stream of a backup. */
  override async *serverStream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
  ): AsyncIterable<DR> {
    const { nodes, network, time } = this.cluster;
    const broken = new RailkvError('UNREACHABLE', `the stream from ${address} broke`);
    const node = nodes.find((each) => each.address === address && each.transport?.live === true);
    if (node === undefined) throw broken;
    const { runQueue } = node.clock;
    const chunks = node.services.admin
      .scanReplica(new pb.ScanReplicaRequest(request as object))
      [Symbol.asyncIterator]();
    const close = (): void => runQueue.pass(() => void chunks.return?.().catch(() => undefined));
    for (let silence: { cancel(): void } | undefined; ;) {
      const next = await new Promise<IteratorResult<unknown>>((resolve, reject) => {
        silence?.cancel();
        // This also closes the stream of a reader that has crashed.
        silence = time.at(time.nowMs + SILENCE_MS, () => {
          close();
          chunks.next = () => Promise.reject(broken);
          reject(broken);
        });
        if (!network.isCut(CLIENTS, node.id))
          time.at(time.nowMs + 1, () => runQueue.pass(() => void chunks.next().then(resolve, reject)));
      });
      if (next.done === true) return;
      yield method.responseDeserialize(method.responseSerialize(next.value as R));
    }
  }
}
