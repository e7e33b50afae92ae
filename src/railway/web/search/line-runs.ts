/** The followed runs of one line in one group, indexed by station. Each schedule is stored once for all its dates. */
import type { OfferStop, RunAvailability, StopTime, StopUse, TrainSchedule } from '../../../client/index.js';
import { addDays, daysAround } from '../../../proto/dates.js';
import { pairAt, TABLE_STOPS_MAX } from '../../../proto/stop-pairs.js';
import { dateIn } from '../../../text/time-zones.js';
import type { PricedRun } from './fare-tables.js';

export interface Pattern {
  readonly schedule: TrainSchedule;
  /** Each stop as the first and as the last stop of an offer. */
  readonly origins: readonly OfferStop[];
  readonly destinations: readonly OfferStop[];
  /** By date of origin. */
  readonly runs: Map<string, LiveRun>;
}

/** A run in one version of its plan. An amendment replaces the object, and so drops its fares. */
export interface LiveRun extends PricedRun {
  readonly pattern: Pattern;
  /** Its `freshMs` is the monotonic time before which every change is included in `state`. */
  readonly source: { readonly id: number; readonly nodeId: string; readonly freshMs: number };
  state: RunAvailability;
}

/** A run between two of its stops. */
export interface Ride {
  readonly live: LiveRun;
  readonly from: number;
  readonly to: number;
}

/** A local date of departure. It remembers the dates around it, because computing one costs more than finding a train. */
export class TravelDate {
  readonly #shifted = new Map<number, string>();

  constructor(readonly date: string) {}

  plus(days: number): string {
    const known = this.#shifted.get(days);
    if (known !== undefined) return known;
    const date = addDays(this.date, days);
    this.#shifted.set(days, date);
    return date;
  }
}

/** The estimated sizes in memory of a run without its tables, and of one value of a table. */
const RUN_BYTES = 1_024;
const CELL_BYTES = 8;

const NONE: ReadonlySet<never> = new Set();

export class LineRuns {
  /** The estimated size in memory, once every run has sales in all classes and has its fares. */
  bytes = 0;
  readonly cancelled = new Set<LiveRun>();
  readonly #byTrain = new Map<string, Set<Pattern>>();
  readonly #byStation = new Map<string, Set<Pattern>>();

  constructor(private readonly source: LiveRun['source']) {}

  run(train: string, date: string): LiveRun | undefined {
    for (const { runs } of this.#byTrain.get(train) ?? NONE) if (runs.has(date)) return runs.get(date);
    return undefined;
  }

  /**
   * Stores the state of a run, unless a later one is known.
   * @returns False if the run's schedule is new, and `scheduleOf` does not have it either.
   */
  update(state: RunAvailability, scheduleOf: (state: RunAvailability) => TrainSchedule | undefined): boolean {
    const { run, planVersion } = state;
    const known = this.run(run.train, run.date);
    if (known !== undefined && known.state.revision >= state.revision) return true;
    if (known?.planVersion === planVersion) {
      known.state = state;
      return true;
    }
    const isSame = ({ schedule }: Pattern): boolean => schedule.id === state.schedule;
    const pattern = [...(this.#byTrain.get(run.train) ?? NONE)].find(isSame) ?? patternOf(scheduleOf(state));
    if (pattern === undefined) return false;
    if (known !== undefined) this.#remove(known);
    this.#add({ run, planVersion, fares: undefined, pattern, source: this.source, state });
    return true;
  }

  dropDate(date: string): void {
    for (const train of this.#byTrain.keys()) {
      const live = this.run(train, date);
      if (live !== undefined) this.#remove(live);
    }
  }

  /** Appends the rides that a node's QueryLine finds. */
  findRides(origin: string, destination: string, day: TravelDate, found: Ride[]): void {
    const there = this.#byStation.get(destination);
    if (there === undefined) return;
    for (const pattern of this.#byStation.get(origin) ?? NONE)
      if (there.has(pattern)) findRidesOf(pattern, origin, destination, day, found);
  }

  #add(live: LiveRun): void {
    const { pattern } = live;
    if (pattern.runs.size === 0)
      for (const [index, key] of this.#keysOf(pattern))
        index.set(key, (index.get(key) ?? new Set<Pattern>()).add(pattern));
    pattern.runs.set(live.run.date, live);
    if (live.state.cancelled !== undefined) this.cancelled.add(live);
    this.bytes += bytesOf(live);
  }

  #remove(live: LiveRun): void {
    const { pattern } = live;
    pattern.runs.delete(live.run.date);
    this.cancelled.delete(live);
    this.bytes -= bytesOf(live);
    if (pattern.runs.size > 0) return;
    for (const [index, key] of this.#keysOf(pattern)) {
      index.get(key)?.delete(pattern);
      if (index.get(key)?.size === 0) index.delete(key);
    }
  }

  *#keysOf({ schedule }: Pattern): Generator<[index: Map<string, Set<Pattern>>, key: string]> {
    yield [this.#byTrain, schedule.train];
    for (const { station } of schedule.stops) yield [this.#byStation, station];
  }
}

export const hasTables = ({ pattern }: LiveRun): boolean => pattern.origins.length <= TABLE_STOPS_MAX;

function bytesOf(live: LiveRun): number {
  const pairs = hasTables(live) ? pairAt(0, live.pattern.origins.length) : 0;
  return RUN_BYTES + CELL_BYTES * pairs * (live.state.classes.length + 1);
}

/** A train that calls twice at the origin is boarded at the later call. */
export function findRidesOf(
  pattern: Pattern,
  origin: string,
  destination: string,
  day: TravelDate,
  found: Ride[],
): void {
  const { stops } = pattern.schedule;
  for (let at = 0, from = -1; at < stops.length; at += 1) {
    const stop = stops[at]!;
    if (stop.station === origin) {
      if (stop.boarding !== 'none') from = at;
    } else if (from >= 0 && stop.station === destination && stop.alighting !== 'none') {
      appendRides(pattern, from, at, day, found);
      from = -1;
    }
  }
}

function appendRides(
  { schedule, runs }: Pattern,
  from: number,
  to: number,
  day: TravelDate,
  found: Ride[],
): void {
  const stop = schedule.stops[from]!;
  const around = daysAround(stop);
  for (const days of around) {
    const live = runs.get(day.plus(-days));
    if (live === undefined) continue;
    const { dayStartMs } = live.state;
    if (
      around.length === 1 ||
      dateIn(stop.timezone ?? schedule.timezone, dayStartMs + 1_000 * stop.departureS) === day.date
    )
      found.push({ live, from, to });
  }
}

function patternOf(schedule: TrainSchedule | undefined): Pattern | undefined {
  if (schedule === undefined) return undefined;
  const endOf = (
    { station, name, platform, timezone = schedule.timezone }: StopTime,
    stop: number,
    use: StopUse | undefined,
  ): OfferStop => ({
    station,
    name,
    stop,
    ...(timezone && { timezone }),
    ...(use !== undefined && use !== 'none' && { onRequest: use }),
    ...(platform && { platform }),
  });
  const origins = schedule.stops.map((stop, at) => endOf(stop, at, stop.boarding));
  const destinations = schedule.stops.map((stop, at) =>
    stop.alighting === stop.boarding ? origins[at]! : endOf(stop, at, stop.alighting),
  );
  return { schedule, origins, destinations, runs: new Map() };
}
