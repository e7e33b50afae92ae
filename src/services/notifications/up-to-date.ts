/**
 * Adapts a message for people to the current state of its order. A message that is delayed or resent must not state something that
 * a later change has made untrue. Events for programs are not adapted, because they include the current state of each ticket.
 */
import { ticketsOf } from './event.js';
import type { Message } from './message.js';

/** Returns the message itself, or the one that replaces it. */
export function upToDate(message: Message): Message {
  const { kind, change, order, revision } = message;
  if (kind === 'sold' && ticketsOf(message).every(({ state }) => state !== 'sold')) {
    const { amount: _paid, ...withoutAmount } = change;
    return { ...message, kind: 'refunded', change: withoutAmount };
  }
  if (kind === 'refund failed') {
    const refunds = order.money?.debts.filter(({ amount }) => amount === change.amount) ?? [];
    const wasSent = order.changes?.slice(revision).some((later) => later.kind === 'money back') === true;
    if (wasSent && refunds.length > 0 && refunds.every(({ state }) => state === 'back'))
      return { ...message, kind: 'money back' };
  }
  return message;
}
