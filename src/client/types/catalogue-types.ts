/** The types of the catalogue: the railway's lines with their stations, and their registration. */
import type { StationTransfer, TransferTrains } from '../../rules/stations/station-transfers.js';
import type { Coordinates, Station } from '../../rules/stations/stations.js';
import type { Translation } from '../../rules/stations/translations.js';

export type { Coordinates, Station, StationTransfer, TransferTrains, Translation };

/** One result of `tickets.stations`. A name that several stations share yields one result for each station. */
export interface StationLines {
  /** The code or name that was looked up. */
  readonly asked: string;
  /** The matching station. Absent if none matches. */
  readonly station?: Station;
  /** The ids of the lines that serve the station. */
  readonly lines: readonly string[];
  /** If no station matches, stations with similar names, best match first. */
  readonly near: readonly Station[];
  /** True if the station matched only by its city or by the beginning of its name. */
  readonly wider?: boolean;
  /** In the first result for a name: one station of each distant place that also fits it. */
  readonly elsewhere?: readonly Station[];
}

/** One result of `tickets.sampleJourneys`. */
export interface SampleJourney {
  /** The station of departure. */
  readonly from: Station;
  /** The station of arrival. */
  readonly to: Station;
  /** The local date of the next departure, as `YYYY-MM-DD`. */
  readonly date: string;
}

/** A line to register. A line must be registered before runs are published on it. */
export interface LineRegistration {
  /** The id of the line, such as `jinghu`. It becomes part of keys and order references. */
  readonly line: string;
  /** The display name. */
  readonly name: string;
  /** Every station that a run of the line serves. Extra stations are harmless, but searches cannot find a station that is missing. */
  readonly stations: readonly Station[];
}

/** A registered line. */
export interface Line {
  /** The id of the line, such as `jinghu`. */
  readonly line: string;
  /** The display name. */
  readonly name: string;
  /** The id of the Raft group that stores the line's runs. */
  readonly group: number;
  /**
   * Absent if the line has no fares. `recorded`: an order service has found fares for it. `assumed`: fares are configured, and no
   * order service has checked whether they cover this line, for example because a fare file is invalid.
   */
  readonly fares?: 'recorded' | 'assumed';
  /** True if an operator has declared the line free, so that buyers get its tickets without a price. */
  readonly free?: boolean;
  /** True if buyers get no ticket, because other lines have fares, and this one neither has any nor is free. */
  readonly lacksFares?: boolean;
  /** The number of stations that are registered for the line. Only `tickets.lines` returns it. */
  readonly stations?: number;
  /** True if `servedUntil` has passed for all the line's stations. Only `tickets.lines` returns it. */
  readonly withdrawn?: boolean;
}

/**
 * A change to the cluster's record of which lines have fares. Lines that are not registered are ignored.
 * @internal
 */
export interface FareRecordChange {
  /** The ids of lines without fares to declare free. */
  readonly free?: readonly string[];
  /** The ids of lines that are no longer free. */
  readonly notFree?: readonly string[];
  /**
   * Which lines the configured fares cover. It replaces the previous report, but a line already recorded as having fares stays
   * so.
   */
  readonly report?: {
    /** The ids of the lines that have fares. */
    readonly withFares: readonly string[];
    /** The ids of the lines that have none. */
    readonly withoutFares: readonly string[];
    /** Whether every other line, including one that is registered later, is assumed to have fares. */
    readonly othersAssumed: boolean;
  };
  /** The ids of lines that no longer have fares. */
  readonly forget?: readonly string[];
}

/** The result of `tickets.registerLines`. */
export interface Registration {
  /** The lines, in the order of the request. */
  readonly lines: readonly Line[];
  /** The number of Raft groups that this call created. */
  readonly created: number;
}
