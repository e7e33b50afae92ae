/**
 * Finds the itineraries that are Pareto-optimal in departure, arrival and changes, with the profile variant of the Connection Scan
 * Algorithm (Dibbelt, Pajor, Strasser and Wagner, 2018).
 *
 * Round k scans the hops from the latest to the earliest, and computes for each station its *profile*: the best ways from there to the
 * destination with at most k changes. A passenger who alights continues with a profile of round k - 1. Each round computes the
 * origin's profile first, because its arrivals bound the much larger scan for the other stations.
 */

import type { PlannedLeg } from '../../../client/itineraries/leg-check.js';
import { addDays, daysAround } from '../../../rules/dates.js';
import { dateIn } from '../../../text/time-zones.js';
import { msToReach, timesAfter } from '../rules/transfer-rules.js';
import type { DayIndex } from './day-index.js';
import { passedOver } from './end-stops.js';
import { HopSelection, type Start } from './hop-selection.js';
import type { Transfer } from './network.js';
import { NONE, type Obstacles, OpenRides, type Party, type Restriction, SOME } from './open-rides.js';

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

/** The best continuation for a passenger on a run. */
interface Exit {
  /** The hop after which the passenger alights. */
  readonly hop: number;
  /** The arrival at the destination. */
  readonly arrivalS: number;
  /** The number of changes between different stations that follow. It decides between exits with the same arrival. */
  readonly moves: number;
  readonly transferS: number;
  readonly next: Boarding | undefined;
}

/** The exits of a run that has only some open rides, in order of travel. */
interface ExitList {
  readonly exit: Exit;
  readonly toStop: number;
  readonly later: ExitList | undefined;
}

interface Boarding {
  readonly hop: number;
  readonly departureS: number;
  readonly exit: Exit;
}

/** Both the departures and the arrivals of a profile fall strictly. */
type Profile = Boarding[];

/** The ways to the destination after a change. The lists are by station. */
interface Onward {
  readonly profiles: readonly (Profile | undefined)[];
  /**
   * All boardings at the stations of `dependsOnTrain`, latest first. A profile is not enough there, because a passenger may be unable to
   * change to its best train.
   */
  readonly boardings: readonly (readonly Boarding[] | undefined)[];
  /** The least time from an arrival to the destination. */
  readonly leastS: Int32Array;
}

/** Later than any time of an index. It is an integer, because Infinity would slow the arithmetic of the scan. */
const NEVER_S = 2 ** 29;
/** The bound while no itinerary is known. A station from which the destination is never reached does not meet it. */
const LATEST_S = NEVER_S - 1;
const NO_BOARDINGS: readonly Boarding[] = [];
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
      {
        ...query,
        ...(from && { from, fromRanks: [] }),
        ...(to && { to, toRanks: [] }),
      },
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
    let repeated: number | undefined;
    for (const boarding of optimalBoardings(index, query, new OpenRides(index, query, party, restrictions))) {
      const hop = secondBoarding(index, boarding);
      if (hop === undefined) found.push(legsOf(index, boarding, 0));
      else repeated = hop;
    }
    if (repeated === undefined || cases.length + 2 > SCANS_MAX) continue;
    const [run, stop] = [index.run[repeated]!, index.stop[repeated]!];
    cases.push(
      [...restrictions, { run, forbids: (from) => from >= stop }],
      [...restrictions, { run, forbids: (from) => from < stop }],
    );
  }
  return (cases.length > 1 ? unbeaten(found) : found).filter(([first]) => first!.date === index.date);
}

/** Returns the first boardings of the optimal itineraries of the date, and of the next ones after it, which can beat those of other scans. */
function optimalBoardings(index: DayIndex, query: ScanQuery, rides: OpenRides): Boarding[] {
  const scan = new Scan(index, query, rides);
  const found: Boarding[] = [];
  let onward = scan.onwardOf([], []);
  let withFewerChanges: Profile = [];
  for (let changes = 0; changes <= query.changes; changes += 1) {
    const origin = scan.fromOrigin(onward, withFewerChanges);
    for (const boarding of origin.slice(Math.max(0, positionFrom(origin, index.dayEndS)))) {
      const { departureS, exit } = boarding;
      if (1_000 * (exit.arrivalS - departureS) > index.network.rules.longestJourney) continue;
      if ((firstFrom(withFewerChanges, departureS)?.exit.arrivalS ?? Infinity) > exit.arrivalS)
        found.push(boarding);
    }
    if (changes < query.changes) onward = scan.fromStations(onward, origin, query.changes - changes);
    withFewerChanges = origin;
  }
  return found;
}

/** Returns the hop at which an itinerary boards a run that it has already used. */
function secondBoarding(index: DayIndex, { hop, exit }: Boarding): number | undefined {
  for (let later = exit.next; later !== undefined; later = later.exit.next)
    if (index.run[later.hop] === index.run[hop]) return later.hop;
  return exit.next && secondBoarding(index, exit.next);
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

class Scan {
  /** The departures from the origin's stations, latest first. */
  readonly #departures: { readonly hop: number; readonly at: number; readonly run: number }[] = [];
  /** Flags by station number. */
  readonly #isDestination: Uint8Array;
  /** Flags by hop. */
  readonly #skipsDestination: Uint8Array | undefined;
  /** The best exit of each run during a pass over the hops. */
  readonly #exits: (Exit | undefined)[];

  constructor(
    private readonly index: DayIndex,
    query: ScanQuery,
    private readonly rides: OpenRides,
  ) {
    const { network, byRun, byStation } = index;
    const numbersOf = (codes: readonly string[]): Set<number> =>
      new Set(codes.flatMap((code) => network.numbers.get(code) ?? []));
    const skipsOrigin = passedOver(index, 'from', query.from, query.fromRanks);
    for (const station of numbersOf(query.from))
      for (let next = byStation.starts[station]!; next < byStation.starts[station + 1]!; next += 1) {
        const at = byStation.at[next]!;
        const run = byStation.run[next]!;
        const hop = byRun.hops[at]!;
        if (rides.ofRun[run] !== NONE && skipsOrigin?.[hop] !== 1) this.#departures.push({ hop, at, run });
      }
    if (query.from.length > 1) this.#departures.sort((a, b) => a.hop - b.hop);
    this.#isDestination = new Uint8Array(network.numbers.size);
    for (const station of numbersOf(query.to)) this.#isDestination[station] = 1;
    this.#skipsDestination = passedOver(index, 'to', query.to, query.toRanks);
    this.#exits = new Array<Exit | undefined>(index.runs.length).fill(undefined);
  }

  /**
   * Returns the joint profile of the origin's stations.
   * @param known The origin's profile of the previous round.
   */
  fromOrigin(onward: Onward, known: Profile): Profile {
    const selection = new HopSelection(this.index, this.rides.ofRun, onward.leastS);
    selection.addStarts(this.#starts(known));
    const origin: Profile = [];
    for (const boarding of this.#boardings(selection, onward, known)) extend(origin, boarding);
    return origin;
  }

  /**
   * Returns the profiles of the stations, as far as a later round can use them to improve on the origin's profile.
   * @param ridesBefore The most rides before a boarding of this round.
   */
  fromStations(onward: Onward, origin: Profile, ridesBefore: number): Onward {
    const { network, from, dayEndS } = this.index;
    const selection = new HopSelection(this.index, this.rides.ofRun, onward.leastS);
    if (ridesBefore === 1) selection.addChanges(this.#starts(origin));
    else selection.addAll(firstFrom(origin, dayEndS)?.exit.arrivalS ?? LATEST_S);
    const profiles = new Array<Profile | undefined>(network.numbers.size).fill(undefined);
    const boardings = profiles.slice();
    for (const boarding of this.#boardings(selection, onward, origin)) {
      const station = from[boarding.hop]!;
      profiles[station] ??= [];
      extend(profiles[station], boarding);
      if (network.dependsOnTrain[station] === 0) continue;
      boardings[station] ??= [];
      boardings[station].push(boarding);
    }
    return this.onwardOf(profiles, boardings);
  }

  onwardOf(profiles: Onward['profiles'], boardings: Onward['boardings']): Onward {
    const { transfers } = this.index.network;
    const leastS = new Int32Array(transfers.length).fill(NEVER_S);
    const fastestS = leastS.slice();
    for (let station = 0; station < profiles.length; station += 1)
      for (const { departureS, exit } of profiles[station] ?? NO_BOARDINGS)
        fastestS[station] = Math.min(fastestS[station]!, exit.arrivalS - departureS);
    for (let station = 0; station < transfers.length; station += 1)
      if (this.#isDestination[station] === 1) leastS[station] = 0;
      else if (profiles.length > 0)
        for (const { to, neededS } of transfers[station]!)
          leastS[station] = Math.min(leastS[station]!, neededS + fastestS[to]!);
    return { profiles, boardings, leastS };
  }

  /** Bounds each departure from the origin by the next known itinerary. A departure after the date matters only if it beats all others. */
  #starts(known: Profile): Start[] {
    const { departureS, dayEndS } = this.index;
    const starts: Start[] = [];
    let boundS = firstFrom(known, dayEndS)?.exit.arrivalS ?? LATEST_S;
    let next = 0;
    for (const { hop, at, run } of this.#departures) {
      for (; next < known.length && known[next]!.departureS >= departureS[hop]!; next += 1)
        boundS = Math.min(boundS, known[next]!.exit.arrivalS);
      if (departureS[hop]! <= boundS) starts.push({ at, run, boundS });
    }
    return starts;
  }

  /**
   * Returns the selected boardings with their best exits, latest first.
   * @param known A profile of the origin. A passenger on a hop has left the origin before that hop, and on the index's date. A change
   *   after the hop is therefore useless if it arrives later than the next known itinerary.
   */
  #boardings({ events }: HopSelection, onward: Onward, known: Profile): Boarding[] {
    const { departureS, arrivalS, to, run, stop, dayEndS } = this.index;
    const { ofRun } = this.rides;
    const exits = this.#exits;
    const allExits = new Map<number, ExitList>();
    const boardings: Boarding[] = [];
    let boundS = firstFrom(known, dayEndS)?.exit.arrivalS ?? LATEST_S;
    let next = 0;
    for (let at = 0; at < events.length; at += 1) {
      const hop = events[at]! >>> 1;
      const train = run[hop]!;
      for (; next < known.length && known[next]!.departureS >= departureS[hop]!; next += 1)
        boundS = Math.min(boundS, known[next]!.exit.arrivalS);
      const isPartlyFull = ofRun[train] === SOME;
      let exit = exits[train];
      if (events[at]! % 2 === 1) {
        if (isPartlyFull) exit = this.#bestOpenExit(train, stop[hop]!, allExits.get(train));
        if (exit !== undefined && exit.arrivalS <= boundS)
          boardings.push({ hop, departureS: departureS[hop]!, exit });
        continue;
      }
      const end = to[hop]!;
      if (this.#isDestination[end] === 1 && this.#skipsDestination?.[hop] !== 1)
        exit = { hop, arrivalS: arrivalS[hop]!, moves: 0, transferS: 0, next: undefined };
      else if (arrivalS[hop]! + onward.leastS[end]! <= Math.min(boundS, exit?.arrivalS ?? NEVER_S))
        exit = this.#bestExit(hop, exit, onward);
      if (!isPartlyFull) exits[train] = exit;
      else if (exit !== undefined && exit.arrivalS <= boundS)
        allExits.set(train, { exit, toStop: stop[hop]! + 1, later: allExits.get(train) });
    }
    for (let at = 0; at < events.length; at += 1) exits[run[events[at]! >>> 1]!] = undefined;
    return boardings;
  }

  /** Returns the best exit that ends an open ride from a stop. A tie goes to the earlier exit. */
  #bestOpenExit(train: number, fromStop: number, exits: ExitList | undefined): Exit | undefined {
    let best: Exit | undefined;
    for (let each = exits; each !== undefined; each = each.later) {
      const { exit, toStop } = each;
      const isBetter = best === undefined || (exit.arrivalS - best.arrivalS || exit.moves - best.moves) < 0;
      if (isBetter && this.rides.has(train, fromStop, toStop)) best = exit;
    }
    return best;
  }

  /** Compares staying on the run with changing after this hop. A tie goes to the change, so that no passenger rides out and back. */
  #bestExit(hop: number, staying: Exit | undefined, onward: Onward): Exit | undefined {
    const { network, to, run } = this.index;
    const alightsS = this.index.arrivalS[hop]! + this.rides.lateS[run[hop]!]!;
    let best = staying;
    for (const transfer of network.transfers[to[hop]!]!) {
      let transferS = transfer.neededS;
      let next = firstFrom(onward.profiles[transfer.to] ?? NO_BOARDINGS, alightsS + transferS);
      if (
        next !== undefined &&
        network.dependsOnTrain[transfer.to] === 1 &&
        (transfer.byTrain !== undefined || run[next.hop] === run[hop]) &&
        next.exit.arrivalS <= (best?.arrivalS ?? NEVER_S)
      )
        [next, transferS] = this.#changeByTrain(run[hop]!, alightsS, transfer, onward);
      if (next === undefined) continue;
      const { arrivalS } = next.exit;
      const moves = next.exit.moves + (transfer.to === to[hop] ? 0 : 1);
      if (
        best === undefined ||
        arrivalS < best.arrivalS ||
        (arrivalS === best.arrivalS && moves <= best.moves)
      )
        best = { hop, arrivalS, moves, transferS, next };
    }
    return best;
  }

  /** Returns the best boarding at a station that the passengers of a run can reach, and the seconds that the change needs. */
  #changeByTrain(
    train: number,
    alightsS: number,
    { to: station, byTrain, neededS: usualS }: Transfer,
    onward: Onward,
  ): [Boarding | undefined, number] {
    const { runs, run } = this.index;
    const { schedule, date } = runs[train]!;
    const times = byTrain && timesAfter(byTrain, { line: schedule.line, train: schedule.train, date });
    const boardings = onward.boardings[station] ?? NO_BOARDINGS;
    let found: [Boarding | undefined, number] = [undefined, 0];
    for (let at = positionFrom(boardings, alightsS); at >= 0; at -= 1) {
      const next = boardings[at]!;
      const bestS = found[0]?.exit.arrivalS ?? NEVER_S;
      if (next.departureS >= bestS) break;
      if (next.exit.arrivalS >= bestS || run[next.hop] === train) continue;
      const neededS =
        times === undefined
          ? usualS
          : Math.ceil((msToReach(times, runs[run[next.hop]!]!.schedule) ?? Infinity) / 1_000);
      if (alightsS + neededS <= next.departureS) found = [next, neededS];
    }
    return found;
  }
}

/** Adds a boarding that departs no later than all others of the profile, unless one of them arrives as early. */
function extend(profile: Profile, boarding: Boarding): void {
  if (profile.length > 0) {
    const earliest = profile[profile.length - 1]!;
    if (earliest.exit.arrivalS <= boarding.exit.arrivalS) return;
    if (earliest.departureS === boarding.departureS) profile.pop();
  }
  profile.push(boarding);
}

/** Returns the first boarding at or after a time, which is also the one that arrives first. */
function firstFrom(profile: readonly Boarding[], timeS: number): Boarding | undefined {
  const at = positionFrom(profile, timeS);
  return at < 0 ? undefined : profile[at];
}

function positionFrom(profile: readonly Boarding[], timeS: number): number {
  let found = -1;
  for (let low = 0, high = profile.length - 1; low <= high; ) {
    const middle = (low + high) >>> 1;
    if (profile[middle]!.departureS < timeS) high = middle - 1;
    else {
      found = middle;
      low = middle + 1;
    }
  }
  return found;
}

const shifted = (date: string, days: number): string => (days === 0 ? date : addDays(date, days));

function legsOf(index: DayIndex, { hop, exit }: Boarding, transferS: number): Leg[] {
  const { schedule, date, dayStartMs } = index.runs[index.run[hop]!]!;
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
