/**
 * Finds the trains whose times have changed together with their service date, as from 23:55 to 00:05 of the next day. Matching by date
 * would pair such a train with the run that leaves a day earlier or later, or publish it beside its own run.
 */
import type { RunSummary } from '../../../client/index.js';
import { addDays, DAY_MS } from '../../../rules/dates.js';
import { trainNumbers } from '../../../rules/trains/shared-seats.js';
import { groupBy } from '../group-by.js';
import type { PlannedTrip, TimetablePlan } from '../timetable-plan.js';
import type { Candidate } from './pairs.js';
import { departureOf, MOVED_MS_MAX } from './similarity.js';

export interface MovedTrains {
  /** Each train that leaves at about the time of an unmatched run of a neighbouring date with its number. */
  readonly moved: readonly Candidate<PlannedTrip, RunSummary>[];
  /** The runs whose train seems to have moved to a date outside the plan. */
  readonly movedOutside: readonly RunSummary[];
}

/**
 * @param runs The runs on sale that have no train yet.
 * @param isPlaced Whether a train already has its run.
 */
export function movedTrains(
  plan: TimetablePlan,
  runs: readonly RunSummary[],
  isPlaced: (trip: PlannedTrip) => boolean,
): MovedTrains {
  if (runs.length === 0) return { moved: [], movedOutside: [] };
  const keysOf = (train: string, date: string): string[] =>
    trainNumbers(train).map((number) => `${date} ${number}`);
  const byNumber = groupBy(runs, ({ run }) => keysOf(run.train, run.date));
  const runsOf = (train: string, date: string): RunSummary[] =>
    keysOf(train, date).flatMap((key) => byNumber.get(key) ?? []);
  const isNear = (run: RunSummary, atMs: number): boolean => Math.abs(run.departureMs - atMs) < MOVED_MS_MAX;
  const [first, last] = [plan.dates[0]!.date, plan.dates.at(-1)!.date];
  const around = new Map(plan.dates.map(({ date }) => [date, [addDays(date, -1), addDays(date, 1)]]));
  const [explained, outside] = [new Set<RunSummary>(), new Set<RunSummary>()];
  const moved: Candidate<PlannedTrip, RunSummary>[] = [];
  for (const trip of plan.trips()) {
    if (trip.number === '' || (trip.part?.first ?? 0) > 0) continue;
    const [{ date }, atMs] = [trip.planned.run, departureOf(trip.planned)];
    const own = runsOf(trip.number, date);
    // Another portion of the train has the same number, and leaves at about the same time.
    const { stops } = trip.planned;
    const hasEnd = (run: RunSummary): boolean =>
      run.fromName === stops[0]?.name || run.toName === stops.at(-1)?.name;
    const near = own.filter((run) => isNear(run, atMs));
    for (const run of near) explained.add(run);
    for (const [side, other] of (around.get(date) ?? []).entries()) {
      const byMs = side === 0 ? -DAY_MS : DAY_MS;
      const neighbours = runsOf(trip.number, other);
      if (other < first || other > last) {
        // The feed is not read for that date, so its train of this date stands in, a day earlier or later.
        for (const run of neighbours) if (isNear(run, atMs + byMs) && hasEnd(run)) explained.add(run);
        for (const run of own) if (isNear(run, atMs + byMs)) outside.add(run);
      }
      if (near.length === 0 && !isPlaced(trip))
        for (const run of new Set(neighbours))
          if (isNear(run, atMs)) moved.push({ feed: trip, published: run });
    }
  }
  const open = moved.filter(({ published }) => !explained.has(published));
  return {
    moved: [...groupBy(open, ({ feed }) => [feed]).values()].map(([one]) => one!),
    movedOutside: [...outside].filter((run) => !explained.has(run)),
  };
}
