/**
 * Reconciles the published runs with their timetable. It reports each difference to the cluster, which takes the run off sale until
 * the difference is applied or decided. That stop is reversible, so it needs neither consent nor a waiting time.
 */
import {
  type RailkvClient,
  RailkvError,
  type RunDetail,
  type RunPlan,
  type RunSummary,
} from '../../../client/index.js';
import { labelsHashOf } from '../../../rules/trains/plan-hash.js';
import { PARTS, pendingChangeOf } from '../../../rules/trains/source-record.js';
import { partsOf, recordAfterImport, recordOf } from '../comparison.js';
import type { MatchedFeed } from '../match/match-feed.js';
import type { Retry } from '../match/published.js';
import { describeRunKey } from './published-runs.js';
import type { Tally } from './tally.js';

export interface ReconcileOptions {
  /** The name of the feed's source. */
  readonly source: string;
  /** True if the user confirmed that the runs without a recorded source came from this feed (--adopt). */
  readonly adopts?: boolean | undefined;
  /** Compares only. The runs that would be published are counted as published. */
  readonly isDryRun?: boolean | undefined;
  readonly nowMs: () => number;
}

export const lacksMost = (missing: readonly RunSummary[], published: readonly RunSummary[]): boolean => {
  const count = (runs: readonly RunSummary[]): number => runs.filter(({ cancelled }) => !cancelled).length;
  return 2 * count(missing) > count(published);
};

export class Reconciliation {
  /** Whether the feed is evidence of what runs on a date. */
  readonly #covers: (date: string) => boolean;
  /** False once the cluster has answered that its level is too low to take runs off sale. */
  #canReport = true;

  constructor(
    private readonly tickets: RailkvClient['tickets'],
    private readonly retry: Retry,
    private readonly tally: Tally,
    private readonly options: ReconcileOptions,
    { timetable, missing, published }: MatchedFeed,
  ) {
    // A feed without trains on the first or last dates is empty or stale, and one that lacks most trains may be cut off.
    const served = timetable.dates.filter(({ runs }) => runs > 0).map(({ date }) => date);
    const isServed = (date: string): boolean =>
      served.length > 0 && date >= served[0]! && date <= served.at(-1)!;
    const own = (runs: readonly RunSummary[]): RunSummary[] =>
      runs.filter((each) => isServed(each.run.date) && this.#owns(each));
    const isCutOff = lacksMost(own(missing), own(published));
    this.#covers = (date) => !isCutOff && isServed(date);
  }

  /** Reconciles a run that the timetable has. @param isBlocked See `MatchedRun`. */
  async compare(there: RunSummary, plan: RunPlan, isBlocked = false): Promise<void> {
    const { tally } = this;
    const name = describeRunKey(there.run);
    const run = await this.#read(there);
    if (run.cancelled) return void tally.overridden.push(name);
    if (await this.#report(there, run, plan)) {
      if (isBlocked) return;
      tally.otherPlan.push(name);
      tally.differing.push({ run: there.run, plan, isOfOtherSource: this.#isOfOtherSource(there) });
      return;
    }
    const [present, wanted] = [partsOf(run), partsOf(plan)];
    if (PARTS.every((part) => present[part] === wanted[part])) tally.alreadyThere += 1;
    else tally.overridden.push(name);
  }

  /** Reconciles a run that the timetable does not have. A closed run is reported too, because staff may open it again. */
  async compareMissing(there: RunSummary): Promise<void> {
    if (there.cancelled || there.arrivalMs <= this.options.nowMs()) return;
    const run = await this.#read(there);
    if (run.cancelled) return;
    const { tally } = this;
    if (!(await this.#report(there, run, undefined)))
      return void tally.overridden.push(describeRunKey(there.run));
    const hasTickets = run.inventory.some(({ held, sold }) => [...held, ...sold].some((seats) => seats > 0));
    // Where the import cannot take a run off sale, closing its sale is enough.
    if (run.open || hasTickets || this.#stops(there)) tally.cancelled.push(there.run);
  }

  #read({ run }: RunSummary): Promise<RunDetail> {
    return this.retry(() => this.tickets.run(run, { read: 'linearizable' }));
  }

  #isOfOtherSource({ source }: RunSummary): boolean {
    return source !== undefined && source !== this.options.source;
  }

  #owns({ source }: RunSummary): boolean {
    return source === undefined ? this.options.adopts === true : source === this.options.source;
  }

  /** Whether a change of the timetable takes the run off sale. */
  #stops(there: RunSummary): boolean {
    return this.#owns(there) && this.#covers(there.run.date) && this.#canReport;
  }

  /** @returns whether the timetable has a change that is not applied */
  async #report(there: RunSummary, run: RunDetail, plan: RunPlan | undefined): Promise<boolean> {
    const { tally, options } = this;
    const [before, after] = [recordOf(run), recordAfterImport(run, plan)];
    const change = pendingChangeOf(after);
    const owns = this.#owns(there);
    if (change === 'conflict' && (owns || plan !== undefined)) tally.conflicts.push(there.run);
    if (this.#isOfOtherSource(there) || there.arrivalMs <= options.nowMs()) return change !== undefined;
    const isCovered = this.#covers(there.run.date);
    const isRestated =
      plan !== undefined &&
      (labelsHashOf(plan.stops) !== before.labelsHash ||
        (plan.timezone === run.timezone && plan.dayStartMs !== run.dayStartMs));
    const isNews = isRestated || (owns && (after !== before || there.isAgreed === undefined));
    if (isCovered && isNews) await this.#send(there, plan);
    if (change === undefined) return false;
    if (this.#stops(there)) tally.offSale.push(there.run);
    else if (owns && !isCovered) tally.doubted.push(there.run);
    return true;
  }

  async #send({ run }: RunSummary, plan: RunPlan | undefined): Promise<void> {
    const { source, adopts = false, isDryRun } = this.options;
    if (isDryRun === true || !this.#canReport) return;
    try {
      await this.retry(() => this.tickets.reportSource({ run, source, plan, adopt: adopts }));
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      if (error.reason === 'VERSION_TOO_OLD') this.#canReport = false;
      else if (error.reason !== 'RUN_CANCELLED') throw error;
    }
  }
}
