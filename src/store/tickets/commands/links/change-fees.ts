/** Refunds the fees for the earlier changes of a ticket, once that ticket has been refunded in full. */

import type { pb } from '../../../../proto/index.js';
import { CHANGE_FEE } from '../../../../rules/orders/order-links.js';
import { sumOf } from '../../orders/money.js';
import { type Result, refuse } from '../../refusals.js';
import type { OrderRecord } from '../../requests/request-record.js';
import type { Run } from '../../runs/run.js';
import type { Applying } from '../applying.js';
import { changed, refundTickets } from '../order-steps.js';

/** A ticket leaves an order only once, so the refund record that names its passenger makes a repeat harmless. */
export function refundChangeFees(
  at: Applying,
  run: Run,
  record: OrderRecord,
  fees: readonly pb.ChangeFee[],
): Result | undefined {
  const { order } = record.outcome;
  const { money, links = [], passengers } = order;
  const shareOf = (id: string): number => fees.find(({ passengerId }) => passengerId === id)?.amount ?? 0;
  const isRefunded = (id: string): boolean =>
    money?.debts.some(({ waiver, passengerIds }) => waiver === CHANGE_FEE && passengerIds?.includes(id)) ===
    true;
  const due = links
    .flatMap(({ passengerIds }) => passengerIds)
    .filter((id) => shareOf(id) > 0 && !isRefunded(id));
  if (money === undefined || due.length === 0) return undefined;
  const amount = sumOf(due.map(shareOf));
  if (amount > money.kept) return refuse('REFUND_TOO_HIGH', { paid: String(money.kept) });
  money.kept -= amount;
  refundTickets(
    at,
    order,
    due.map((id) => passengers.indexOf(id)),
    { amount, fee: 0, waiver: CHANGE_FEE },
  );
  changed(at, run, record);
  return undefined;
}
