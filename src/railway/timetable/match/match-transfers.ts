/**
 * Rewrites a feed's transfers into published stations, lines and trains, and merges them with the catalogue's. A transfer between
 * particular trains is stored with its dates, because a trip can have another published name on each date.
 */
import type { RunKey, RunSummary } from '../../../client/index.js';
import { addDays } from '../../../rules/dates.js';
import {
  dayNumber,
  type StationTransfer,
  TRANSFER_BYTES_MAX,
  type TransferTrains,
  transferBytes,
} from '../../../rules/stations/station-transfers.js';
import { plural } from '../../../text/format.js';
import { groupBy } from '../group-by.js';
import type { PlannedTrip, TimetablePlan } from '../timetable-plan.js';
import { type FeedTransfer, rankOf, type TransferEnd, WAIT_MS_MAX, weightOf } from '../transfers.js';

/** A trip with its published key. */
export interface PlacedTrip {
  readonly trip: PlannedTrip;
  readonly run: RunKey;
  /** False for a trip of a neighbouring date, whose arrivals are left to the import of that date. */
  readonly isImported: boolean;
}

/** An arrival or a departure. */
interface Call extends TransferEnd {
  readonly run: RunKey;
  readonly timeMs: number;
}

/**
 * @param trips The trips of the plan's dates and of the neighbouring ones.
 * @param codesOf Returns the published codes of a station of the feed.
 * @returns the transfers by the published code of the arrival station
 */
export function publishedTransfers(
  plan: TimetablePlan,
  trips: Iterable<PlacedTrip>,
  codesOf: (station: string) => readonly string[],
): ReadonlyMap<string, readonly StationTransfer[]> {
  const calls = new Calls(plan, trips);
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

const fits = ({ route, stopId }: TransferEnd, call: Call): boolean =>
  (route === '' || route === call.route) && (stopId === '' || stopId === call.stopId);

const keyOf = ({ station, trip }: TransferEnd): string => `${station}\n${trip}`;

/** The calls at the stations whose transfers depend on the trains. */
class Calls {
  readonly #arrivals: ReadonlyMap<string, readonly Call[]>;
  readonly #departures: ReadonlyMap<string, readonly Call[]>;

  constructor(plan: TimetablePlan, trips: Iterable<PlacedTrip>) {
    const stations = new Set(
      plan.transfers?.filter(rankOf).flatMap(({ from, to }) => [from.station, to.station]),
    );
    const [arrivals, departures]: [Call[], Call[]] = [[], []];
    for (const { trip, run, isImported } of stations.size === 0 ? [] : trips) {
      const { stops, dayStartMs } = trip.part?.alone ?? trip.planned;
      for (const [at, { station, arrivalS, departureS }] of stops.entries()) {
        if (!stations.has(station)) continue;
        const call = { run, station, trip: trip.id, route: trip.route, stopId: trip.stopIds[at] ?? '' };
        if (at > 0 && isImported) arrivals.push({ ...call, timeMs: dayStartMs + 1_000 * arrivalS });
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

/**
 * Returns a test of whether a stored transfer names a run that is on sale, but that no train of the feed has matched. The feed cannot
 * judge such a transfer, as when it ends before the date of the departing train.
 */
export function namesUnmatched(
  runs: readonly RunSummary[],
  unmatched: readonly RunSummary[],
): Replaced['hasDay'] {
  const trainKey = ({ line, train }: TransferTrains): string => `${line}\n${train}`;
  const byName = groupBy(unmatched, ({ run }) => [trainKey(run)]);
  const byDay = groupBy(runs, ({ run }) => [dayNumber(run.date)]);
  const named = (trains: readonly TransferTrains[]): RunSummary[] =>
    trains.flatMap((each) => byName.get(trainKey(each)) ?? []);
  return (day, { arriving, departing }) => {
    const arrives = ({ run }: RunSummary): boolean =>
      arriving.length === 0 ||
      arriving.some(({ line, train }) => line === run.line && (train === '' || train === run.train));
    const isReached = (next: RunSummary): boolean =>
      (byDay.get(day) ?? []).some(
        (first) =>
          arrives(first) &&
          first.departureMs <= next.arrivalMs &&
          next.departureMs <= first.arrivalMs + WAIT_MS_MAX,
      );
    return named(arriving).some(({ run }) => dayNumber(run.date) === day) || named(departing).some(isReached);
  };
}

/** The part of the catalogue's transfers that an import replaces. */
export interface Replaced {
  readonly hasDay: (day: number, transfer: StationTransfer) => boolean;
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
    const days = each.days.filter((day) => !replaced.hasDay(day, each));
    return days.length === 0 ? [] : [{ ...each, days }];
  });
  const alike = groupBy([...kept, ...imported], (each) => [contentOf(each)]);
  return [...alike.keys()]
    .sort()
    .map((key) => alike.get(key)!)
    .map((same) => ({
      ...same[0]!,
      days: [...new Set(same.flatMap(({ days }) => days))].sort((a, b) => a - b),
    }))
    .sort((a, b) => b.rank - a.rank || strictness(b) - strictness(a));
}

const contentOf = ({ to, neededS, arriving, departing, rank }: StationTransfer): string =>
  JSON.stringify([to, neededS, arriving, departing, rank]);

/** Describes the stored transfers of a station that its new list lacks. Dates before `firstDay` have expired, and do not count. */
export function removedTransfers(
  from: string,
  stored: readonly StationTransfer[],
  list: readonly StationTransfer[],
  firstDay: number,
): string[] {
  const daysOf = new Map(list.map((each) => [contentOf(each), each.days]));
  const place = (code: string, trains: readonly TransferTrains[]): string =>
    trains.length === 0
      ? code
      : `${code} (${trains.map(({ line, train }) => `${line} ${train}`.trim()).join(', ')})`;
  return stored.flatMap((each) => {
    const kept = daysOf.get(contentOf(each));
    const lost = each.days.filter((day) => day >= firstDay && !kept?.includes(day));
    if (each.days.length === 0 ? kept !== undefined : lost.length === 0) return [];
    const kind = each.neededS === undefined ? 'forbidden transfer' : `transfer of ${each.neededS} s`;
    const dates =
      lost.length === 0 ? '' : ` on ${plural(lost.length, 'date')} from ${addDays('1970-01-01', lost[0]!)}`;
    return `${kind} from ${place(from, each.arriving)} to ${place(each.to, each.departing)}${dates}`;
  });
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
