/** The types of `railkv.staff`: the calls with which a railway's staff read the orders of all buyers. */
import type { SignedTicket } from '../../rules/orders/barcode.js';
import type { CommandOptions, ReadCallOptions } from '../call-options.js';
import type { ChangeBatch, LineFeedOptions } from '../feed/feed-types.js';
import type { Order, RunKey } from '../types/ticket-types.js';
import type { CashPeriod, CashReport, ManyRunsOptions, ReportPeriod, SalesReport } from './report-types.js';

export type * from './report-types.js';

/** An order with its owner. A reference identifies an order only together with its buyer. */
export interface ListedOrder extends Order {
  readonly buyer: string;
}

/** The latest state of an order that has changed. */
export interface ChangedOrder {
  /** The order, with its change history. */
  readonly order: ListedOrder;
  /** The revision of the order's last change. An order's revisions only rise. */
  readonly revision: number;
}

/** The result of `staff.check`. */
export interface CheckResult {
  /**
   * - `valid`: the ticket is sold, and this is its first check.
   * - `already-checked`: the ticket is sold, and its `checked` field describes the earlier check.
   * - `refunded`: the ticket was refunded, or an amendment of the run ended its order.
   * - `not-found`: the store has no such order. It deletes an order some time after all its tickets were refunded.
   */
  readonly verdict: 'valid' | 'already-checked' | 'refunded' | 'not-found';
  /** The order of the ticket. Absent for `not-found`. */
  readonly order?: ListedOrder;
}

/** The check that `staff.undoCheck` removes. */
export interface CheckUndoing {
  /** The buyer who owns the order. */
  readonly buyer: string;
  /** The id of the passenger whose ticket was checked. */
  readonly passenger: string;
  /** Why the check is undone (1 to 200 characters). The buyer can read it. */
  readonly reason: string;
}

/**
 * Passenger lists, ticket checks and reports. The calls need the role staff, operator or service, and are audited. An agency may call
 * `orders`, `findTickets` and the reports too, and they then cover only the orders that it has sold.
 */
export interface StaffApi {
  /**
   * Iterates over all orders that the store has for a run, including those that have ended. Pages of about 256 orders are fetched on
   * demand, and `timeoutMs` applies to each page. No order is listed twice, but the list as a whole is not a snapshot. The reads are
   * linearizable by default.
   * @param options.passenger Lists only the order in which this passenger has a held or sold ticket. A run has at most one.
   * @param options.orderId Lists only the orders with this id, which the audit log then names. Two buyers can have chosen the same id.
   * @throws RailkvError RUN_NOT_FOUND or LINE_NOT_FOUND.
   */
  orders(
    run: RunKey,
    options?: ReadCallOptions & {
      readonly passenger?: string;
      readonly orderId?: string;
      /**
       * Allows the node to leave out the orders without links.
       * @internal
       */
      readonly onlyLinked?: boolean;
    },
  ): AsyncIterable<ListedOrder>;

  /**
   * Follows the orders that are created or changed. Without a cursor, it begins with all orders that the store has. It does not report
   * that an order was removed from the store.
   * @throws RailkvError CURSOR_EXPIRED or LINE_NOT_FOUND.
   */
  changes(options?: LineFeedOptions): AsyncIterable<ChangeBatch<ChangedOrder>>;

  /**
   * Returns the orders in which a passenger has a held or sold ticket, sorted by departure. It looks the passenger up in every run
   * whose service date is `date`, and fails if any run cannot be read.
   * @throws RailkvError INVALID_REQUEST or LINE_NOT_FOUND.
   */
  findTickets(
    request: { readonly passenger: string; readonly date: string } & ManyRunsOptions,
  ): Promise<readonly ListedOrder[]>;

  /**
   * Adds up the tickets, money and load of a day's runs, as they are now. It fails if any run cannot be read, and names the lines
   * whose runs are missing because they are archived. Runs are read one after another, so a report is not a snapshot while they are on sale.
   * @throws RailkvError INVALID_REQUEST or LINE_NOT_FOUND.
   */
  report(request: ReportPeriod & ManyRunsOptions): Promise<SalesReport>;

  /**
   * Adds up the payments that were received and the refunds that were sent in a period, whenever their orders were placed. It reads every
   * run in the store.
   * @throws RailkvError INVALID_REQUEST or LINE_NOT_FOUND.
   */
  cashReport(request: CashPeriod & ManyRunsOptions): Promise<CashReport>;

  /**
   * Records that a ticket was shown, and returns whether it is valid. Of several concurrent checks of a ticket, exactly one is `valid`.
   * The caller must first verify the barcode with `BarcodeVerifier`, and compare its run with the train.
   * @param options.atMs When the ticket was shown, for a check that was made offline. Defaults to the cluster's time. A time
   *   more than a day in the future is rejected with INVALID_REQUEST. If staff have undone a check since that time, nothing is
   *   recorded, and the verdict is `already-checked`.
   * @throws RailkvError RUN_NOT_FOUND or RUN_RETIRED. After UNKNOWN, repeat the call with the same request id.
   */
  check(ticket: SignedTicket, options?: CommandOptions & { readonly atMs?: number }): Promise<CheckResult>;
  /**
   * Removes the check of a ticket, so that it can be checked, changed or refunded again. The order's history gets the change
   * `check undone` with the reason. It needs the role clerk or operator.
   * @throws RailkvError ORDER_NOT_FOUND, NOT_SOLD, or INVALID_REQUEST if the ticket has no check.
   */
  undoCheck(reference: string, options: CheckUndoing & CommandOptions): Promise<ListedOrder>;
}
