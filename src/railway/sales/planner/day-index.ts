/**
 * The index for the searches of one date. A *hop* is the ride of one run from a stop to the next. The index has every hop that an itinerary
 * of the date can use, run by run in order of travel, with one array for each field.
 */
import type { TrainSchedule } from '../../../client/index.js';
import { DAY_MS } from '../../../rules/dates.js';
import { isoIn } from '../../../text/time-zones.js';
import type { Network } from './network.js';

export interface IndexedRun {
  readonly schedule: TrainSchedule;
  readonly date: string;
  readonly dayStartMs: number;
}

/** Replaces the station of a hop's end at which passengers cannot board or alight. */
export const CLOSED = -1;

export interface DayIndex {
  readonly network: Network;
  readonly date: string;
  readonly runs: readonly IndexedRun[];
  /** The first hop of each run, followed by the number of hops. */
  readonly starts: Int32Array;
  /** The times count from an arbitrary instant before the date. */
  readonly departureS: Int32Array;
  readonly arrivalS: Int32Array;
  /** The time by which the date has ended in every time zone of the timetable. */
  readonly dayEndS: number;
  /** Station numbers, or CLOSED. */
  readonly from: Int32Array;
  readonly to: Int32Array;
  /** The index of the hop's first stop in its run. */
  readonly stop: Int32Array;
  /** The hops that can be boarded, station by station and latest first. Those of station s begin at `starts[s]`. */
  readonly byStation: Readonly<Record<'starts' | 'hop' | 'run' | 'departureS', Int32Array>>;
  /** The runs from which a passenger can alight at each station, roughly latest first. */
  readonly arriving: readonly Int32Array[];
}

/** The estimated size in memory. */
export const bytesOf = ({ runs, stop }: DayIndex): number => 2_048 + 80 * runs.length + 9 * stop.byteLength;

export function buildDayIndex(network: Network, date: string): DayIndex {
  const { schedules } = network.timetable;
  const [startMs, dayEndMs] = boundsOf(date, schedules);
  const endMs = dayEndMs + network.rules.longestJourney;
  const runs: IndexedRun[] = [];
  const hops: Record<'departureS' | 'arrivalS' | 'from' | 'to' | 'run' | 'stop', number[]> = {
    departureS: [],
    arrivalS: [],
    from: [],
    to: [],
    run: [],
    stop: [],
  };
  const starts = [0];
  for (const schedule of schedules) {
    const { stops, dates, dayStartsMs } = schedule;
    const numbers = stops.map(({ station }) => network.numbers.get(station)!);
    const [firstMs, lastMs] = [1_000 * stops[0]!.departureS, 1_000 * stops.at(-1)!.arrivalS];
    for (let day = 0; day < dates.length; day += 1) {
      const dayStartMs = dayStartsMs[day]!;
      if (dayStartMs + lastMs < startMs || dayStartMs + firstMs > endMs) continue;
      const offsetS = Math.floor((dayStartMs - startMs) / 1_000);
      for (let stop = 0; stop + 1 < stops.length; stop += 1) {
        const here = stops[stop]!;
        const next = stops[stop + 1]!;
        if (offsetS + here.departureS < 0) continue;
        hops.departureS.push(offsetS + here.departureS);
        hops.arrivalS.push(offsetS + next.arrivalS);
        hops.from.push(here.boarding === 'none' ? CLOSED : numbers[stop]!);
        hops.to.push(next.alighting === 'none' ? CLOSED : numbers[stop + 1]!);
        hops.run.push(runs.length);
        hops.stop.push(stop);
      }
      starts.push(hops.run.length);
      runs.push({ schedule, date: dates[day]!, dayStartMs });
    }
  }
  const order = latestFirst(hops.departureS);
  const stations = network.transfers.length;
  return {
    network,
    date,
    runs,
    starts: new Int32Array(starts),
    dayEndS: (dayEndMs - startMs) / 1_000,
    departureS: new Int32Array(hops.departureS),
    arrivalS: new Int32Array(hops.arrivalS),
    from: new Int32Array(hops.from),
    to: new Int32Array(hops.to),
    stop: new Int32Array(hops.stop),
    byStation: byStation(hops, groupBy(order, hops.from, stations)),
    arriving: groupBy(order, hops.to, stations).map((each) =>
      new Int32Array(each).map((hop) => hops.run[hop]!),
    ),
  };
}

/** Returns the hops of each station. @param ends The station of each hop, or CLOSED. */
function groupBy(hops: Int32Array, ends: readonly number[], stations: number): number[][] {
  const lists = Array.from({ length: stations }, (): number[] => []);
  for (const hop of hops) if (ends[hop] !== CLOSED) lists[ends[hop]!]!.push(hop);
  return lists;
}

function byStation(
  { run, departureS }: Record<'run' | 'departureS', readonly number[]>,
  lists: readonly (readonly number[])[],
): DayIndex['byStation'] {
  const starts = new Int32Array(lists.length + 1);
  for (const [station, { length }] of lists.entries()) starts[station + 1] = starts[station]! + length;
  const hop = new Int32Array(starts[lists.length]!);
  for (const [station, hops] of lists.entries()) hop.set(hops, starts[station]);
  return {
    starts,
    hop,
    run: hop.map((each) => run[each]!),
    departureS: hop.map((each) => departureS[each]!),
  };
}

/** Returns the hops, latest departure first. Hops with equal times are in reverse order of the index. */
function latestFirst(departureS: readonly number[]): Int32Array {
  const count = departureS.length;
  // Each key holds the time and the position, because sorting plain numbers is several times faster than calling a comparator.
  const keys = new Float64Array(departureS).map((timeS, hop) => timeS * count + hop);
  return new Int32Array(
    keys
      .sort()
      .reverse()
      .map((key) => key % count),
  );
}

/** Returns instants between which the date lies in every time zone of the timetable, also if the clocks change on that date. */
function boundsOf(date: string, schedules: readonly TrainSchedule[]): [startMs: number, endMs: number] {
  const zones = new Set<string>();
  for (const { timezone, stops } of schedules) for (const stop of stops) zones.add(stop.timezone ?? timezone);
  const midnights = [...zones].flatMap((zone) =>
    [-1, 2].map((days) =>
      Date.parse(`${date}T00:00:00${isoIn(zone, Date.parse(date) + days * DAY_MS).slice(-6)}`),
    ),
  );
  return [Math.min(...midnights), Math.max(...midnights) + DAY_MS];
}
