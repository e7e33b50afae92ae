/** The end of holds at their deadline: by the time of an entry, never by a clock, and never early. */

import { fail } from '../../env/invariant.js';
import type { Applying } from './applying.js';
import { ENTRY_DUE_RUNS_MAX, ENTRY_EXPIRES_MAX } from './limits.js';
import { HELD, heldUntilMs } from './order.js';
import { whatFollows } from './order-states.js';
import { take } from './order-steps.js';
import type { OrderRecord } from './request-record.js';
import type { Run } from './run.js';

/** Ends a hold whose time is over, or lets it wait for its payment to be closed; every command that names a hold asks here first.
 *  @returns whether it ended */
export function expireHold(at: Applying, run: Run, record: OrderRecord): boolean {
  const { order } = record.outcome;
  if (order.states[0] !== HELD || heldUntilMs(order) > at.nowMs) return false;
  const step = whatFollows(order, HELD, 'the time is over');
  if (typeof step !== 'object') fail('a hold that does not end');
  take(at, run, record, step);
  return order.states[0] !== HELD;
}

/** Expires what is due before an entry's commands: by (deadline, run, id), of a bounded number of runs and holds. What is
 *  left over waits for the next entry, and `nextDeadlineMs` stays in the past until then. */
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
