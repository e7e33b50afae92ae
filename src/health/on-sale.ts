/**
 * Searches the timetable for a run (one train on one date) on which a passenger can buy a seat. If there is none, finds out why.
 * The search ends at the first such run, so it needs only a few reads in a cluster that has tickets on sale.
 */

import type { CallOptions, Line, RailkvClient, RunDetail, Trip } from '../client/index.js';
import { PRICED_JOURNEYS_MAX } from '../proto/order-limits.js';

/** The reasons why no ticket for a run can be bought, in the order in which a purchase would encounter them. */
const BLOCKERS = ['no-runs', 'departed', 'closed', 'sold-out', 'no-fare'] as const;
export type Blocker = (typeof BLOCKERS)[number];

/** The search gives up after this much work, so that `railkv status` stays fast with a national timetable. */
const LINES_MAX = 100;
const RUNS_LISTED_MAX = 20_000;
const RUNS_READ_MAX = 200;

export interface SaleSearch {
  readonly lines: readonly Line[];
  /** Whether a purchase on the line needs a fare, and an order service is there to quote it. */
  readonly needsFare: (line: Line) => boolean;
  /** The time of the nodes, which decides whether a train has departed. */
  readonly nowMs: number;
  readonly timeoutMs: number;
}

/**
 * Returns why no ticket can be bought. If different runs have different reasons, returns the reason that comes last in
 * `BLOCKERS`. Returns undefined if some run has a ticket on sale, or if the search reached one of its limits.
 * @throws RailkvError if a read fails.
 */
export async function findBlocker(client: RailkvClient, search: SaleSearch): Promise<Blocker | undefined> {
  const { lines, needsFare, nowMs, timeoutMs } = search;
  const call = { timeoutMs };
  const met = new Set<Blocker>(['no-runs']);
  let listed = 0;
  let read = 0;
  const servedFirst = lines.toSorted((a, b) => (a.withdrawn ? 1 : 0) - (b.withdrawn ? 1 : 0));
  for (const line of servedFirst.slice(0, LINES_MAX))
    for await (const { run, arrivalMs } of client.tickets.runs(line.line, call)) {
      listed += 1;
      if (listed > RUNS_LISTED_MAX || read === RUNS_READ_MAX) return undefined;
      if (arrivalMs <= nowMs) {
        met.add('departed');
        continue;
      }
      read += 1;
      const trips = tripsOnSale(await client.tickets.run(run, call), nowMs);
      if (typeof trips === 'string') met.add(trips);
      else if (!needsFare(line) || (await mayHaveFare(client, trips, call))) return undefined;
      else met.add('no-fare');
    }
  return lines.length > LINES_MAX ? undefined : BLOCKERS.findLast((each) => met.has(each));
}

/** Lists up to PRICED_JOURNEYS_MAX journeys of a run that are on sale and have a free seat at the boarding stop, or returns why there is none. */
function tripsOnSale(detail: RunDetail, nowMs: number): Trip[] | Blocker {
  const { run, dayStartMs, open, inventory, sale: { opensMs = 0, closesBeforeS = 0 } = {} } = detail;
  const stops = detail.stops.map(({ station, departureS }, stop) => ({
    station,
    stop,
    leavesMs: dayStartMs + departureS * 1_000,
    opensMs: typeof opensMs === 'number' ? opensMs : (opensMs[stop] ?? 0),
  }));
  const ahead = stops.slice(0, -1).filter(({ leavesMs }) => leavesMs > nowMs);
  if (ahead.length === 0) return 'departed';
  const selling = ahead.filter(
    (from) => from.opensMs <= nowMs && nowMs < from.leavesMs - closesBeforeS * 1_000,
  );
  if (!open || selling.length === 0) return 'closed';
  const seated = selling.filter(({ stop }) => inventory.some(({ free }) => (free[stop] ?? 0) > 0));
  if (seated.length === 0) return 'sold-out';
  return seated
    .flatMap((from) => stops.slice(from.stop + 1).map((to) => ({ run, from, to })))
    .slice(0, PRICED_JOURNEYS_MAX);
}

/** Whether any journey has a fare. Also true if the list was cut off at `PRICED_JOURNEYS_MAX`, because an omitted journey may have one. */
async function mayHaveFare(
  client: RailkvClient,
  trips: readonly Trip[],
  call: CallOptions,
): Promise<boolean> {
  const fares = await client.orders.fares(trips, call);
  return trips.length === PRICED_JOURNEYS_MAX || fares.some(({ classes }) => classes.length > 0);
}
