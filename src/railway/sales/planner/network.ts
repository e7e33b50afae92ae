/** The trains and stations of all lines, with the changes that the rules allow. Stations are numbered, so that a search uses only arrays. */

import type { TrainSchedule } from '../../../client/index.js';
import {
  nameKey,
  namesOf,
  rowsOf,
  type TransferRules,
  type TransferStation,
  type TransferTimes,
  transferTimes,
  withinWalk,
} from '../rules/transfer-rules.js';
import { LeastTimes } from './least-times.js';

export interface Timetable {
  readonly schedules: readonly TrainSchedule[];
  /** Every station of the schedules. A station's position is its number. */
  readonly stations: readonly TransferStation[];
}

export interface Transfer {
  /** The number of the station from which the next train departs. */
  readonly to: number;
  /** The least time that any two trains need. */
  readonly neededS: number;
  /** Defined if the time depends on the trains. */
  readonly byTrain: TransferTimes | undefined;
}

export class Network {
  /** The number of each station, by its code. */
  readonly numbers: ReadonlyMap<string, number>;
  /** The changes after an arrival at each station. */
  readonly transfers: readonly (readonly Transfer[])[];
  /** The changes before a departure from each station, with the least time that they need. */
  readonly transfersTo: readonly (readonly { readonly from: number; readonly neededS: number }[])[];
  /** The stations that the rule `transfers` names and no train serves. */
  readonly unmatched: readonly string[];
  /** Flags the stations at which the departures that a passenger can reach depend on the arriving train. */
  readonly dependsOnTrain: Uint8Array;
  /** The lower bounds in the direction of travel, and against it. */
  readonly forwards: LeastTimes;
  readonly backwards: LeastTimes;

  constructor(
    readonly timetable: Timetable,
    readonly rules: TransferRules,
  ) {
    const { stations } = timetable;
    const byName = new Map<string, number[]>();
    const byCity = new Map<string | undefined, number[]>();
    for (const [number, station] of stations.entries()) {
      for (const name of namesOf(station)) byName.getOrInsert(name, []).push(number);
      if (station.city !== undefined) byCity.getOrInsert(station.city, []).push(number);
    }
    const partners = new Map<string, string[]>();
    for (const [from, onward] of rowsOf(rules))
      for (const to of onward.keys()) {
        partners.getOrInsert(from, []).push(to);
        partners.getOrInsert(to, []).push(from);
      }
    this.numbers = new Map(stations.map(({ code }, number) => [code, number]));
    const named = new Set([...rules.transfers].flatMap(([from, onward]) => [from, ...onward.keys()]));
    this.unmatched = [...named].filter((name) => !byName.has(name) && !byName.has(nameKey(name)));
    const walks = withinWalk(stations);
    this.transfers = stations.map((station, number) => {
      const listed = namesOf(station)
        .flatMap((name) => partners.get(name) ?? [])
        .flatMap((name) => byName.get(name) ?? []);
      const stated = station.transfers?.flatMap(({ to }) => this.numbers.get(to) ?? []) ?? [];
      const near = [...(byCity.get(station.city) ?? []), ...walks[number]!];
      return [...new Set([number, ...near, ...listed, ...stated])].flatMap((to) => {
        const times = transferTimes(rules, station, stations[to]!);
        const { usualMs = Infinity, exceptions } = times;
        const neededS = Math.min(
          Math.ceil(usualMs / 1_000),
          ...exceptions.map((each) => each.neededS ?? Infinity),
        );
        return neededS === Infinity
          ? []
          : { to, neededS, byTrain: exceptions.length > 0 ? times : undefined };
      });
    });
    const transfersTo = stations.map((): { from: number; neededS: number }[] => []);
    for (const [from, all] of this.transfers.entries())
      for (const { to, neededS } of all) transfersTo[to]!.push({ from, neededS });
    this.transfersTo = transfersTo;
    this.dependsOnTrain = new Uint8Array(stations.length);
    for (const { to, byTrain } of this.transfers.flat()) if (byTrain) this.dependsOnTrain[to] = 1;
    // A train may stop for long enough for a change, but its own passengers cannot change to it.
    const withinS = this.transfers.map(
      (all, number) => all.find(({ to }) => to === number)?.neededS ?? Infinity,
    );
    for (const { stops } of timetable.schedules)
      for (const { station, arrivalS, departureS } of stops.slice(1, -1)) {
        const number = this.numbers.get(station)!;
        if (departureS - arrivalS >= withinS[number]!) this.dependsOnTrain[number] = 1;
      }
    this.forwards = new LeastTimes(stations.length);
    this.backwards = new LeastTimes(stations.length);
    this.#linkStations();
  }

  #linkStations(): void {
    const link = (from: number, to: number, seconds: number): void => {
      this.forwards.link(from, to, seconds);
      this.backwards.link(to, from, seconds);
    };
    for (const [from, all] of this.transfers.entries())
      for (const { to, neededS } of all) link(from, to, neededS);
    for (const { stops } of this.timetable.schedules) {
      const numbers = stops.map(({ station }) => this.numbers.get(station)!);
      for (let at = 1; at < stops.length; at += 1)
        link(numbers[at - 1]!, numbers[at]!, stops[at]!.arrivalS - stops[at - 1]!.departureS);
    }
  }
}
