/**
 * Finds the cancelled trains between two stations. A search does not return them, because they serve no stop, but a passenger who
 * looks for such a train should learn that it was cancelled and why.
 */

import { type RailkvClient, RailkvError, type RunDetail, type RunKey } from '../../../client/index.js';
import { closestMatches, type KnownStation, matchStations } from '../../../client/tickets/search.js';
import { inParallel } from '../../../env/in-parallel.js';
import { compareText } from '../../../env/sorted.js';
import { DAY_MS } from '../../../rules/dates.js';
import { isCalled } from '../../../rules/trains/train-names.js';
import { dateIn } from '../../../text/time-zones.js';
import { stopPairs } from './ride-stops.js';

export interface CancelledTrain {
  readonly run: RunKey;
  readonly trainName?: string;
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
    const origins = matchStations(stations, from).known;
    const destinations = matchStations(stations, to).known;
    const lines = [...new Set(origins.flatMap((each) => each.lines))].filter(
      (name) => name === (line ?? name) && destinations.some((each) => each.lines.includes(name)),
    );
    // The local date lies within these times in every time zone.
    const [earliestMs, latestMs] = [Date.parse(date) - DAY_MS, Date.parse(date) + 2 * DAY_MS];
    await inParallel(lines, CONCURRENCY, async (name) => {
      for await (const summary of tickets.runs(name, {
        ...options,
        cancelled: true,
      })) {
        const { run, departureMs, arrivalMs } = summary;
        if (arrivalMs < earliestMs || departureMs > latestMs) continue;
        if (train !== undefined && !isCalled(summary, train)) continue;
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

interface CancelledRun extends Pick<RunDetail, 'run' | 'stops' | 'dayStartMs' | 'timezone'> {
  readonly closedBefore?: RunDetail['closedBefore'];
  readonly reason: string;
}

/** Returns the departures with which a search for a local date would have offered a cancelled run. */
export function cancelledTrip(
  { run, stops, dayStartMs, timezone, closedBefore, reason }: CancelledRun,
  origins: readonly KnownStation[],
  destinations: readonly KnownStation[],
  date: string,
): CancelledTrain[] {
  const use = (kind: 'boarding' | 'alighting', at: number): 'none' | undefined =>
    closedBefore?.[kind].includes(at) ? 'none' : undefined;
  const calls = stops.map(({ station }, at) => ({
    station,
    boarding: use('boarding', at),
    alighting: use('alighting', at),
  }));
  const departureAt = (at: number): CancelledTrain => {
    const stop = stops[at]!;
    return {
      run,
      ...(stop.trainName && { trainName: stop.trainName }),
      from: stop.name,
      departureMs: dayStartMs + 1_000 * stop.departureS,
      timezone: stop.timezone ?? timezone,
      reason,
    };
  };
  const end = (stop: number) => ({ stop, station: stops[stop]!.station });
  const rides = origins
    .flatMap((from) => destinations.flatMap((to) => stopPairs(calls, from.station.code, to.station.code)))
    .map(([from, to]) => ({ run, from: end(from), to: end(to), train: departureAt(from) }))
    .filter(({ train }) => dateIn(train.timezone, train.departureMs) === date);
  return [
    ...new Map(
      closestMatches(rides, origins, destinations).map(({ from, train }) => [from.stop, train]),
    ).values(),
  ];
}
