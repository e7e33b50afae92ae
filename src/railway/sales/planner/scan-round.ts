/**
 * One round of the connection scan, which finds the best exit for a boarding: the destination, or a change to a boarding of the previous
 * round. It scans a run only when it is boarded, from its last hop backwards, and examines each hop at most once.
 */
import { msToReach, timesAfter } from '../rules/transfer-rules.js';
import { CLOSED, type DayIndex } from './day-index.js';
import type { Transfer } from './network.js';
import type { OpenRides } from './open-rides.js';
import {
  type Boarding,
  type Exit,
  firstFrom,
  NEVER_S,
  type Profile,
  positionFrom,
  profileOf,
} from './profiles.js';

export interface Destination {
  /** Station numbers. */
  readonly stations: ReadonlySet<number>;
  /** Flags by hop. See `passedOver`. */
  readonly skips: Uint8Array | undefined;
}

/** Boardings by station number, latest first. */
export type StationBoardings = ReadonlyMap<number, readonly Boarding[]>;

/** The exits of a run in order of travel. If all its rides are open, the list has only those that are as good as all later ones. */
interface ExitList {
  readonly exit: Exit;
  readonly later: ExitList | undefined;
}

export class ScanRound {
  /** The least time from an arrival at each station to the destination. */
  readonly leastS: Int32Array;
  /** The profiles of the previous round, by station. */
  readonly #profiles: (Profile | undefined)[];
  /** By run: the number of its last hops that have been examined, and their exits. */
  readonly #examined: Uint16Array;
  readonly #exits = new Map<number, ExitList>();

  /** @param onward The boardings of the previous round. */
  constructor(
    private readonly index: DayIndex,
    private readonly rides: OpenRides,
    private readonly destination: Destination,
    private readonly onward: StationBoardings,
  ) {
    const { transfersTo } = index.network;
    this.#examined = new Uint16Array(index.runs.length);
    this.#profiles = new Array<Profile | undefined>(transfersTo.length).fill(undefined);
    this.leastS = new Int32Array(transfersTo.length).fill(NEVER_S);
    for (const [station, boardings] of onward) {
      const profile = profileOf(boardings);
      this.#profiles[station] = profile;
      let fastestS = NEVER_S;
      for (const { departureS, exit } of profile) fastestS = Math.min(fastestS, exit.arrivalS - departureS);
      for (const { from, neededS } of transfersTo[station]!)
        this.leastS[from] = Math.min(this.leastS[from]!, neededS + fastestS);
    }
    for (const station of destination.stations) this.leastS[station] = 0;
  }

  /** Forgets the examined hops, so that runs can be boarded with later bounds again. */
  restart(): void {
    this.#examined.fill(0);
    this.#exits.clear();
  }

  /**
   * Returns a boarding with its best exit, unless that arrives after the bound.
   * @param boundS It must not be later than in an earlier call for the same run.
   */
  board(hop: number, run: number, boundS: number): Boarding | undefined {
    let exits = this.#exitsFrom(hop, run, boundS);
    while (exits !== undefined && exits.exit.hop < hop) exits = exits.later;
    if (exits === undefined) return undefined;
    const exit = this.rides.shareOf(run) === 'all' ? exits.exit : this.#bestOpenExit(hop, run, exits);
    if (exit === undefined || exit.arrivalS > boundS) return undefined;
    return { hop, run, departureS: this.index.departureS[hop]!, exit };
  }

  /** Examines the hops of a run down to the given one, and returns the exits of all examined hops. */
  #exitsFrom(first: number, run: number, boundS: number): ExitList | undefined {
    const { starts, to, arrivalS } = this.index;
    const { leastS } = this;
    const end = starts[run + 1]!;
    const examined = this.#examined[run]!;
    const known = examined === 0 ? undefined : this.#exits.get(run);
    if (end - examined <= first) return known;
    this.#examined[run] = end - first;
    const share = this.rides.shareOf(run);
    if (share === 'none') return undefined;
    let exits = known;
    for (let hop = end - examined - 1; hop >= first; hop -= 1) {
      const station = to[hop]!;
      const staying = share === 'all' ? exits?.exit : undefined;
      const untilS = staying === undefined ? boundS : Math.min(boundS, staying.arrivalS);
      if (station === CLOSED || arrivalS[hop]! + leastS[station]! > untilS) continue;
      const exit =
        this.destination.stations.has(station) && this.destination.skips?.[hop] !== 1
          ? { hop, arrivalS: arrivalS[hop]!, moves: 0, transferS: 0, next: undefined }
          : this.#bestExit(hop, run, staying);
      if (exit !== undefined && exit !== staying && exit.arrivalS <= boundS) exits = { exit, later: exits };
    }
    if (exits !== undefined && exits !== known) this.#exits.set(run, exits);
    return exits;
  }

  /** Returns the best exit that ends an open ride from a hop. A tie goes to the earlier exit. */
  #bestOpenExit(hop: number, run: number, exits: ExitList | undefined): Exit | undefined {
    const { stop } = this.index;
    let best: Exit | undefined;
    for (let each = exits; each !== undefined; each = each.later) {
      const { exit } = each;
      const isBetter = best === undefined || (exit.arrivalS - best.arrivalS || exit.moves - best.moves) < 0;
      if (isBetter && this.rides.has(run, stop[hop]!, stop[exit.hop]! + 1)) best = exit;
    }
    return best;
  }

  /** Compares staying on the run with changing after this hop. A tie goes to the change, so that no passenger rides out and back. */
  #bestExit(hop: number, run: number, staying: Exit | undefined): Exit | undefined {
    const { network, to } = this.index;
    const alightsS = this.index.arrivalS[hop]! + this.rides.lateS(run);
    let best = staying;
    for (const transfer of network.transfers[to[hop]!]!) {
      const profile = this.#profiles[transfer.to];
      let transferS = transfer.neededS;
      let next = profile && firstFrom(profile, alightsS + transferS);
      if (
        next !== undefined &&
        network.dependsOnTrain[transfer.to] === 1 &&
        (transfer.byTrain !== undefined || next.run === run) &&
        next.exit.arrivalS <= (best?.arrivalS ?? NEVER_S)
      )
        [next, transferS] = this.#changeByTrain(run, alightsS, transfer);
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

  /**
   * Returns the best boarding at a station that the passengers of a run can reach, and the seconds that the change needs. The station's
   * profile is not enough, because they may be unable to change to its best train.
   */
  #changeByTrain(
    run: number,
    alightsS: number,
    { to: station, byTrain, neededS: usualS }: Transfer,
  ): [Boarding | undefined, number] {
    const { runs } = this.index;
    const { schedule, date } = runs[run]!;
    const times = byTrain && timesAfter(byTrain, { line: schedule.line, train: schedule.train, date });
    const boardings = this.onward.get(station) ?? [];
    let found: [Boarding | undefined, number] = [undefined, 0];
    for (let at = positionFrom(boardings, alightsS); at >= 0; at -= 1) {
      const next = boardings[at]!;
      const bestS = found[0]?.exit.arrivalS ?? NEVER_S;
      if (next.departureS >= bestS) break;
      if (next.exit.arrivalS >= bestS || next.run === run) continue;
      const neededS =
        times === undefined
          ? usualS
          : Math.ceil((msToReach(times, runs[next.run]!.schedule) ?? Infinity) / 1_000);
      if (alightsS + neededS <= next.departureS) found = [next, neededS];
    }
    return found;
  }
}
