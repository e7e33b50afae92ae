/**
 * Maps trip updates to runs and stop indexes through the static feed, because the cluster knows no trip_id and no stop_sequence. An update
 * that does not identify exactly one run or stop is left out, because a wrong guess could cancel the wrong tickets.
 */

import { isDeepStrictEqual } from 'node:util';
import { DAY_S } from '../../../rules/dates.js';
import { DELAY_S_MAX } from '../../../rules/trains/run-limits.js';
import { runPath } from '../../../rules/trains/run-path.js';
import { groupBy } from '../group-by.js';
import { NEAR_S } from '../match/similarity.js';
import { gtfsTime } from '../service-day.js';
import type { PlannedRun, PlannedTrip, TimetablePlan } from '../timetable-plan.js';
import { matchStops, only } from './stop-matching.js';
import type { StopEvent, TripUpdate } from './trip-updates.js';

/** What the realtime feed says about one run. */
export interface RunState {
  /** The run according to the static feed. */
  readonly planned: PlannedRun;
  readonly cancelled: boolean;
  /** True for a through train of which the feed cancels some trips and does not mention the others. */
  readonly mayBeCancelled?: boolean;
  /** For a through train that is cancelled only between two sections that run, the indexes of the stops at the ends of that gap. */
  readonly gap?: { readonly from: number; readonly to: number } | undefined;
  /** True for a through train that has a gap, or of which the feed does not mention a trip in the middle. */
  readonly mayHaveGap?: boolean;
  /** For a through train, how many trip updates the state combines. */
  readonly updates?: number;
  /** The indexes of the skipped stops. */
  readonly skipped: readonly number[];
  /** For a through train, the indexes of the stops that belong only to trips which the feed does not mention. */
  readonly unmentioned?: readonly number[];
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
/** A cancellation without a start_date has a shorter margin after the arrival, because it may be meant for the next day's train. */
const UNDATED_CANCELLED_MS = 3_600_000;

export class TripIndex {
  readonly #byId = new Map<string, PlannedTrip[]>();
  /** The trips of each through train, by the name of its run. */
  readonly #parts: ReadonlyMap<string, readonly PlannedTrip[]>;
  /** The lines on which the feed's runs are published. */
  readonly lines = new Set<string>();

  constructor(readonly timetable: TimetablePlan) {
    for (const trip of timetable.trips()) {
      this.lines.add(trip.planned.run.line);
      this.#byId.getOrInsert(trip.id, []).push(trip);
    }
    this.#parts = groupBy([...this.#byId.values()].flat(), ({ planned, part }) =>
      part ? [runPath(planned.run)] : [],
    );
  }

  /** @returns the states by the name of their run. */
  statesOf(updates: readonly TripUpdate[], nowMs: number): Map<string, RunState> {
    const byTrip = groupBy(updates, (update) => [this.#tripOf(update, nowMs)]);
    const stateOf = (trip: PlannedTrip): RunState | undefined => {
      const update = agreedUpdate(byTrip.get(trip) ?? []);
      return update && this.#stateOf(ownSection(trip), update);
    };
    const states = new Map<string, RunState>();
    for (const trip of byTrip.keys()) {
      const state = trip && stateOf(trip);
      if (trip === undefined || state === undefined) continue;
      const name = runPath(trip.planned.run);
      const parts = this.#parts.get(name)?.map((each) => {
        const first = each.part?.first ?? 0;
        return { first, last: first + each.sequences.length - 1, state: stateOf(each) };
      });
      states.set(name, cancelledIfAllSkipped(parts === undefined ? state : joinStates(trip.planned, parts)));
    }
    return states;
  }

  #tripOf({ tripId, startDate, startTime, status }: TripUpdate, nowMs: number): PlannedTrip | undefined {
    if (status === 'other') return undefined;
    const afterMs = status === 'cancelled' ? UNDATED_CANCELLED_MS : UNDATED_MARGIN_MS;
    const isOfDate = ({ feedDate, planned }: PlannedTrip): boolean =>
      startDate === '' ? isNear(planned, nowMs, afterMs) : feedDate.replaceAll('-', '') === startDate;
    const startS = gtfsTime(startTime);
    const isOfTime = ({ repeated, planned, part }: PlannedTrip): boolean => {
      const departureS = planned.stops[part?.first ?? 0]?.departureS ?? 0;
      if (repeated) return departureS === startS;
      // A cancellation with another start time is meant for an extra train with this trip_id, or for another version of the static feed.
      const apartS = Math.abs(departureS - (startS ?? departureS)) % DAY_S;
      return status !== 'cancelled' || Math.min(apartS, DAY_S - apartS) <= NEAR_S;
    };
    return only((this.#byId.get(tripId) ?? []).filter((trip) => isOfDate(trip) && isOfTime(trip)));
  }

  /** A delay also applies to the following stops, up to the next update (GTFS-Realtime reference, StopTimeUpdate). */
  #stateOf(trip: PlannedTrip, update: TripUpdate): RunState {
    const { planned, codes } = trip;
    const stationOf = (stopId: string): string | undefined => {
      const code = this.timetable.stationOf(stopId);
      return codes?.get(code ?? '') ?? code;
    };
    const cancelled = update.status === 'cancelled';
    const { byStop, ignored } = matchStops(trip, cancelled ? [] : update.stops, { stationOf });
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

/** Combines the updates of one trip. It returns undefined if they disagree on whether the trip runs, and keeps no details that differ. */
function agreedUpdate([first, ...others]: readonly TripUpdate[]): TripUpdate | undefined {
  if (first === undefined || others.some(({ status }) => status !== first.status)) return undefined;
  const isRepeated = others.every((other) => isDeepStrictEqual(other, first));
  return isRepeated ? first : { ...first, delayS: undefined, stops: [] };
}

/** Some feeds cancel a trip by skipping all its stops. That gets the same reversible first stage as CANCELED. */
const cancelledIfAllSkipped = (state: RunState): RunState =>
  state.skipped.length < state.planned.stops.length
    ? state
    : { ...state, cancelled: true, skipped: [], delaysS: [] };

function isNear({ stops, dayStartMs }: PlannedRun, nowMs: number, afterMs: number): boolean {
  const departureMs = dayStartMs + 1000 * (stops[0]?.departureS ?? 0);
  const arrivalMs = dayStartMs + 1000 * (stops.at(-1)?.arrivalS ?? 0);
  return nowMs >= departureMs - UNDATED_MARGIN_MS && nowMs <= arrivalMs + afterMs;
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

/** Returns a part of a through train as a trip whose run has only that part's stops. Any other trip is returned as it is. */
function ownSection(trip: PlannedTrip): PlannedTrip {
  const { planned, part, sequences } = trip;
  if (part === undefined) return trip;
  return {
    ...trip,
    planned: { ...planned, stops: planned.stops.slice(part.first, part.first + sequences.length) },
  };
}

interface PartState {
  /** The indexes in the whole run of the part's first and last stop. */
  readonly first: number;
  readonly last: number;
  /** The state of the part's own section. Undefined if the feed has no update for the part. */
  readonly state: RunState | undefined;
}

/**
 * The run is cancelled only if all its parts are. Otherwise a cancelled part's stops are skipped, except for those that another part
 * serves. A delay passes on to a later part that has no update.
 * @param unordered All parts of the run.
 */
function joinStates(planned: PlannedRun, unordered: readonly PartState[]): RunState {
  const parts = unordered.toSorted((a, b) => a.first - b.first);
  const states = parts.flatMap(({ state }) => state ?? []);
  const cancelled = parts.every(({ state }) => state?.cancelled);
  const serving = (stop: number): PartState[] =>
    parts.filter(({ first, last }) => first <= stop && stop <= last);
  const skips = (stop: number, { first, state }: PartState): boolean =>
    state !== undefined && (state.cancelled || state.skipped.includes(stop - first));
  const inferred = new Set<number>();
  const delaysS: (number | undefined)[] = [];
  for (let event = 0; event < 2 * planned.stops.length; event += 1) {
    // The train arrives as the earlier part, and departs as the later one.
    const ordered = event % 2 === 0 ? serving(event >> 1) : serving(event >> 1).reverse();
    const source = ordered.find(({ first, state }) => state?.delaysS[event - 2 * first] !== undefined);
    const passedOn = ordered[0]?.state === undefined ? delaysS.at(-1) : undefined;
    delaysS.push(source?.state?.delaysS[event - 2 * source.first] ?? passedOn);
    if (source !== ordered[0] || source?.state?.inferred.has(event - 2 * source.first)) inferred.add(event);
  }
  const runsOn = [...planned.stops.keys()].map((stop) =>
    serving(stop).some(({ last, state }) => stop < last && !state?.cancelled),
  );
  const from = runsOn.indexOf(false, runsOn.indexOf(true));
  const to = runsOn.indexOf(true, from);
  const gap = from > 0 && to > 0 ? { from, to } : undefined;
  return {
    planned,
    cancelled,
    mayBeCancelled: !cancelled && gap === undefined && states.every((state) => state.cancelled),
    gap,
    mayHaveGap: gap !== undefined || parts.slice(1, -1).some(({ state }) => state === undefined),
    updates: states.length,
    skipped: cancelled
      ? []
      : [...planned.stops.keys()].filter((stop) => serving(stop).every((part) => skips(stop, part))),
    unmentioned: [...planned.stops.keys()].filter((stop) => serving(stop).every(({ state }) => !state)),
    delaysS,
    inferred,
    listsStops: states.some(({ listsStops }) => listsStops),
    ignoredStops: states.reduce((sum, { ignoredStops }) => sum + ignoredStops, 0),
  };
}
