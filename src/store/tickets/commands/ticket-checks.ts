/**
 * The Checked command, with which staff record that a ticket was shown. Only the first check of a sold ticket is stored in its
 * order, so a later check sees when the ticket was first shown. The command names the buyer in a field of its own, because its
 * caller is a conductor, who is not allowed to act on behalf of buyers.
 */
import type { pb } from '../../../proto/index.js';
import { SOLD } from '../orders/order.js';
import { type Result, refuse } from '../refusals.js';
import type { Run } from '../runs/run.js';
import type { ApplyingCommand } from './applying.js';
import { findOrder, isRecord, show } from './order-commands.js';
import { changed } from './order-steps.js';

export function checked(at: ApplyingCommand, run: Run, command: pb.Checked.$Properties): Result {
  const record = findOrder(at, command.buyer ?? '', run, { orderId: command.orderId ?? '' });
  if (!isRecord(record)) return record;
  const { order } = record.outcome;
  const ticket = command.ticket ?? 0;
  if (order.createdMs !== command.createdMs || ticket >= order.states.length)
    return refuse('ORDER_NOT_FOUND');
  const checks = order.checks ?? [];
  if (order.states[ticket] !== SOLD || checks.some((check) => check.ticket === ticket))
    return show(run, record);
  order.checks = [...checks, { ticket, atMs: command.atMs || at.nowMs, by: at.caller }];
  changed(at, run, record);
  return { ...show(run, record), isFirstCheck: true };
}
