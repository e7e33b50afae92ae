/**
 * Maps trip updates to runs and stop indexes through the static feed, because the cluster knows no trip_id and no stop_sequence. An update
 * that does not identify exactly one run or stop is left out, because a wrong guess could cancel the wrong tickets.
 */
import type { RunKey } from '../../client/index.js';
import { DELAY_S_MAX } from '../../proto/run-limits.js';
import { gtfsTime } from '../service-day.js';
import type { PlannedRun, PlannedTrip, TimetablePlan } from '../timetable-plan.js';
import { matchStops, only } from './stop-matching.js';
import type { StopEvent, TripUpdate } from './trip-updates.js';

/** What the realtime feed says about one run. */
export interface RunState {
  /** The run according to the static feed. */
  readonly planned: PlannedRun;
  readonly cancelled: boolean;
  /** The indexes of the skipped stops. */
  readonly skipped: readonly number[];
  /** The delay of the arrival (index 2i) and of the departure (index 2i + 1) at stop i, in seconds. Undefined where it is unknown. */
  readonly delaysS: readonly (number | undefined)[];
  /** The indexes in `delaysS` whose value the feed does not predict, but that is taken from the whole trip or from the departure. */
  readonly inferred: ReadonlySet<number>;
  /** Whether the update has a usable update for any stop. */
  readonly listsStops: boolean;
  /** How many stop updates were ignored. */
  readonly ignoredStops: number;
}

/**
 * An update without a start_date refers to the run that is travelling now, departs within this time, or arrived at most this long
 * ago.
 */
const UNDATED_MARGIN_MS = 6 * 3_600_000;

export const nameOf = ({ line, train, date }: RunKey): string => `${line}/${train}/${date}`;

export class TripIndex {
  readonly #byId = new Map<string, PlannedTrip[]>();
  /** The lines on which the feed's runs are published. */
  readonly lines = new Set<string>();

  constructor(readonly timetable: TimetablePlan) {
    for (const trip of timetable.trips()) {
      this.lines.add(trip.planned.run.line);
      const same = this.#byId.get(trip.id);
      if (same === undefined) this.#byId.set(trip.id, [trip]);
      else same.push(trip);
    }
  }

  /** @returns the states by the name of their run. A run with several updates is left out, because they may contradict each other. */
  statesOf(updates: readonly TripUpdate[], nowMs: number): Map<string, RunState> {
    const states = new Map<string, RunState>();
    const repeated = new Set<string>();
    for (const update of updates) {
      const trip = this.#tripOf(update, nowMs);
      if (trip === undefined) continue;
      const name = nameOf(trip.planned.run);
      if (states.has(name)) repeated.add(name);
      states.set(name, this.#stateOf(trip, update));
    }
    for (const name of repeated) states.delete(name);
    return states;
  }

  #tripOf({ tripId, startDate, startTime, status }: TripUpdate, nowMs: number): PlannedTrip | undefined {
    if (status === 'other') return undefined;
    const isOfDate = ({ feedDate, planned }: PlannedTrip): boolean =>
      startDate === '' ? isNear(planned, nowMs) : feedDate.replaceAll('-', '') === startDate;
    const isOfTime = ({ repeated, planned }: PlannedTrip): boolean =>
      !repeated || planned.stops[0]?.departureS === gtfsTime(startTime);
    return only((this.#byId.get(tripId) ?? []).filter((trip) => isOfDate(trip) && isOfTime(trip)));
  }

  /** A delay also applies to the following stops, up to the next update (GTFS-Realtime reference, StopTimeUpdate). */
  #stateOf(trip: PlannedTrip, update: TripUpdate): RunState {
    const { planned } = trip;
    const cancelled = update.status === 'cancelled';
    const { byStop, ignored } = matchStops(trip, cancelled ? [] : update.stops, this.timetable);
    const skipped: number[] = [];
    const inferred = new Set<number>();
    /** The delay that the stops so far pass on. Until a stop has a prediction, the delay of the whole trip stands in for it. */
    let delayS: number | undefined;
    let tripDelayS = cancelled ? undefined : update.delayS;
    const delaysS = planned.stops.flatMap((stop, at) => {
      const { status, arrival, departure } = byStop.get(at) ?? {};
      if (status === 'skipped') skipped.push(at);
      if (status === 'unknown') [delayS, tripDelayS] = [undefined, undefined];
      const predicted = (event: StopEvent | undefined, timeS: number): number | undefined =>
        status === 'served' ? delayOf(event, planned.dayStartMs + 1000 * timeS) : undefined;
      const arrivalS = predicted(arrival, stop.arrivalS) ?? delayS;
      delayS = predicted(departure, stop.departureS) ?? arrivalS;
      if (arrivalS === undefined) inferred.add(2 * at);
      if (delayS === undefined) inferred.add(2 * at + 1);
      return [arrivalS ?? tripDelayS ?? delayS, delayS ?? tripDelayS];
    });
    return {
      planned,
      cancelled,
      skipped,
      delaysS: delaysS.map(inWholeMinutes),
      inferred,
      listsStops: byStop.size > 0,
      ignoredStops: ignored,
    };
  }
}

function isNear({ stops, dayStartMs }: PlannedRun, nowMs: number): boolean {
  const departureMs = dayStartMs + 1000 * (stops[0]?.departureS ?? 0);
  const arrivalMs = dayStartMs + 1000 * (stops.at(-1)?.arrivalS ?? 0);
  return nowMs >= departureMs - UNDATED_MARGIN_MS && nowMs <= arrivalMs + UNDATED_MARGIN_MS;
}

const delayOf = (event: StopEvent | undefined, plannedMs: number): number | undefined =>
  event?.atMs === undefined ? event?.delayS : (event.atMs - plannedMs) / 1000;

/**
 * Rounds a delay down to whole minutes, so that predictions that move by seconds cause few commands. An early train counts as on
 * time. A deviation of a day or more gives undefined (unknown), because the feed probably refers to the run of another date.
 */
const inWholeMinutes = (delayS: number | undefined): number | undefined =>
  delayS === undefined || Math.abs(delayS) >= DELAY_S_MAX
    ? undefined
    : 60 * Math.floor(Math.max(0, delayS) / 60);
