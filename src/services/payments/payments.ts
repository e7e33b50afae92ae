/**
 * The steps that keep orders and the payment provider consistent: opening, checking and closing payments, and issuing refunds.
 * They are stateless and idempotent. Each step reads the current state first, so any process can repeat it after a crash at any
 * point (testing/crash-table.ts).
 */
import {
  type LedgerApi,
  type Order,
  type OrderDebt,
  type OwedOrder,
  RailkvError,
  type TicketsApi,
} from '../../client/index.js';
import { priceOf } from '../order-message.js';
import {
  keyOfOrder,
  keyOfTry,
  type OrderUpdate,
  paidMoney,
  resultOf,
  triesOf,
  updatesFor,
} from './differences.js';
import type { PaymentProvider, ProviderPayment } from './provider.js';

/** The part of the SDK that the payment service uses. */
export interface PaymentStore {
  readonly tickets: Pick<TicketsApi, 'order'>;
  readonly ledger: Pick<LedgerApi, 'openPayment' | 'paid' | 'unpaid' | 'moneyBack'>;
}

/** The clusters whose payments this service may close or refund. */
export interface PaymentClusters {
  /** The id of this cluster. */
  readonly own: string;
  /**
   * The ids of the clusters that this cluster replaces. An administrator must list them explicitly, because a cluster restored from
   * a backup has the same orders as the original, which may still be running and handling their payments.
   */
  readonly formerly: readonly string[];
}

export class Payments {
  constructor(
    private readonly store: PaymentStore,
    readonly provider: PaymentProvider,
    private readonly clusters: PaymentClusters,
  ) {}

  /**
   * Creates the order's payment, or returns the existing one. The payment is recorded in the store before its link is returned,
   * so nobody can pay a payment that the store does not know.
   * @throws RailkvError ORDER_NOT_FOUND, HOLD_EXPIRED, ALREADY_CANCELLED, ALREADY_REFUNDED, NOT_A_HOLD, NO_PRICE or WRONG_CLUSTER
   */
  async begin(reference: string, buyer: string): Promise<ProviderPayment> {
    const order = await this.order(reference, buyer);
    if (order.money?.payment !== undefined) return await this.get(order.money.payment);
    if (order.money === undefined || order.state !== 'held') throw notPayable(order);
    const { currency } = order.money;
    const { own: cluster } = this.clusters;
    const of = { cluster, reference: order.reference, buyer };
    const made = await this.provider.create(of, priceOf(order), currency, keyOfOrder(of));
    this.#checkOurs(made);
    const { money } = await this.store.ledger.openPayment(reference, made.id, { buyer });
    // If the provider has forgotten the idempotency key, a concurrent call may have recorded a different payment first. That one
    // wins.
    return money?.payment === undefined || money.payment === made.id ? made : await this.get(money.payment);
  }

  /** Fetches the order's payment from the provider, and records any change in the store. */
  async look(reference: string, buyer: string): Promise<Order> {
    const order = await this.order(reference, buyer);
    const payment = order.money?.payment;
    return payment === undefined ? order : await this.updateOrder(order, buyer, await this.get(payment));
  }

  /**
   * Performs an order's pending payment tasks: it closes a payment that is still open after the hold has ended, and issues
   * pending refunds.
   * @throws Error if a task must be retried later.
   */
  async settle({ order, buyer }: Pick<OwedOrder, 'order' | 'buyer'>): Promise<Order> {
    let settled = order;
    const { payment, state } = order.money ?? {};
    if (payment !== undefined && (state === 'closing' || (state === 'open' && order.state !== 'held'))) {
      await this.get(payment); // Throws if the payment belongs to another cluster.
      const closed = await this.provider.close(payment);
      if (closed.state === 'pending')
        throw new RailkvError('SERVER_BUSY', `payment ${payment} is still pending at the provider`);
      settled = await this.updateOrder(order, buyer, closed);
    }
    for (const debt of settled.money?.debts ?? [])
      if (debt.state === 'owed') settled = await this.#payBack(settled, buyer, debt);
    return settled;
  }

  /**
   * Retries the order's failed refunds.
   * @throws RailkvError INVALID_REQUEST if no refund has failed.
   */
  async payBackAgain(reference: string, buyer: string): Promise<Order> {
    let order = await this.order(reference, buyer);
    const failed = (order.money?.debts ?? []).filter(({ state }) => state === 'failed');
    if (failed.length === 0)
      throw new RailkvError('INVALID_REQUEST', `order ${reference} has no failed refund to retry`);
    for (const debt of failed) order = await this.#payBack(order, buyer, debt);
    return order;
  }

  /**
   * Brings an order up to date with a payment that a webhook named. In the usual case, a successful payment, the order is not read
   * first, because `ledger.paid` is idempotent and the store itself decides whether to sell the tickets or refund the money. Money
   * without an order is left to reconciliation.
   */
  async changed(payment: ProviderPayment): Promise<void> {
    const { reference, buyer } = payment.order;
    const paid = paidMoney(payment);
    try {
      if (payment.refunds.length > 0 || (paid === undefined && payment.state === 'closed'))
        await this.updateOrder(await this.order(reference, buyer), buyer, payment);
      else if (paid !== undefined) await this.store.ledger.paid(reference, paid, { buyer });
    } catch (error) {
      if (!isOrderGone(error)) throw error;
    }
  }

  /** Sends the store every update that the order lacks for this payment, and returns the updated order. */
  async updateOrder(order: Order, buyer: string, payment: ProviderPayment): Promise<Order> {
    let updated = order;
    for (const news of updatesFor(order, payment)) updated = await this.#record(order.reference, buyer, news);
    return updated;
  }

  /**
   * Reads an order linearizably.
   * @throws RailkvError ORDER_NOT_FOUND
   */
  order(reference: string, buyer: string): Promise<Order> {
    return this.store.tickets.order(reference, { buyer, read: 'linearizable' });
  }

  /**
   * Fetches a payment from the provider.
   * @throws RailkvError WRONG_CLUSTER if it belongs to another cluster, or INVALID_REQUEST if it does not exist.
   */
  async get(id: string): Promise<ProviderPayment> {
    const payment = await this.provider.get(id);
    if (payment === undefined)
      throw new RailkvError(
        'INVALID_REQUEST',
        `provider ${this.provider.name} has no payment ${id}: check that the services use the right provider account`,
      );
    this.#checkOurs(payment);
    return payment;
  }

  isOurs({ order: { cluster } }: ProviderPayment): boolean {
    return cluster === this.clusters.own || this.clusters.formerly.includes(cluster);
  }

  #checkOurs(payment: ProviderPayment): void {
    if (this.isOurs(payment)) return;
    const { cluster } = payment.order;
    throw new RailkvError(
      'WRONG_CLUSTER',
      `the payment ${payment.id} belongs to cluster ${cluster}, and this is ${this.clusters.own}: no money was moved. If this cluster replaces ${cluster}, add that id to services.formerly in the cluster file`,
      { metadata: { cluster } },
    );
  }

  /**
   * Issues one refund, unless the provider already has an attempt for it. A failed attempt is repeated only if the order already
   * records the failure, which is the case when an operator asks for the retry.
   */
  async #payBack({ reference }: Order, buyer: string, debt: OrderDebt): Promise<Order> {
    const tries = triesOf(await this.get(debt.payment), debt.number);
    const last = tries.at(-1);
    const isNew = last === undefined || (last.state === 'failed' && debt.state === 'failed');
    const key = keyOfTry(debt.payment, debt.number, tries.length);
    const refund = isNew ? await this.provider.refund(debt.payment, debt.amount, key) : last;
    return await this.#record(reference, buyer, {
      kind: 'money back',
      result: resultOf(debt.number, refund),
    });
  }

  #record(reference: string, buyer: string, news: OrderUpdate): Promise<Order> {
    const { ledger } = this.store;
    switch (news.kind) {
      case 'paid':
        return ledger.paid(reference, news.money, { buyer });
      case 'unpaid':
        return ledger.unpaid(reference, news.payment, { buyer });
      case 'money back':
        return ledger.moneyBack(reference, news.result, { buyer });
    }
  }
}

const GONE: ReadonlySet<string> = new Set(['ORDER_NOT_FOUND', 'RUN_NOT_FOUND', 'LINE_NOT_FOUND']);

export const isOrderGone = (error: unknown): boolean =>
  error instanceof RailkvError && GONE.has(error.reason);

function notPayable({ reference, state, money }: Order): RailkvError {
  if (money === undefined)
    return new RailkvError(
      'NO_PRICE',
      `order ${reference} has no price, so it needs no payment: confirm the hold instead`,
    );
  const reason = {
    held: 'NOT_A_HOLD',
    sold: 'NOT_A_HOLD',
    expired: 'HOLD_EXPIRED',
    cancelled: 'ALREADY_CANCELLED',
    refunded: 'ALREADY_REFUNDED',
  } as const;
  return new RailkvError(reason[state], `${reference} is ${state}: there is nothing to pay`);
}
