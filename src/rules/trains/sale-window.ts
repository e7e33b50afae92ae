/** When the tickets of a run are on sale for passengers who board at a stop. Nodes, clients and gateways all decide it by these rules. */

/** The sale times of a run, as it is stored or as the SDK shows it. */
interface SaleTimes {
  /** One opening time for the run, or one for each stop. */
  readonly opensMs?: number | readonly number[] | null | undefined;
  readonly closesBeforeS?: number | null | undefined;
}

/** Returns when the sale opens at a stop, or 0 if it has no opening time. */
export function saleOpensMs(sale: SaleTimes | null | undefined, stop: number): number {
  const opensMs = sale?.opensMs ?? 0;
  return typeof opensMs === 'number' ? opensMs : (opensMs[stop] ?? opensMs[0] ?? 0);
}

/** Returns when the sale closes at a stop with this departure. It is never 0, which in an offer means that there is no closing time. */
export const saleClosesMs = (sale: SaleTimes | null | undefined, departureMs: number): number =>
  Math.max(1, departureMs - 1_000 * (sale?.closesBeforeS ?? 0));

/** @param closesMs 0 if there is no closing time */
export const isInSaleWindow = (opensMs: number, closesMs: number, nowMs: number): boolean =>
  nowMs >= opensMs && (closesMs === 0 || nowMs < closesMs);
