/** Expires holds. Expiry uses the time in the log entry and never a local clock, so all replicas agree, and no hold expires early. */

import { fail } from '../../../env/invariant.js';
import { ENTRY_DUE_RUNS_MAX, ENTRY_EXPIRES_MAX } from '../limits.js';
import { HELD, heldUntilMs } from '../orders/order.js';
import { transitionFor } from '../orders/order-states.js';
import type { OrderRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import type { Applying } from './applying.js';
import { applyStep } from './order-steps.js';

/**
 * Expires a hold whose deadline has passed. If its payment is still open, the hold instead waits for the payment to be closed.
 * Every command on a hold calls this first.
 * @returns whether the hold has ended
 */
export function expireHold(at: Applying, run: Run, record: OrderRecord): boolean {
  const { order } = record.outcome;
  if (order.states[0] !== HELD || heldUntilMs(order) > at.nowMs) return false;
  const step = transitionFor(order, HELD, 'the time is over');
  if (typeof step !== 'object') fail('an overdue hold has no transition');
  applyStep(at, run, record, step);
  return order.states[0] !== HELD;
}

/**
 * Expires the holds that are due, before the entry's commands run, in the order of (deadline, run, id). One entry handles a limited
 * number of runs and holds. The remaining holds wait for the next entry, which the leader proposes because `nextDeadlineMs` stays in
 * the past.
 */
export function expireDue(at: Applying): void {
  const { state } = at;
  const visited = new Set<string>();
  for (let left = ENTRY_EXPIRES_MAX; left > 0; left -= 1) {
    const due = state.dueRuns.first();
    if (due === undefined || due.atMs > at.nowMs) return;
    visited.add(due.key);
    if (visited.size > ENTRY_DUE_RUNS_MAX) return;
    const run = state.runs.get(due.key);
    const hold = run.requests.firstHold();
    if (hold === undefined) fail('a run without holds is due');
    if (!expireHold(at, run, hold)) state.noteDue(run); // the group's time was set back
  }
}
