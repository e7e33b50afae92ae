/** Converts the response to a `Checked` command, which records that staff inspected a ticket, into the result of `staff.check`. */

import type { pb } from '../../proto/index.js';
import type { SignedTicket } from '../../rules/orders/barcode.js';
import { orderFrom } from '../tickets/ticket-results.js';
import type { CheckResult } from './staff-api.js';

export function checkResultFrom(answer: pb.Answer, { buyer, ticket }: SignedTicket): CheckResult {
  if (answer.refusal) return { verdict: 'not-found' };
  const order = { ...orderFrom(answer.order), buyer };
  if (answer.isFirstCheck) return { verdict: 'valid', order };
  return { verdict: order.tickets[ticket]?.state === 'sold' ? 'already-checked' : 'refunded', order };
}
