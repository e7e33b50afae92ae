/** Brings the money of orders to where it belongs, between the store and a provider. It keeps nothing: each step looks at both sides
 *  first, may be done again by anybody, and may be left at any point (testing/crash-table.ts). */
import {
  type LedgerApi,
  type Order,
  type OrderDebt,
  type OwedOrder,
  RailkvError,
  type TicketsApi,
} from '../../client/index.js';
import { priceOf } from '../order-message.js';
import { keyOfOrder, keyOfTry, type News, newsFor, paidMoney, resultOf, triesOf } from './differences.js';
import type { PaymentProvider, ProviderPayment } from './provider.js';

/** What payments need of the SDK. */
export interface PaymentStore {
  readonly tickets: Pick<TicketsApi, 'order'>;
  readonly ledger: Pick<LedgerApi, 'openPayment' | 'paid' | 'unpaid' | 'moneyBack'>;
}

/** Whose payments may be moved. */
export interface PaymentClusters {
  /** Of this cluster's own orders. */
  readonly own: string;
  /** Clusters in whose place this one goes on. A restored copy has their orders, and they may still be there themselves: so somebody has
   *  to name them. */
  readonly formerly: readonly string[];
}

export class Payments {
  constructor(
    private readonly store: PaymentStore,
    readonly provider: PaymentProvider,
    private readonly clusters: PaymentClusters,
  ) {}

  /** How an order can be paid: the same payment whenever it is asked for. The store knows of it before anybody can pay.
   *  @throws RailkvError ORDER_NOT_FOUND, HOLD_EXPIRED, ALREADY_CANCELLED, ALREADY_REFUNDED, NOT_A_HOLD, WRONG_CLUSTER */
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
    // Somebody else may have begun it at the same time, when the provider had forgotten the key.
    return money?.payment === undefined || money.payment === made.id ? made : await this.get(money.payment);
  }

  /** Asks the provider what became of an order's payment, and tells the store. */
  async look(reference: string, buyer: string): Promise<Order> {
    const order = await this.order(reference, buyer);
    const payment = order.money?.payment;
    return payment === undefined ? order : await this.tell(order, buyer, await this.get(payment));
  }

  /** Does what an order owes: closes a payment that is open past its time, pays back what is owed.
   *  @throws when something has to be tried again later */
  async settle({ order, buyer }: Pick<OwedOrder, 'order' | 'buyer'>): Promise<Order> {
    let settled = order;
    const { payment, state } = order.money ?? {};
    if (payment !== undefined && (state === 'closing' || (state === 'open' && order.state !== 'held'))) {
      await this.get(payment); // it may be another cluster's
      const closed = await this.provider.close(payment);
      if (closed.state === 'pending')
        throw new RailkvError('SERVER_BUSY', `the bank has not decided yet about ${payment}`);
      settled = await this.tell(order, buyer, closed);
    }
    for (const debt of settled.money?.debts ?? [])
      if (debt.state === 'owed') settled = await this.#payBack(settled, buyer, debt);
    return settled;
  }

  /** Money that failed to go back is sent anew. @throws RailkvError INVALID_REQUEST when nothing has failed */
  async payBackAgain(reference: string, buyer: string): Promise<Order> {
    let order = await this.order(reference, buyer);
    const failed = (order.money?.debts ?? []).filter(({ state }) => state === 'failed');
    if (failed.length === 0)
      throw new RailkvError('INVALID_REQUEST', `${reference} has no money that failed to go back`);
    for (const debt of failed) order = await this.#payBack(order, buyer, debt);
    return order;
  }

  /** Brings an order up to date with a payment that a webhook named. The usual case, money that came in, needs no read of the order,
   *  because Paid is idempotent and the store decides what the money buys. Money without an order is left to reconciliation. */
  async changed(payment: ProviderPayment): Promise<void> {
    const { reference, buyer } = payment.order;
    const paid = paidMoney(payment);
    try {
      if (payment.refunds.length > 0 || (paid === undefined && payment.state === 'closed'))
        await this.tell(await this.order(reference, buyer), buyer, payment);
      else if (paid !== undefined) await this.store.ledger.paid(reference, paid, { buyer });
    } catch (error) {
      if (!isOrderGone(error)) throw error;
    }
  }

  /** @returns the order as it is afterwards */
  async tell(order: Order, buyer: string, payment: ProviderPayment): Promise<Order> {
    let told = order;
    for (const news of newsFor(order, payment)) told = await this.#say(order.reference, buyer, news);
    return told;
  }

  /** As everybody else sees it who asks now. @throws RailkvError ORDER_NOT_FOUND */
  order(reference: string, buyer: string): Promise<Order> {
    return this.store.tickets.order(reference, { buyer, read: 'linearizable' });
  }

  /** @throws RailkvError WRONG_CLUSTER; INVALID_REQUEST when the provider has no such payment */
  async get(id: string): Promise<ProviderPayment> {
    const payment = await this.provider.get(id);
    if (payment === undefined)
      throw new RailkvError(
        'INVALID_REQUEST',
        `${this.provider.name} knows no payment ${id}: is it the right account?`,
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
      `the payment ${payment.id} belongs to cluster ${cluster}, and this is ${this.clusters.own}: no money was moved. If this cluster goes on in the place of ${cluster}, say so to its services`,
      { metadata: { cluster } },
    );
  }

  /** A try that failed is repeated only for a debt that is known to have failed. */
  async #payBack({ reference }: Order, buyer: string, debt: OrderDebt): Promise<Order> {
    const tries = triesOf(await this.get(debt.payment), debt.number);
    const last = tries.at(-1);
    const isNew = last === undefined || (last.state === 'failed' && debt.state === 'failed');
    const key = keyOfTry(debt.payment, debt.number, tries.length);
    const refund = isNew ? await this.provider.refund(debt.payment, debt.amount, key) : last;
    return await this.#say(reference, buyer, { kind: 'money back', result: resultOf(debt.number, refund) });
  }

  #say(reference: string, buyer: string, news: News): Promise<Order> {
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
  if (money === undefined) return new RailkvError('NO_PRICE', `${reference} has no price: confirm it`);
  const reason = {
    held: 'NOT_A_HOLD',
    sold: 'NOT_A_HOLD',
    expired: 'HOLD_EXPIRED',
    cancelled: 'ALREADY_CANCELLED',
    refunded: 'ALREADY_REFUNDED',
  } as const;
  return new RailkvError(reason[state], `${reference} is ${state}: there is nothing to pay`);
}
