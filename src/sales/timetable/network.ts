/** The trains and stations of all lines, with the changes that the rules allow. Stations are numbered, so that a search uses only arrays. */
import type { TrainSchedule } from '../../client/index.js';
import { namesOf, type TransferRules, type TransferStation, transferMs } from '../rules/transfer-rules.js';

export interface Timetable {
  readonly schedules: readonly TrainSchedule[];
  /** Every station of the schedules. A station's position is its number. */
  readonly stations: readonly TransferStation[];
}

export interface Transfer {
  /** The number of the station from which the next train departs. */
  readonly to: number;
  readonly neededS: number;
}

export class Network {
  /** The number of each station, by its code. */
  readonly numbers: ReadonlyMap<string, number>;
  /** The changes after an arrival at each station. */
  readonly transfers: readonly (readonly Transfer[])[];
  /** The stations that the rule `transfers` names and no train serves. */
  readonly unmatched: readonly string[];

  constructor(
    readonly timetable: Timetable,
    readonly rules: TransferRules,
  ) {
    const { stations } = timetable;
    const byName = new Map<string, number[]>();
    const byCity = new Map<string | undefined, number[]>();
    for (const [number, station] of stations.entries()) {
      for (const name of namesOf(station)) append(byName, name, number);
      if (station.city !== undefined) append(byCity, station.city, number);
    }
    const partners = new Map<string, string[]>();
    for (const [from, onward] of rules.transfers)
      for (const to of onward.keys()) {
        append(partners, from, to);
        append(partners, to, from);
      }
    this.numbers = new Map(stations.map(({ code }, number) => [code, number]));
    this.unmatched = [...partners.keys()].filter((name) => !byName.has(name));
    this.transfers = stations.map((station, number) => {
      const listed = namesOf(station)
        .flatMap((name) => partners.get(name) ?? [])
        .flatMap((name) => byName.get(name) ?? []);
      return [...new Set([number, ...(byCity.get(station.city) ?? []), ...listed])].flatMap((to) => {
        const ms = transferMs(rules, station, stations[to]!);
        return ms === undefined ? [] : { to, neededS: Math.ceil(ms / 1_000) };
      });
    });
  }
}

function append<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}
