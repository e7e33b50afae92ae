/** The layout of a table that has one value for each journey of a run, such as its free seats or its fare. */

/** A run with more stops has no tables, because their size grows with the square of the stops. */
export const TABLE_STOPS_MAX = 64;
/** The most runs in one request for fare tables. */
export const FARE_TABLES_MAX = 32;
/** The same limit for a request that names the schedule of each run. */
export const SCHEDULED_FARE_TABLES_MAX = 512;
/** The most groups, dates and runs of one read of availability. */
export const AVAILABILITY_MAX = { groups: 1_024, dates: 512, runs: 1_024 } as const;

/** The position of a journey in a table. The order is 0-1, 0-2, 1-2, 0-3 and so on. */
export const pairAt = (from: number, to: number): number => (to * (to - 1)) / 2 + from;

export function pairTable<Value>(stops: number, valueAt: (from: number, to: number) => Value): Value[] {
  const table: Value[] = [];
  for (let to = 1; to < stops; to += 1)
    for (let from = 0; from < to; from += 1) table.push(valueAt(from, to));
  return table;
}
