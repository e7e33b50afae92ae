/**
 * The physical railway, which only the test knows: its stations, its trains, and what really happens to each train on each date.
 * railkv learns of them through feeds and operators' commands, and never sees the identities in this file.
 */
import type { RunKey } from '../../../src/client/index.js';
import { DAY_MS } from '../../../src/rules/dates.js';
import { EPOCH_MS } from '../virtual-clock.js';

export const MINUTE_MS = 60_000;
export const LAST_STOP = 3;
/** Each train has two coaches with this many seats. */
export const COACH_SEATS = 2;
const LEG_MINUTES = 30;
const DWELL_MINUTES = 2;
const HEADWAY_MINUTES = 20;
/** A retiming keeps a train nearer to its first timetable than to that of any other train, so a passenger can tell which it is. */
export const RETIMING_MINUTES_MAX = 8;

export interface Station {
  readonly index: number;
  name: string;
}

export interface Train {
  readonly number: number;
  readonly route: number;
  readonly stations: readonly Station[];
  /** The departure from the first station in the first timetable, in minutes after midnight. */
  readonly startMinute: number;
  retimedMinutes: number;
}

/** A train's `retimedMinutes` before and after a change of the feed. */
export interface Move {
  readonly from: number;
  readonly to: number;
}

/**
 * Whether a retimed train could also be a withdrawn one, because that is at most twice as far away as its own earlier time. An import
 * then asks a person instead of guessing, which the simulated operator cannot answer.
 */
export const isConfusable = (train: Train, { from, to }: Move, gone: Journey): boolean =>
  gone.train !== train &&
  gone.train.stations === train.stations &&
  Math.abs(gone.train.startMinute + gone.retimedMinutes - train.startMinute - to) <= 2 * Math.abs(to - from);

/** Days count from the start of the simulation, and all times are UTC. */
export const timeOf = (day: number, hour: number, minute = 0): number =>
  EPOCH_MS + day * DAY_MS + (60 * hour + minute) * MINUTE_MS;
export const dateOf = (day: number): string => new Date(timeOf(day, 0)).toISOString().slice(0, 10);

/** The fare between two stations in cents. It differs for every pair, so the fare of a wrong station shows. */
export const fareOf = (from: Station, to: Station): number => 1_000 + 703 * from.index + 101 * to.index;

/** The minutes from a train's first departure to its departure from a stop, and to its arrival there. */
export const departsAfter = (stop: number): number => stop * (LEG_MINUTES + DWELL_MINUTES);
export const arrivesAfter = (stop: number): number => Math.max(0, departsAfter(stop) - DWELL_MINUTES);

/** Two routes that cross at one station, with five trains in each direction. One of 20 trains is as much as a feed may cancel alone. */
export function makeNetwork(): { readonly stations: Station[]; readonly trains: Train[] } {
  const names = ['Alder', 'Birch', 'Cedar', 'Damson', 'Elm', 'Fir', 'Gorse'];
  const stations = names.map((name, index) => ({ index, name }));
  const trains = [
    [0, 1, 2, 3],
    [4, 2, 5, 6],
  ].flatMap((indexes, route) => {
    const outward = indexes.map((index) => stations[index]!);
    return [outward, [...outward].reverse()].flatMap((calls, direction) =>
      [0, 1, 2, 3, 4].map((turn) => ({
        number: 100 * (route + 1) + 2 * turn + direction,
        route,
        stations: calls,
        startMinute: 8 * 60 + turn * HEADWAY_MINUTES,
        retimedMinutes: 0,
      })),
    );
  });
  return { stations, trains };
}

/** One physical train on one date. */
export class Journey {
  retimedMinutes = 0;
  wasRetimed = false;
  /** Whether the realtime feed has reported `delay`. */
  isDelayReported = false;
  /** The last stop that the train reaches, or -1 if it never leaves. */
  lastStop = LAST_STOP;
  /** A stop that the train passes without halting. */
  skippedStop: number | undefined;
  /** The train is late from its arrival at `stop` on. */
  delay: { readonly stop: number; readonly minutes: number } | undefined;
  /** The number of a coach that the train lacks. */
  missingCoach: number | undefined;
  /** Whether the static feed omits the train on this date. */
  isWithdrawn = false;
  /** Until this time, a report that the train does not run may keep it off sale. */
  doubtedUntilMs = 0;
  /** The run under which passengers have found the train. */
  run: RunKey | undefined;

  constructor(
    readonly train: Train,
    readonly day: number,
  ) {}

  get name(): string {
    return `train ${this.train.number} on ${dateOf(this.day)}`;
  }

  get isDisrupted(): boolean {
    return this.lastStop < LAST_STOP || this.skippedStop !== undefined;
  }

  get runsAsPlanned(): boolean {
    return !this.isDisrupted && this.delay === undefined && !this.wasRetimed;
  }

  carries(from: number, to: number): boolean {
    return to <= this.lastStop && from !== this.skippedStop && to !== this.skippedStop;
  }

  plannedDepartureMs(stop: number): number {
    return timeOf(this.day, 0, this.train.startMinute + this.retimedMinutes + departsAfter(stop));
  }

  plannedArrivalMs(stop: number): number {
    return timeOf(this.day, 0, this.train.startMinute + this.retimedMinutes + arrivesAfter(stop));
  }

  delayMinutes(stop: number): number {
    return this.delay !== undefined && stop >= this.delay.stop ? this.delay.minutes : 0;
  }

  departureMs(stop: number): number {
    return this.plannedDepartureMs(stop) + this.delayMinutes(stop) * MINUTE_MS;
  }

  arrivalMs(stop: number): number {
    return this.plannedArrivalMs(stop) + this.delayMinutes(stop) * MINUTE_MS;
  }

  /** Whether a departure from a stop belongs to this train, in any version of the timetable. */
  departsAbout(stop: number, departureMs: number): boolean {
    const firstMs = timeOf(this.day, 0, this.train.startMinute + departsAfter(stop));
    return Math.abs(departureMs - firstMs) <= RETIMING_MINUTES_MAX * MINUTE_MS;
  }
}
