/** Refunds tickets at the quoted amount. The store refunds each ticket only once, so one of two concurrent refunds is rejected. */

import { formatAmount } from '../../../client/currency.js';
import type { Order, RailkvClient, RefundTerms } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { checkPassengerSelection } from '../../../rules/orders/passenger-selection.js';
import { dateIn } from '../../../text/time-zones.js';
import type { ItineraryFacts } from '../../sales/booking/reader.js';
import { checkPayingPassengerStays } from '../../sales/rules/passenger-rules.js';
import {
  faresOf,
  freeUntil,
  type Quote,
  quoteRefund,
  soldTickets,
  sum,
} from '../../sales/rules/refund-quote.js';
import { type Rules, refundTermsOf } from '../../sales/rules/rules.js';
import type { BuyerOrders, Page } from './buyers/buyer-orders.js';
import { cancelOpenChanges } from './change-claims.js';
import { finishStep } from './finish-step.js';
import type { OperationCall } from './operation-call.js';

/** A request to refund tickets of an order. */
export interface TicketReturn {
  readonly order: Order;
  readonly buyer: string;
  /** The passengers whose tickets are refunded. If it is empty, all sold tickets are refunded. */
  readonly asked: readonly string[];
  /** The current rules. Their refund terms apply only to an order that has none of its own. */
  readonly rules: Rules;
  readonly call: OperationCall;
  /** Present if the order is a leg of an itinerary. */
  readonly itinerary?: ItineraryFacts | undefined;
}

/** The audit record of a call has a limited length, and must have room for the whole reason. */
const REASON_LENGTH_MAX = 200;

/** @throws RailkvError INVALID_REQUEST */
export function checkRefundInFull(request: pb.RefundInFullRequest): void {
  const { reason } = request;
  const invalid = (field: string, message: string): RailkvError =>
    new RailkvError('INVALID_REQUEST', `nothing was refunded: ${message}`, { metadata: { field } });
  if (!reason.trim() || reason.length > REASON_LENGTH_MAX)
    throw invalid('reason', `give a reason of 1 to ${REASON_LENGTH_MAX} characters for the audit record`);
  checkPassengerSelection(request);
}

/** The reference under which a free refund is counted. All legs of an itinerary share one. */
const countedAs = ({ order, itinerary }: TicketReturn): string => itinerary?.reference ?? order.reference;

export const termsOf = ({ order, rules }: Pick<TicketReturn, 'order' | 'rules'>): RefundTerms =>
  order.money?.refundTerms ?? refundTermsOf(rules);

export class Refunds {
  constructor(
    private readonly railkv: Pick<RailkvClient, 'tickets' | 'ledger' | 'kv'>,
    private readonly listed: BuyerOrders,
    private readonly clock: Clock,
  ) {}

  /** @throws RailkvError ORDER_NOT_FOUND, NOT_SOLD, ALREADY_REFUNDED, DEPARTED */
  async quote(returned: TicketReturn): Promise<Quote> {
    return this.#quote(returned, await this.#freeOnes(returned));
  }

  /**
   * Refunds the tickets.
   * @param quotedAmount The refund amount that the buyer was quoted.
   * @throws RailkvError PRICE_CHANGED if the amount is different now, or any error of `quote`.
   */
  async refund(returned: TicketReturn, quotedAmount: number): Promise<Order> {
    const { buyer, call } = returned;
    const reference = countedAs(returned);
    const checked = (page: Page | undefined): Quote => {
      const quote = this.#quote(returned, page);
      if (quote.back === quotedAmount) return quote;
      throw new RailkvError(
        'PRICE_CHANGED',
        `the refund is now ${formatAmount(quote.back, quote.currency)}, not ${formatAmount(quotedAmount, quote.currency)}: nothing was refunded`,
        { metadata: { back: String(quote.back), currency: quote.currency } },
      );
    };
    const page = await this.#freeOnes(returned);
    const { passengers, free, waiver = 'none' } = checked(page);
    await cancelOpenChanges(this.railkv, returned.order, passengers, { ...call, buyer });
    if (free && page !== undefined) {
      // Record the free refund first, so that two concurrent refunds cannot both use the buyer's last free one.
      const again = async (): Promise<Page> => {
        const newest = await this.listed.newest(buyer, call);
        checked(newest);
        return newest;
      };
      const used = { reference, atMs: this.clock.wallMs() };
      await finishStep(this.clock, call, () => this.listed.addFree(buyer, page, used, again, call));
    }
    return await this.#record(returned, passengers, quotedAmount, waiver);
  }

  /**
   * Refunds the whole fare of the tickets, whatever their terms, and also after departure. It uses none of the buyer's free refunds.
   * @param reason The text for the node's audit log.
   * @throws RailkvError ORDER_NOT_FOUND, NOT_SOLD, ALREADY_REFUNDED
   */
  async makeInFull({ order, asked, buyer, call }: TicketReturn, reason: string): Promise<Order> {
    const passengers = soldTickets(order, asked);
    await cancelOpenChanges(this.railkv, order, passengers, { ...call, buyer });
    const owed = sum(faresOf(order, passengers));
    const refund = { owed, passengers, reason, evenIfChecked: true, waiver: 'staff' };
    return await this.railkv.ledger.refund(order.reference, refund, { ...call, buyer });
  }

  #record(
    { order, buyer, call }: TicketReturn,
    passengers: readonly string[],
    owed: number,
    waiver: string,
  ): Promise<Order> {
    const { tickets, ledger } = this.railkv;
    return order.money === undefined
      ? tickets.refund(order.reference, { ...call, buyer, passengers })
      : ledger.refund(order.reference, { owed, passengers, waiver }, { ...call, buyer });
  }

  #quote(returned: TicketReturn, page: Page | undefined): Quote {
    const { order, asked, rules } = returned;
    refuseChecked(order, asked);
    if (rules.freeNeedsPaying) checkPayingPassengerStays(order, asked);
    const terms = termsOf(returned);
    const nowMs = this.clock.wallMs();
    const timezone = rules.timezone ?? order.from.timezone ?? 'UTC';
    const today = dateIn(timezone, nowMs);
    const others = (page?.free ?? []).filter(
      ({ reference, atMs }) => reference !== countedAs(returned) && dateIn(timezone, atMs) === today,
    );
    const freeLeft = page !== undefined && others.length < terms.free.perDay;
    return quoteRefund(order, asked, terms, nowMs, freeLeft, returned.itinerary?.brokenUntilMs);
  }

  /**
   * Reads the page that lists the buyer's recent free refunds. Returns undefined, without reading, if this order cannot get a free
   * refund.
   */
  async #freeOnes(returned: TicketReturn): Promise<Page | undefined> {
    const { order, buyer, call } = returned;
    const isLate = order.money === undefined || this.clock.wallMs() >= freeUntil(order, termsOf(returned));
    return isLate ? undefined : await this.listed.newest(buyer, call);
  }
}

/**
 * Rejects the refund of a ticket that staff have already checked. The store rejects such a refund too, but this check also keeps
 * a quote from offering it.
 * @throws RailkvError ALREADY_CHECKED if staff have checked one of the tickets
 */
export function refuseChecked(order: Order, asked: readonly string[]): void {
  const sold = soldTickets(order, asked);
  const used = order.tickets.find(({ passengerId, checked }) => checked && sold.includes(passengerId));
  if (used === undefined) return;
  throw new RailkvError(
    'ALREADY_CHECKED',
    `the ticket of ${used.passengerId} has been checked, so only an operator can refund it`,
    {
      metadata: { passenger: used.passengerId },
    },
  );
}
