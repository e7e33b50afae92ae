/**
 * The scheduled work that every log entry does before its commands. It expires plain keys, holds and timed seat blocks, adjusts orders to
 * amendments, and deletes the rows of retired (archived) runs.
 */
import {
  ENTRY_ADJUSTS_MAX,
  ENTRY_DUE_RUNS_MAX,
  ENTRY_EXPIRES_MAX,
  ENTRY_ROW_DELETES_MAX,
} from '../limits.js';
import { clearRows } from '../runs/retirement.js';
import type { Run } from '../runs/run.js';
import { continuePass } from './amendment-pass.js';
import type { Applying } from './applying.js';
import { visitByDeadline } from './due-by-deadline.js';
import { endOverdue, hasOverdue } from './holds.js';
import { serveWaitlist } from './links/waiting.js';

/**
 * Gives a turn to each of the runs that have been due for longest. They share the entry's limits equally, and a run with work left goes
 * to the back. `nextDeadlineMs` then stays in the past, which makes the leader propose another entry.
 */
export function doDueWork(at: Applying): void {
  const { state } = at;
  state.keys.expireDue(at.nowMs);
  if ((state.dueRuns.first()?.atMs ?? Infinity) > at.nowMs) return;
  if (!state.rules.boundsWork) {
    visitByDeadline(at);
    return;
  }
  const due = state.dueRuns.dueBy(at.nowMs, ENTRY_DUE_RUNS_MAX).map((bucket) => state.runs.get(bucket));
  let expiresLeft = ENTRY_EXPIRES_MAX;
  for (const run of due) {
    expiresLeft -= takeTurn(at, run, due.length);
    if (state.budget.isSpent) return;
  }
  // The runs with many overdue holds get the shares that the others have not used.
  for (const run of due)
    if (expiresLeft > 0 && !state.budget.isSpent && run.plan !== undefined && hasOverdue(at, run))
      expiresLeft -= expire(at, run, expiresLeft);
}

/** @returns how many holds it has ended */
function takeTurn(at: Applying, run: Run, shares: number): number {
  const { state } = at;
  const share = (limit: number): number => Math.ceil(limit / shares);
  if (run.plan === undefined) {
    state.budget.charge(clearRows(state, run, share(ENTRY_ROW_DELETES_MAX)));
    return 0;
  }
  state.chargeRun(run);
  if (run.hasPass) continuePass(at, run, share(ENTRY_ADJUSTS_MAX));
  return expire(at, run, share(ENTRY_EXPIRES_MAX));
}

function expire(at: Applying, run: Run, max: number): number {
  const ended = endOverdue(at, run, max);
  serveWaitlist(at, run);
  at.state.endTurn(run);
  return ended;
}
