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
import { endOverdue } from './holds.js';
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
  const due = state.dueRuns.dueBy(at.nowMs, ENTRY_DUE_RUNS_MAX);
  for (const bucket of due) {
    takeTurn(at, state.runs.get(bucket), due.length);
    if (state.budget.isSpent) return;
  }
}

function takeTurn(at: Applying, run: Run, shares: number): void {
  const { state } = at;
  const share = (limit: number): number => Math.ceil(limit / shares);
  if (run.plan === undefined) {
    state.budget.charge(clearRows(state, run, share(ENTRY_ROW_DELETES_MAX)));
    return;
  }
  state.chargeRun(run);
  if (run.hasPass) continuePass(at, run, share(ENTRY_ADJUSTS_MAX));
  endOverdue(at, run, share(ENTRY_EXPIRES_MAX));
  serveWaitlist(at, run);
  state.endTurn(run);
}
