/** Types for linked orders and the waitlist. Amounts are integers in the currency's smallest unit, and times are milliseconds since the epoch. */

/** Why two orders are linked: they are legs of one itinerary, choices of one waitlist request, or the old and new order of a ticket change. */
export type LinkKind = 'leg' | 'choice' | 'change';

/** One end of a link between two orders of one buyer. Both orders keep their end permanently. */
export interface OrderLink {
  /** The reference of the other order. */
  readonly reference: string;
  /** Why the orders are linked. */
  readonly kind: LinkKind;
  /** The role of the order that has this link. The `primary` is the first leg, the dearest choice, or the old order of a change. */
  readonly role: 'primary' | 'secondary';
  /**
   * On a secondary, the amount that it gets from its primary: the sum of its fares, or 0 for a change that the buyer pays for. On a
   * primary, the price of the other leg, which its payment includes, and 0 for the other kinds.
   */
  readonly share: number;
  /** On a primary, the amount that it has forwarded to the other order. `money.paid` excludes it. */
  readonly amount: number;
  /** True until the payment service has carried this order's outcome to the other order. */
  readonly pending: boolean;
  /** The ids of the passengers whose tickets were transferred. Only a primary has it, after the transfer. */
  readonly passengers?: readonly string[];
  /** The amount that the primary refunds when its tickets are transferred. Absent if it is 0. */
  readonly refund?: number;
  /** On a secondary, the time after which the transfer is rejected. Absent if there is no such time. */
  readonly untilMs?: number;
  /** On a primary, when the other order's train was due to depart when the orders were linked. */
  readonly departureMs?: number;
  /** On a leg of an itinerary, the time that its passengers need to change to this leg and to the next one. */
  readonly transferTimes?: { readonly beforeMs: number; readonly afterMs: number };
  /**
   * On the new order of a change, the id of its booking: the reference of the first leg, the dearest choice or the order that was changed
   * first.
   */
  readonly booking?: string;
  /** On the new order of a change, present if its tickets still have their one change, because the railway forced every change so far. */
  readonly keepsChange?: true;
  /** On the new order of a change, the fees that each ticket has cost for all its changes. They are recorded from cluster level 33. */
  readonly changeFees?: readonly number[];
  /** Present if the secondary is a leg of the return trip. */
  readonly returning?: true;
  /** The forwarded amount that the primary took back and refunded, because a restore lost the other order. */
  readonly lost?: number;
}

/**
 * A link of a new order. `share` defaults to 0.
 * @internal
 */
export type LinkRequest = Pick<
  OrderLink,
  | 'reference'
  | 'kind'
  | 'role'
  | 'refund'
  | 'untilMs'
  | 'departureMs'
  | 'transferTimes'
  | 'booking'
  | 'keepsChange'
  | 'changeFees'
> & {
  /** On the order's first link, the latest arrival that reaches the next leg. The buyer is notified when a delay first exceeds it. */
  readonly arriveByMs?: number;
  /** See `OrderLink.share`. */
  readonly share?: number;
  /** True if the secondary is a leg of the return trip. */
  readonly returning?: boolean;
};

/**
 * Links a new order to others, or lets it join the waitlist.
 * @internal
 */
export interface LinkOptions {
  /** The links of a primary to its 1 to 5 other legs or 1 to 4 other choices, or the one link of a secondary to its primary. */
  readonly links?: readonly LinkRequest[];
  /** If too few seats are free, the order waits for them until this time, which is at least 20 minutes before departure. */
  readonly waitUntilMs?: number;
}

/** The state of an order on the waitlist. */
export interface Waiting {
  /** When the order leaves the waitlist with a full refund, if it has no seats by then. */
  readonly untilMs: number;
  /**
   * 1 plus the number of waiters ahead who want the same class on an overlapping part of the run. It is absent from the response to the
   * purchase, from lists of a run's orders and from the change feed, because it changes while the order does not.
   */
  readonly place?: number;
  /** Present until the request is paid. Paid waiters go first. */
  readonly unpaid?: true;
  /** Present if this train was withdrawn or now leaves too soon. The order gets no seats, but holds the payment for the other choices. */
  readonly closed?: true;
}

/**
 * Ends tickets of an order in favour of another order.
 * @internal
 */
export interface TransferRequest {
  /** The reference of the order that replaces the tickets. */
  readonly to: string;
  /** The ids of the passengers whose tickets end. For a waiting order these are all its passengers. */
  readonly passengers: readonly string[];
  /** The amount to forward to the other order. It is 0 if the buyer has paid for that order. */
  readonly amount: number;
  /** The amount to refund. The rest of the fares is kept as a fee. A waiting order ignores it, and refunds all the rest. */
  readonly refund: number;
  /** The time after which the transfer is rejected. By default there is none. */
  readonly untilMs?: number;
  /** When the other order's train departs. This order is kept for at least 30 days after that. */
  readonly departureMs: number;
}

/**
 * Reports that an order's outcome has reached a linked order. An `OrderLink` is a valid value.
 * @internal
 */
export interface LinkResult {
  /** The reference of the other order. */
  readonly reference: string;
  /** The `amount` of the link that was delivered. If the link has another amount by now, it stays pending. */
  readonly amount: number;
  /** True if the other order does not exist. The amount then returns to this order, which refunds it. */
  readonly missing?: boolean;
  /** Reports instead that the primary of this waiting choice is paid. Pass an `amount` of 0. */
  readonly prepaid?: boolean;
  /** Like `prepaid`, reports that the forwarded money now pays for a train with this departure. This order is kept for 30 days after it. */
  readonly lastDepartureMs?: number;
  /** True if the railway had withdrawn the tickets that this paid change was to replace. */
  readonly keepsChange?: boolean;
}

/** The right to refund or change a ticket without a fee until its train departs, because its itinerary was broken. */
export interface Waiver {
  /** The passenger of the ticket. */
  readonly passengerId: string;
  /** The reference of the leg that was cancelled, missed or given up. */
  readonly brokenAt: string;
}

/**
 * A result of the review of a booking.
 * @internal
 */
export interface ReviewResult {
  /** A waiver to add. Nothing changes if the ticket has it already, or is not sold. */
  readonly waiver?: Waiver;
  /** Whether a new waiver also sends the message `connection broken`. */
  readonly notifies?: boolean;
  /** Completes the order's task, if this is still its `reviewMs`. */
  readonly reviewMs?: number;
  /** The shares of a change fee to refund from the old order, once for each passenger. */
  readonly changeFees?: readonly ChangeFee[];
}

/**
 * One passenger's share of the fee for a ticket change.
 * @internal
 */
export interface ChangeFee {
  /** The passenger whose ticket was changed. */
  readonly passengerId: string;
  /** The share of the fee. */
  readonly amount: number;
}
