/** An in-memory model, for tests, of the priced orders that docs/orders.md describes. */
import type {
  Order,
  OrderMoney,
  OrderState,
  ReceivedPayment,
  RefundRecord,
  RefundResult,
} from '../../../../client/index.js';
import { orderFrom } from '../../../../client/tickets/ticket-results.js';
import type { Clock } from '../../../../env/env.js';
import { RailkvError } from '../../../../proto/errors.js';
import { pb } from '../../../../proto/index.js';
import type { PaymentStore } from '../payment-store.js';

export const PAY_MS = 30 * 60_000;
export const CLOSING_MS = 10 * 60_000;

const ENDED: Partial<Record<OrderState, 'HOLD_EXPIRED' | 'ALREADY_CANCELLED' | 'ALREADY_REFUNDED'>> = {
  expired: 'HOLD_EXPIRED',
  cancelled: 'ALREADY_CANCELLED',
  refunded: 'ALREADY_REFUNDED',
};

/** The tests of linked orders use the real store (test/node/linked-payments.test.ts). */
const noLinks = (): Promise<Order> => Promise.reject(new Error('orders of these tests have no links'));

export class OrdersInMemory implements PaymentStore {
  readonly #orders = new Map<string, Order>();
  /** When each order entered the money state `closing`. */
  readonly #closingMs = new Map<string, number>();

  /** If it is set, every call fails with this error, such as RUN_RETIRED. */
  failure: RailkvError | undefined;

  constructor(private readonly clock: Clock) {}

  readonly tickets: PaymentStore['tickets'] = {
    order: async (reference) => this.#find(reference),
    cancel: async (reference) => this.cancel(reference),
  };

  readonly ledger: PaymentStore['ledger'] = {
    openPayment: async (reference, payment) => {
      const order = this.#find(reference);
      const refused = ENDED[order.state];
      if (refused !== undefined) throw new RailkvError(refused, `the order is ${order.state}`);
      return order.money?.state === 'due' ? this.#money(order, { payment, state: 'open' }) : order;
    },
    paid: async (reference, paid) => this.#paid(this.#find(reference), paid),
    unpaid: async (reference, payment) => {
      const order = this.#find(reference);
      const isOpen = order.money?.state === 'open' || order.money?.state === 'closing';
      if (!isOpen || order.money?.payment !== payment) return order;
      return this.#money(order.state === 'held' ? this.#end(order, 'expired') : order, { state: 'unpaid' });
    },
    refund: async (reference, { owed, passengers }) => {
      const order = this.#find(reference);
      const tickets = order.tickets.map((ticket) =>
        passengers?.includes(ticket.passengerId) === false
          ? ticket
          : { ...ticket, state: 'refunded' as const },
      );
      const state = tickets.some((ticket) => ticket.state === 'sold') ? 'sold' : 'refunded';
      return this.#owe({ ...order, state, tickets }, order.money?.payment ?? '', owed);
    },
    recordRefund: async (reference, result) => this.#back(this.#find(reference), result),
    transfer: noLinks,
    linked: noLinks,
    review: noLinks,
  };

  place(id: string, fares: readonly number[] = [55_300]): Order {
    const nowMs = this.clock.wallMs();
    const order: Order = {
      reference: `jinghu/G1/2026-12-01/${id}`,
      run: { line: 'jinghu', train: 'G1', date: '2026-12-01' },
      orderId: id,
      state: 'held',
      class: 'second',
      from: { station: 'VNP', name: '北京南', stop: 0 },
      to: { station: 'AOH', name: '上海虹桥', stop: 4 },
      tickets: fares.map((_, at) => ({ passengerId: `P${at}`, coach: 3, seat: `${at + 1}A`, state: 'held' })),
      createdMs: nowMs,
      departureMs: nowMs + 86_400_000,
      arrivalMs: nowMs + 100_000_000,
      holdUntilMs: nowMs + PAY_MS,
      money: { currency: 'CNY', fares, state: 'due', paid: 0, debts: [] },
    };
    return this.#keep(order);
  }

  cancel(reference: string): Order {
    const order = this.#find(reference);
    const cancelled = this.#end(order, 'cancelled');
    return this.#money(cancelled, { state: order.money?.payment === undefined ? 'unpaid' : 'open' });
  }

  /** Refunds all tickets, minus a fee. */
  refund(reference: string, fee = 0): Order {
    const order = this.#find(reference);
    const { paid = 0, payment = '' } = order.money ?? {};
    return this.#owe(this.#end(order, 'refunded'), payment, paid - fee);
  }

  /** Deletes an order, as if a disaster had lost it. */
  lose(reference: string): void {
    this.#orders.delete(reference);
  }

  /** Saves the orders, and returns a function that restores them. */
  snapshot(): () => void {
    const saved = new Map(this.#orders);
    return () => {
      this.#orders.clear();
      for (const order of saved.values()) this.#keep(order);
    };
  }

  /** Returns the orders with pending payment tasks, which the nodes would dispatch to the payment service. */
  owed(): readonly Order[] {
    return [...this.#orders.keys()]
      .map((reference) => this.#find(reference))
      .filter(({ state, money }) => {
        const isLate = money?.state === 'closing' || (money?.state === 'open' && state !== 'held');
        return isLate || money?.debts.some((debt) => debt.state === 'owed');
      });
  }

  all(): readonly Order[] {
    return [...this.#orders.values()];
  }

  #paid(order: Order, { payment, amount, currency }: ReceivedPayment): Order {
    const money = this.#moneyOf(order);
    const isKnown =
      money.debts.some((debt) => debt.payment === payment) ||
      (money.state === 'paid' && money.payment === payment);
    if (isKnown) return order;
    const price = money.fares.reduce((sum, fare) => sum + fare, 0);
    const fits = (money.payment ?? payment) === payment && amount === price && currency === money.currency;
    if (order.state === 'held' && fits)
      return this.#money(this.#end(order, 'sold'), { state: 'paid', payment, paid: money.paid + amount });
    const isOwn = money.payment === payment;
    const rest = isOwn && order.state === 'held' ? this.#end(order, 'expired') : order;
    return this.#owe(
      this.#money(rest, { paid: money.paid + amount, ...(isOwn && { state: 'unpaid' }) }),
      payment,
      amount,
    );
  }

  #back(order: Order, { debt: number, refund, failure, note }: RefundResult): Order {
    const debts = this.#moneyOf(order).debts.map((debt): RefundRecord => {
      if (debt.number !== number) return debt;
      if (note !== undefined) return { ...debt, note };
      const { payment, amount } = debt;
      const known = {
        number,
        payment,
        amount,
        ...(refund !== undefined && { refund }),
        ...(debt.note && { note: debt.note }),
      };
      return failure === undefined ? { ...known, state: 'back' } : { ...known, state: 'failed', failure };
    });
    return this.#money(order, { debts });
  }

  #owe(order: Order, payment: string, amount: number): Order {
    const { debts } = this.#moneyOf(order);
    const debt: RefundRecord = { number: debts.length + 1, payment, amount, state: 'owed' };
    return this.#money(order, { debts: amount > 0 ? [...debts, debt] : debts });
  }

  #end({ holdUntilMs, ...order }: Order, state: OrderState): Order {
    return this.#keep({ ...order, state, tickets: order.tickets.map((ticket) => ({ ...ticket, state })) });
  }

  #money(order: Order, change: Partial<OrderMoney>): Order {
    return this.#keep({ ...order, money: { ...this.#moneyOf(order), ...change } });
  }

  #moneyOf(order: Order): OrderMoney {
    if (order.money === undefined) throw new Error('orders of these tests have a price');
    return order.money;
  }

  /** Stores the order as the SDK decodes it, because the services forward the message of each order that they return. */
  #keep({ from, to, ...order }: Order): Order {
    const message: object = {
      ...order,
      ref: { run: order.run, orderId: order.orderId },
      fromStation: from.station,
      fromName: from.name,
      fromStop: from.stop,
      toStation: to.station,
      toName: to.name,
      toStop: to.stop,
      deadlineMs: order.holdUntilMs,
    };
    const kept = orderFrom(pb.Order.decode(pb.Order.encode(message).finish()));
    this.#orders.set(kept.reference, kept);
    return kept;
  }

  /** Returns an order, after applying any deadline that has passed. */
  #find(reference: string): Order {
    if (this.failure !== undefined) throw this.failure;
    const order = this.#orders.get(reference);
    if (order === undefined) throw new RailkvError('ORDER_NOT_FOUND', `there is no order ${reference}`);
    const nowMs = this.clock.wallMs();
    const { state } = this.#moneyOf(order);
    if (order.holdUntilMs === undefined || nowMs < order.holdUntilMs) return order;
    if (state === 'open') {
      this.#closingMs.set(reference, nowMs);
      return this.#money(order, { state: 'closing' });
    }
    if (state === 'closing' && nowMs < (this.#closingMs.get(reference) ?? 0) + CLOSING_MS) return order;
    return this.#money(this.#end(order, 'expired'), { state: state === 'closing' ? 'open' : 'unpaid' });
  }
}
