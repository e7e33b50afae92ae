/** The types of `railkv.staff`: the calls with which a railway's staff read the orders of all buyers. */

import type { Order } from '../types/ticket-types.js';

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
