/** The request and result types of `staff.report` and `staff.cashReport`. Amounts are integers in the currency's smallest unit. */
import type { ReadCallOptions } from '../call-options.js';
import type { RunKey } from '../types/ticket-types.js';

/** The options of a call that reads many runs. `timeoutMs` applies to each read. */
export interface ManyRunsOptions extends ReadCallOptions {
  /** Limits the call to this line. */
  readonly line?: string;
  /** Called before the first run is read, and after each run. */
  readonly onProgress?: (done: number, total: number) => void;
}

/**
 * Selects the orders of a report: those of the runs that begin their journey on `date` (`YYYY-MM-DD`) or on one of `days` dates from then, or those that were placed from
 * `placedFromMs` up to but not including `placedUntilMs`. The second form reads every run that had not yet arrived by `placedFromMs`.
 */
export type ReportPeriod =
  | {
      readonly date: string;
      /** The number of dates, from 1 to 366. Defaults to 1. */
      readonly days?: number;
      /** Adds `RunReport.classes`. It takes one more read for each run without orders. */
      readonly perClass?: boolean;
      /**
       * Reads no orders, so that the report has only the loads.
       * @internal
       */
      readonly onlyLoads?: boolean;
    }
  | { readonly placedFromMs: number; readonly placedUntilMs: number };

/** The payments and refunds of a set of orders, summed for one currency. `paid` always equals `revenue` + `refunds` + `prepaid`. */
export interface MoneyTotals {
  /** The ISO 4217 currency code. */
  readonly currency: string;
  /** All money that was received. Money that was forwarded to a linked order counts for that order. */
  readonly paid: number;
  /** The fares of the tickets that are sold now. */
  readonly fares: number;
  /** The fees that were kept from refunded tickets. */
  readonly fees: number;
  /** `fares` + `fees`. */
  readonly revenue: number;
  /** All refunds, whether paid out, pending or failed. They include money that arrived but bought nothing. */
  readonly refunds: number;
  /** The part of `refunds` that is not paid out yet. */
  readonly refundsPending: number;
  /** The part of `refunds` that failed and needs an operator. */
  readonly refundsFailed: number;
  /** The payments of orders on the waitlist, which will become fares or refunds. */
  readonly prepaid: number;
}

/**
 * The amounts that applications with their own payments have recorded in `Order.external`, summed for one currency. railkv has received none
 * of this money. The application has charged `revenue + fees + refunds`. Holds that were never sold do not count.
 *
 * The external amounts of applications with their own payments are reported as `external`, and never added to the money that railkv has
 * received. A sold ticket's amount is `revenue`. That of an ended ticket is divided into `fees` and `refunds`, except for the part that a
 * change has carried over. For example, an adult pays EUR 60 and a child EUR 30, and the child gets EUR 25 back. The revenue is then 60,
 * the fees are 5, and the refunds are 25. Holds count as nothing, and the cash book omits external amounts.
 */
export interface ExternalTotals {
  /** The ISO 4217 currency code. */
  readonly currency: string;
  /** The amounts of the tickets that are sold now. */
  readonly revenue: number;
  /** The fees that were kept when tickets were refunded or replaced. */
  readonly fees: number;
  /** The amounts that were paid back, or are due to be. */
  readonly refunds: number;
}

/** The orders of one saver fare in one currency. */
export interface SaverTotals {
  /** The name of the saver fare. */
  readonly saver: string;
  /** The ISO 4217 currency code. */
  readonly currency: string;
  /** The tickets that are sold now. */
  readonly sold: number;
  /** Their fares, plus the fees that were kept from refunded and changed tickets of this fare. */
  readonly revenue: number;
}

/** The tickets and money of some orders, as they are now. */
export interface SalesTotals {
  /** The orders that were sold, including those that were refunded later. */
  readonly orders: number;
  /** The tickets that are sold now. */
  readonly sold: number;
  /** The part of `sold` for which railkv took no payment, including the tickets with an external amount. */
  readonly unpriced: number;
  /** The part of `sold` that has no seat. Absent if it is 0. */
  readonly unseated?: number;
  /** The empty places of the whole compartments that are sold now. They are not part of `sold`. Absent if there are none. */
  readonly emptyPlaces?: number;
  /** The tickets whose seats are held now. */
  readonly held: number;
  /** The passengers on the waitlist. A request with several choices counts on each of their runs, but once in a report's totals. */
  readonly waiting: number;
  /** The tickets that were sold and then refunded, including those that were changed or that an amendment of the run ended. */
  readonly refunded: number;
  /** The part of `refunded` that was changed to other tickets. */
  readonly changed: number;
  /** The money in each currency, sorted by currency. */
  readonly money: readonly MoneyTotals[];
  /** The parts of `sold` and of the revenue that come from each saver fare, sorted by name. Absent if there are none. */
  readonly savers?: readonly SaverTotals[];
  /** The external amounts in each currency, sorted by currency. They are not part of `money`. Absent if there are none. */
  readonly external?: readonly ExternalTotals[];
}

/** The seats of all classes between two consecutive stops. */
export interface SegmentLoad {
  /** The name of the stop at which the segment begins. */
  readonly from: string;
  /** The name of the stop at which it ends. */
  readonly to: string;
  /** The scheduled running time in seconds. */
  readonly runningS: number;
  /** The seats that the train has. */
  readonly seats: number;
  /** The seats that are sold, including the empty places of whole compartments. An unseated ticket has none. */
  readonly sold: number;
}

/** How full one or more runs are. Both figures are between 0 and 1. */
export interface Load {
  /** Sold seats divided by all seats, with each segment weighted by its running time. */
  readonly factor: number;
  /** The same ratio on the fullest segment. */
  readonly peak: number;
}

/** The seats of one class of a run. All counts except `seats` are those of the segment with the fewest free seats. */
export interface ClassLoad {
  /** The seat class. */
  readonly class: string;
  /** The seats that the train has in this class. */
  readonly seats: number;
  /** The sold seats, including the empty places of whole compartments. */
  readonly sold: number;
  /** The held seats. */
  readonly held: number;
  /** The unsold seats of blocks and quotas. */
  readonly blocked: number;
  /** The seats that are on general sale. */
  readonly free: number;
  /** The load over all segments. Absent if the class has no seats. */
  readonly load?: Load;
}

/** One run in a report. */
export interface RunReport extends SalesTotals {
  /** The run: one train on one date of origin. */
  readonly run: RunKey;
  /** True if the run is cancelled. */
  readonly cancelled: boolean;
  /** The segments on which passengers can travel. Empty if the report selects orders by `placedFromMs`. */
  readonly segments: readonly SegmentLoad[];
  /** Absent if `segments` is empty. */
  readonly load?: Load;
  /** The load of each class. Present only with `perClass`, and empty for a cancelled run. */
  readonly classes?: readonly ClassLoad[];
}

/**
 * One seller in a report.
 *
 * The rows of `--per-seller` add up to the report's totals. Refunds count for the seller of the order, and a changed ticket for the seller
 * who changed it. The order, its export, its audit records and the staff site name the seller in the field `soldBy`, also if the seller
 * called through a gateway. The field is absent, or `unknown` in a report, if the order was sold before release 0.9. Such an order still
 * names its agency, unless its buyer id is hashed.
 */
export interface SellerReport extends SalesTotals {
  /** The seller, as in `Order.soldBy`, or `unknown`. */
  readonly soldBy: string;
}

/** The result of `staff.report`. */
export interface SalesReport {
  /** The runs, sorted by line, train and date. A report that selects orders by `placedFromMs` omits the runs without a selected order. */
  readonly runs: readonly RunReport[];
  /** The sums over all runs. */
  readonly totals: SalesTotals;
  /** The sums for each seller, sorted by name. They add up to `totals`. */
  readonly sellers: readonly SellerReport[];
  /** The load of all runs together. Absent if no run has one. */
  readonly load?: Load;
  /** The lines on which runs that may belong in this report have been archived. The report is incomplete unless this is empty. */
  readonly archivedLines: readonly string[];
}

/** The time that a cash report covers. */
export interface CashPeriod {
  /** The first millisecond of the period, since the epoch. */
  readonly fromMs: number;
  /** The first millisecond after the period. */
  readonly untilMs: number;
}

/** The money that moved in one currency. */
export interface CashTotals {
  /** The ISO 4217 currency code. */
  readonly currency: string;
  /** The payments that were received, including those that bought nothing. */
  readonly received: number;
  /** The refunds that were sent, minus those that failed after they had been sent. It can be negative. */
  readonly refunded: number;
  /** `received` - `refunded`. */
  readonly net: number;
}

/**
 * The result of `staff.cashReport`.
 *
 * `received` includes payments that bought no tickets, such as late or duplicate ones. A payment for several trains counts in full for the
 * first leg or the dearest choice. If a sent refund fails later, it is subtracted from `refunded` on the day of the failure.
 *
 * The times are railkv's, so near midnight the provider's statement may show another day. `railkv report` warns of money that it cannot
 * assign to a day, because an old release did not record its time.
 */
export interface CashReport {
  /** The runs whose money moved in the period, sorted by line, train and date. */
  readonly runs: readonly { readonly run: RunKey; readonly money: readonly CashTotals[] }[];
  /** The sums over all runs, sorted by currency. */
  readonly money: readonly CashTotals[];
  /** The sums for each seller whose money moved, sorted by name. They add up to `money`. */
  readonly sellers: readonly { readonly soldBy: string; readonly money: readonly CashTotals[] }[];
  /** The number of orders with a payment or refund that appears in no cash report, because no change history records its time. */
  readonly undatedOrders: number;
  /** The lines with archived runs that were on sale in the period, or that refunded money in it or later. The report is incomplete unless this is empty. */
  readonly archivedLines: readonly string[];
}
