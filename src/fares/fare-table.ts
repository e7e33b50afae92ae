/**
 * The in-memory model of a railway's fares, which fare files and GTFS feeds are read into. Stations, lines and classes are kept as
 * they were written, because only the cluster's timetable can say what they refer to (see `fares.ts`).
 *
 * Amounts are integers in the currency's smallest unit. Each `at` is the location of a row, such as `fares.csv:3`.
 */

export interface FareTable {
  /** An ISO 4217 code. */
  readonly currency: string;
  readonly pairs: readonly PairFare[];
  readonly rates: readonly Rate[];
  readonly positions: readonly Position[];
  /** What was left out or assumed while reading, one sentence each, starting with the file's name. */
  readonly notes: readonly string[];
}

/** The fixed fare between two stations, or between two sets of stations such as fare zones. */
export interface PairFare {
  readonly at: string;
  /** The id or name of a line. If empty, the fare applies to every line. */
  readonly line: string;
  /** Station codes or names, in any form that a search accepts. An empty list means every station. */
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** If empty, the fare applies to every class. */
  readonly class: string;
  /** Undefined if the journey is deliberately not sold. */
  readonly amount: number | undefined;
  /** If true, the fare does not apply to the reverse journey. */
  readonly oneWay?: boolean;
  /** If true, the row does not say which class it is for, so it cannot price a train that has several classes. */
  readonly lacksClass?: boolean;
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
  /** It may be fractional. */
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
