/**
 * The commands Seal and Retire, with which a departed run leaves the store.
 *
 * Seal freezes a run, so that it can be copied to an archive page by page. Retire removes the run from its line and drops its plan. The
 * following log entries each delete a limited number of its other rows. Only the line's `retiredUntil` date remains. A run without rows up
 * to that date counts as "retired" instead of "never published", so an archived order is never reported as one that did not happen.
 *
 * No answer is recorded here, because a frozen run must get no new rows. Both commands are idempotent instead.
 */
import { DAY_MS } from '../../../proto/dates.js';
import type { pb } from '../../../proto/index.js';
import { REFUND_MAY_FAIL_MS, SEAL_AFTER_MS } from '../../../proto/run-limits.js';
import { NOT_AFTER_AHEAD_MS_MAX } from '../limits.js';
import { countOf } from '../orders/outbox.js';
import { type Result, refuseRetired, refuseUnrecorded, refuseWith } from '../refusals.js';
import type { TicketState } from '../ticket-state.js';
import type { Run } from './run.js';

const CAUSES = {
  recent: `it arrived less than ${SEAL_AFTER_MS / DAY_MS} days ago, or has yet to arrive`,
  holds: 'it has holds',
  adjusting: 'its orders are being adjusted to an amendment',
  money: 'it has payments to close or refunds to issue',
  failedMoney: 'a refund failed and has to be retried',
  messages: 'it has notifications to send',
  refund: `a refund was issued less than ${REFUND_MAY_FAIL_MS / DAY_MS} days ago and may still fail`,
  unsealed: 'it is not sealed',
} as const;
type Cause = keyof typeof CAUSES;

const refuseInUse = (cause: Cause): Result => ({
  ...refuseWith('RUN_IN_USE', `the run has to stay in the store, because ${CAUSES[cause]}`, { cause }),
  unrecorded: true,
});

/** @returns the result of Seal, of Retire and of any command on a sealed or retired run. Undefined for all other commands. */
export function applyRetirement(
  state: TicketState,
  run: Run,
  command: pb.Command.$Properties,
): Result | undefined {
  if (run.isSealed) return command.retire ? retire(state, run) : command.seal ? {} : refuseRetired();
  if (state.isRetired(run)) return command.retire ? {} : refuseRetired();
  if (!command.seal && !command.retire) return undefined;
  if (run.plan === undefined) return refuseUnrecorded('RUN_NOT_FOUND');
  const cause = command.retire ? 'unsealed' : sealBlocker(run, state.timeMs);
  if (cause !== undefined) return refuseInUse(cause);
  run.seal();
  state.runs.touch(run);
  return {};
}

/** Notifications that were given up do not block a run, because no service will send them. */
function sealBlocker(run: Run, nowMs: number): Cause | undefined {
  const { dayStartMs, stops } = run.presentPlan;
  const arrivalMs = dayStartMs + 1000 * Math.max(...stops.map(({ arrivalS }) => arrivalS));
  // Nothing ties a run's date to its times. Retiring a run that is dated 2099 would bar its line from publishing until then.
  if (!(nowMs >= Math.max(arrivalMs, Date.parse(run.date)) + SEAL_AFTER_MS)) return 'recent';
  if (run.hasPass) return 'adjusting';
  if (run.requests.firstHold() !== undefined) return 'holds';
  const tally = run.requests.tally();
  const owed = (['failedMoney', 'money', 'messages'] as const).find((kind) => countOf(tally, kind) > 0);
  return owed ?? (nowMs < run.refundedMs + REFUND_MAY_FAIL_MS ? 'refund' : undefined);
}

function retire(state: TicketState, run: Run): Result {
  run.retire();
  state.runs.touch(run);
  state.groupLines.add(run.line, run.date);
  state.line(run.line).removeRun(run.train, run.date);
  state.setDue(run, state.timeMs + 1);
  return {};
}

/**
 * Schedules the deletion of the refusals that are recorded under a run that is not published. Commands delete only a few expired records
 * of their own run, so the last ones of a mistyped train would otherwise stay for ever.
 */
export function scheduleSweep(state: TicketState, run: Run): void {
  if (state.line(run.line).isDue(run.train, run.date)) return;
  state.groupLines.add(run.line);
  state.setDue(run, state.timeMs + NOT_AFTER_AHEAD_MS_MAX + 1);
}

/**
 * The due work of a run without a plan. It deletes the rows of a retired run, or the expired records of one that is not published.
 * @param rowsMax how many rows it may delete
 * @returns how many rows it deleted, which the caller subtracts from the entry's limit
 */
export function clearRows(state: TicketState, run: Run, rowsMax: number): number {
  state.runs.touch(run);
  const { used, isEmpty } = run.isDeleting ? run.deleteRows(rowsMax) : sweepRecords(state, run, rowsMax);
  const waitMs = used === rowsMax ? 1 : NOT_AFTER_AHEAD_MS_MAX;
  state.setDue(run, isEmpty ? undefined : state.timeMs + waitMs);
  if (!isEmpty) return used;
  state.runs.emptied(run);
  if (state.line(run.line).isEmpty && state.groupLines.retiredUntil(run.line) === '')
    state.groupLines.remove(run.line);
  return used;
}

function sweepRecords(
  state: TicketState,
  { requests }: Run,
  max: number,
): { used: number; isEmpty: boolean } {
  const count = (): number => requests.rowsWith(({ sweepMs }) => sweepMs > 0).length;
  const before = count();
  state.forget(requests.sweepUpTo(state.timeMs, max));
  const left = count();
  return { used: before - left, isEmpty: left === 0 };
}
