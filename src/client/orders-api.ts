/** Tickets that are paid for, through the order service: what they cost, orders that wait for money, and what comes back. Amounts are
 *  in the currency's smallest unit; `formatAmount` writes them for people.
 *
 *  Calls find the service by themselves, and reject with SERVICES_AWAY where none is. */
import type { BuyerOption, CallOptions } from './call-options.js';
import type { BuyRequest, Order, Trip } from './ticket-types.js';

export interface OrdersApi {
  /** Whether tickets have a price here, because an order service is there. */
  available(options?: CallOptions): Promise<boolean>;

  /** What a passenger pays, for each trip in turn. Any `Offer` of a search is a trip. */
  fares(trips: readonly Trip[], options?: CallOptions): Promise<readonly TripFares[]>;

  /** Takes seats, and holds them until they are paid or the time to pay is over.
   *  @throws RailkvError as `tickets.buy`; NO_FARE, PRICE_CHANGED, ORDER_LIMIT; UNKNOWN when it may have been placed: the same
   *    call with `metadata.requestId` as its key finds it */
  place(request: BuyRequest & PlaceOptions): Promise<PlacedOrder>;

  /** Where an order can be paid: the same payment however often it is asked for.
   *  @throws RailkvError ORDER_NOT_FOUND, HOLD_EXPIRED, ALREADY_CANCELLED, NOT_A_HOLD */
  pay(reference: string, options?: CallOptions & BuyerOption): Promise<PaymentWay>;

  /** As of now: a payment that is open is looked at first. @throws RailkvError ORDER_NOT_FOUND */
  get(reference: string, options?: CallOptions & BuyerOption): Promise<PlacedOrder>;

  /** A buyer's orders, the newest first. */
  list(options?: ListOrdersOptions): Promise<OrderPage>;

  /** Ends an order that waits for money. @throws RailkvError ORDER_NOT_FOUND, NOT_A_HOLD, ALREADY_CANCELLED */
  cancel(reference: string, options?: CallOptions & BuyerOption): Promise<PlacedOrder>;

  /** What comes back for tickets: all, or those of `passengers`. @throws RailkvError NOT_SOLD, ALREADY_REFUNDED, DEPARTED */
  quoteRefund(reference: string, options?: RefundOptions): Promise<RefundQuote>;

  /** Gives tickets back for what was quoted. @throws RailkvError as `quoteRefund`; PRICE_CHANGED when it is another amount now */
  refund(reference: string, quote: Pick<RefundQuote, 'back'>, options?: RefundOptions): Promise<PlacedOrder>;

  /** Where the buyer is told of its orders. */
  contact(options?: CallOptions & BuyerOption): Promise<OrderContact>;

  /** Takes the place of what was set before. The answer has the webhook's secret, once, where this call made one.
   *  @throws RailkvError INVALID_REQUEST */
  setContact(contact: Partial<OrderContact>, options?: CallOptions & BuyerOption): Promise<OrderContact>;
}

export interface TripFares {
  /** ISO 4217, e.g. `CNY`. */
  readonly currency: string;
  /** Without those that are not for sale at a price. */
  readonly classes: readonly { readonly class: string; readonly amount: number }[];
}

export interface PlaceOptions extends CallOptions, BuyerOption {
  /** The order's id, 1..64 printable ASCII characters: the same key again is the same order. Made for the call when absent; give your
   *  own to be able to repeat it after a crash. */
  readonly key?: string;
  /** Set it when you repeat a key of your own that another client may still be placing, as after a crash. SOLD_OUT is then final for
   *  the key: the earlier attempt cannot take a seat that is freed later. A client recognises its own retries without it. */
  readonly retry?: boolean;
  /** What the buyer was shown for all together: at another price nothing is ordered. */
  readonly price?: number;
  /** The seats wait no longer for the money than this. The railway may say less; absent: as long as it says. */
  readonly holdMs?: number;
}

export interface PlacedOrder {
  readonly order: Order;
  /** Of all tickets together, as it was when the order was placed. */
  readonly price: number;
  /** Absent: there is nothing to pay any more. */
  readonly payByMs?: number;
}

export interface PaymentWay {
  /** As the provider calls it. */
  readonly payment: string;
  /** Where a person pays. */
  readonly url: string;
  readonly amount: number;
  readonly currency: string;
  readonly state: string;
}

export interface ListOrdersOptions extends CallOptions, BuyerOption {
  /** At most 100; 20 when absent. */
  readonly limit?: number;
  /** `next` of the page before. */
  readonly before?: number;
}

export interface OrderPage {
  readonly orders: readonly PlacedOrder[];
  /** References of orders that could not be read now. */
  readonly unanswered: readonly string[];
  /** Absent: this is the last page. */
  readonly next?: number;
}

export interface RefundOptions extends CallOptions, BuyerOption {
  /** Ids; absent: all. */
  readonly passengers?: readonly string[];
}

export interface RefundQuote {
  /** For these tickets. */
  readonly paid: number;
  readonly fee: number;
  readonly back: number;
  /** Empty: the order has no price. */
  readonly currency: string;
  /** Why so much, for people. */
  readonly rule: string;
  /** Later it is less. */
  readonly goodUntilMs?: number;
}

export interface OrderContact {
  readonly email?: string;
  /** An https address. */
  readonly webhook?: string;
  /** Of the webhook's signatures, `whsec_...`. */
  readonly secret?: string;
  readonly language?: string;
  /** The webhook wanted to hear no more then: it gets nothing until it is set again. */
  readonly webhookGoneMs?: number;
  /** The services have no mail server yet: mail waits until they do. */
  readonly mailWaits?: true;
}
