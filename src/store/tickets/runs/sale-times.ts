/**
 * When the tickets of a run are on sale. No timer opens or closes a sale. Instead, the time of each purchase's log entry is
 * compared with the sale times, so they also take effect in a group that is quiesced (idle).
 */

import type { pb } from '../../../proto/index.js';
import { saleClosesMs, saleOpensMs } from '../../../rules/trains/sale-window.js';
import { type Result, refuse, refuseWith } from '../refusals.js';
import type { RunPlan } from '../run-plan.js';

export interface SaleTimes {
  /**
   * When the sale opens. The list is empty if there is no opening time. Otherwise it has one time for the run, or one for each
   * stop.
   */
  readonly opensMs: number[];
  readonly closesBeforeS: number;
}

/** @returns undefined if the message restricts nothing */
export function saleTimesOf(sale: pb.SaleTimes | null | undefined): SaleTimes | undefined {
  const times = { opensMs: sale?.opensMs ?? [], closesBeforeS: sale?.closesBeforeS ?? 0 };
  return times.opensMs.length > 0 || times.closesBeforeS > 0 ? times : undefined;
}

export function refuseSaleTime(
  sale: SaleTimes,
  plan: RunPlan,
  stop: number,
  nowMs: number,
): Result | undefined {
  const closesMs = saleClosesMs(sale, plan.departureMs(stop));
  if (nowMs >= closesMs) return refuse('SALE_CLOSED', { closesMs: String(closesMs) });
  const opensMs = saleOpensMs(sale, stop);
  if (nowMs >= opensMs) return undefined;
  const when = new Date(opensMs).toISOString();
  return refuseWith('NOT_YET_ON_SALE', `the sale for this journey opens at ${when}`, {
    opensMs: String(opensMs),
  });
}

/** Carries opening times over to a plan with other stations. A station that is new gets the latest of the times. */
export function saleTimesFor(sale: SaleTimes, before: RunPlan, after: RunPlan): SaleTimes {
  if (sale.opensMs.length <= 1) return sale;
  const opensMs = after.matchesIn(before).map((was) => sale.opensMs[was] ?? Math.max(...sale.opensMs));
  return { ...sale, opensMs };
}
