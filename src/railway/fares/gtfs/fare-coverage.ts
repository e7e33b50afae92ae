/** Checks how many journeys of an import the feed's own fares price, so that the import can say what is left out. */
import type { RunPlan } from '../../../client/index.js';
import { TimetableError } from '../../timetable/finding.js';
import type { TimetablePlan } from '../../timetable/timetable-plan.js';
import type { SoldFares } from './fare-rules.js';
import { type FeedFares, readFeedFares } from './feed-fares.js';

const EXAMPLES_MAX = 3;

export type FareCoverage =
  | { readonly kind: 'none' }
  | { readonly kind: 'unusable'; readonly why: string }
  | ({ readonly kind: 'usable'; readonly fares: FeedFares } & JourneyCounts);

interface JourneyCounts {
  /** A journey is a pair of stops of one train. It is priced on the first date of the train. */
  readonly journeys: number;
  readonly priced: number;
  /** A few journeys without a fare, each with a different cause. */
  readonly examples: readonly string[];
}

/** A fault in the fare files is a result and not an error, because the timetable can be sold with other fares. */
export async function checkFeedFares(
  path: string,
  plan: TimetablePlan,
  sold: SoldFares = {},
): Promise<FareCoverage> {
  try {
    const fares = await readFeedFares(path, sold);
    return fares === undefined ? { kind: 'none' } : { kind: 'usable', fares, ...countJourneys(fares, plan) };
  } catch (error) {
    if (!(error instanceof TimetableError)) throw error;
    return { kind: 'unusable', why: error.message };
  }
}

/** Adds the instants of the arrival and the departure to a run's stops. */
export const timedStops = (stops: RunPlan['stops'], dayStartMs: number) =>
  stops.map((stop) => ({
    ...stop,
    arrivalMs: dayStartMs + 1_000 * stop.arrivalS,
    departureMs: dayStartMs + 1_000 * stop.departureS,
  }));

/** Yields the journeys that passengers may make on a run. The first is the longest. */
export function* journeysOf({ run: { line, train }, stops: planned, dayStartMs }: RunPlan) {
  const stops = timedStops(planned, dayStartMs);
  for (const [at, from] of stops.entries())
    for (const to of stops.slice(at + 1).reverse())
      if (from.boarding !== 'none' && to.alighting !== 'none' && from.station !== to.station)
        yield { line, train, from, to };
}

function countJourneys(fares: FeedFares, plan: TimetablePlan): JourneyCounts {
  const seen = new Set<string>();
  const examples = new Map<string, string>();
  let [journeys, priced] = [0, 0];
  for (const run of plan.runs()) {
    const key = [run.run.line, run.run.train, ...run.stops.map(({ station }) => station)].join('\n');
    if (seen.has(key)) continue;
    seen.add(key);
    for (const journey of journeysOf(run)) {
      journeys += 1;
      const { train, from, to } = journey;
      const fare = fares.of(journey) ?? UNKNOWN_TRAIN;
      if ('amount' in fare) priced += 1;
      else if (examples.size < EXAMPLES_MAX && !examples.has(fare.why))
        examples.set(fare.why, `${train} from ${from.name} to ${to.name}: ${fare.why}`);
    }
  }
  return { journeys, priced, examples: [...examples.values()] };
}

const UNKNOWN_TRAIN = {
  why: 'the feed has no trip with its times, its number or its route',
};
