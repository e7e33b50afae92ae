/** Types of the orders API, which sells tickets at a price through the order and payment services. */
import type { BuyerOption, CallOptions, ReadLevel } from '../call-options.js';
import type { RefundTerms } from '../types/money-types.js';
import type { BuyRequest, Order, Trip } from '../types/ticket-types.js';
import type {
  Booking,
  ChangeQuote,
  ChangeRequest,
  ItineraryRequest,
  WaitingRequest,
} from './booking-types.js';

/**
 * Sells tickets at a price: fares, orders, payments and refunds. Amounts are integers in the currency's smallest unit, and
 * `formatAmount` formats them for display. Calls discover the services automatically, and reject with SERVICES_AWAY if none is
 * running.
 */
export interface OrdersApi {
  /** Returns true if an order service is running, which means that tickets are sold at a price. */
  available(options?: CallOptions): Promise<boolean>;

  /** Returns the fares per passenger for each trip, in the order of `trips`. Any `Offer` from a search is a valid trip. */
  fares(trips: readonly Trip[], options?: CallOptions): Promise<readonly TripFares[]>;

  /**
   * Reports whether the fares are trial fares, which railkv has invented (`railkv start --trial-fares`).
   * @internal
   */
  hasTrialFares(options?: CallOptions): Promise<boolean>;

  /** Returns the terms under which tickets are sold at present. Show them to a buyer before the payment. */
  terms(options?: CallOptions): Promise<SaleTerms>;

  /** Returns the passengers that the buyer has saved for later orders. */
  savedPassengers(options?: CallOptions & BuyerOption): Promise<readonly SavedPassenger[]>;

  /**
   * Removes and saves passengers atomically, and returns the new list. The call is idempotent. A buyer can save 20 passengers.
   * @throws RailkvError INVALID_REQUEST.
   */
  updateSavedPassengers(
    changes: SavedPassengerChanges,
    options?: CallOptions & BuyerOption,
  ): Promise<readonly SavedPassenger[]>;

  /**
   * Returns the passenger id of each of 1 to 5 identity documents. A document has the same id in the shop, the HTTP API, the SDK and the
   * CLI, and its number is not stored. `normalizeDocument` describes which spellings count as the same number.
   * @throws RailkvError INVALID_REQUEST, with the position of an invalid number in `metadata.index`.
   */
  passengerIds(documents: readonly string[], options?: CallOptions): Promise<readonly string[]>;

  /**
   * Places an order, which holds seats until it is paid or its payment deadline passes.
   * @throws RailkvError NO_FARE, PRICE_CHANGED, ORDER_LIMIT, PASS_REQUIRED, NOT_YOUR_TURN, or a reason of `tickets.buy`, and
   *   with `replaces` also ORDER_NOT_FOUND or NOT_A_HOLD. After UNKNOWN the order may exist: repeat the call with the error's `metadata.requestId` as `key` to find out.
   */
  place(request: BuyRequest & PlaceOptions): Promise<PlacedOrder>;

  /**
   * Does the work of `place` and `pay` in one call to the service. The order is returned as it was before its payment began. `payment`
   * is absent if there is nothing to pay, because the order is free, or a repeated key names an order that is paid or has ended.
   * @throws RailkvError A reason of `place` or `pay`. If only the payment failed, `metadata.placed` is the reference of the order,
   *   which you can still `pay` or `cancel`.
   */
  checkout(request: BuyRequest & PlaceOptions & PayOptions): Promise<PlacedOrder>;

  /**
   * Holds the seats of a journey with changes or of a return trip, on all legs or on none. It returns the first leg, with the total
   * price. `pay` and `cancel` act on all legs together.
   * @throws RailkvError BAD_CONNECTION, or a reason of `place`. `metadata.leg` is the position of the refused leg.
   */
  placeItinerary(request: ItineraryRequest): Promise<PlacedOrder>;

  /**
   * Joins the waitlist of up to five trains. It returns the dearest choice, which the buyer prepays with `pay`. The first choice that has
   * seats is sold, and the difference is refunded. If none gets seats, or after `cancel`, the whole prepayment is refunded.
   * @throws RailkvError WAITLIST_FULL, WAITLIST_CLOSED, or a reason of `place` other than SOLD_OUT.
   */
  placeWaiting(request: WaitingRequest): Promise<PlacedOrder>;

  /**
   * Calculates what changing tickets to another train would cost now. It changes nothing, and does not check that seats are free.
   * @throws RailkvError ALREADY_CHANGED, ALREADY_CHECKED, BAD_CONNECTION, NO_FARE, or a reason of `quoteRefund`.
   */
  quoteChange(reference: string, request: ChangeRequest): Promise<ChangeQuote>;

  /**
   * Changes tickets at the quoted cost, and returns the new order. If the quote has an amount `toPay`, pay the new order with `pay`. The
   * old tickets stay valid until the new ones are certain.
   * @throws RailkvError PRICE_CHANGED, TRANSFER_REFUSED, or a reason of `quoteChange` or `place`.
   */
  change(
    reference: string,
    quote: Pick<ChangeQuote, 'toPay' | 'back'>,
    request: ChangeRequest,
  ): Promise<PlacedOrder>;

  /**
   * Returns the payment link of an order. The call is idempotent: it always returns the same payment.
   * @throws RailkvError ORDER_NOT_FOUND, HOLD_EXPIRED, ALREADY_CANCELLED, NOT_A_HOLD or SALE_CLOSED, and for a change also
   *   ALREADY_CHECKED or TRANSFER_REFUSED.
   */
  pay(reference: string, options?: PayOptions): Promise<PaymentLink>;

  /**
   * Returns the current state of an order. If its payment is open, the service first checks it with the provider.
   * @param options.barcodes Also returns the barcodes of the sold tickets.
   * @param options.skipProvider Returns the order as it is stored. Use it for frequent polls: the provider's webhook updates the order too.
   * @param options.read `stale` also works while the order's group has no quorum. The order may then be out of date, and comes without
   *   barcodes, a check of its payment, and the other orders of its booking.
   * @throws RailkvError ORDER_NOT_FOUND.
   */
  get(
    reference: string,
    options?: CallOptions &
      BuyerOption & {
        readonly barcodes?: boolean;
        readonly skipProvider?: boolean;
        readonly read?: ReadLevel;
      },
  ): Promise<PlacedOrder>;

  /** Returns one page of a buyer's orders, newest first. */
  list(options?: ListOrdersOptions): Promise<OrderPage>;

  /**
   * Cancels an order that has not been paid, or that is on the waitlist, with all its legs or choices.
   * @throws RailkvError ORDER_NOT_FOUND, NOT_A_HOLD, HOLD_EXPIRED, ALREADY_CANCELLED or ALREADY_REFUNDED.
   */
  cancel(reference: string, options?: CallOptions & BuyerOption): Promise<PlacedOrder>;

  /**
   * Calculates the refund that cancelling the tickets would yield now, by the terms under which they were sold. It changes nothing.
   * @throws RailkvError ORDER_NOT_FOUND, NOT_SOLD, ALREADY_REFUNDED, ALREADY_CHECKED or DEPARTED.
   */
  quoteRefund(reference: string, options?: RefundOptions): Promise<RefundQuote>;

  /**
   * Cancels tickets and refunds the amount that `quoteRefund` returned.
   * @throws RailkvError PRICE_CHANGED if the amount has changed since the quote, or a reason of `quoteRefund`.
   */
  refund(reference: string, quote: Pick<RefundQuote, 'back'>, options?: RefundOptions): Promise<PlacedOrder>;

  /**
   * For staff: cancels tickets and refunds their whole fare, whatever their terms, and also after departure. It needs the role
   * `clerk`, `operator` or `service`.
   * @param reason Why no fee is charged, in 1 to 200 characters. It is written to the audit record of the call.
   * @throws RailkvError ORDER_NOT_FOUND, NOT_SOLD or ALREADY_REFUNDED.
   */
  refundInFull(reference: string, reason: string, options?: RefundOptions): Promise<PlacedOrder>;

  /** Returns the contact details to which the buyer's notifications are sent. */
  contact(options?: CallOptions & BuyerOption): Promise<OrderContact>;

  /**
   * Replaces the buyer's contact details: an omitted e-mail address or webhook is removed, and `{}` deletes the contact. If the call
   * generates a webhook secret, the result contains it. It is never returned again.
   * @throws RailkvError INVALID_REQUEST.
   */
  setContact(contact: Partial<OrderContact>, options?: CallOptions & BuyerOption): Promise<OrderContact>;

  /**
   * Atomically changes the given contact details, and leaves the others as they are. `''` removes the e-mail address or the webhook.
   * The result is that of `setContact`.
   * @throws RailkvError INVALID_REQUEST.
   */
  updateContact(
    changes: Pick<OrderContact, 'email' | 'webhook' | 'secret' | 'language'>,
    options?: CallOptions & BuyerOption,
  ): Promise<OrderContact>;

  /**
   * Deletes a buyer's contact details, saved passengers and order list. The orders stay until their runs are retired. The call is
   * idempotent and audited, and needs the role `operator` or `service`. docs/running.md lists the data that remains.
   * @throws RailkvError BUYER_UNSETTLED or INVALID_REQUEST.
   */
  eraseBuyer(buyer: string, options?: EraseBuyerOptions): Promise<BuyerErasure>;
}

/** The terms under which tickets are sold. */
export interface SaleTerms {
  /** The refund fees. */
  readonly refund?: RefundTerms;
  /** Who may use each reduced fare. `language` is absent if the railway gives one text for all languages. */
  readonly conditions: readonly {
    readonly kind: string;
    readonly language?: string;
    readonly text: string;
  }[];
}

/** A passenger whom a buyer keeps for later orders. */
export interface SavedPassenger {
  /** The passenger's id, which an order takes instead of a document number. */
  readonly id: string;
  /** A name that the buyer recognises. */
  readonly label: string;
  /** The passenger's usual reduced fare, such as `child`. */
  readonly kind?: string;
}

/** The argument of `orders.updateSavedPassengers`. */
export interface SavedPassengerChanges {
  /**
   * The passengers to save, each with either a `document` number, which is not stored, or an `id`. A label has 1 to 30 characters,
   * without a number of 5 or more digits. A passenger who is already saved gets the new label and kind.
   */
  readonly save?:
    | readonly {
        readonly label: string;
        readonly document?: string | undefined;
        readonly id?: string | undefined;
        readonly kind?: string | undefined;
      }[]
    | undefined;
  /** The ids of the passengers to remove. Unknown ids are ignored. */
  readonly remove?: readonly string[] | undefined;
}

/** Options of `orders.eraseBuyer`. */
export interface EraseBuyerOptions extends CallOptions {
  /** Only reports what would be erased. */
  readonly dryRun?: boolean;
  /** Erases the buyer even if an order is unsettled (see `UnsettledOrder`). Refunds are still paid, but the buyer is not notified. */
  readonly force?: boolean;
}

/** What `orders.eraseBuyer` erased, or would erase. */
export interface BuyerErasure {
  /** True if the buyer had contact details. */
  readonly hadContact: boolean;
  /** The number of passengers that the buyer had saved. Absent if there were none. */
  readonly savedPassengers?: number;
  /** The number of orders in the buyer's list. */
  readonly listedOrders: number;
  /** The latest date of a listed order's run, as `YYYY-MM-DD`. Absent if no order is listed. */
  readonly lastRunDate?: string;
  /** The number of unsettled orders. */
  readonly unsettledOrders: number;
  /** The first 100 unsettled orders. */
  readonly unsettled: readonly UnsettledOrder[];
}

/** An order about which the railway may still need to contact the buyer. */
export interface UnsettledOrder {
  /** The order's reference. */
  readonly reference: string;
  /** The event that the order is waiting for, or `unreadable` if the order could not be read because its railway line is unavailable. */
  readonly cause: 'refund' | 'payment' | 'notification' | 'journey' | 'unreadable';
}

/** The fares of one trip. */
export interface TripFares {
  /** The ISO 4217 currency code, such as `CNY`. */
  readonly currency: string;
  /** The fare per passenger for each class. Classes without a fare are omitted. */
  readonly classes: readonly {
    readonly class: string;
    readonly amount: number;
    /** The fare of each kind of passenger, which is 0 if it travels free. Absent if the railway has no reduced fares. */
    readonly reduced?: readonly { readonly kind: string; readonly amount: number }[];
  }[];
}

/** Options of `orders.place`. */
export interface PlaceOptions extends CallOptions, BuyerOption {
  /**
   * The idempotency key, which becomes the order's id (1 to 64 printable ASCII characters). The same key always yields the same
   * order. By default the SDK generates one. Pass your own to be able to repeat the call after a crash. A refusal by the
   * store, such as SOLD_OUT, is then repeated for 24 hours too.
   */
  readonly key?: string;
  /** The total price that the buyer was shown. If the current price differs, the call fails with PRICE_CHANGED. */
  readonly price?: number;
  /**
   * The maximum time to hold the seats for payment, in milliseconds. The railway's own limit applies if it is shorter or this is
   * absent.
   */
  readonly holdMs?: number;
  /** The buyer's pass from `rooms.join`. It is needed if the run is sold in a waiting room, and ignored otherwise. */
  readonly pass?: string;
  /**
   * The reference of the buyer's unpaid order on the same run that this order corrects. The new order keeps its payment deadline, and its
   * seats unless it asks for others. A refused correction leaves the old order as it was. A successful one does not
   * count towards the daily limit on cancellations, and one that changes nothing returns the old order.
   */
  readonly replaces?: string;
}

/** Options of `orders.pay` and `orders.checkout`. */
export interface PayOptions extends CallOptions, BuyerOption {
  /**
   * The http or https URL (at most 1,000 characters, or 256 with Alipay) to which the provider sends the buyer afterwards. It defaults
   * to `services.payments.returnUrl`, and the role `buyer` may not set it. Stripe and the sandbox bank store the URL with the
   * payment, and an order has only one payment. With these providers, later calls therefore cannot change the URL.
   */
  readonly returnUrl?: string;
  /**
   * Whether the buyer will open the link on a phone. Alipay then gives a link that opens its app, if
   * `services.payments.alipay.mobileWebsite` is set. The pages of the other providers adapt by themselves.
   */
  readonly onPhone?: boolean;
  /** The language of the payment page, `en` or `zh`, where the provider offers a choice. */
  readonly language?: string;
}

/** An order with its price and payment deadline. */
export interface PlacedOrder {
  /** The payment link. Only `checkout` returns it. */
  readonly payment?: PaymentLink;
  /** The order and its tickets. */
  readonly order: Order;
  /** The total price of all tickets when the order was placed. While the first leg of an itinerary is held, it includes all legs. */
  readonly price: number;
  /** The itinerary or waitlist request to which the order belongs. `list` and the refund calls omit it. */
  readonly booking?: Booking;
  /** Present if the money has arrived, but this order or a linked one is not sold yet. Its seats stay held. */
  readonly confirming?: true;
  /** The payment deadline, in milliseconds since the epoch. Absent if there is nothing left to pay. */
  readonly payByMs?: number;
  /**
   * The signed barcode of each sold ticket, if the `barcodes` option of `get` was set. Absent if no ticket is sold, or if the
   * service has no key with which to sign barcodes.
   */
  readonly barcodes?: readonly { readonly passengerId: string; readonly code: string }[];
}

/** A payment at the provider, with the page on which the buyer completes it. */
export interface PaymentLink {
  /** The provider's id of the payment. */
  readonly payment: string;
  /** The URL of the provider's checkout page. */
  readonly url: string;
  /** The amount to pay, in the currency's smallest unit. */
  readonly amount: number;
  /** The ISO 4217 currency code, such as `CNY`. */
  readonly currency: string;
  /** The state at the provider: `open`, `pending` (submitted, and the bank is deciding), `paid` or `closed`. */
  readonly state: string;
}

/** Options of `orders.list`. */
export interface ListOrdersOptions extends CallOptions, BuyerOption {
  /** The page size, up to 100. Defaults to 20. */
  readonly limit?: number;
  /** The pagination cursor: `next` of the previous page. */
  readonly before?: number;
}

/** One page of a buyer's orders. */
export interface OrderPage {
  /** The orders, newest first. */
  readonly orders: readonly PlacedOrder[];
  /** The references of this page's orders that could not be read at the moment. */
  readonly unanswered: readonly string[];
  /** The cursor to pass as `before` for the next page. Absent on the last page. */
  readonly next?: number;
}

/** Options of `orders.quoteRefund`, `orders.refund` and `orders.refundInFull`. */
export interface RefundOptions extends CallOptions, BuyerOption {
  /** The ids of the passengers whose tickets are refunded. Defaults to all passengers. An empty list is rejected. */
  readonly passengers?: readonly string[];
}

/** The refund that cancelling tickets would yield. Amounts are in the currency's smallest unit. */
export interface RefundQuote {
  /** The amount that was paid for these tickets. */
  readonly paid: number;
  /** The cancellation fee. */
  readonly fee: number;
  /** The amount that is refunded: `paid` minus `fee`. */
  readonly back: number;
  /** The ISO 4217 currency code. Empty if the order has no price. */
  readonly currency: string;
  /** A human-readable explanation of the fee. */
  readonly rule: string;
  /** When the quote expires, in milliseconds since the epoch. The refund is smaller after that. */
  readonly goodUntilMs?: number;
  /** The fee as a percentage of the fares. */
  readonly feePercent?: number;
  /** The percentage that applies after `goodUntilMs`. Absent if the buyer can get no refund after that. */
  readonly nextFeePercent?: number;
  /** Why the usual fee is not charged: the train is late, retimed or suspended, a connection is broken, or the order was just paid. */
  readonly waiver?: 'delayed' | 'retimed' | 'just-paid' | 'suspended' | 'connection';
}

/** The contact details to which a buyer's notifications are sent. */
export interface OrderContact {
  /** The e-mail address for notifications. */
  readonly email?: string;
  /** The https URL that receives notifications. */
  readonly webhook?: string;
  /** The secret with which webhook requests are signed (`whsec_...`). */
  readonly secret?: string;
  /** The language of e-mails, such as `zh` or `en`. */
  readonly language?: string;
  /** When the webhook responded with 410 Gone or the caller that set it was withdrawn, in milliseconds since the epoch. It receives nothing until it is set again. */
  readonly webhookGoneMs?: number;
  /** True if no mail server is configured for the services. E-mails are queued until one is. */
  readonly mailWaits?: true;
}
