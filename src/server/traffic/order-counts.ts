/**
 * Counts the orders that have entered each state. Only the leader that proposed a log entry counts its changes, so the sum over all
 * nodes counts each change at most once, however often a command is repeated, forwarded or replayed from the log.
 */
import { TICKET_WORDS } from '../../store/tickets/orders/order.js';

export class OrderCounts {
  /** Every state is present from the start, because Prometheus computes no rate for the first sample of a series. */
  readonly byState = new Map<string, number>(Object.values(TICKET_WORDS).map((state) => [state, 0]));
  ticketsSold = 0;

  readonly count = (state: string, tickets: number): void => {
    this.byState.set(state, (this.byState.get(state) ?? 0) + 1);
    if (state === 'sold') this.ticketsSold += tickets;
  };
}
