/**
 * The steps that keep orders and the payment provider consistent: opening, checking and closing payments. Refunds are in refunds.ts.
 * They are stateless and idempotent. Each step reads the current state first, so any process can repeat it after a crash at any
 * point (testing/crash-table.ts).
 */

import { type Order, type OutboxTask, RailkvError } from '../../../client/index.js';
import { payerLink } from '../../../rules/orders/order-links.js';
import { findSecondary, type LinkedOrders, readBooking, withOrder } from '../../sales/booking/money.js';
import { findOrder, isOrderGone, isRetired } from '../../sales/booking/read.js';
import { possibleRefundKeys, refundKeys } from './booking.js';
import { keyOfOrder, type OrderUpdate, paidMoney, updatesFor } from './differences.js';
import {
  awaitsMoney,
  awaitsPrimary,
  HOLD_ENDED,
  isPaidWaiter,
  LinkSettlement,
  STATE_CHANGED,
} from './link-settlement.js';
import { checkPayable, termsOf } from './payable.js';
import { type PaymentStore, settlingStore } from './payment-store.js';
import {
  type PageChoices,
  type PaymentProvider,
  type PaymentTerms,
  type ProviderPayment,
  providerOf,
  type RecordedPayment,
} from './provider.js';
import { coverageOf, returnedBy } from './refund-coverage.js';
import { isOfLoss } from './refund-keys.js';
import { Refunds } from './refunds.js';
import type { BookingAndPayment, ChangeGuard, PaymentSteps } from './step-types.js';

/** How many of a buyer's orders are searched for one that shares an archived order's payment. */
const RECENT_ORDERS = 1_000;

/** The buyers' order lists. */
export interface OrderLists {
  /** Adds the order to its buyer's list unless it is there, and throws if that is not certain. */
  ensure(buyer: string, order: Order): Promise<void>;
  list(buyer: string, before: 0, limit: number, call: object): Promise<{ references: readonly string[] }>;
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

export class Payments implements PaymentSteps {
  readonly store: PaymentStore;
  readonly providers: readonly PaymentProvider[];
  readonly links: LinkSettlement;
  readonly refunds: Refunds;

  /**
   * @param provider The provider that takes new payments.
   * @param others Providers that only close and refund the payments that they took earlier.
   */
  constructor(
    private readonly plainStore: PaymentStore,
    private readonly provider: PaymentProvider,
    private readonly clusters: PaymentClusters,
    others: readonly PaymentProvider[] = [],
    private readonly lists?: OrderLists,
    private readonly guard?: ChangeGuard,
  ) {
    this.providers = [provider, ...others];
    this.store = settlingStore(plainStore);
    this.links = new LinkSettlement(this.store);
    this.refunds = new Refunds(this, guard);
  }

  /**
   * Creates the order's payment, or returns the existing one. The payment is recorded in the store before its link is returned,
   * so nobody can pay a payment that the store does not know. The order is listed before that, so a paid order is always listed.
   * An itinerary or a waitlist request has one payment, which belongs to its primary, whichever of its orders is named.
   * @param page The choices never cause a second payment, so an existing payment may keep its page.
   * @throws RailkvError ORDER_NOT_FOUND, HOLD_EXPIRED, ALREADY_CANCELLED, ALREADY_REFUNDED, NOT_A_HOLD, NO_PRICE, NO_FARE, DEPARTED, SALE_CLOSED,
   *   LINKED_ORDER, ALREADY_CHECKED, TRANSFER_REFUSED or WRONG_CLUSTER
   */
  async begin(named: string, buyer: string, nowMs: number, page: PageChoices = {}): Promise<ProviderPayment> {
    const booking = await this.#payable(named, buyer);
    const { order } = booking;
    const { reference } = order;
    const known = order.money?.payment && (await this.get(order.money.payment, booking, page));
    // A paid or pending payment is returned in any state of the order. An open payment link is returned only while paying it can
    // still buy the tickets.
    if (known && (known.state === 'paid' || known.state === 'pending')) return known;
    checkPayable(order, nowMs);
    await this.links.checkLegsHeld(order, buyer);
    await this.links.checkReplaceable(order, buyer);
    if (known) return known;
    const terms = {
      ...termsOf(booking, this.clusters.own, page.language),
      payByMs: order.holdUntilMs ?? 0,
      ...page,
    };
    const problem = this.provider.priceProblem(terms.currency, terms.amount);
    if (problem !== undefined) throw new RailkvError('NO_FARE', `${reference} cannot be paid: ${problem}`);
    const [made] = await Promise.all([this.#create(terms), this.lists?.ensure(buyer, order)]);
    this.#checkOurs(made);
    const { money } = await this.store.ledger.openPayment(reference, made.id, { buyer });
    // A concurrent call may have created and recorded a different payment first. That happens if the provider has forgotten the
    // idempotency key, or if the key depends on the return address. The recorded payment is then returned, and the link of the
    // payment created here is never shown to the buyer.
    return money?.payment === undefined || money.payment === made.id
      ? made
      : await this.get(money.payment, booking, page);
  }

  /** Like `begin`, but without a read, for an order from `NewOrders`. If that order has changed, `begin` decides the result. */
  async beginNew(order: Order, buyer: string, nowMs: number, page: PageChoices): Promise<ProviderPayment> {
    const terms = termsOf(await readBooking(this.store, order, buyer), this.clusters.own);
    const created = await this.#create({ ...terms, payByMs: order.holdUntilMs ?? 0, ...page });
    this.#checkOurs(created);
    try {
      const { state, money } = await this.store.ledger.openPayment(order.reference, created.id, { buyer });
      if (state === 'held' && money?.state === 'open' && money.payment === created.id) return created;
    } catch (error) {
      if (!(error instanceof RailkvError && STATE_CHANGED.has(error.reason))) throw error;
    }
    return await this.begin(order.reference, buyer, nowMs, page);
  }

  async #payable(reference: string, buyer: string): Promise<LinkedOrders> {
    const order = await this.order(reference, buyer);
    const payer = payerLink(order);
    if (payer === undefined) return await readBooking(this.store, order, buyer);
    if (payer.kind !== 'change') return await this.booking(payer.reference, buyer);
    throw new RailkvError(
      'LINKED_ORDER',
      `${reference} is paid with the fare of ${payer.reference}, which it replaces: there is nothing to pay`,
      { metadata: { primary: payer.reference } },
    );
  }

  /**
   * Creates a payment from which no money has been returned. A buyer may reuse the idempotency key of an order that the store has
   * lost, and the provider then returns that order's payment, which reconciliation refunds. The key is extended in that case, and
   * always in a cluster that replaces another.
   */
  async #create(terms: PaymentTerms): Promise<ProviderPayment> {
    const { own, formerly } = this.clusters;
    const first = keyOfOrder(terms.order) + (formerly.length > 0 ? ` ${own}` : '');
    let created = await this.provider.create(terms, first);
    while (returnedBy(created) > 0) created = await this.provider.create(terms, `${first} ${created.id}`);
    return created;
  }

  /**
   * Fetches the order's payment from the provider, records any change in the store, and settles the order's links.
   * @param mayFetch If it returns false, the provider is not asked.
   */
  async look(reference: string, buyer: string, mayFetch?: (payment: string) => boolean): Promise<Order> {
    // Only a buyer's poll is rationed by `mayFetch`. It gets no reserve, because polls far outnumber payments.
    const store = mayFetch ? this.plainStore : this.store;
    const known = await store.tickets.order(reference, { buyer, read: 'linearizable' });
    const payer = payerLink(known);
    if (payer !== undefined && payer.kind !== 'change' && awaitsPrimary(known)) {
      const primary = await findOrder(store, payer.reference, buyer);
      if (typeof primary === 'object' && awaitsMoney(primary)) await this.fetch(primary, buyer, mayFetch);
    }
    const isConfirming = !awaitsMoney(known) && known.links?.some(({ pending }) => pending);
    const order = isConfirming ? known : await this.fetch(known, buyer, mayFetch);
    return await this.links.settleLinks(order, buyer).catch((error: unknown) => {
      // The caller must see that the order is paid, even if the group of a linked order is down. The outbox settles that link later.
      if (!(error instanceof RailkvError)) throw error;
      return order;
    });
  }

  /** Like `look`, for an order that the caller has read. It settles no links. */
  async fetch(order: Order, buyer: string, mayFetch?: (payment: string) => boolean): Promise<Order> {
    const payment = order.money?.payment;
    if (payment === undefined || mayFetch?.(payment) === false) return order;
    const booking = await readBooking(this.store, order, buyer);
    return (await this.update(booking, await this.get(payment, booking))).order;
  }

  /**
   * Performs an order's pending payment tasks: it settles links, closes a payment that is still open after the hold has ended, and
   * issues pending refunds. If that leads to a new task, the nodes deliver the order again immediately.
   * @throws Error if a task must be retried later.
   */
  async settle({ order, buyer }: Pick<OutboxTask, 'order' | 'buyer'>): Promise<Order> {
    const settled = await this.links.settleLinks(order, buyer).catch(async (error: unknown) => {
      // A payment must be closed even while the group of a linked order is down.
      if (error instanceof RailkvError) await this.#settleAtProvider(order, buyer);
      throw error;
    });
    return await this.#settleAtProvider(settled, buyer);
  }

  async #settleAtProvider(order: Order, buyer: string): Promise<Order> {
    let settled = order;
    const { payment, state } = order.money ?? {};
    if (payment !== undefined && (state === 'closing' || (state === 'open' && order.state !== 'held'))) {
      const booking = await readBooking(this.store, order, buyer);
      const closed = await this.#close(await this.get(payment, booking), booking);
      if (closed.state === 'pending' || (closed.state === 'open' && order.state === 'held'))
        throw new RailkvError('SERVER_BUSY', `payment ${payment} is still pending at the provider`);
      // Some providers cannot close a payment link before it expires. An order that has ended does not wait for that expiry. If
      // the buyer still pays, a webhook or reconciliation reports the payment, and it is refunded.
      settled = (
        await this.update(booking, closed.state === 'open' ? { ...closed, state: 'closed' } : closed)
      ).order;
      if (isPaidWaiter(settled)) settled = await this.links.settleLinks(settled, buyer);
    }
    const owed = (settled.money?.debts ?? []).filter((debt) => debt.state === 'owed');
    return await this.refunds.payBackAll(settled, buyer, owed);
  }

  async #close(payment: ProviderPayment, booking: LinkedOrders): Promise<ProviderPayment> {
    if (payment.state === 'paid') return payment;
    await this.guard?.checkMayChange(payment);
    return await this.providerOf(payment.id).close(payment.id, this.#recorded(payment.id, booking));
  }

  /**
   * Brings an order up to date with a payment that a webhook named. In the usual case, a successful payment, the order is not read
   * first, because `ledger.paid` is idempotent and the store itself decides whether to sell the tickets or refund the money. Money
   * without an order is left to reconciliation.
   * @returns the order, in that usual case
   */
  async changed(payment: ProviderPayment): Promise<Order | undefined> {
    const { reference, buyer } = payment.order;
    const paid = paidMoney(payment);
    try {
      if (this.#isFormer(payment)) {
        const booking = await this.booking(reference, buyer);
        await this.update(booking, await this.#getAgain(payment, booking));
      } else if (
        payment.refunds.length > 0 ||
        returnedBy(payment) > 0 ||
        (paid === undefined && payment.state === 'closed')
      )
        await this.update(await this.booking(reference, buyer), payment);
      else if (paid !== undefined)
        return await this.links.settleLinks(await this.store.ledger.paid(reference, paid, { buyer }), buyer);
    } catch (error) {
      if (!isOrderGone(error) && !isRetired(error)) throw error;
    }
    return undefined;
  }

  /** The references of the buyer's newest orders. */
  async recentOrders(buyer: string): Promise<readonly string[]> {
    return (await this.lists?.list(buyer, 0, RECENT_ORDERS, {}))?.references ?? [];
  }

  /** Sends the store every update that the orders lack for this payment, and returns the updated booking. */
  async update(booking: LinkedOrders, payment: ProviderPayment): Promise<LinkedOrders> {
    const { order, buyer } = booking;
    // A restored order may be older than its payment, and then also older than its entry in the list.
    if (payment.paid !== undefined && order.money?.payment === undefined)
      await this.lists?.ensure(buyer, order);
    const current = await this.confirmed(booking, payment);
    let updated = current.booking;
    for (const update of updatesFor(current.booking, current.payment)) {
      // Recording a payment that buys no tickets would refund it, so reconciliation must look in the archive first.
      if (
        update.kind === 'paid' &&
        !canBuy(updated.order, current.payment) &&
        (await this.guard?.mayBeArchived(payment))
      )
        return withOrder(updated, await this.store.ledger.unpaid(order.reference, payment.id, { buyer }));
      if (
        update.kind === 'paid' &&
        (returnedBy(current.payment) > 0 || (await this.#lacksLeg(updated, payment)))
      )
        return withOrder(updated, await this.#recordRefunded(updated, current.payment));
      updated = withOrder(updated, await this.#record(order.reference, buyer, update));
      if (update.kind === 'paid' && isPaidWaiter(updated.order))
        await this.links.reportPrepayment(updated.order, buyer);
    }
    return updated;
  }

  /** A restore point or the end of a recovered log can lie between the holds of an itinerary's legs, which must still be sold together or not at all. */
  async #lacksLeg({ order, buyer }: LinkedOrders, payment: ProviderPayment): Promise<boolean> {
    if (order.state !== 'held' || !this.#mayBeAhead(payment)) return false;
    const legs = (order.links ?? []).filter(({ kind, role }) => kind === 'leg' && role === 'primary');
    return (await Promise.all(legs.map((link) => findSecondary(this.store, order, link, buyer)))).includes(
      'missing',
    );
  }

  /**
   * Records an unknown payment that must not buy tickets, because money has been returned from it or a leg is lost. The hold
   * is cancelled first. The store then makes a refund record for the whole amount, of which only the remainder is paid out.
   */
  async #recordRefunded({ order, buyer }: LinkedOrders, payment: ProviderPayment): Promise<Order> {
    const { reference, state, money } = order;
    const paid = paidMoney(payment);
    // The payment of a lost order does not concern a new order with the same reference.
    if (
      paid === undefined ||
      (money?.payment !== payment.id && payment.refunds.some((each) => isOfLoss(payment, each)))
    )
      return order;
    if (state === 'held' && (money?.payment ?? payment.id) === payment.id)
      await this.store.tickets.cancel(reference, { buyer }).catch((error: unknown) => {
        // A restored hold is usually past its deadline, and the first command on its run makes it expire.
        if (!(error instanceof RailkvError && HOLD_ENDED.has(error.reason))) throw error;
      });
    return await this.store.ledger.paid(reference, paid, { buyer });
  }

  /** Returns the booking and the payment as given if every refund matches a refund record, and otherwise reads both again. */
  async confirmed(booking: LinkedOrders, payment: ProviderPayment): Promise<BookingAndPayment> {
    return coverageOf(booking, payment).isByKeys ? { booking, payment } : await this.reread(booking, payment);
  }

  /** Reads the payment and then the orders, which therefore have a record of every refund that this cluster has issued for it. */
  async reread(booking: LinkedOrders, known: ProviderPayment): Promise<BookingAndPayment> {
    const payment = await this.#getAgain(known, booking);
    return { payment, booking: await this.booking(booking.order.reference, booking.buyer) };
  }

  /** Keeps the total of refunds, which some providers report only in a listing. */
  async #getAgain({ id, refunded }: ProviderPayment, booking: LinkedOrders): Promise<ProviderPayment> {
    return { ...(refunded !== undefined && { refunded }), ...(await this.get(id, booking)) };
  }

  /**
   * Reads an order, and the orders that share its payment.
   * @throws RailkvError ORDER_NOT_FOUND
   */
  async booking(reference: string, buyer: string): Promise<LinkedOrders> {
    return await readBooking(this.store, await this.order(reference, buyer), buyer);
  }

  /**
   * Reads an order linearizably.
   * @throws RailkvError ORDER_NOT_FOUND
   */
  order(reference: string, buyer: string): Promise<Order> {
    return this.store.tickets.order(reference, { buyer, read: 'linearizable' });
  }

  /**
   * Fetches a payment of an order from its provider.
   * @param page The caller's choices, for a provider that builds a new payment link on every call.
   * @throws RailkvError WRONG_CLUSTER if it belongs to another cluster, or INVALID_REQUEST if it does not exist.
   */
  async get(id: string, booking: LinkedOrders, page: PageChoices = {}): Promise<ProviderPayment> {
    const provider = this.providerOf(id);
    const recorded = { ...this.#recorded(id, booking), ...page };
    const payment = await provider.get(id, recorded);
    if (payment === undefined) throw noSuchPayment(id);
    this.#checkOurs(payment);
    if (!this.#mayBeAhead(payment) || payment.paid === undefined) return payment;
    // A provider that finds refunds only by their keys must also be asked for those that the store may have lost.
    return (await provider.get(id, { ...recorded, refundKeys: possibleRefundKeys(booking, id) })) ?? payment;
  }

  /** @throws RailkvError INVALID_REQUEST if the provider that has the payment is not configured. */
  providerOf(payment: string): PaymentProvider {
    const name = providerOf(payment);
    const provider = this.providers.find((each) => each.name === name);
    if (provider !== undefined) return provider;
    throw new RailkvError(
      'INVALID_REQUEST',
      `payment ${payment} was made at the provider ${name}, which is not configured: add its settings to the cluster file again`,
    );
  }

  #recorded(payment: string, booking: LinkedOrders): RecordedPayment {
    return {
      ...termsOf(booking, this.clusters.own),
      formerly: this.clusters.formerly,
      refundKeys: refundKeys(booking, payment),
    };
  }

  isOurs({ order: { cluster } }: ProviderPayment): boolean {
    return cluster === this.clusters.own || this.clusters.formerly.includes(cluster);
  }

  #isFormer({ order: { cluster } }: ProviderPayment): boolean {
    return this.clusters.formerly.includes(cluster);
  }

  /** Whether the store may have lost changes to the payment's orders. */
  #mayBeAhead(payment: ProviderPayment): boolean {
    return this.#isFormer(payment) || this.guard?.hasLosses === true;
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

  #record(reference: string, buyer: string, update: OrderUpdate): Promise<Order> {
    const { ledger } = this.store;
    switch (update.kind) {
      case 'paid':
        return ledger.paid(reference, update.money, { buyer });
      case 'prepayment returned':
        return this.links.endHold(reference, buyer);
      case 'unpaid':
        return ledger.unpaid(reference, update.payment, { buyer });
      case 'money back':
        return ledger.recordRefund(update.reference, update.result, { buyer });
    }
  }
}

/** Whether a payment that the order has not recorded may still buy its tickets. */
export const canBuy = (order: Order, payment: ProviderPayment): boolean =>
  order.state === 'held' && returnedBy(payment) === 0;

export const noSuchPayment = (id: string): RailkvError =>
  new RailkvError(
    'INVALID_REQUEST',
    `provider ${providerOf(id)} has no payment ${id}: check that the services use the right provider account`,
  );
