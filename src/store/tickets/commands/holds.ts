/** Expires holds. Expiry uses the time in the log entry and never a local clock, so all replicas agree, and no hold expires early. */

import { fail } from '../../../env/invariant.js';
import { payerLink } from '../../../rules/orders/order-links.js';
import { weightOfParty } from '../../../rules/orders/passenger-choices.js';
import { postpone } from '../entry-budget.js';
import { ENTRY_EXPIRES_MAX } from '../limits.js';
import { OPEN } from '../orders/money.js';
import { HELD, heldUntilMs, isWaiting } from '../orders/order.js';
import { stepFor } from '../orders/order-states.js';
import type { Result } from '../refusals.js';
import type { OrderRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import type { Applying } from './applying.js';
import { leaveQueueIfClosed } from './links/queue-exit.js';
import { applyStep, refundPrepayment } from './order-steps.js';

/**
 * Expires a hold whose deadline has passed. If its payment is still open, the hold instead waits for the payment to be closed.
 * @returns whether the hold has ended
 */
export function expireHold(at: Applying, run: Run, record: OrderRecord): boolean {
  leaveQueueIfClosed(at, run, record);
  const { order } = record.outcome;
  if (order.states[0] !== HELD || heldUntilMs(order) > at.nowMs) return false;
  // A choice without seats has not asked its primary for money, so it has no result to wait for.
  const isUnservedChoice = isWaiting(order) && order.money?.state === OPEN && payerLink(order) !== undefined;
  const step = stepFor(order, HELD, isUnservedChoice ? 'Unpaid' : 'the time is over');
  applyStep(at, run, record, step, refundPrepayment(order, at.nowMs));
  return order.states[0] !== HELD;
}

/** Whether a hold or a timed block of the run has passed its deadline. */
export function hasOverdue({ nowMs }: Applying, run: Run): boolean {
  const hold = run.requests.firstHold();
  const holdMs = hold === undefined ? Infinity : heldUntilMs(hold.outcome.order);
  return Math.min(holdMs, run.blocks.nextToEnd?.untilMs ?? Infinity) <= nowMs;
}

/** Freeing a seat takes longer on a run with many stops, so this many seats times segments count as a further hold. */
const SEAT_SEGMENTS_PER_HOLD = 256;

/**
 * Ends the run's overdue blocks, and then its overdue holds in the order of their deadlines.
 * @param max how many holds it may end. Each seat of a block counts as one, because releasing it costs about as much.
 * @returns how many it has ended
 */
export function endOverdue(at: Applying, run: Run, max: number): number {
  let left = max;
  for (; left > 0 && hasOverdue(at, run); left -= 1) {
    const block = run.blocks.nextToEnd;
    if (block !== undefined && block.untilMs <= at.nowMs) {
      left -= run.blocks.end(block.name);
      at.state.runChanged(run);
    } else {
      const hold = run.requests.firstHold() ?? fail('a run has no overdue hold');
      const seats = hold.outcome.order.states.length;
      const segments = run.presentPlan.segments;
      left -= Math.max(weightOfParty(seats), Math.floor((seats * segments) / SEAT_SEGMENTS_PER_HOLD)) - 1;
      expireHold(at, run, hold);
    }
  }
  at.state.noteDue(run);
  return max - left;
}

/** The refusals that an overdue hold or block can cause. */
const SHORTAGES: readonly unknown[] = [
  'SOLD_OUT',
  'SEAT_TAKEN',
  'LIMIT_REACHED',
  'WAITLIST_FULL',
  'BLOCK_EXISTS',
];
/** Ending this many holds costs about as much as a search for seats. */
const EXPIRES_PER_TRY = 32;

/**
 * Runs a command that takes seats. If it finds too few, it ends the run's overdue holds and blocks, which the due work may not have
 * reached, and tries again. The command is postponed if more are overdue than one step may end.
 */
export function endingOverdue(at: Applying, run: Run, attempt: () => Result): Result {
  for (let ended = 0; ; ended += EXPIRES_PER_TRY) {
    const result = attempt();
    const lacksSeats = result.refusal && SHORTAGES.includes(result.refusal.reason);
    if (!lacksSeats || !at.state.budget.isBounded || !hasOverdue(at, run)) return result;
    if (ended >= ENTRY_EXPIRES_MAX) return postpone('run-busy');
    endOverdue(at, run, EXPIRES_PER_TRY);
  }
}
