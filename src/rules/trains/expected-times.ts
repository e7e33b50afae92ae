/**
 * The one answer to "where is the train?". The expected time of an arrival or a departure is its time in the timetable plus its
 * reported delay. The store, the services, the CLI and the shop all decide with these functions whether a passenger has departed
 * or arrived. The store applies log entries with them, so changing a result requires a new entry format.
 */

interface StopSeconds {
  readonly arrivalS: number;
  readonly departureS: number;
}

/** The times of a journey in the timetable, and its delay at both ends. An order and an offer have this shape. */
export interface TimedJourney {
  readonly departureMs: number;
  readonly arrivalMs: number;
  readonly delay?: StopSeconds | undefined;
}

export const expectedMs = (timetableMs: number, delayS = 0): number => timetableMs + 1000 * delayS;

export const expectedDepartureMs = ({ departureMs, delay }: TimedJourney): number =>
  expectedMs(departureMs, delay?.departureS);

export const expectedArrivalMs = ({ arrivalMs, delay }: TimedJourney): number =>
  expectedMs(arrivalMs, delay?.arrivalS);

export const hasDeparted = (journey: TimedJourney, atMs: number): boolean =>
  atMs >= expectedDepartureMs(journey);

/** The departure must be past too, because a report may delay the boarding stop and have no estimate for the alighting stop. */
export const hasArrived = (journey: TimedJourney, atMs: number): boolean =>
  hasDeparted(journey, atMs) && atMs >= expectedArrivalMs(journey);

/** The timetable of a run and its delays. The SDK's `RunDetail` has this shape. */
export interface TimedRun {
  readonly dayStartMs: number;
  readonly stops: readonly StopSeconds[];
  readonly delays?: { readonly stops: readonly StopSeconds[] } | undefined;
}

/** The expected time of the arrival at a stop, or of the departure from it. */
export const expectedAt = (run: TimedRun, stop: number, time: keyof StopSeconds): number =>
  expectedMs(run.dayStartMs + 1000 * (run.stops[stop]?.[time] ?? 0), run.delays?.stops[stop]?.[time]);

/** An arrival at a stop, or a departure from it. */
export interface RunEvent {
  readonly stop: number;
  readonly time: keyof StopSeconds;
}

/** The arrivals and departures of a run in their order. */
export const eventsOf = ({ stops }: Pick<TimedRun, 'stops'>): RunEvent[] =>
  stops.flatMap((_, stop) => (['arrivalS', 'departureS'] as const).map((time) => ({ stop, time })));

/** An event that is expected before the one that it follows. */
export interface BackwardTime {
  readonly event: RunEvent;
  readonly follows: RunEvent;
}

/** Finds the first expected time that runs backwards. It compares only the times that passengers use. */
export function backwardTime(run: TimedRun, isServed: (stop: number) => boolean): BackwardTime | undefined {
  const events = eventsOf(run)
    .filter(({ stop }) => isServed(stop))
    .slice(1, -1);
  const timesMs = events.map(({ stop, time }) => expectedAt(run, stop, time));
  const at = timesMs.findIndex((ms, index) => ms < (timesMs[index - 1] ?? ms));
  return at < 0 ? undefined : { event: events[at]!, follows: events[at - 1]! };
}

/** The store records this text in a refusal. */
export function describeBackwardTime(
  { event, follows }: BackwardTime,
  stops: readonly { readonly station: string; readonly name: string }[],
): string {
  const nameOf = ({ stop }: RunEvent): string => stops[stop]!.name || stops[stop]!.station;
  return event.time === 'arrivalS'
    ? `the train would arrive at ${nameOf(event)} before it leaves ${nameOf(follows)}`
    : `the train would leave ${nameOf(event)} before it arrives there`;
}

export interface TrainProgress {
  /** The train has arrived at the stops with an index below this. */
  readonly stopsReached: number;
  /** The train has departed from the stops with an index below this. */
  readonly stopsLeft: number;
}

/** Where the train is at a given time. An arrival or a departure is past only if all earlier ones are past too. */
export function progressAt(run: TimedRun, atMs: number): TrainProgress {
  for (const stop of run.stops.keys()) {
    if (expectedAt(run, stop, 'arrivalS') > atMs) return { stopsReached: stop, stopsLeft: stop };
    if (expectedAt(run, stop, 'departureS') > atMs) return { stopsReached: stop + 1, stopsLeft: stop };
  }
  return { stopsReached: run.stops.length, stopsLeft: run.stops.length };
}

/**
 * Whether a delay of the whole train, which names no stop, applies to an arrival or a departure. It never applies to a journey
 * that has ended. It does apply to the departure from the last stop that the train has reached, because a late train may still
 * be waiting there, unless passengers cannot board at that stop.
 */
export function takesTrainDelay(
  { stopsReached, stopsLeft }: TrainProgress,
  stop: number,
  time: keyof StopSeconds,
  mayBoard: boolean,
): boolean {
  // No journey ends at the first stop, so its arrival goes with its departure.
  if (time === 'arrivalS' && stop > 0) return stop >= stopsReached;
  return stop >= stopsLeft || (mayBoard && stop === stopsReached - 1);
}

/** Returns a time at which the run had reached no stop. A cancellation that takes effect then refunds every passenger. */
export const beforeStartMs = (run: {
  readonly dayStartMs: number;
  readonly stops: readonly StopSeconds[];
}): number => Math.max(1, run.dayStartMs + 1000 * (run.stops[0]?.arrivalS ?? 0) - 1);
