/** The delays of a run, and of a journey on it. */

/** How late a train is at one stop, in seconds from 0 to 86,400. */
export interface StopDelay {
  /** The delay of the arrival. */
  readonly arrivalS: number;
  /** The delay of the departure. */
  readonly departureS: number;
}

/** The parameters of `tickets.setDelays`. */
export interface DelayReport {
  /** One delay for each stop of the run, counted from the times of its present plan. An empty list means that the train is on time. */
  readonly stops: readonly StopDelay[];
  /** The reason that passengers are given, of at most 200 characters. */
  readonly reason?: string;
  /** When the delays were observed, in milliseconds since the epoch. By default the report is newer than every earlier one. */
  readonly asOfMs?: number;
}

/** The latest report about a run. */
export interface RunDelays extends DelayReport {
  readonly asOfMs: number;
}

/** How late a journey is: `departureS` at its boarding stop, and `arrivalS` at its alighting stop. */
export interface JourneyDelay extends StopDelay {
  /** The reason that passengers are given, if there is one. */
  readonly reason?: string;
  /** When the delay was observed, in milliseconds since the epoch. */
  readonly asOfMs: number;
}
