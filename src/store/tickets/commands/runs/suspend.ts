/**
 * The Suspend command. A suspension is the reversible first stage of a cancellation: the sale stops, buyers are notified (see
 * `amendment-pass.ts`) and may return their tickets without a fee, but no order ends. Cancelling the run confirms it.
 */
import { pb } from '../../../../proto/index.js';
import { type Result, refuseCancelled } from '../../refusals.js';
import type { Run } from '../../runs/run.js';
import { startNotifying } from '../amendment-pass.js';
import type { Applying } from '../applying.js';
import { runNotFound } from '../purchase.js';
import { refuseUndated } from './next-plan.js';
import { indexRun } from './operator-commands.js';
import { liftSkips } from './skip-stops.js';

const { ACTION_SUSPEND, ACTION_LIFT } = pb.Suspend.Action;

/** Each action succeeds without a change if the run is already in the state that it asks for. */
export function suspend(at: Applying, run: Run, { action, reason, sinceMs }: pb.Suspend): Result {
  const { plan, suspension, isSuspensionLifted } = run;
  if (plan === undefined) return runNotFound(at, run);
  if (plan.cancelled) return refuseCancelled(plan.reason);
  if (action === ACTION_SUSPEND) {
    // A lifted suspension blocks new ones, or else the feed that caused it would suspend the run again with its next snapshot.
    if (suspension !== undefined || isSuspensionLifted) return {};
    const { nowMs } = at;
    const refusal =
      at.state.rules.needsTimeAfterDeparture && !sinceMs ? refuseUndated(run, nowMs) : undefined;
    if (refusal !== undefined) return refusal;
    run.setSuspension({ reason, atMs: nowMs, sinceMs: Math.min(sinceMs || nowMs, nowMs) });
  } else if (action === ACTION_LIFT) {
    if (suspension === undefined) return liftSkips(at, run);
    run.setSuspension('lifted');
  } else run.setSuspension(undefined);
  if (run.suspension !== suspension) startNotifying(at, run, 'suspension');
  indexRun(at, run);
  return {};
}
