/**
 * The commands Seal and Retire, which remove a departed run from the store.
 *
 * Seal freezes a run, so that it can be copied to an archive page by page. Retire removes the run from its line and drops its
 * plan. Each following log entry deletes a limited number of the run's other rows.
 *
 * In the end only the line's `retiredUntil` date remains. A run that has no rows and is dated up to that day counts as "retired"
 * instead of "never published", so an archived order is never reported as one that did not happen.
 *
 * These commands do not record their answers for retries, because a frozen run must get no new rows. They are idempotent instead.
 */
import { DAY_MS } from '../../../rules/dates.js';
import { REFUND_MAY_FAIL_MS, SEAL_AFTER_MS } from '../../../rules/trains/run-limits.js';
import { NOT_AFTER_AHEAD_MS_MAX, PRIMARY_KEPT_MS } from '../limits.js';
import { countOf } from '../orders/outbox.js';
import { type Result, refuseRetired, refuseUnrecorded, refuseWith } from '../refusals.js';
import type { TicketState } from '../ticket-state.js';
import { noteRemovedOrder } from './removal-marks.js';
import type { Run } from './run.js';

const CAUSES = {
  recent: `it arrived less than ${SEAL_AFTER_MS / DAY_MS} days ago, or has yet to arrive`,
  holds: 'it has holds',
  suspended: 'it is suspended: cancel it with railkv run cancel, or resume it with railkv run resume',
  adjusting: 'its orders are being adjusted to an amendment',
  money: 'it has payments to close, refunds to issue or links to settle',
  failedMoney: 'a refund failed and has to be retried or closed',
  messages: 'it has notifications to send',
  refund: `a refund was issued less than ${REFUND_MAY_FAIL_MS / DAY_MS} days ago and may still fail`,
  linked: `one of its orders paid for a train that left less than ${PRIMARY_KEPT_MS / DAY_MS} days ago, or has yet to leave`,
  unsealed: 'it is not sealed',
} as const;
type Cause = keyof typeof CAUSES;

const refuseInUse = (cause: Cause): Result => ({
  ...refuseWith('RUN_IN_USE', `the run has to stay in the store, because ${CAUSES[cause]}`, { cause }),
  unrecorded: true,
});

/** @returns the refusal of an ordinary command on a sealed or retired run, or undefined if the run is neither */
export const refuseIfRetired = (state: TicketState, run: Run): Result | undefined =>
  run.isSealed || state.isRetired(run) ? refuseRetired() : undefined;

export function applySeal(state: TicketState, run: Run): Result {
  if (run.isSealed) return {};
  if (state.isRetired(run)) return refuseRetired();
  if (run.plan === undefined) return refuseUnrecorded('RUN_NOT_FOUND');
  const cause = sealBlocker(run, state.timeMs);
  if (cause !== undefined) return refuseInUse(cause);
  run.seal();
  state.runs.touch(run);
  return {};
}

export function applyRetire(state: TicketState, run: Run): Result {
  if (run.isSealed) return retire(state, run);
  if (state.isRetired(run)) return {};
  return run.plan === undefined ? refuseUnrecorded('RUN_NOT_FOUND') : refuseInUse('unsealed');
}

/**
 * Returns why the run cannot be sealed yet, or undefined if it can. Abandoned notifications do not block it, because no service
 * will send them.
 */
function sealBlocker(run: Run, nowMs: number): Cause | undefined {
  const { dayStartMs, stops } = run.presentPlan;
  const arrivalMs = dayStartMs + 1000 * Math.max(...stops.map(({ arrivalS }) => arrivalS));
  // The run's date must have passed too, because it can be later than the run's times. Retiring a run that is dated 2099 would
  // prevent its line from publishing any run dated up to then.
  if (!(nowMs >= Math.max(arrivalMs, Date.parse(run.date)) + SEAL_AFTER_MS)) return 'recent';
  if (run.hasPass) return 'adjusting';
  if (run.suspension !== undefined) return 'suspended';
  if (run.requests.firstHold() !== undefined) return 'holds';
  if (run.linkedMs > 0 && nowMs < run.linkedMs + PRIMARY_KEPT_MS) return 'linked';
  const tally = run.requests.tally();
  const owed = (['failedMoney', 'money', 'messages'] as const).find((kind) => countOf(tally, kind) > 0);
  return owed ?? (nowMs < run.refundedMs + REFUND_MAY_FAIL_MS ? 'refund' : undefined);
}

function retire(state: TicketState, run: Run): Result {
  const index = state.line(run.line);
  const revision = index.revisions.take(run.train, run.date);
  noteRemovedOrder(state, run.line, Math.max(revision, run.revision));
  if (state.rules.recordsRetiredRefunds)
    state.groupLines.noteRetiredRefund(run.line, run.refundedMs, state.timeMs);
  run.retire();
  state.runs.touch(run);
  state.groupLines.add(run.line, run.date);
  index.removeRun(run.train, run.date);
  state.touch(index);
  state.setDue(run, state.timeMs + 1);
  return {};
}

/**
 * Schedules the deletion of the refusals that are recorded under an unpublished run, such as one with a mistyped train name.
 * Expired records are normally deleted by later commands on the same run. Such a run may get no more commands, so its records
 * would stay for ever.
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
