/** The steps that issue, retry and close refunds. Like those of payments.ts, they are stateless and idempotent. */

import { type Order, RailkvError, type RefundRecord } from '../../../client/index.js';
import { type LinkedOrders, readBooking } from '../../sales/booking/money.js';
import { resultOf } from './differences.js';
import { isPaidWaiter, STATE_CHANGED } from './link-settlement.js';
import type { ProviderRefund } from './provider.js';
import { coverageOf, outcomeOf } from './refund-coverage.js';
import { keyOfRecord, keyOfTry, keyOfWhole, triesOf } from './refund-keys.js';
import type { ReturnedTickets } from './returned-tickets.js';
import type { BookingAndPayment, ChangeGuard, PaymentSteps } from './step-types.js';

/** How long a caller should wait before it asks again about a pending refund. */
const PENDING_RETRY_MS = 2_000;

export class Refunds {
  constructor(
    private readonly payments: PaymentSteps,
    private readonly guard?: ChangeGuard,
  ) {}

  /**
   * Issues refunds and records their results. A refund that is pending at the provider is not recorded, because no money has left yet.
   * @throws RailkvError SERVER_BUSY if a refund is pending, after the others have been issued.
   */
  async payBackAll(order: Order, buyer: string, debts: readonly RefundRecord[]): Promise<Order> {
    let updated = order;
    let pending: string | undefined;
    for (const debt of debts) {
      const refund = await this.#payBack(updated, buyer, debt);
      if (refund.state === 'pending')
        pending = `a refund of payment ${debt.payment} is still pending at the provider${refund.awaits ? `, and needs ${refund.awaits}` : ''}`;
      else
        updated = await this.payments.store.ledger.recordRefund(
          order.reference,
          resultOf(debt.number, refund),
          {
            buyer,
          },
        );
    }
    if (pending === undefined) return updated;
    throw new RailkvError('SERVER_BUSY', pending, { retryAfterMs: PENDING_RETRY_MS });
  }

  /**
   * Refunds the part of a record's amount that the provider has not returned yet. A failed attempt is repeated only if the order
   * already records the failure, which is the case when an operator asks for the retry.
   */
  async #payBack(order: Order, buyer: string, debt: RefundRecord): Promise<ProviderRefund> {
    const { payment: id, number } = debt;
    const known = await readBooking(this.payments.store, order, buyer);
    const { booking, payment } = await this.payments.confirmed(known, await this.payments.get(id, known));
    const key = keyOfRecord(id, order, number);
    const { covers } = coverageOf(booking, payment);
    const cover = covers.find((each) => each.key === key);
    if (cover === undefined)
      throw new RailkvError('DEBT_NOT_FOUND', `${order.reference} has no refund record ${number}`);
    const outcome = outcomeOf(cover, payment);
    if (outcome !== undefined && (outcome.state !== 'failed' || debt.state !== 'failed')) return outcome;
    await this.guard?.checkMayChange(payment);
    const provider = this.payments.providerOf(id);
    const refund = await provider.refund(id, cover.missing, keyOfTry(key, triesOf(payment, key).length));
    const open = covers.reduce((total, each) => total + (each.debt.note === undefined ? each.missing : 0), 0);
    if (!refund.needsWhole || open !== payment.paid?.amount) return refund;
    // Its key names no record, so this refund counts for all of them, including those that have failed.
    const whole = await provider.refund(id, open, keyOfWhole(id));
    if (whole.state === 'made') await this.payments.update(booking, await this.payments.get(id, booking));
    return whole;
  }

  /**
   * Records that an operator has settled the order's failed refunds outside railkv. A repeat with the same note changes nothing.
   * @throws RailkvError INVALID_REQUEST if no refund has failed
   */
  async closeRefunds(reference: string, buyer: string, note: string): Promise<Order> {
    let order = await this.payments.order(reference, buyer);
    const debts = order.money?.debts ?? [];
    if (!debts.some((debt) => needsOperator(debt) || debt.note === note))
      throw new RailkvError('INVALID_REQUEST', `order ${reference} has no failed refund to close`);
    for (const { number } of debts.filter(needsOperator))
      order = await this.payments.store.ledger.recordRefund(reference, { debt: number, note }, { buyer });
    return order;
  }

  /**
   * Ends tickets whose refund the provider has made and the store has lost, and records that refund.
   * @returns undefined if the order has changed meanwhile. For example, a waiter may get the seats that another repair has freed.
   */
  async endTickets(
    { booking, payment }: BookingAndPayment,
    { order, passengers, owed, changeFees }: ReturnedTickets,
  ): Promise<LinkedOrders | undefined> {
    const { buyer } = booking;
    const refund = {
      passengers,
      owed,
      evenIfChecked: true,
      reason: `reconciliation found a refund of ${payment.id}`,
    };
    try {
      if (changeFees) await this.payments.store.ledger.review(order.reference, { changeFees }, { buyer });
      else if (isPaidWaiter(order)) await this.payments.store.tickets.cancel(order.reference, { buyer });
      else await this.payments.store.ledger.refund(order.reference, refund, { buyer });
    } catch (error) {
      if (error instanceof RailkvError && STATE_CHANGED.has(error.reason)) return undefined;
      throw error;
    }
    return await this.payments.update(await this.payments.booking(booking.order.reference, buyer), payment);
  }

  /**
   * Retries the order's failed refunds.
   * @param lostUntilMs An order that was placed by this time may have lost the note that closed its refund.
   * @throws RailkvError INVALID_REQUEST for such an order or if no refund has failed, or SERVER_BUSY while the new attempt is pending.
   */
  async payBackAgain(reference: string, buyer: string, lostUntilMs = -Infinity): Promise<Order> {
    const order = await this.payments.order(reference, buyer);
    const failed = (order.money?.debts ?? []).filter(needsOperator);
    if (failed.length === 0)
      throw new RailkvError('INVALID_REQUEST', `order ${reference} has no failed refund to retry`);
    if (order.createdMs <= lostUntilMs)
      throw new RailkvError(
        'INVALID_REQUEST',
        `no money was moved, because a restore or a recovery may have lost a note that closed the refund of order ${reference}: if the buyer was paid another way, run railkv payments close; otherwise retry with --not-paid (notPaid)`,
        { metadata: { field: 'not_paid' } },
      );
    return await this.payBackAll(order, buyer, failed);
  }
}

const needsOperator = ({ state, note }: RefundRecord): boolean => state === 'failed' && note === undefined;
