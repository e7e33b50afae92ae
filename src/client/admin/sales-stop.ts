/** Ends the stop of sales that a restore has set in group 0. */
import type { RailkvClient } from '../index.js';

/** Every reachable node learns of a change in group 0 within a few heartbeats. */
const PROPAGATION_MS = 1_000;

/**
 * Waits until the nodes have had time to notice, so that the caller's next purchase is accepted.
 * @returns false if the sale was not stopped
 */
export async function liftSalesStop(
  railkv: Pick<RailkvClient, 'cluster' | 'operations'>,
  reason: string,
  pause: (ms: number) => Promise<void>,
): Promise<boolean> {
  if (!(await railkv.cluster.describe()).salesStopped) return false;
  await railkv.operations.liftSalesStop(reason);
  await pause(PROPAGATION_MS);
  return true;
}
