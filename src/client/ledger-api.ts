/** What the services around the store do with it: sell at a price, look after money, see to it that buyers are told. For callers
 *  with the role `service`. Every command may be repeated, and may come late: the order says what it changes. */
import type { RailkvError } from '../proto/errors.js';
import type { BuyerOption, CallOptions, CommandOptions } from './call-options.js';
import type { HoldRequest, Order } from './ticket-types.js';

type OrderOptions = CommandOptions & BuyerOption;

/** For a hold with a `requestId` of the caller's own. */
export interface HoldOptions {
  /** No other attempt with this id is in progress. SOLD_OUT may then come from the leader's memory, without a log entry, and leaves
   *  the id unused. An id that has an order is never refused that way. */
  readonly soleAttempt?: boolean;
  /** Rejects with REQUEST_ID_REUSED if the id has an order already, instead of returning that order as it was when it was placed. */
  readonly failIfRepeated?: boolean;
}

export interface LedgerApi {
  /** Takes seats at a price, until they are paid or `holdMs` have passed. @throws RailkvError as `tickets.buy` */
  hold(request: HoldRequest & Price & OrderOptions & HoldOptions): Promise<Order>;

  /** A payment was made ready at the provider, before anybody is told how to pay it. An order has one, for good: the answer says
   *  which. @throws RailkvError ORDER_NOT_FOUND, HOLD_EXPIRED, ALREADY_CANCELLED */
  openPayment(reference: string, payment: string, options?: OrderOptions): Promise<Order>;

  /** Money came in. Never refused for an order that is there: it ends as tickets, or as a debt. */
  paid(reference: string, money: PaidMoney, options?: OrderOptions): Promise<Order>;

  /** The provider has closed the payment without money. */
  unpaid(reference: string, payment: string, options?: OrderOptions): Promise<Order>;

  /** Ends sold tickets, and owes `owed` for them from then on. @throws RailkvError NOT_SOLD, ALREADY_REFUNDED */
  refund(reference: string, refund: MoneyRefund, options?: OrderOptions): Promise<Order>;

  /** What became of a debt: it is back, or failed and waits for a person. */
  moneyBack(reference: string, result: MoneyBack, options?: OrderOptions): Promise<Order>;

  /** The buyer was told of the changes up to a revision, or nobody tries any more. */
  told(reference: string, result: ToldResult, options?: OrderOptions): Promise<Order>;

  /** Calls `take` with orders that owe something, until `stop`. An order comes again while it owes: after `take` threw, after it
   *  took longer than a minute, and to somebody else when this program ends. Never twice at a time here. */
  follow(options: FollowOptions, take: (owed: OwedOrder) => Promise<void>): Following;

  /** What waits, and what was given up, over all nodes. */
  owed(options?: OwedOptions): Promise<OwedList>;
}

export interface Price {
  /** What each passenger's ticket costs. */
  readonly fares: readonly number[];
  readonly currency: string;
}

export interface PaidMoney {
  readonly payment: string;
  readonly amount: number;
  readonly currency: string;
}

export interface MoneyRefund {
  readonly owed: number;
  /** Absent: all. */
  readonly passengers?: readonly string[];
}

export interface MoneyBack {
  readonly debt: number;
  readonly refund?: string;
  readonly failure?: string;
}

export interface ToldResult {
  readonly revision: number;
  readonly failure?: string;
}

/** `money`: a payment that is open past its time, a refund. `messages`: whoever bought is to be told. */
export type OwedKind = 'money' | 'messages';

export interface FollowOptions {
  /** None: nodes only learn the address. */
  readonly kinds: readonly OwedKind[];
  /** How many orders `take` works on at once. */
  readonly atOnce: number;
  /** Where this program serves buyers: nodes tell it to whoever asks for the services. */
  readonly address?: string;
  /** Hears why a node is not followed just now: once for each reason, while it is tried again. */
  readonly trouble?: (node: string, error: RailkvError) => void;
}

export interface Following {
  /** Once what was taken is done. */
  stop(): Promise<void>;
}

export interface OwedOrder {
  readonly kind: OwedKind;
  readonly buyer: string;
  readonly order: Order;
  /** Of the oldest change that is owed. */
  readonly sinceMs: number;
  /** Somebody may have had it before who is gone, or silent: what he did may be done. */
  readonly again?: boolean;
}

export interface OwedOptions extends CallOptions {
  readonly kinds?: readonly OwedKind[];
  /** Only what waits for a person. */
  readonly givenUp?: boolean;
  readonly limit?: number;
}

export interface OwedList {
  /** The oldest first. */
  readonly orders: readonly OwedOrder[];
  readonly waiting: number;
  readonly givenUp: number;
  /** Since when the oldest waits; absent: none does. */
  readonly oldestMs?: number;
  /** Nodes that did not answer: what groups owe that only they lead is missing. Absent: all did. */
  readonly unanswered?: readonly string[];
}
