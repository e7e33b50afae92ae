/**
 * Decides which rides one scan may use. It judges whole rides and not hops, because a quota can open a long ride over a hop that is
 * closed by itself, and a ride can be full although each of its hops has a seat.
 */
import type { RunKey } from '../../../client/index.js';
import { pairAt } from '../../../rules/trains/stop-pairs.js';
import type { DayIndex } from './day-index.js';

/** The largest party that can book each ride. The lists are by position in `DayIndex.runs`. */
export interface DaySeats {
  /** It changes whenever a value does. */
  readonly version: number;
  /** The smallest and the largest value of each run. */
  readonly least: Uint8Array;
  readonly most: Uint8Array;
  /** The values by `pairAt`, for the runs in which they differ. */
  readonly tables: readonly (Uint8Array | undefined)[];
}

export interface Party {
  readonly size: number;
  readonly seats: DaySeats;
}

export interface Obstacles {
  /** The seconds to add to every change from a run. Infinity excludes the run. */
  readonly obstacles: readonly { readonly run: RunKey; readonly lateS: number }[];
  /** The stretches that no ride may include entirely. An `exact` one forbids only itself. */
  readonly full?: readonly {
    readonly run: RunKey;
    readonly fromStop: number;
    readonly toStop: number;
    readonly exact?: boolean;
  }[];
}

/** Forbids some rides of the run at a position of the index. */
export interface Restriction {
  readonly run: number;
  forbids(fromStop: number, toStop: number): boolean;
}

/** How many rides of a run are open. */
export type Share = 'all' | 'some' | 'none';

export class OpenRides {
  /** The delays, by run. Infinity excludes the run. */
  readonly #lateS = new Map<number, number>();
  readonly #restrictions = new Map<number, Restriction[]>();

  constructor(
    { runs }: DayIndex,
    { obstacles, full = [] }: Obstacles,
    private readonly party: Party | undefined,
    restrictions: readonly Restriction[],
  ) {
    for (const each of restrictions) this.#restrict(each);
    const trains = new Set([...obstacles, ...full].map(({ run }) => run.train));
    if (trains.size === 0) return;
    for (const [at, { schedule, date }] of runs.entries()) {
      if (!trains.has(schedule.train)) continue;
      const isMeant = ({ run }: { readonly run: RunKey }): boolean =>
        run.train === schedule.train && run.date === date && run.line === schedule.line;
      this.#lateS.set(at, obstacles.findLast(isMeant)?.lateS ?? 0);
      for (const { fromStop, toStop, exact } of full.filter(isMeant))
        this.#restrict({
          run: at,
          forbids: (from, to) =>
            exact ? from === fromStop && to === toStop : from <= fromStop && toStop <= to,
        });
    }
  }

  /** Returns the seconds to add to every change from a run. */
  lateS(run: number): number {
    return this.#lateS.size === 0 ? 0 : (this.#lateS.get(run) ?? 0);
  }

  shareOf(run: number): Share {
    const { party } = this;
    if (this.lateS(run) === Infinity) return 'none';
    if (party !== undefined && party.seats.least[run]! < party.size)
      return party.seats.most[run]! < party.size ? 'none' : 'some';
    return this.#restrictions.size > 0 && this.#restrictions.has(run) ? 'some' : 'all';
  }

  /** Whether a ride is open, on a run that has some open rides. */
  has(run: number, fromStop: number, toStop: number): boolean {
    const table = this.party?.seats.tables[run];
    if (table !== undefined && table[pairAt(fromStop, toStop)]! < this.party!.size) return false;
    return (
      this.#restrictions.size === 0 ||
      !this.#restrictions.get(run)?.some((each) => each.forbids(fromStop, toStop))
    );
  }

  #restrict(restriction: Restriction): void {
    const { run } = restriction;
    this.#restrictions.set(run, [...(this.#restrictions.get(run) ?? []), restriction]);
  }
}
