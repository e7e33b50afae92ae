/**
 * Passes an order that this process has just placed and listed to the call that begins its payment, which then needs to read neither
 * the order nor its buyer's list. An entry may be out of date, so only the store's response to `OpenPayment` shows that it is payable.
 */
import type { Order } from '../../client/index.js';
import type { Clock } from '../../env/env.js';

/** An older order is read again, because it is more likely to have ended, and its payment would then be created in vain. */
export const NEW_ORDER_MS = 30_000;
/** An order takes about 2 KB. */
export const NEW_ORDERS_MAX = 4_096;

interface NewOrder {
  readonly order: Order;
  /** On the monotonic clock. */
  readonly untilMs: number;
}

/** References are unique only for one buyer. A buyer's name has no space. */
export const orderName = (reference: string, buyer: string): string => `${buyer} ${reference}`;

export class NewOrders {
  /** Oldest first. */
  readonly #orders = new Map<string, NewOrder>();

  constructor(private readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>) {}

  /** @param order A hold with a price and without links, which is certain to be in its buyer's list. */
  add(order: Order, buyer: string): void {
    const nowMs = this.clock.monotonicMs();
    for (const [name, { untilMs }] of this.#orders) {
      if (untilMs > nowMs && this.#orders.size < NEW_ORDERS_MAX) break;
      this.#orders.delete(name);
    }
    this.#orders.set(orderName(order.reference, buyer), { order, untilMs: nowMs + NEW_ORDER_MS });
  }

  /** Removes the order, and returns it unless it is too old or its time to pay is over. */
  take(reference: string, buyer: string): Order | undefined {
    const name = orderName(reference, buyer);
    const entry = this.#orders.get(name);
    this.#orders.delete(name);
    if (entry === undefined || entry.untilMs <= this.clock.monotonicMs()) return undefined;
    const { holdUntilMs = 0, departureMs } = entry.order;
    return this.clock.wallMs() < Math.min(holdUntilMs, departureMs) ? entry.order : undefined;
  }
}
