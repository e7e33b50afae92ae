/** What the books (books.ts) record about one run: its seats, its orders and the answers to its request ids. */

export interface BookedTicket {
  readonly passenger: string;
  readonly seat: string;
  state: string;
}

export interface BookedOrder {
  readonly id: string;
  readonly class: string;
  readonly from: number;
  readonly to: number;
  /** The length of the hold, including its extensions. */
  holdMs: number;
  deadlineMs: number;
  readonly tickets: readonly BookedTicket[];
  /** The latest time at which one of the order's tickets ended. */
  endedMs: number;
  /** Whether the store may have deleted the order, because the group's time has been more than a day past its end. */
  mayBeForgotten: boolean;
  /** Undefined if the order has no price. */
  readonly money: BookedMoney | undefined;
}

/** The payment state of an order, which decides how long its seats stay held. */
export interface BookedMoney {
  /** due, open, closing, paid, unpaid. */
  state: string;
  /** When the seats are released even if the payment has not been closed. */
  closesMs: number;
  /** Whether a refund is pending. */
  owes: boolean;
}

export const isUnsettled = ({ money }: BookedOrder): boolean =>
  money !== undefined && (money.owes || money.state === 'open' || money.state === 'closing');

interface Recorded {
  readonly body: string;
  readonly answer: string;
  /** The store must keep the request's result at least until this time. */
  notAfterMs: number;
}

export interface BookedClass {
  readonly published: number;
  /** Per seat, the owner of each segment; '' for nobody. */
  readonly seats: Map<string, string[]>;
}

export const CLOSING = 10 * 60_000;

export class BookedRun {
  /** The group that owns the run. The run's time comes from that group's log. */
  group = 0;
  nowMs = 0;
  open = true;
  segments = 0;
  readonly classes = new Map<string, BookedClass>();
  /** By caller and order id. */
  readonly orders = new Map<string, BookedOrder>();
  readonly requests = new Map<string, Recorded>();
  /** The request ids for which an outcome query returned REQUEST_EXPIRED. A late duplicate of the request may get that too. */
  readonly toldExpired = new Set<string>();

  free(name: string, from: number, to: number): number {
    let count = 0;
    for (const owners of this.classes.get(name)?.seats.values() ?? [])
      if (owners.slice(from, to).every((owner) => owner === '')) count += 1;
    return count;
  }

  /**
   * After the group's time was set back, each hold and the ten minutes for closing its payment start again. The store does this in
   * the next log entry, or as soon as a command creates or changes a hold of the run.
   */
  restartHolds(): void {
    for (const order of this.orders.values()) {
      if (order.tickets[0]?.state !== 'held') continue;
      const { money, holdMs } = order;
      order.deadlineMs = Math.min(order.deadlineMs, this.nowMs + holdMs);
      if (money?.state === 'closing') money.closesMs = Math.min(money.closesMs, this.nowMs + CLOSING);
    }
  }

  /** Seats of one segment in live tickets of this state. */
  count(name: string, segment: number, state: string): number {
    let count = 0;
    for (const order of this.orders.values()) {
      if (order.class !== name || segment < order.from || segment >= order.to) continue;
      for (const ticket of order.tickets) if (ticket.state === state) count += 1;
    }
    return count;
  }
}
