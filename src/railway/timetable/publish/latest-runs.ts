/**
 * Completes a feed that has no layout from the runs that are published. A published run keeps its coaches, and a new one gets the
 * coaches and the sale times of its train's latest run. A train without any run is left out, because its seats are unknown.
 */
import {
  type Coach,
  planHash,
  type RunDetail,
  type RunPlan,
  type RunSummary,
  type SaleTimes,
} from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';
import { compareText } from '../../../env/sorted.js';
import { addDays, daysBetween } from '../../../rules/dates.js';
import { dateIn, localTimeMs, timeIn } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { partsOf, recordOf } from '../comparison.js';
import { groupBy } from '../group-by.js';
import { layoutAdvice } from '../layout/layout-file.js';
import type { MatchedFeed, MatchedRun } from '../match/match-feed.js';
import { idOf } from '../match/match-runs.js';
import { COMPARED_DATES, type Published } from '../match/published.js';

const READS_IN_FLIGHT = 32;
/** Bounds the hashes that are tried for a run before it is read. */
const LAYOUTS_TRIED = 8;

/** Which sale times come from the latest run, because no option has given them. */
export interface InheritedSale {
  readonly opens: boolean;
  readonly closes: boolean;
}

const trainOf = ({ run }: Pick<RunPlan, 'run'>): string => `${run.line}\n${run.train}`;

/**
 * @returns the completed feed, and the runs that it leaves out
 * @throws UsageError if none of the feed's trains has a run
 */
export async function withLatestRuns(
  feed: MatchedFeed,
  cluster: Published,
  inherits: InheritedSale,
): Promise<{ readonly feed: MatchedFeed; readonly leftOut: readonly RunPlan['run'][] }> {
  const known = await cluster.lines();
  const listed = await cluster.runs([...feed.lineIds].filter((line) => known.has(line)));
  const runs = new LatestRuns(cluster, [...feed.around, ...listed]);
  const additions = new Map<string, Pick<RunPlan, 'coaches' | 'sale'>>();
  const leftOut: RunPlan['run'][] = [];
  await inParallel(feed.allRuns(), READS_IN_FLIGHT, async ({ plan, there }) => {
    const latest = there === undefined ? await runs.latestOf(plan) : undefined;
    const coaches = there === undefined ? latest?.coaches : await runs.coachesOf(there, plan);
    const sale = latest && saleLike(latest, plan, inherits);
    if (coaches === undefined) leftOut.push(plan.run);
    else additions.set(idOf(plan.run), { coaches, ...(sale && { sale }) });
  });
  if (additions.size === 0 && leftOut.length > 0)
    throw new UsageError(
      'the first import of a feed needs --layout, because GTFS has no seats. Nothing was published',
      layoutAdvice(),
    );
  function* completed(all: Iterable<MatchedRun>): IterableIterator<MatchedRun> {
    for (const run of all) {
      const added = additions.get(idOf(run.plan.run));
      if (added !== undefined) yield { ...run, plan: { ...run.plan, ...added } };
    }
  }
  return {
    feed: { ...feed, runs: () => completed(feed.runs()), allRuns: () => completed(feed.allRuns()) },
    leftOut: leftOut.sort((a, b) => compareText(idOf(a), idOf(b))),
  };
}

class LatestRuns {
  readonly #byTrain: ReadonlyMap<string, readonly RunSummary[]>;
  readonly #latest = new Map<string, Promise<RunDetail | undefined>>();
  /** The coaches of the runs that were read, the most recently used first. */
  #layouts: (readonly Coach[])[] = [];

  constructor(
    private readonly cluster: Published,
    runs: readonly RunSummary[],
  ) {
    const distinct = new Map(runs.map((each) => [idOf(each.run), each]));
    this.#byTrain = groupBy(
      [...distinct.values()].sort((a, b) => compareText(b.run.date, a.run.date)),
      (each) => [trainOf(each)],
    );
  }

  /** A change of the coaches by staff concerns one date, so an earlier run without such a change is preferred. */
  latestOf(plan: RunPlan): Promise<RunDetail | undefined> {
    return this.#latest.getOrInsertComputed(trainOf(plan), async (train) => {
      let latest: RunDetail | undefined;
      for (const summary of (this.#byTrain.get(train) ?? []).slice(0, COMPARED_DATES)) {
        const run = await this.#read(summary);
        if (!recordOf(run).coaches.byStaff) return run;
        latest ??= run;
      }
      return latest;
    });
  }

  /** Returns the coaches that the run's source last gave it, so that a change by staff is still known as one afterwards. */
  async coachesOf(there: RunSummary, plan: RunPlan): Promise<readonly Coach[]> {
    const hasHash = (coaches: readonly Coach[]): boolean => planHash({ ...plan, coaches }) === there.planHash;
    const same = there.planVersion === undefined ? this.#layouts.find(hasHash) : undefined;
    if (same !== undefined) return this.#use(same);
    const run = await this.#read(there);
    const { byStaff, settled } = recordOf(run).coaches;
    if (!byStaff) return this.#use(run.coaches);
    const others = [(await this.latestOf(plan))?.coaches ?? run.coaches, ...this.#layouts];
    return others.find((coaches) => partsOf({ ...run, coaches }).coaches === settled) ?? run.coaches;
  }

  #use(coaches: readonly Coach[]): readonly Coach[] {
    if (this.#layouts[0] === coaches) return coaches;
    const text = JSON.stringify(coaches);
    const same = this.#layouts.includes(coaches)
      ? coaches
      : this.#layouts.find((each) => JSON.stringify(each) === text);
    this.#layouts = [same ?? coaches, ...this.#layouts.filter((each) => each !== same)].slice(
      0,
      LAYOUTS_TRIED,
    );
    return same ?? coaches;
  }

  async #read(summary: RunSummary): Promise<RunDetail> {
    return (await this.cluster.details([summary])).get(summary)!;
  }
}

/** Moves a run's sale times to another date, at the same local times. A stop that the run lacks opens with its last one. */
function saleLike(latest: RunDetail, plan: RunPlan, inherits: InheritedSale): SaleTimes | undefined {
  const { opensMs = [], closesBeforeS = 0 } = latest.sale ?? {};
  const opens = inherits.opens ? [opensMs].flat() : [];
  const closes = inherits.closes && closesBeforeS > 0 ? { closesBeforeS } : undefined;
  if (opens.every((ms) => ms === 0)) return closes;
  const days = daysBetween(latest.run.date, plan.run.date);
  const known = new Map<string, number>();
  const times = plan.stops.map(({ station, timezone = plan.timezone }) => {
    const ms = opens[latest.stops.findIndex((stop) => stop.station === station)] ?? Math.max(...opens);
    return known.getOrInsertComputed(`${ms} ${timezone}`, () => {
      if (ms === 0) return 0;
      const [hours = 0, minutes = 0] = timeIn(timezone, ms).split(':').map(Number);
      const date = addDays(dateIn(timezone, ms), days);
      return Math.max(0, localTimeMs(date, 3_600 * hours + 60 * minutes, timezone) + (ms % 60_000));
    });
  });
  return { opensMs: times.every((ms) => ms === times[0]) ? times[0]! : times, ...closes };
}
