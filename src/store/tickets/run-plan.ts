/** The decoded, immutable plan of a run: its stops, its times and the seats of each class. */

import { fail } from '../../env/invariant.js';
import { pb } from '../../proto/index.js';
import { SeatLayout } from './seats/seat-layout.js';

export interface Stop {
  readonly station: string;
  readonly name: string;
  readonly arrivalS: number;
  readonly departureS: number;
  readonly boarding: pb.StopUse;
  readonly alighting: pb.StopUse;
  /** The time zone of the stop, or '' if it is that of the run. */
  readonly timezone: string;
}

export const stopsOf = (stops: readonly pb.StopTime.$Properties[] | null | undefined): Stop[] =>
  (stops ?? []).map(({ station, name, arrivalS, departureS, boarding, alighting, timezone }) => ({
    station: station ?? '',
    name: name ?? '',
    arrivalS: arrivalS ?? 0,
    departureS: departureS ?? 0,
    boarding: boarding ?? pb.StopUse.STOP_USE_REGULAR,
    alighting: alighting ?? pb.StopUse.STOP_USE_REGULAR,
    timezone: timezone ?? '',
  }));

export const mayBoard = ({ boarding }: Stop): boolean => boarding !== pb.StopUse.STOP_USE_NONE;
export const mayAlight = ({ alighting }: Stop): boolean => alighting !== pb.StopUse.STOP_USE_NONE;

/** Whether passengers may board at `from` and alight at `to`. */
export function mayTravel(stops: readonly Stop[], from: number, to: number): boolean {
  const [origin, destination] = [stops[from], stops[to]];
  return origin !== undefined && destination !== undefined && mayBoard(origin) && mayAlight(destination);
}

/**
 * The trips between two stations. A train may call at a station twice, so each call at `toStation` is paired with the latest
 * unpaired call at `fromStation` before it. Calls that do not allow boarding or alighting are ignored.
 */
export function tripsBetween(
  stops: readonly Stop[],
  fromStation: string,
  toStation: string,
): { from: number; to: number }[] {
  const trips: { from: number; to: number }[] = [];
  let from: number | undefined;
  for (const [at, stop] of stops.entries()) {
    if (stop.station === fromStation) {
      if (mayBoard(stop)) from = at;
    } else if (stop.station === toStation && from !== undefined && mayAlight(stop)) {
      trips.push({ from, to: at });
      from = undefined;
    }
  }
  return trips;
}

/** Layouts are cached, because thousands of runs share a few dozen of them, and a copy for each run would take megabytes. */
const LAYOUTS_KEPT_MAX = 256;
const layouts = new Map<string, SeatLayout>();

function layoutOf(coaches: readonly pb.Coach.$Properties[]): SeatLayout {
  const content = JSON.stringify(
    coaches.map(({ number, rows, letters, missing, windows, aisles }) => [
      number ?? 0,
      rows ?? 0,
      letters ?? '',
      missing ?? [],
      windows ?? '',
      aisles ?? '',
    ]),
  );
  let layout = layouts.get(content);
  if (layout === undefined) {
    layout = new SeatLayout(coaches);
    if (layouts.size >= LAYOUTS_KEPT_MAX) layouts.clear();
    layouts.set(content, layout);
  }
  return layout;
}

export class RunPlan {
  readonly stops: readonly Stop[];
  /** By class, in the order in which the coaches name them. */
  readonly layouts: ReadonlyMap<string, SeatLayout>;
  readonly dayStartMs: number;
  readonly timezone: string;

  /** @param publish must be valid */
  constructor(readonly publish: pb.Publish.$Properties) {
    this.stops = stopsOf(publish.stops);
    this.dayStartMs = publish.dayStartMs ?? 0;
    this.timezone = publish.timezone ?? '';
    const coaches = publish.coaches ?? [];
    const names = new Set(coaches.map((coach) => coach.class ?? ''));
    this.layouts = new Map(
      [...names].map((name) => [name, layoutOf(coaches.filter((coach) => coach.class === name))]),
    );
  }

  get segments(): number {
    return this.stops.length - 1;
  }

  departureMs(stop: number): number {
    return this.dayStartMs + 1000 * this.#at(stop).departureS;
  }

  arrivalMs(stop: number): number {
    return this.dayStartMs + 1000 * this.#at(stop).arrivalS;
  }

  #at(stop: number): Stop {
    return this.stops[stop] ?? fail('a stop outside the run');
  }

  /** Whether another Publish command has an identical plan. */
  sameAs(other: pb.Publish.$Properties): boolean {
    return Buffer.compare(pb.Publish.encode(this.publish).finish(), pb.Publish.encode(other).finish()) === 0;
  }
}
