/**
 * Rewrites a feed's transfers into published stations, lines and trains, and merges them with the catalogue's. A transfer between
 * particular trains is stored with its dates, because a trip can have another published name on each date.
 */
import type { RunKey } from '../../../client/types/ticket-types.js';
import {
  dayNumber,
  type StationTransfer,
  TRANSFER_BYTES_MAX,
  type TransferTrains,
  transferBytes,
} from '../../../proto/station-transfers.js';
import { groupBy } from '../group-by.js';
import type { PlannedTrip, TimetablePlan } from '../timetable-plan.js';
import type { FeedTransfer, TransferEnd } from '../transfers.js';

/** A row applies to the trains that depart up to this long after the arrival. */
const WAIT_MS_MAX = 12 * 3_600_000;

/** An arrival or a departure. */
interface Call extends TransferEnd {
  readonly run: RunKey;
  readonly timeMs: number;
}

/**
 * @param runOf Returns the published key of a trip, if it has one.
 * @param codesOf Returns the published codes of a station of the feed.
 * @returns the transfers by the published code of the arrival station
 */
export function publishedTransfers(
  plan: TimetablePlan,
  runOf: (trip: PlannedTrip) => RunKey | undefined,
  codesOf: (station: string) => readonly string[],
): ReadonlyMap<string, readonly StationTransfer[]> {
  const calls = new Calls(plan, runOf);
  const rewrite = (row: FeedTransfer): StationTransfer[] =>
    calls.trainsOf(row).flatMap((trains) =>
      codesOf(row.to.station).map((to) => ({
        to,
        ...(row.neededS !== undefined && { neededS: row.neededS }),
        ...trains,
        rank: rankOf(row),
      })),
    );
  const byStation = groupBy(plan.transfers ?? [], ({ from }) => codesOf(from.station));
  return new Map([...byStation].map(([code, rows]) => [code, rows.flatMap(rewrite)]));
}

/** One trip outweighs two routes (GTFS reference, transfers.txt), and one route outweighs two platforms. */
const weightOf = ({ trip, route, stopId }: TransferEnd): number =>
  (trip ? 9 : 0) + (route ? 3 : 0) + (stopId ? 1 : 0);
const rankOf = ({ from, to }: FeedTransfer): number => weightOf(from) + weightOf(to);

const fits = ({ route, stopId }: TransferEnd, call: Call): boolean =>
  (route === '' || route === call.route) && (stopId === '' || stopId === call.stopId);

const keyOf = ({ station, trip }: TransferEnd): string => `${station}\n${trip}`;

/** The calls at the stations whose transfers depend on the trains. */
class Calls {
  readonly #arrivals: ReadonlyMap<string, readonly Call[]>;
  readonly #departures: ReadonlyMap<string, readonly Call[]>;

  constructor(plan: TimetablePlan, runOf: (trip: PlannedTrip) => RunKey | undefined) {
    const stations = new Set(
      plan.transfers?.filter(rankOf).flatMap(({ from, to }) => [from.station, to.station]),
    );
    const [arrivals, departures]: [Call[], Call[]] = [[], []];
    for (const trip of stations.size === 0 ? [] : plan.trips()) {
      const run = runOf(trip);
      const { stops, dayStartMs } = trip.part?.alone ?? trip.planned;
      for (const [at, { station, arrivalS, departureS }] of stops.entries()) {
        if (run === undefined || !stations.has(station)) continue;
        const call = { run, station, trip: trip.id, route: trip.route, stopId: trip.stopIds[at] ?? '' };
        if (at > 0) arrivals.push({ ...call, timeMs: dayStartMs + 1_000 * arrivalS });
        if (at < stops.length - 1) departures.push({ ...call, timeMs: dayStartMs + 1_000 * departureS });
      }
    }
    const keysOf = (call: Call): string[] => [keyOf(call), keyOf({ ...call, trip: '' })];
    this.#arrivals = groupBy(arrivals, keysOf);
    this.#departures = groupBy(departures, keysOf);
  }

  /** Returns the trains of a row for each date on which they run. */
  trainsOf(row: FeedTransfer): Pick<StationTransfer, 'arriving' | 'departing' | 'days'>[] {
    if (rankOf(row) === 0) return [{ arriving: [], departing: [], days: [] }];
    const { from, to } = row;
    return [...groupBy(this.#arrivals.get(keyOf(from)) ?? [], ({ run }) => [run.date])].flatMap(
      ([date, arrivals]) => {
        const times = arrivals.map(({ timeMs }) => timeMs);
        const [firstMs, lastMs] = [Math.min(...times), Math.max(...times) + WAIT_MS_MAX];
        const departures = (this.#departures.get(keyOf(to)) ?? []).filter(
          ({ timeMs }) => firstMs <= timeMs && timeMs <= lastMs,
        );
        const [arriving, departing] = [selected(from, arrivals), selected(to, departures)];
        return arriving && departing ? [{ arriving, departing, days: [dayNumber(date)] }] : [];
      },
    );
  }
}

/** Names the trains that fit, by their line if all of its calls fit. @returns undefined if no train fits */
function selected(end: TransferEnd, calls: readonly Call[]): TransferTrains[] | undefined {
  if (weightOf(end) === 0) return [];
  const trains = [...groupBy(calls, ({ run }) => [run.line])].flatMap(([line, all]) => {
    const names = all.filter((call) => fits(end, call)).map(({ run }) => run.train);
    const isWhole = end.trip === '' && names.length === all.length;
    return (isWhole ? [''] : [...new Set(names)].sort()).map((train) => ({ line, train }));
  });
  return trains.length > 0 ? trains : undefined;
}

/** The part of the catalogue's transfers that an import replaces. */
export interface Replaced {
  readonly hasDay: (day: number) => boolean;
  readonly hasStation: (code: string) => boolean;
}

/** Returns a station's list: the most specific transfer first, and among equals the strictest. */
export function mergeTransfers(
  stored: readonly StationTransfer[],
  imported: readonly StationTransfer[],
  replaced: Replaced,
): StationTransfer[] {
  const kept = stored.flatMap((each) => {
    if (each.days.length === 0) return replaced.hasStation(each.to) ? [] : [each];
    const days = each.days.filter((day) => !replaced.hasDay(day));
    return days.length === 0 ? [] : [{ ...each, days }];
  });
  const alike = groupBy([...kept, ...imported], ({ to, neededS, arriving, departing, rank }) => [
    JSON.stringify([to, neededS, arriving, departing, rank]),
  ]);
  return [...alike.keys()]
    .sort()
    .map((key) => alike.get(key)!)
    .map((same) => ({
      ...same[0]!,
      days: [...new Set(same.flatMap(({ days }) => days))].sort((a, b) => a - b),
    }))
    .sort((a, b) => b.rank - a.rank || strictness(b) - strictness(a));
}

const strictness = ({ neededS = Number.MAX_SAFE_INTEGER }: StationTransfer): number => neededS;

/** Cuts a list to the catalogue's limit. The shortest times go first, because losing one only hides a tight connection. */
export function withinLimit(transfers: readonly StationTransfer[]): StationTransfer[] {
  const kept = new Set<StationTransfer>();
  let bytes = 0;
  for (const each of transfers.toSorted(
    (a, b) => strictness(b) - strictness(a) || (a.days[0] ?? 0) - (b.days[0] ?? 0),
  )) {
    bytes += transferBytes([each]);
    if (bytes <= TRANSFER_BYTES_MAX) kept.add(each);
  }
  return transfers.filter((each) => kept.has(each));
}
