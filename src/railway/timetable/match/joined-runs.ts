/**
 * Finds the published runs that consist of several trains of the feed. Older versions joined a train with its return trip if each
 * direction had its own stops, because they did not know that those stops are the same stations. Such a run stays as it is.
 */
import { joinShifts, variantsOf } from '../even-times.js';
import { groupBy } from '../group-by.js';
import type { PlannedRun } from '../timetable-plan.js';
import type { FeedRun, PublishedRun } from './match-runs.js';
import { type Call, shiftOf } from './similarity.js';

/** Returns the trains of each such run, in order of travel. */
export function joinedRuns<Train extends FeedRun>(
  trains: readonly Train[],
  runs: readonly PublishedRun[],
): Map<PublishedRun, Train[]> {
  const startOf = (call: Call | undefined): string => `${call?.station} ${call?.departureS}`;
  const starting = groupBy(trains, ({ plan, parts }) => (parts.length === 0 ? [startOf(plan.stops[0])] : []));
  const taken = new Set<Train>();
  const chainOf = (calls: readonly Call[]): Train[] | undefined => {
    if (calls.length === 1) return [];
    const [train, rival] = (starting.get(startOf(calls[0])) ?? []).filter(
      (each) =>
        !taken.has(each) &&
        variantsOf(each.plan).some(({ stops }) =>
          stops.every((stop, at) => stop.station === calls[at]?.station && shiftOf(stop, calls[at]) === 0),
        ),
    );
    if (train === undefined || rival !== undefined) return undefined;
    const rest = chainOf(calls.slice(train.plan.stops.length - 1));
    return rest && [train, ...rest];
  };
  const joined = new Map<PublishedRun, Train[]>();
  for (const run of runs) {
    const turnsBack = new Set(run.calls.map(({ station }) => station)).size < run.calls.length;
    const chain = run.isOwn && turnsBack ? (chainOf(run.calls) ?? []) : [];
    if (chain.length < 2) continue;
    joined.set(run, chain);
    for (const train of chain) taken.add(train);
  }
  return joined;
}

/** Appends a run that starts where the other one ends. */
export function appendRun(run: PlannedRun, next: PlannedRun): PlannedRun {
  const { arrivalS, alighting } = run.stops.at(-1)!;
  const { alighting: _, ...departure } = next.stops[0]!;
  const junction = { ...departure, arrivalS, ...(alighting && { alighting }) };
  const stops = [...run.stops.slice(0, -1), junction, ...next.stops.slice(1)];
  return { ...run, stops, ...joinShifts(run, next, run.stops.length - 1) };
}
