/**
 * Searches the timetable for one run on which a passenger can buy a seat, and finds out why there is none. The search ends at the
 * first such run, so it costs a few reads in a cluster that sells.
 */
import type { Line, RailkvClient, RunDetail, Trip } from '../client/index.js';

/** The reasons why a run cannot be bought, in the order in which a purchase meets them. */
const BLOCKERS = ['no-runs', 'departed', 'closed', 'sold-out', 'no-fare'] as const;
export type Blocker = (typeof BLOCKERS)[number];

/** The search gives up after this much work, so that `railkv status` stays fast with a national timetable. */
const LINES_MAX = 100;
const RUNS_LISTED_MAX = 20_000;
const RUNS_READ_MAX = 200;
/** The number of journeys that one request to the order service can price. */
const JOURNEYS_MAX = 256;

export interface SaleSearch {
  readonly lines: readonly Line[];
  /** Whether a purchase on the line needs a fare, and an order service is there to quote it. */
  readonly needsFare: (line: Line) => boolean;
  /** The time of the nodes, which decides whether a train has departed. */
  readonly nowMs: number;
  readonly timeoutMs: number;
}

/**
 * Returns the blocker of the run that came closest to a sale. Returns undefined if a run can be bought, or if the search gave up.
 * @throws RailkvError if a read fails.
 */
export async function findBlocker(client: RailkvClient, search: SaleSearch): Promise<Blocker | undefined> {
  const { lines, needsFare, nowMs, timeoutMs } = search;
  const call = { timeoutMs };
  const met = new Set<Blocker>(['no-runs']);
  let listed = 0;
  let read = 0;
  for (const line of lines.slice(0, LINES_MAX))
    for await (const { run, arrivalMs } of client.tickets.runs(line.line, call)) {
      listed += 1;
      if (listed > RUNS_LISTED_MAX || read === RUNS_READ_MAX) return undefined;
      if (arrivalMs <= nowMs) {
        met.add('departed');
        continue;
      }
      read += 1;
      const detail = await client.tickets.run(run, call);
      const trips = tripsAhead(detail, nowMs);
      const blocker = blockerOf(detail, trips);
      if (blocker === undefined && !needsFare(line)) return undefined;
      if (blocker === undefined) {
        const fares = await client.orders.fares(trips, call);
        if (fares.some(({ classes }) => classes.length > 0) || trips.length === JOURNEYS_MAX)
          return undefined;
      }
      met.add(blocker ?? 'no-fare');
    }
  return lines.length > LINES_MAX ? undefined : BLOCKERS.findLast((each) => met.has(each));
}

function blockerOf({ open, inventory }: RunDetail, [first]: readonly Trip[]): Blocker | undefined {
  if (first === undefined) return 'departed';
  if (!open) return 'closed';
  const hasSeat = inventory.some(({ free }) => free.slice(first.from.stop).some((seats) => seats > 0));
  return hasSeat ? undefined : 'sold-out';
}

/** Lists up to JOURNEYS_MAX journeys that have not begun, by boarding stop. */
function tripsAhead({ run, stops, dayStartMs }: RunDetail, nowMs: number): Trip[] {
  const ahead = stops
    .map(({ station, departureS }, stop) => ({ station, stop, leavesMs: dayStartMs + departureS * 1_000 }))
    .filter(({ leavesMs }) => leavesMs > nowMs);
  return ahead
    .flatMap((from, at) => ahead.slice(at + 1).map((to) => ({ run, from, to })))
    .slice(0, JOURNEYS_MAX);
}
