/**
 * Moves money between linked orders, which may be in different Raft groups. As in Percolator, one log entry in the primary's group
 * decides: `Paid` for an itinerary, and `Transfer` for a change or a waitlist choice. This file carries the decision to the secondaries.
 *
 * Both ends keep an outbox task until they are settled. Every command is idempotent, and follows from a state of the primary that can
 * no longer change, so any number of processes may settle a link concurrently, and each may crash between two commands.
 */

import { type Order, type OrderLink, RailkvError } from '../../../client/index.js';
import { SingleFlight } from '../../../env/single-flight.js';
import { payerLink } from '../../../rules/orders/order-links.js';
import { formatOrderReference } from '../../../rules/orders/order-reference.js';
import { changedFrom, standsAlone } from '../../sales/booking/links.js';
import { findSecondary, linkTo } from '../../sales/booking/money.js';
import { type Absence, findOrder, ifPresent, isOrderGone, isRetired } from '../../sales/booking/read.js';
import { faresOf, sum } from '../../sales/rules/refund-quote.js';
import { percentageOf } from '../../sales/rules/rounding.js';
import type { PaymentStore } from './payment-store.js';

/** `Unpaid` needs a payment id, and a secondary that gets no money has none. */
const NO_PAYMENT = 'none';

export const HOLD_ENDED: ReadonlySet<string> = new Set(['HOLD_EXPIRED', 'ALREADY_CANCELLED']);
export const STATE_CHANGED: ReadonlySet<string> = new Set([...HOLD_ENDED, 'NOT_A_HOLD', 'ALREADY_REFUNDED']);

export const awaitsMoney = ({ money }: Order): boolean =>
  money?.state === 'open' || money?.state === 'closing';

/** Whether the order is a secondary that has not learned its primary's outcome. */
export const awaitsPrimary = (order: Order): boolean => payerLink(order) !== undefined && awaitsMoney(order);

export const isPaidWaiter = ({ state, money }: Order): boolean => state === 'held' && money?.state === 'paid';

const holdsSeats = ({ state, waiting }: Order): boolean => state === 'held' && waiting === undefined;

const passengersOf = ({ tickets }: Order): string[] => tickets.map(({ passengerId }) => passengerId);

const pendingLinks = ({ links = [] }: Order): OrderLink[] => links.filter(({ pending }) => pending);

export class LinkSettlement {
  /** The deciding request and the outbox task arrive together, and share one delivery if they are in the same process. */
  readonly #deliveries = new SingleFlight<string, Order>();

  constructor(private readonly store: PaymentStore) {}

  /**
   * Checks that a payment would buy the whole itinerary. A held leg keeps its seats until it has read its primary's outcome.
   * @throws RailkvError ORDER_NOT_FOUND, HOLD_EXPIRED or SALE_CLOSED
   */
  async checkLegsHeld(primary: Order, buyer: string): Promise<void> {
    const check = async (link: OrderLink): Promise<void> => {
      const leg = await findSecondary(this.store, primary, link, buyer);
      const fault = `${primary.reference} cannot be paid, because its leg ${link.reference}`;
      if (typeof leg === 'string')
        throw new RailkvError(
          'ORDER_NOT_FOUND',
          `${fault} is not held yet: place the order again with the same key`,
        );
      if (leg.state !== 'held')
        throw new RailkvError('HOLD_EXPIRED', `${fault} is ${leg.state}: order again`);
      if (leg.suspension !== undefined)
        throw new RailkvError('SALE_CLOSED', `${fault} is reported as cancelled: order other trains`, {
          metadata: { suspended: leg.suspension.reason },
        });
      if (payerLink(leg)?.share !== link.share || leg.money?.currency !== primary.money?.currency)
        throw new RailkvError('HOLD_EXPIRED', `${fault} has another price by now: order again`);
    };
    await Promise.all((primary.links ?? []).filter(({ kind }) => kind === 'leg').map(check));
  }

  /**
   * Checks that the payment of a change would end and refund all its old tickets. On the same run, the store moves a check to the new ticket.
   * If the railway has withdrawn the old tickets, the change is paid as an order of its own.
   * @throws RailkvError TRANSFER_REFUSED or ALREADY_CHECKED
   */
  async checkReplaceable(order: Order, buyer: string): Promise<void> {
    const link = changedFrom(order);
    if (link === undefined) return;
    const old = ifPresent(await findOrder(this.store, link.reference, buyer));
    if (old?.withdrawn !== undefined) return;
    const tickets = passengersOf(order).map((id) =>
      old?.tickets.find(({ passengerId }) => passengerId === id),
    );
    const refusal = (reason: 'TRANSFER_REFUSED' | 'ALREADY_CHECKED', fault: string): RailkvError =>
      new RailkvError(
        reason,
        `${order.reference} cannot be paid, because a ticket that it replaces has ${fault}: cancel this change`,
        { metadata: { reference: link.reference } },
      );
    if (old === undefined || tickets.some((ticket) => ticket?.state !== 'sold'))
      throw refusal('TRANSFER_REFUSED', 'ended');
    // The link has a booking from the cluster level on at which the store exchanges tickets.
    const isExchange =
      link.booking !== undefined &&
      formatOrderReference({ ...order.run, orderId: old.orderId }) === old.reference;
    if (!isExchange && tickets.some((ticket) => ticket?.checked))
      throw refusal('ALREADY_CHECKED', 'been checked');
  }

  /** Cancels a hold, unless it has been sold or has ended meanwhile. Returns the order as it is then. */
  async endHold(reference: string, buyer: string): Promise<Order> {
    const { tickets } = this.store;
    await tickets.cancel(reference, { buyer }).catch((error: unknown) => {
      if (!(error instanceof RailkvError && STATE_CHANGED.has(error.reason))) throw error;
    });
    return await tickets.order(reference, { buyer, read: 'linearizable' });
  }

  /** Ends the waitlist request of a choice if none of its trains can serve it any more. A choice never reopens, so the reads need no lock. */
  async endIfNoChoiceLeft(choice: Order, buyer: string): Promise<void> {
    const primary = ifPresent(await findOrder(this.store, (payerLink(choice) ?? choice).reference, buyer));
    if (!primary?.waiting?.closed) return;
    for (const link of primary.links ?? []) {
      const other = ifPresent(await findSecondary(this.store, primary, link, buyer));
      if (other?.state === 'held' && !other.waiting?.closed) return;
    }
    await this.endHold(primary.reference, buyer);
  }

  /** Settles an order's links from either end, as far as they are decided, and returns the updated order. */
  async settleLinks(known: Order, buyer: string): Promise<Order> {
    let order = known;
    const payer = payerLink(order);
    if (payer !== undefined && awaitsPrimary(order)) order = await this.#followPrimary(order, payer, buyer);
    if (isPaidWaiter(order)) order = await this.#takeServedChoice(order, buyer);
    const primary = order;
    // A group that is down must not delay the other legs, so every delivery ends before an error is thrown.
    const results = await Promise.allSettled(
      pendingLinks(primary).map((link) => this.#deliverOnce(primary, link, buyer)),
    );
    for (const result of results) {
      if (result.status === 'rejected') throw result.reason;
      if (pendingLinks(result.value).length < pendingLinks(order).length) order = result.value;
    }
    return order;
  }

  /** Takes back the amount of a link whose secondary the store has lost. The primary then refunds it. */
  takeBack(primary: Order, { reference, amount }: OrderLink, buyer: string): Promise<Order> {
    return this.store.ledger.linked(primary.reference, { reference, amount, missing: true }, { buyer });
  }

  /** Repeats the lost transfer that paid for a secondary, however late it is. @returns false if the primary refuses it */
  async repeatTransfer(secondary: Order, buyer: string): Promise<boolean> {
    const payer = payerLink(secondary);
    const primary = payer && (await this.#transfer(secondary, { ...payer, untilMs: 0 }, buyer));
    return typeof primary === 'object' && Boolean(linkTo(primary, secondary)?.amount);
  }

  async #followPrimary(secondary: Order, payer: OrderLink, buyer: string): Promise<Order> {
    const primary = await this.#decide(secondary, payer, buyer);
    const link = typeof primary === 'string' ? undefined : linkTo(primary, secondary);
    if (typeof primary === 'string' || link === undefined) return await this.#release(secondary, buyer);
    // A request continues without a choice that has ended. If a transfer to it is in progress, that money is refunded.
    if (primary.state === 'held' && payer.kind === 'choice' && secondary.state !== 'held')
      return await this.#release(secondary, buyer);
    if (primary.state === 'held') return secondary;
    const settled = await this.#apply(primary, link, secondary, buyer);
    if (link.pending) await this.store.ledger.linked(primary.reference, link, { buyer });
    return settled;
  }

  /** Returns the primary, after asking it for the money if the secondary is a change or a choice that has seats. */
  async #decide(secondary: Order, payer: OrderLink, buyer: string): Promise<Order | Absence> {
    if (payer.kind === 'change' && holdsSeats(secondary))
      return await this.#transfer(secondary, payer, buyer);
    const primary = await findOrder(this.store, payer.reference, buyer);
    // An unpaid itinerary that has lost a leg cannot be paid, and must not keep its buyer from ordering again.
    if (
      payer.kind === 'leg' &&
      secondary.withdrawn !== undefined &&
      typeof primary === 'object' &&
      primary.state === 'held' &&
      linkTo(primary, secondary)
    )
      return await this.endHold(primary.reference, buyer);
    // The store would take the transfer of a choice that the primary does not list for a ticket change.
    const isWanted =
      typeof primary === 'object' && isPaidWaiter(primary) && linkTo(primary, secondary) !== undefined;
    return isWanted && holdsSeats(secondary) ? await this.#transfer(secondary, payer, buyer) : primary;
  }

  /** Reports a prepayment to the further choices, so that they go before unpaid waiters. A choice whose group is down learns of it at the next read. */
  async reportPrepayment(waiter: Order, buyer: string): Promise<void> {
    await Promise.allSettled(
      (waiter.links ?? []).map(async (link) => {
        const choice = ifPresent(await findSecondary(this.store, waiter, link, buyer));
        if (choice !== undefined) await this.#notePrepaid(waiter, choice, buyer);
      }),
    );
  }

  async #notePrepaid({ reference }: Order, choice: Order, buyer: string): Promise<void> {
    if (choice.waiting?.unpaid)
      await this.store.ledger.linked(choice.reference, { reference, amount: 0, prepaid: true }, { buyer });
  }

  /** Reports the payment to the waiting choices. A choice that got seats before it would otherwise wait for the redelivery of its task. */
  async #takeServedChoice(waiter: Order, buyer: string): Promise<Order> {
    for (const link of waiter.links ?? []) {
      const choice = await findSecondary(this.store, waiter, link, buyer);
      if (typeof choice === 'string') continue;
      await this.#notePrepaid(waiter, choice, buyer);
      if (!holdsSeats(choice)) continue;
      const payer = payerLink(choice);
      const primary = payer && (await this.#transfer(choice, payer, buyer));
      if (typeof primary === 'object') return primary;
    }
    return waiter;
  }

  /** Asks the primary to end its tickets in favour of the secondary. Returns the primary, whose link shows whether it did. */
  async #transfer(
    secondary: Order,
    link: OrderLink,
    buyer: string,
    passengers = passengersOf(secondary),
  ): Promise<Order | Absence> {
    const { reference, share, refund = 0, untilMs } = link;
    const request = {
      to: secondary.reference,
      passengers,
      amount: share,
      refund,
      departureMs: secondary.departureMs,
      ...(untilMs !== undefined && { untilMs }),
    };
    try {
      return await this.store.ledger.transfer(reference, request, { buyer });
    } catch (error) {
      const isRefused = error instanceof RailkvError && error.reason === 'TRANSFER_REFUSED';
      if (!isRefused && !isOrderGone(error) && !isRetired(error)) throw error;
      return await findOrder(this.store, reference, buyer);
    }
  }

  #deliverOnce(order: Order, link: OrderLink, buyer: string): Promise<Order> {
    const name = JSON.stringify([buyer, order.reference, link.reference, link.amount]);
    return this.#deliveries.run(name, () => this.#deliver(order, link, buyer));
  }

  /** Completes a pending link. On a secondary, that is a change that the buyer has paid for, whose old tickets must now be refunded. */
  async #deliver(order: Order, link: OrderLink, buyer: string): Promise<Order> {
    if (link.role === 'secondary') {
      const old = await this.#endReplaced(order, link, buyer);
      if (typeof old === 'object' && standsAlone(order, old))
        return await this.store.ledger.linked(order.reference, { ...link, keepsChange: true }, { buyer });
    } else {
      const secondary = await findSecondary(this.store, order, link, buyer);
      if (secondary === 'missing' && link.amount > 0) return await this.takeBack(order, link, buyer);
      if (typeof secondary === 'object') await this.#apply(order, link, secondary, buyer);
    }
    return await this.store.ledger.linked(order.reference, link, { buyer });
  }

  /**
   * Ends the old tickets of a change that the buyer has paid for. If some were refunded, changed or checked meanwhile, the others still
   * end, with their share of the change fee, because their passengers would otherwise have paid for two tickets.
   * @returns the old order
   */
  async #endReplaced(
    order: Order,
    link: OrderLink,
    buyer: string,
    passengers = passengersOf(order),
  ): Promise<Order | Absence> {
    const old = await this.#transfer(order, link, buyer, passengers);
    if (typeof old === 'string' || old.money === undefined || linkTo(old, order) !== undefined) return old;
    const unused = passengers.filter((id) =>
      old.tickets.some(
        ({ passengerId, state, checked }) => passengerId === id && state === 'sold' && !checked,
      ),
    );
    if (unused.length === 0 || unused.length === passengers.length) return old;
    const [quoted, fares] = [sum(faresOf(old, passengers)), sum(faresOf(old, unused))];
    const feePercent = quoted === 0 ? 0 : (100 * (quoted - (link.refund ?? 0))) / quoted;
    const refund = fares - percentageOf(fares, feePercent, old.money.currency);
    return await this.#endReplaced(order, { ...link, refund }, buyer, unused);
  }

  /** Sends the outcome of a primary that is no longer held. A secondary that has ended meanwhile refunds the money. */
  async #apply({ money }: Order, { amount }: OrderLink, secondary: Order, buyer: string): Promise<Order> {
    if (amount === 0) return await this.#release(secondary, buyer);
    if (secondary.money?.state === 'paid') return secondary;
    const paid = { payment: money?.payment ?? '', amount, currency: money?.currency ?? '' };
    return await this.store.ledger.paid(secondary.reference, paid, { buyer });
  }

  async #release(secondary: Order, buyer: string): Promise<Order> {
    return awaitsPrimary(secondary)
      ? await this.store.ledger.unpaid(secondary.reference, NO_PAYMENT, { buyer })
      : secondary;
  }
}
