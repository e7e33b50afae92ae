/** Ends the stop of sales that a restore has set in group 0. */
import type { RailkvClient } from '../index.js';

/** Every reachable node learns of a change in group 0 within a few heartbeats. */
const PROPAGATION_MS = 1_000;

/**
 * Sends the command whatever a node reports, because that node's view may be old. It then waits until the nodes have had time to
 * notice, so that the caller's next purchase is accepted.
 * @returns whether the node that responded had reported a stop
 */
export async function liftSalesStop(
  railkv: Pick<RailkvClient, 'cluster' | 'operations'>,
  reason: string,
  pause: (ms: number) => Promise<void>,
): Promise<boolean> {
  const { salesStopped = false } = await railkv.cluster.describe();
  await railkv.operations.liftSalesStop(reason);
  await pause(PROPAGATION_MS);
  return salesStopped;
}
