/**
 * Searches the timetable for a run (one train on one date) on which a passenger can buy a seat. If there is none, finds out why.
 * The search ends at the first such run, so it needs only a few reads in a cluster that has tickets on sale.
 */

import type { Line, RailkvClient, RunDetail, RunKey, Trip } from '../../client/index.js';
import { PRICED_JOURNEYS_MAX } from '../../proto/order-limits.js';
import { isInSaleWindow, saleClosesMs, saleOpensMs } from '../../rules/trains/sale-window.js';
import { plural } from '../../text/format.js';

/** The reasons why no ticket for a run can be bought, in the order in which a purchase would encounter them. */
const BLOCKERS = ['no-runs', 'departed', 'closed', 'sold-out', 'no-fare'] as const;
export type Blocker = (typeof BLOCKERS)[number];

/** The search gives up after this much work, so that `railkv status` stays fast with a national timetable. */
const LINES_MAX = 100;
const RUNS_LISTED_MAX = 20_000;
const RUNS_READ_MAX = 200;

export interface SaleSearch {
  readonly lines: readonly Line[];
  /** False for a line whose group has no leader, because reading it would only wait for the timeout. */
  readonly isReadable: (line: Line) => boolean;
  /** Whether a purchase on the line needs a fare, and an order service is there to quote it. */
  readonly needsFare: (line: Line) => boolean;
  /** The time of the nodes, which decides whether a train has departed. */
  readonly nowMs: number;
  readonly timeoutMs: number;
}

export interface Finding {
  /** Why none of the examined runs can be bought. If they have different reasons, it is the one that comes last in `BLOCKERS`. */
  readonly blocker: Blocker;
  /** Says what was examined, such as `200 runs on 100 of 400 lines`, if that is not the whole timetable. */
  readonly sample?: string;
}

/**
 * Examines the next run of each line first, so that a sample of a large timetable is spread over its lines.
 * @returns undefined only if it has seen a ticket on sale.
 * @throws RailkvError if a read fails.
 */
export async function findBlocker(client: RailkvClient, search: SaleSearch): Promise<Finding | undefined> {
  const { lines, needsFare, nowMs, timeoutMs } = search;
  const call = { timeoutMs };
  const met = new Set<Blocker>(['no-runs']);
  let examined = 0;
  let isCut = false;
  const isOnSale = async (line: Line, run: RunKey): Promise<boolean> => {
    examined += 1;
    const trips = tripsOnSale(await client.tickets.run(run, call), nowMs);
    if (typeof trips !== 'string') {
      if (!needsFare(line)) return true;
      const fares = await client.orders.fares(trips, call);
      if (fares.some(({ classes }) => classes.length > 0)) return true;
      isCut ||= trips.length === PRICED_JOURNEYS_MAX;
    }
    met.add(typeof trips === 'string' ? trips : 'no-fare');
    return false;
  };

  const servedFirst = lines.toSorted((a, b) => (a.withdrawn ? 1 : 0) - (b.withdrawn ? 1 : 0));
  const others: [Line, RunKey][] = [];
  let listed = 0;
  let linesListed = 0;
  for (const line of servedFirst.filter(search.isReadable).slice(0, LINES_MAX)) {
    if (listed > RUNS_LISTED_MAX) break;
    linesListed += 1;
    let isFirst = true;
    for await (const { run, arrivalMs } of client.tickets.runs(line.line, call)) {
      listed += 1;
      if (listed > RUNS_LISTED_MAX) break;
      if (arrivalMs <= nowMs) met.add('departed');
      else if (!isFirst) others.push([line, run]);
      else if (await isOnSale(line, run)) return undefined;
      else isFirst = false;
    }
  }
  const further = others.slice(0, RUNS_READ_MAX - examined);
  for (const [line, run] of further) if (await isOnSale(line, run)) return undefined;

  const blocker = BLOCKERS.findLast((each) => met.has(each))!;
  const unread = others.length - further.length;
  if (!isCut && unread === 0 && listed <= RUNS_LISTED_MAX && linesListed === lines.length) return { blocker };
  return {
    blocker,
    sample: `${plural(listed - unread, 'run')} on ${linesListed} of ${plural(lines.length, 'line')}`,
  };
}

/** Lists up to PRICED_JOURNEYS_MAX journeys of a run that are on sale and have a free seat at the boarding stop, or returns why there is none. */
function tripsOnSale(detail: RunDetail, nowMs: number): Trip[] | Blocker {
  const { run, dayStartMs, open, inventory, sale } = detail;
  const stops = detail.stops.map(({ station, departureS }, stop) => ({
    station,
    stop,
    leavesMs: dayStartMs + departureS * 1_000,
  }));
  const ahead = stops.slice(0, -1).filter(({ leavesMs }) => leavesMs > nowMs);
  if (ahead.length === 0) return 'departed';
  const selling = ahead.filter(({ stop, leavesMs }) =>
    isInSaleWindow(saleOpensMs(sale, stop), saleClosesMs(sale, leavesMs), nowMs),
  );
  if (!open || selling.length === 0) return 'closed';
  const seated = selling.filter(({ stop }) => inventory.some(({ free }) => (free[stop] ?? 0) > 0));
  if (seated.length === 0) return 'sold-out';
  return seated
    .flatMap((from) => stops.slice(from.stop + 1).map((to) => ({ run, from, to })))
    .slice(0, PRICED_JOURNEYS_MAX);
}
