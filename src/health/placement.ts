/**
 * Fetches the node states, the number of running operators (multi-step changes such as replica moves) and the maintenance setting
 * from the placement driver. If the driver does not respond, `railkv status` still shows everything else, so it works while group 0
 * has no leader.
 */

import { type NodeInfo, type PlacementOperator, type RailkvClient, RailkvError } from '../client/index.js';
import { pb } from '../proto/index.js';
import { NODE_TIMEOUT_MS } from './cluster-view.js';
import { type Replication, replicationOf } from './groups/replication.js';

export interface PlacementStatus {
  /** The placement driver's view of each node, by node id. */
  readonly nodes: ReadonlyMap<string, NodeInfo>;
  readonly maintenance: {
    readonly on: boolean;
    readonly repairs: boolean;
    readonly reason: string;
    readonly caller: string;
  };
  /** The number of operators (multi-step placement changes) in progress, including node drains and decommissions. */
  readonly operators: number;
  /** The operators that were counted. */
  readonly running: readonly PlacementOperator[];
  /** True if more operators are in progress than `operators` says, because counting stops at OPERATORS_COUNTED. */
  readonly more: boolean;
  readonly replication: Replication;
}

export interface PlacementUnavailable {
  readonly silence: string;
}

export const ifAvailable = (
  placement: PlacementStatus | PlacementUnavailable,
): PlacementStatus | undefined => ('silence' in placement ? undefined : placement);

export const OPERATORS_COUNTED = 1_000;

/** Asks again after a timeout, because one silent address uses up a short call. The client then avoids that address. */
export async function askPlacement(
  client: RailkvClient,
  call: { readonly timeoutMs?: number },
  attempts = 2,
): Promise<PlacementStatus | PlacementUnavailable> {
  const timeoutMs = call.timeoutMs ?? NODE_TIMEOUT_MS;
  try {
    const [listed, running] = await Promise.all([
      client.operations.nodes({ timeoutMs }),
      client.operations.operators({ limit: OPERATORS_COUNTED }, { timeoutMs }),
    ]);
    const { on, repairs, reason, caller } = listed.settings?.maintenance ?? new pb.Maintenance();
    return {
      nodes: new Map(listed.nodes.map((info) => [info.node?.nodeId ?? '', info])),
      maintenance: {
        on,
        repairs,
        reason,
        caller,
      },
      operators: running.operators.length,
      running: running.operators,
      more: running.more,
      replication: replicationOf(listed),
    };
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    if (error.reason === 'DEADLINE_EXCEEDED' && attempts > 1)
      return await askPlacement(client, call, attempts - 1);
    return { silence: error.message };
  }
}
