/** The types with which reconciliation describes a pass, and the result for one payment. */

import type { ArchivedShare } from '../../../client/index.js';
import type { OpenDifference } from './difference-book.js';
import type { LostPeriod } from './lost-period.js';
import type { ProviderPayment } from './provider.js';

export interface Finding {
  /** A human-readable description. */
  readonly what: string;
  readonly mended: boolean;
  /** The repair that would be made if `repairScope` allowed it. Absent if the repair was made, or if an operator must investigate. */
  readonly remedy?: string;
  /** True if the order is lost, unless it was archived before the restore or the recovery. */
  readonly mayBeArchived?: boolean;
  /** True if the buyer of a lost order has no contact details. */
  readonly unreachable?: boolean;
}

export interface Difference extends Finding {
  /** The reference of the payment's order, which may not exist in the store. */
  readonly reference: string;
  readonly buyer: string;
  readonly payment: string;
}

export interface Comparison {
  readonly findings: readonly Finding[];
  /** The differences that stay open. Undefined if there are none. */
  readonly open?: Pick<OpenDifference, 'what' | 'lostAmount'>;
}

export const AGREES: Comparison = { findings: [] };

export interface Pass {
  /**
   * What to repair. `nothing` is a dry run, and `orders` updates orders. `all` also refunds payments that have no order, and ends
   * tickets whose refund the store has lost.
   */
  readonly repairScope: 'nothing' | 'orders' | 'all';
  /** The runs (`line/train/date`) that the former cluster has archived. Undefined if its archive was not checked. */
  readonly archivedRuns?: ReadonlySet<string> | undefined;
  /** The secondaries that the former cluster has archived, by payment. */
  readonly archivedShares?: ReadonlyMap<string, readonly ArchivedShare[]>;
  /** The differences that were open when the pass began, by payment. */
  readonly open: ReadonlyMap<string, OpenDifference>;
  readonly lostPeriod: LostPeriod | undefined;
  /** For a payment whose order an earlier one of the pass has paid too, the id of that one. */
  readonly paidBefore?: WeakMap<ProviderPayment, string>;
}
