/** Expires holds. Expiry uses the time in the log entry and never a local clock, so all replicas agree, and no hold expires early. */

import { fail } from '../../../env/invariant.js';
import { HELD, heldUntilMs } from '../orders/order.js';
import { transitionFor } from '../orders/order-states.js';
import type { OrderRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import type { Applying } from './applying.js';
import { applyStep } from './order-steps.js';

/**
 * Expires a hold whose deadline has passed. If its payment is still open, the hold instead waits for the payment to be closed.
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
