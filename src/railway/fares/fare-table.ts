/**
 * The in-memory model of a railway's fares, which fare files are read into. Stations, lines and classes are kept as
 * they were written, because only the cluster's timetable can say what they refer to (see `resolve-fares.ts`).
 *
 * Amounts are integers in the currency's smallest unit. Each `at` is the location of a row, such as `fares.csv:3`.
 */

import type { UnmatchedRow } from './gtfs/fare-rules.js';

export type { SoldFares, UnmatchedRow } from './gtfs/fare-rules.js';

export interface FareTable {
  /** An ISO 4217 code. */
  readonly currency: string;
  readonly pairs: readonly PairFare[];
  readonly rates: readonly Rate[];
  readonly positions: readonly Position[];
  /** The fares of a GTFS feed. They apply to journeys for which the tables have none. */
  readonly feed?: FareSource;
  /** What was left out or assumed while reading, one sentence each, starting with the file's name. */
  readonly notes: readonly string[];
  /** True if railkv has invented the fares (see `trial-fares.ts`). */
  readonly isTrial?: boolean;
  /** If present, the tables price only these trains, each given by its `trainName`. */
  readonly trains?: ReadonlySet<string>;
}

export const trainName = ({ line, train }: Pick<FareTrip, 'line' | 'train'>): string => `${line}/${train}`;

/** The fares of a railway that has none. No amount is ever charged in its currency. */
export const NO_FARES: FareTable = { currency: 'EUR', pairs: [], rates: [], positions: [], notes: [] };

/** The fixed fare between two stations. */
export interface PairFare {
  readonly at: string;
  /** The id or name of a line. If empty, the fare applies to every line. */
  readonly line: string;
  /** A station's code or name, in any form that a search accepts. */
  readonly from: string;
  readonly to: string;
  /** Empty if the table has no classes. Such a fare can only price a train that has one class. */
  readonly class: string;
  /** Undefined if the journey is deliberately not sold. */
  readonly amount: number | undefined;
}

/** The price of distance in one class. */
export interface Rate {
  readonly at: string;
  readonly class: string;
  /** Sorted by `fromKm`. The first band starts at 0. */
  readonly bands: readonly Band[];
  /** Fares are rounded to a multiple of this amount. */
  readonly step: number;
}

/** A distance band: the price of each kilometre from `fromKm` up to the next band. */
export interface Band {
  readonly fromKm: number;
  /** The price of one kilometre, in the currency's smallest unit. It may be fractional. */
  readonly perKm: number;
}

/** The position of a station, from which distances are computed. */
export interface Position {
  readonly at: string;
  /** The id or name of a line. If empty, the position applies to every line. */
  readonly line: string;
  readonly station: string;
  readonly km: number;
}

/** The origin or destination of a journey. `station` is the station's code. */
export interface FareStop {
  readonly station: string;
  readonly name: string;
  /** The scheduled times, in milliseconds since the epoch. Only the fares of a feed depend on them. */
  readonly departureMs?: number;
  readonly arrivalMs?: number;
}

export interface FareTrip {
  readonly line: string;
  readonly train: string;
  readonly from: FareStop;
  readonly to: FareStop;
}

/** Fares that are computed from rules, and are the same in every class. */
export interface FareSource {
  /** A code or name of each station that the source knows. They determine which lines it covers. */
  readonly stations: readonly string[];
  /** The rows with an id that the source does not define. */
  readonly unmatchedRows?: readonly UnmatchedRow[];
  /** Sources with the same hash give the same fares. */
  readonly hash: string;
  /**
   * Describes an instant by everything that a fare can depend on, such as the local time and the timeframes of its date. A source
   * whose fares are the same on all dates does not have this method.
   */
  calendarAt?(atMs: number): string;
  /** Returns the fare, the reason why the journey has none, or undefined if the source does not know the journey. */
  of(trip: FareTrip): { readonly amount: number; readonly at: string } | { readonly why: string } | undefined;
}
