/** Converts the orders that staff read, and the response to a `Checked` command, which records that staff inspected a ticket. */

import type { pb } from '../../proto/index.js';
import type { SignedTicket } from '../../rules/orders/barcode.js';
import { sellerOf } from '../../rules/orders/sellers.js';
import { orderFrom } from '../tickets/ticket-results.js';
import type { CheckResult, ListedOrder } from './staff-api.js';

export function listedFrom(buyer: string, order: pb.Order | null | undefined): ListedOrder {
  const soldBy = sellerOf(buyer, order?.soldBy);
  return { ...orderFrom(order), buyer, ...(soldBy && { soldBy }) };
}

export function checkResultFrom(answer: pb.Answer, { buyer, ticket }: SignedTicket): CheckResult {
  if (answer.refusal) return { verdict: 'not-found' };
  const order = listedFrom(buyer, answer.present ?? answer.order);
  if (order.tickets[ticket]?.state !== 'sold') return { verdict: 'refunded', order };
  return { verdict: answer.isFirstCheck ? 'valid' : 'already-checked', order };
}
