/**
 * Finds the cancelled trains between two stations. A search does not return them, because they serve no stop, but a passenger who
 * looks for such a train should learn that it was cancelled and why.
 */

import {
  type RailkvClient,
  RailkvError,
  type RunDetail,
  type RunKey,
  type StationLines,
} from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';
import { compareText } from '../../../env/sorted.js';
import { addDays } from '../../../proto/dates.js';
import { matchesTrainLoosely } from '../../../proto/train-names.js';
import { dateIn } from '../../../text/time-zones.js';

export interface CancelledTrain {
  readonly run: RunKey;
  /** The name of the boarding station. */
  readonly from: string;
  /** When the train would have left that station, and the station's time zone. */
  readonly departureMs: number;
  readonly timezone: string;
  readonly reason: string;
}

interface Journey {
  readonly from: string;
  readonly to: string;
  /** The local date of departure from `from`. */
  readonly date: string;
  readonly train?: string | undefined;
  readonly line?: string | undefined;
  /** Also matches the stations whose names begin with `from` or `to`, as a `wider` search does. */
  readonly wider?: boolean;
}

const CONCURRENCY = 16;
/**
 * The start dates of the trains to check, as day offsets from the passenger's travel date. A night train starts on the day
 * before.
 */
export const ORIGIN_DAYS = [-1, 0];

/**
 * @returns The trains in order of departure. If the cluster does not respond, the result is an empty list and not an error,
 *   because the list only supplements a search result.
 */
export async function cancelledTrains(
  { tickets }: RailkvClient,
  { from, to, date, train, line, wider = false }: Journey,
  call: { readonly timeoutMs?: number },
): Promise<readonly CancelledTrain[]> {
  const options = { ...call, read: 'stale' } as const;
  const found: CancelledTrain[] = [];
  try {
    const stations = await tickets.stations([from, to], { ...options, wider });
    const origins = stations.filter(({ asked }) => asked === from);
    const destinations = stations.filter(({ asked }) => asked === to);
    const lines = [...new Set(origins.flatMap((each) => each.lines))].filter(
      (name) => name === (line ?? name) && destinations.some((each) => each.lines.includes(name)),
    );
    await inParallel(lines, CONCURRENCY, async (name) => {
      for (const days of ORIGIN_DAYS)
        for await (const { run, cancelled } of tickets.runs(name, {
          ...options,
          date: addDays(date, days),
        })) {
          if (!cancelled || (train !== undefined && !matchesTrainLoosely(run.train, train))) continue;
          const detail = await tickets.run(run, options);
          const reason = detail.amendments?.at(-1)?.reason ?? '';
          found.push(...cancelledTrip({ ...detail, reason }, origins, destinations, date));
        }
    });
  } catch (error) {
    if (error instanceof RailkvError) return [];
    throw error;
  }
  return found.sort(byCancelledDeparture);
}

/** The order does not depend on which line responded first. */
export const byCancelledDeparture = (a: CancelledTrain, b: CancelledTrain): number =>
  a.departureMs - b.departureMs ||
  compareText(a.run.train, b.run.train) ||
  compareText(a.run.line, b.run.line);

/** Returns the journey that a cancelled run would have served on a local date, if there is one. */
export function cancelledTrip(
  {
    run,
    stops,
    dayStartMs,
    timezone,
    reason,
  }: Pick<RunDetail, 'run' | 'stops' | 'dayStartMs' | 'timezone'> & { readonly reason: string },
  origins: readonly StationLines[],
  destinations: readonly StationLines[],
  date: string,
): CancelledTrain[] {
  const among = (named: readonly StationLines[]) => (stop: { readonly station: string }) =>
    named.some(({ station }) => station?.code === stop.station);
  const at = stops.findIndex(among(origins));
  const origin = stops[at];
  if (origin === undefined || stops.findLastIndex(among(destinations)) <= at) return [];
  const trip = {
    run,
    from: origin.name,
    departureMs: dayStartMs + 1_000 * origin.departureS,
    timezone: origin.timezone ?? timezone,
    reason,
  };
  return dateIn(trip.timezone, trip.departureMs) === date ? [trip] : [];
}
