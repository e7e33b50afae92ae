/** Makes typed gRPC calls at the nodes of a simulated cluster. */
import type { Caller } from '../../src/proto/principal.js';
import type { Method } from '../../src/proto/services.js';
import type { Cluster } from '../sim/cluster.js';
import type { SimNode } from '../sim/sim-node.js';

export const OPERATOR: Caller = { id: 'app', role: 'operator' };
export const FROM = '192.0.2.7:40000';

/** @param cluster Returns the cluster of the running test. */
export const typedCaller = (cluster: () => Cluster) =>
  async function call<Q, DQ extends Q, R, DR extends R>(
    node: SimNode,
    method: Method<Q, DQ, R, DR>,
    request: NoInfer<Q>,
    caller = OPERATOR,
    timeoutMs = 10_000,
  ): Promise<DR> {
    const decoded = method.requestDeserialize(method.requestSerialize(request));
    const served = node.services.typed.call(
      method.path,
      caller,
      FROM,
      decoded,
      node.clock.wallMs() + timeoutMs,
    );
    return method.responseDeserialize(method.responseSerialize((await cluster().finish(served)) as R));
  };
