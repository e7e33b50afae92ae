/**
 * The safeguards that keep a wrong feed from refunding passengers, which cannot be undone: a waiting time, and a limit on how many of a
 * day's runs are taken away without a person's confirmation. The static feed and the realtime feed share one limit.
 */
import type { RailkvClient, RunKey, RunSummary } from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { isServed } from '../publish/plan-difference.js';
import { nameOf } from '../publish/published-runs.js';
import type { RunChange } from './run-changes.js';

/** A follower applies a change only after the feed has had it for this long without interruption. */
export const STABLE_FOR_MS = 30 * 60_000;
export const CANCELLED_SHARE_MAX = 0.05;
const READS_IN_FLIGHT = 8;

type Tickets = Pick<RailkvClient['tickets'], 'run'>;

export interface DayLosses {
  readonly date: string;
  /** The runs that are about to be lost, plus those that were cancelled or lost a stop earlier. */
  readonly lost: number;
  readonly published: number;
}

export const exceedsLimit = ({ lost, published }: DayLosses): boolean =>
  lost > CANCELLED_SHARE_MAX * published;

/**
 * Counts a day's losses. Earlier ones are read from the cluster, so that neither a restart, nor a second feed, nor a feed that takes a few
 * trains at a time can add up past the limit.
 * @param published The runs of the feed's lines on that date.
 * @param losing The runs that are about to be cancelled or to lose stops or orders.
 */
export async function countLosses(
  tickets: Tickets,
  date: string,
  published: readonly RunSummary[],
  losing: readonly RunKey[],
): Promise<DayLosses> {
  const lost = new Set(losing.map(nameOf));
  await inParallel(published, READS_IN_FLIGHT, async (summary) => {
    if (summary.cancelled || (await hasLostStop(tickets, summary))) lost.add(nameOf(summary.run));
  });
  return { date, lost: lost.size, published: published.length };
}

/** The run has to be read, because `closedStops` also counts the stops at which passengers may only board or only alight. */
async function hasLostStop(
  tickets: Tickets,
  { run, planVersion, closedStops }: RunSummary,
): Promise<boolean> {
  if (planVersion === undefined || closedStops === undefined) return false;
  return !(await tickets.run(run, { read: 'linearizable' })).stops.every(isServed);
}

/** An amendment that withdraws orders counts like a cancellation, because a truncated feed drops stops as well as trains. */
export const isIrreversible = ({ amendment, effects }: RunChange): boolean =>
  amendment === undefined || effects.withdrawn.orders > 0;

/** Returns the dates on which the changes of an import exceed the limit. @param published the runs of the feed's lines, by date */
export async function exceededDays(
  tickets: Tickets,
  changes: readonly RunChange[],
  published: ReadonlyMap<string, readonly RunSummary[]>,
): Promise<DayLosses[]> {
  const losing = changes.filter(isIrreversible).map(({ run }) => run);
  const days: DayLosses[] = [];
  for (const date of new Set(losing.map((run) => run.date))) {
    const ofDate = losing.filter((run) => run.date === date);
    days.push(await countLosses(tickets, date, published.get(date) ?? [], ofDate));
  }
  return days.filter(exceedsLimit);
}
