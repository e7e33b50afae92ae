/**
 * Matches the runs of a timetable with those that are already published, because publishing a train twice would sell each seat
 * twice.
 *
 * Two runs can match even if their line or train name differs. A train may be published under another name, if the feed was
 * imported with other options or has new trip ids. It may be on another line, if the lines were renumbered. It may have other
 * times, if the timetable changed.
 */
import type { RunKey, RunPlan, RunSummary } from '../../client/index.js';
import { isAlike } from '../../proto/station-names.js';
import { numbersOf } from '../../proto/train-names.js';
import type { PlannedRun } from '../timetable-plan.js';

export class PublishedRuns {
  readonly #byName = new Map<string, RunSummary>();
  /** The published runs by date and train number. A train with several numbers is listed under each. */
  readonly #byNumber = new Map<string, Set<RunSummary>>();
  /** Published runs that match no run of the timetable. It is empty until `compare` is called. */
  readonly #left = new Set<RunSummary>();
  /** For each line in the cluster that the timetable has renumbered, its new line ids. */
  readonly #renumbered = new Map<string, ReadonlySet<string>>();

  get isEmpty(): boolean {
    return this.#byName.size === 0;
  }

  add(summary: RunSummary): void {
    const { train, date } = summary.run;
    this.#byName.set(nameOf(summary.run), summary);
    // Older versions published 12.0, as spreadsheets write it, for the train number 12.
    for (const number of numbersOf(train))
      addTo(this.#byNumber, `${date} ${number.replace(/^(\d+)\.0$/, '$1')}`, summary);
  }

  /**
   * Matches the whole timetable against the published runs. Only after this can `find` distinguish a changed train from a new
   * one.
   * @param plans All runs of the timetable.
   */
  compare(plans: Iterable<PlannedRun>): void {
    const taken = new Set<RunSummary>();
    const changed = new Set<RunSummary>();
    const dates = new Set<string>();
    const moved = new Map<string, Set<string>>();
    for (const plan of plans) {
      const { line, date } = plan.run;
      dates.add(date);
      const own = this.#exactMatch(plan);
      if (own === undefined) {
        for (const other of this.#withSameNumber(plan)) if (hasSameTermini(other, plan)) changed.add(other);
        continue;
      }
      taken.add(own);
      if (own.run.line !== line) addTo(moved, own.run.line, line);
    }
    // One shared train does not show that a published line has a new id, because two railways may both list a through train. A
    // line therefore counts as renumbered only if the timetable has most of its trains.
    const majority = new Map<string, number>();
    for (const each of this.#byName.values()) {
      const { line, date } = each.run;
      const isKnown = taken.has(each) || changed.has(each);
      if (dates.has(date)) majority.set(line, (majority.get(line) ?? 0) + (isKnown ? 1 : -1));
      if (!taken.has(each)) this.#left.add(each);
    }
    for (const [line, now] of moved) if ((majority.get(line) ?? 0) > 0) this.#renumbered.set(line, now);
  }

  /**
   * Returns the published run for a plan. If none matches exactly, it claims the unmatched run with the same number and the
   * closest departure, which is taken to be the same train before a timetable change.
   */
  find(plan: PlannedRun): RunSummary | undefined {
    const own = this.#exactMatch(plan);
    if (own !== undefined) return own;
    const [changed] = this.#withSameNumber(plan)
      .filter((other) => this.#left.has(other) && this.linesOf(other).includes(plan.run.line))
      .sort((a, b) => minutesApart(a, plan) - minutesApart(b, plan));
    if (changed !== undefined) this.#left.delete(changed);
    return changed;
  }

  /** Returns the published runs on these lines, including their former ids, that match no run of the timetable. */
  rest(lines: readonly string[]): readonly RunSummary[] {
    return this.#filter(this.#left, lines);
  }

  /** Returns all published runs on these lines, including their former ids. */
  on(lines: readonly string[]): readonly RunSummary[] {
    return this.#filter(this.#byName.values(), lines);
  }

  #filter(runs: Iterable<RunSummary>, lines: readonly string[]): readonly RunSummary[] {
    const meant = new Set(lines);
    return [...runs].filter((each) => this.linesOf(each).some((line) => meant.has(line)));
  }

  /** Returns the run's line id in the cluster, followed by any new ids that the timetable gives that line. */
  linesOf({ run: { line } }: RunSummary): readonly string[] {
    return [line, ...(this.#renumbered.get(line) ?? [])];
  }

  /**
   * Finds the published run with the same line, train name and date. If there is none, finds a run with the same train number and
   * times, preferably on the same line.
   */
  #exactMatch(plan: PlannedRun): RunSummary | undefined {
    const there = this.#byName.get(nameOf(plan.run));
    if (there !== undefined) return there;
    const same = this.#withSameNumber(plan).filter((other) => hasSameSchedule(other, plan));
    const onLine = same.filter(({ run }) => run.line === plan.run.line);
    const isBetween = (other: RunSummary): boolean => hasSameTermini(other, plan);
    // Compare the termini too, because two trains with one number may run in opposite directions at the same times.
    return onLine.find(isBetween) ?? onLine[0] ?? same.find(isBetween);
  }

  #withSameNumber({ run: { train, date }, alsoCalled = [] }: PlannedRun): readonly RunSummary[] {
    return [...numbersOf(train), ...alsoCalled].flatMap((number) => [
      ...(this.#byNumber.get(`${date} ${number}`) ?? []),
    ]);
  }
}

function addTo<T>(sets: Map<string, Set<T>>, key: string, value: T): void {
  const set = sets.get(key);
  if (set === undefined) sets.set(key, new Set([value]));
  else set.add(value);
}

/** True if the run starts and ends at the plan's stations. Across lines, the same number and times alone do not prove a match. */
function hasSameTermini({ fromName, toName }: RunSummary, { stops }: RunPlan): boolean {
  return isAlike(fromName, stops[0]?.name ?? '') && isAlike(toName, stops.at(-1)?.name ?? '');
}

const minutesApart = (there: RunSummary, { dayStartMs, stops: [first] }: RunPlan): number =>
  Math.abs(there.departureMs - dayStartMs - 1_000 * (first?.departureS ?? 0)) / 60_000;

/** True if a published run has the plan's departure, arrival and number of stops. */
export function hasSameSchedule(there: RunSummary, plan: RunPlan): boolean {
  const first = plan.stops[0];
  const last = plan.stops.at(-1);
  return (
    there.stops === plan.stops.length &&
    there.departureMs === plan.dayStartMs + 1_000 * (first?.departureS ?? 0) &&
    there.arrivalMs === plan.dayStartMs + 1_000 * (last?.arrivalS ?? 0)
  );
}

export function nameOf({ line, train, date }: RunKey): string {
  return `${line} ${train} ${date}`;
}
