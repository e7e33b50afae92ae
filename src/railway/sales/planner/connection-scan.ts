/**
 * Finds the itineraries that are Pareto-optimal in departure, arrival and changes, with the profile variant of the Connection Scan
 * Algorithm (Dibbelt, Pajor, Strasser and Wagner, 2018).
 *
 * Round k computes for each station its *profile*: the best ways from there to the destination with at most k changes. A passenger who
 * alights continues with a profile of round k - 1. Each round computes the origin's profile first, because its arrivals limit the
 * boardings that are useful at the other stations.
 */

import type { PlannedLeg } from '../../../client/itineraries/leg-check.js';
import { addDays, daysAround } from '../../../rules/dates.js';
import { dateIn } from '../../../text/time-zones.js';
import type { DayIndex } from './day-index.js';
import { passedOver } from './end-stops.js';
import { type Obstacles, OpenRides, type Party, type Restriction } from './open-rides.js';
import {
  type Boarding,
  type Departure,
  firstFrom,
  latestFirst,
  type Profile,
  positionFrom,
  profileOf,
} from './profiles.js';
import { ScanRound, type StationBoardings } from './scan-round.js';
import { firstBoardings, laterBoardings, secondBoardings } from './useful-boardings.js';

export interface ScanQuery extends Obstacles {
  /** Station codes. */
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** See `PlanItinerariesRequest.from_ranks`. */
  readonly fromRanks?: readonly number[];
  readonly toRanks?: readonly number[];
  readonly changes: number;
}

export type Leg = PlannedLeg;

/** The most scans that one search spends on itineraries that board a run twice. See `optimalItineraries`. */
const SCANS_MAX = 15;

/** Returns the legs of each itinerary that departs on the index's date, sorted by departure and then by changes. */
export function findItineraries(index: DayIndex, query: ScanQuery, party?: Party): Leg[][] {
  const [from, to] = [exactOf(query.from, query.fromRanks), exactOf(query.to, query.toRanks)];
  let found = optimalItineraries(index, query, party);
  // A faster journey to another station of the city must not hide the journeys to the station that was asked for.
  if (from !== undefined || to !== undefined) {
    const exact = optimalItineraries(
      index,
      Object.assign({}, query, from && { from, fromRanks: [] }, to && { to, toRanks: [] }),
      party,
    );
    found = [
      ...new Map(
        [...found, ...exact].map((legs) => [JSON.stringify(legs.map(({ run }) => run)), legs]),
      ).values(),
    ];
  }
  return found.sort((a, b) => a[0]!.departureMs - b[0]!.departureMs || a.length - b.length);
}

/** Returns the stations that were asked for by name, if their end has others too. */
function exactOf(codes: readonly string[], ranks: readonly number[] = []): string[] | undefined {
  const exact = codes.filter((_, at) => !ranks[at]);
  return exact.length > 0 && exact.length < codes.length ? exact : undefined;
}

/**
 * A scan may avoid a full ride by leaving a run and boarding it at a later stop, but the legs of a booking need different runs. Such an itinerary
 * can hide valid ones. Those board the run either before the stop of the second boarding or not, so both cases are scanned.
 */
function optimalItineraries(index: DayIndex, query: ScanQuery, party: Party | undefined): Leg[][] {
  const cases: Restriction[][] = [[]];
  const found: Leg[][] = [];
  for (const restrictions of cases) {
    let repeated: Boarding | undefined;
    for (const boarding of optimalBoardings(index, query, new OpenRides(index, query, party, restrictions))) {
      const again = repeatedBoarding(boarding);
      if (again === undefined) found.push(legsOf(index, boarding, 0));
      else repeated = again;
    }
    if (repeated === undefined || cases.length + 2 > SCANS_MAX) continue;
    const [run, stop] = [repeated.run, index.stop[repeated.hop]!];
    cases.push(
      [...restrictions, { run, forbids: (from) => from >= stop }],
      [...restrictions, { run, forbids: (from) => from < stop }],
    );
  }
  return (cases.length > 1 ? unbeaten(found) : found).filter(([first]) => first!.date === index.date);
}

/** Returns the first boardings of the optimal itineraries of the date, and of the next ones after it, which can beat those of other scans. */
function optimalBoardings(index: DayIndex, query: ScanQuery, rides: OpenRides): Boarding[] {
  const departures = departuresOf(index, query, rides);
  const destination = {
    stations: numbersOf(index, query.to),
    skips: passedOver(index, 'to', query.to, query.toRanks),
  };
  const found: Boarding[] = [];
  let onward: StationBoardings = new Map();
  let withFewerChanges: Profile = [];
  for (let changes = 0; changes <= query.changes; changes += 1) {
    const round = new ScanRound(index, rides, destination, onward);
    const origin = profileOf(firstBoardings(index, round, departures, withFewerChanges));
    for (const boarding of origin.slice(Math.max(0, positionFrom(origin, index.dayEndS)))) {
      const { departureS, exit } = boarding;
      if (1_000 * (exit.arrivalS - departureS) > index.network.rules.longestJourney) continue;
      if ((firstFrom(withFewerChanges, departureS)?.exit.arrivalS ?? Infinity) > exit.arrivalS)
        found.push(boarding);
    }
    withFewerChanges = origin;
    if (changes === query.changes) break;
    round.restart();
    onward =
      changes === query.changes - 1
        ? secondBoardings(
            index,
            round,
            departures,
            origin,
            index.network.backwards.from(destination.stations),
          )
        : laterBoardings(index, round, origin, index.network.forwards.from(numbersOf(index, query.from)));
  }
  return found;
}

function numbersOf({ network }: DayIndex, codes: readonly string[]): Set<number> {
  const numbers = new Set<number>();
  for (const code of codes) {
    const number = network.numbers.get(code);
    if (number !== undefined) numbers.add(number);
  }
  return numbers;
}

/** Returns the departures from the origin's stations, in the order of `DayIndex.byStation`. */
function departuresOf(index: DayIndex, { from, fromRanks }: ScanQuery, rides: OpenRides): Departure[] {
  const { starts, hop, run, departureS } = index.byStation;
  const skips = passedOver(index, 'from', from, fromRanks);
  const found: Departure[] = [];
  for (const station of numbersOf(index, from))
    for (let at = starts[station]!; at < starts[station + 1]!; at += 1)
      if (rides.shareOf(run[at]!) !== 'none' && skips?.[hop[at]!] !== 1)
        found.push({ hop: hop[at]!, run: run[at]!, departureS: departureS[at]! });
  return from.length > 1 ? found.sort(latestFirst) : found;
}

/** Returns the boarding of a run that the itinerary has already used. */
function repeatedBoarding({ run, exit }: Boarding): Boarding | undefined {
  for (let later = exit.next; later !== undefined; later = later.exit.next)
    if (later.run === run) return later;
  return exit.next && repeatedBoarding(exit.next);
}

/** Of equally good itineraries, the first is kept. */
function unbeaten(found: readonly Leg[][]): Leg[][] {
  const isAsGood = (a: Leg[], b: Leg[]): boolean =>
    a.length <= b.length &&
    a[0]!.departureMs >= b[0]!.departureMs &&
    a.at(-1)!.arrivalMs <= b.at(-1)!.arrivalMs;
  return found.filter(
    (each, at) =>
      !found.some((rival, rivalAt) => isAsGood(rival, each) && (rivalAt < at || !isAsGood(each, rival))),
  );
}

const shifted = (date: string, days: number): string => (days === 0 ? date : addDays(date, days));

function legsOf(index: DayIndex, { hop, run, exit }: Boarding, transferS: number): Leg[] {
  const { schedule, date, dayStartMs } = index.runs[run]!;
  const [fromStop, toStop] = [index.stop[hop]!, index.stop[exit.hop]! + 1];
  const [from, to] = [schedule.stops[fromStop]!, schedule.stops[toStop]!];
  const departureMs = dayStartMs + 1_000 * from.departureS;
  // The date is derived as the nodes derive it, because they are asked for the leg by this date.
  const days = daysAround(from);
  const leg = {
    run: { line: schedule.line, train: schedule.train, date },
    fromStop,
    toStop,
    fromStation: from.station,
    toStation: to.station,
    date:
      days.length === 1 ? shifted(date, days[0]!) : dateIn(from.timezone ?? schedule.timezone, departureMs),
    departureMs,
    arrivalMs: dayStartMs + 1_000 * to.arrivalS,
    transferMs: 1_000 * transferS,
  };
  return exit.next === undefined ? [leg] : [leg, ...legsOf(index, exit.next, exit.transferS)];
}
