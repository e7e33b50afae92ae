/** Computes the fare of a ticket: the fixed fare for the pair of stations, or else the fare by distance, or else the feed's fare. */

import { LRUCache } from 'lru-cache';
import { DAY_MS } from '../../rules/dates.js';
import { contentHash } from '../../rules/trains/plan-hash.js';
import { classKey } from './class-names.js';
import { FareIndex } from './fare-index.js';
import {
  type FareStop,
  type FareTable,
  type FareTrip,
  type PairFare,
  type Rate,
  trainName,
} from './fare-table.js';
import type { ClassUse, LineClasses } from './table-classes.js';
import type { TimetableNames } from './timetable-names.js';

/** A journey on a train that has the given classes. */
export interface Journey extends FareTrip {
  readonly classes: readonly string[];
}

/** One passenger's fare in the currency's smallest unit, or the reason why there is none. */
export type Quote =
  | { readonly kind: 'fare'; readonly amount: number }
  | {
      /** `conflict` means that the rows allow more than one price. `not-sold` means that a row marks the journey as not for sale. */
      readonly kind: 'missing' | 'conflict' | 'not-sold';
      /** Names the rows concerned. Empty if no row concerns the journey. */
      readonly why: string;
    };

/** Local dates and UTC offsets change only at multiples of this time. */
const QUARTER_HOUR_MS = 900_000;
const DAY_KINDS_MAX = 4_096;

export class Fares {
  readonly #dayKinds = new LRUCache<number, string>({ max: DAY_KINDS_MAX });
  #hash: string | undefined;

  /**
   * @param isSample True for railkv's sample fares. An unknown line in them is never taken for a mistyped name of an existing
   *   line.
   */
  constructor(
    readonly table: FareTable,
    readonly names: TimetableNames,
    isSample = false,
    readonly index = new FareIndex(table, names, isSample),
    /** The classes that no train has, as far as `withClasses` has shown. */
    readonly unknownClasses: readonly ClassUse[] = [],
  ) {}

  /** The ids of the railway lines that the fares cover. */
  get lines(): ReadonlySet<string> {
    return this.index.lines;
  }

  /** Returns fares that withhold the prices which a row in an unknown class may replace. It returns this object if nothing changes. */
  withClasses(known: LineClasses): Fares {
    const [before, unknown] = [this.unknownClasses, this.index.classes.unknownIn(known)];
    if (unknown.length === before.length && unknown.every((use, at) => use === before[at])) return this;
    return new Fares(this.table, this.names, undefined, this.index, unknown);
  }

  /** Fares with the same hash give the same prices. */
  get hash(): string {
    const { index, table, names, unknownClasses } = this;
    const ofRows = HASHES.getOrInsertComputed(index, () => hashOf(table, names.fingerprint));
    if (unknownClasses.length === 0) return ofRows;
    this.#hash ??= contentHash(
      JSON.stringify([ofRows, unknownClasses.map((use) => [use.key, ...use.lines])]),
    );
    return this.#hash;
  }

  /**
   * Describes the days on which a run travels. Two runs of one train and schedule have the same fares if their descriptions are equal,
   * as for two working days under fares that differ at weekends.
   */
  kindOfDays(dayStartMs: number, arrivalMs: number): string {
    const { feed } = this.table;
    if (feed?.calendarAt === undefined) return '';
    let kinds = '';
    for (let startMs = dayStartMs; startMs <= arrivalMs; startMs += DAY_MS) {
      if (!this.#dayKinds.has(startMs)) {
        const instants: string[] = [];
        for (let ms = 0; ms <= DAY_MS; ms += QUARTER_HOUR_MS) instants.push(feed.calendarAt(startMs + ms));
        this.#dayKinds.set(startMs, contentHash(instants.join()));
      }
      kinds += this.#dayKinds.get(startMs)!;
    }
    return kinds;
  }

  /** True if the table names the station. */
  hasStation(stop: FareStop): boolean {
    return this.index.namesOf(stop).length > 0;
  }

  quote(journey: Journey, className: string): Quote {
    return this.#byTables(journey, className) ?? this.#unlessStray(journey, this.#byFeed(journey));
  }

  /** Returns the quote of each of the journey's classes. The feed is asked only once, because its fares have no classes. */
  quoteAll(journey: Journey): Quote[] {
    const own = journey.classes.map((each) => this.#byTables(journey, each));
    if (own.every((quote) => quote !== undefined)) return own;
    const byFeed = this.#unlessStray(journey, this.#byFeed(journey));
    return own.map((quote) => quote ?? byFeed);
  }

  #byTables(journey: Journey, className: string): Quote | undefined {
    if (this.table.pairs.length + this.table.rates.length === 0) return undefined;
    if (this.table.trains?.has(trainName(journey)) === false)
      return { kind: 'missing', why: 'the sample fares price only the trains of the sample timetable' };
    const wanted = classKey(className);
    const fixed = this.table.pairs.length > 0 ? this.#byPair(journey, wanted) : undefined;
    if (fixed !== undefined) return fixed;
    const byDistance = this.#byDistance(journey, wanted);
    return byDistance && this.#unlessStray(journey, byDistance);
  }

  /** Withholds a fare that applies only for lack of a fixed one, while a misspelt row may be that fixed fare. */
  #unlessStray({ line }: Journey, quote: Quote): Quote {
    const row = quote.kind === 'fare' ? this.index.stray.get(line) : undefined;
    if (row === undefined) return quote;
    return conflict(
      `${row.at} (${row.from} to ${row.to}) matches no journey, and may be meant for this one: correct or remove that row`,
    );
  }

  #byPair(journey: Journey, wanted: string): Quote | undefined {
    const own = this.index.pairsOf(journey, wanted);
    for (const use of this.#unknownOn(journey)) {
      const { rows, rank } = this.index.pairsOf(journey, use.key);
      const row = rank < own.rank ? rows.find((each) => use.rows.has(each)) : undefined;
      if (row !== undefined) return unknownClass(row, wanted);
    }
    const rows = own.rows.length > 0 ? own.rows : this.index.pairsOf(journey, '').rows;
    return rows[0] && this.#quoteOf(rows[0], rows, journey.classes);
  }

  #unknownOn({ line, classes }: Journey): readonly ClassUse[] {
    if (this.unknownClasses.length === 0) return [];
    return this.index.classes.lackedBy(line, classes).filter((use) => this.unknownClasses.includes(use));
  }

  #quoteOf(first: PairFare, rows: readonly PairFare[], classes: readonly string[]): Quote {
    const other = rows.find(({ amount }) => amount !== first.amount);
    if (other !== undefined)
      return conflict(`${first.at} and ${other.at} give different fares for the same stations: remove one`);
    const ambiguity = this.#ambiguity(first.at, first.from) ?? this.#ambiguity(first.at, first.to);
    if (ambiguity !== undefined) return ambiguity;
    if (first.amount === undefined)
      return { kind: 'not-sold', why: `${first.at} marks the journey as not sold` };
    if (first.class === '' && classes.length > 1)
      return conflict(
        `${first.at} names no class, and the train has ${classes.join(', ')}: add a column class`,
      );
    return { kind: 'fare', amount: first.amount };
  }

  #byDistance(journey: Journey, wanted: string): Quote | undefined {
    const { line, from, to } = journey;
    const ends = [this.index.positionsOf(line, from), this.index.positionsOf(line, to)] as const;
    const stray = ends[0].stray ?? ends[1].stray;
    if (stray !== undefined)
      return conflict(
        `${stray.at} has the unknown line '${stray.line}', which may mean this one: correct or remove that row`,
      );
    const [begins, finishes] = [ends[0].rows[0], ends[1].rows[0]];
    if (begins === undefined || finishes === undefined) return undefined;
    const rate = this.index.rates.get(wanted);
    if (rate === undefined) {
      const [other] = this.#unknownOn(journey).flatMap(({ key }) => this.index.rates.get(key) ?? []);
      return other && unknownClass(other, wanted);
    }
    for (const [first, rows] of [
      [begins, ends[0].rows],
      [finishes, ends[1].rows],
    ] as const) {
      const other = rows.find(({ km }) => km !== first.km);
      if (other !== undefined)
        return conflict(
          `${first.at} and ${other.at} give different positions for the same station: remove one`,
        );
      const ambiguity = this.#ambiguity(first.at, first.station);
      if (ambiguity !== undefined) return ambiguity;
    }
    if (begins === finishes && from.station !== to.station)
      return conflict(
        `${begins.at} gives one position for two stations called ${begins.station}: use their codes`,
      );
    // A spreadsheet that opens and saves a library's workbook without calculating it turns every sum of distances into 0.
    if (begins.km === 0 && finishes.km === 0 && from.station !== to.station)
      return conflict(
        `${begins.at} and ${finishes.at} both give kilometre 0: correct one, or recalculate the workbook if it has formulas`,
      );
    return { kind: 'fare', amount: byRate(rate, Math.abs(finishes.km - begins.km)) };
  }

  #byFeed(journey: Journey): Quote {
    const named = (stop: FareStop) => ({ feedNames: this.index.namesOf(stop), ...stop });
    const lineName = this.index.lineNames.get(journey.line);
    const described = { lineName, ...journey, from: named(journey.from), to: named(journey.to) };
    const found = this.table.feed?.of(described);
    if (found === undefined) return { kind: 'missing', why: '' };
    return 'why' in found ? { kind: 'missing', why: found.why } : { kind: 'fare', amount: found.amount };
  }

  #ambiguity(at: string, name: string): Quote | undefined {
    const { isAmbiguous, stations } = this.names.station(name);
    if (!isAmbiguous) return undefined;
    return conflict(
      `${at}: '${name}' may be ${stations.map((each) => each.name).join(' or ')}: write the exact name or the code`,
    );
  }
}

const conflict = (why: string): Quote => ({ kind: 'conflict', why });

const unknownClass = (row: PairFare | Rate, wanted: string): Quote =>
  conflict(
    `${row.at} has the class '${row.class}', which no train of its line has, and which may mean '${wanted}': correct or remove it, or give this journey a fixed fare in '${wanted}'`,
  );

/** Charges each kilometre at the price of its band, and rounds the sum. The minimum fare is one `step`. */
function byRate({ bands, step }: Rate, km: number): number {
  const exact = bands.reduce((sum, { fromKm, perKm }, at) => {
    const end = Math.min(km, bands[at + 1]?.fromKm ?? km);
    return sum + Math.max(0, end - fromKm) * perKm;
  }, 0);
  // The epsilon makes an exact half round up despite floating-point error.
  return Math.max(1, Math.round(exact / step + 1e-9)) * step;
}

/** The locations of rows are left out, because they differ between hosts. */
const hashOf = ({ currency, pairs, rates, positions, feed }: FareTable, names: unknown): string =>
  contentHash(
    JSON.stringify([currency, pairs, rates, positions, feed?.hash, names], (name, value: unknown) =>
      name === 'at' ? undefined : value,
    ),
  );

const HASHES = new WeakMap<FareTable | FareIndex, string>();

/** Returns a hash of the fares as they were written, which does not depend on the timetable. */
export function hashOfTable(table: FareTable): string {
  return HASHES.getOrInsertComputed(table, () => hashOf(table, ''));
}
