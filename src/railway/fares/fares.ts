/** Computes the fare of a ticket: the fixed fare for the pair of stations, or else the fare by distance, or else the feed's fare. */

import { LRUCache } from 'lru-cache';
import { DAY_MS } from '../../rules/dates.js';
import { contentHash } from '../../rules/trains/plan-hash.js';
import { areSpeltAlike, classKey } from './class-names.js';
import {
  type FareStop,
  type FareTable,
  type FareTrip,
  type PairFare,
  type Position,
  type Rate,
  trainName,
} from './fare-table.js';
import { coveredLines, linesInDoubt, strayFares } from './resolve-fares.js';
import { stationNamesOf, type TimetableNames } from './timetable-names.js';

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
  /** The ids of the railway lines that the fares cover, including lines whose name a row may have mistyped (see `linesInDoubt`). */
  readonly lines: ReadonlySet<string>;
  /** The names that the table uses for each station code. */
  readonly #namesOf = new Map<string, string[]>();
  /** `#pairs` is keyed by line id, both station names and class. `#positions` is keyed by line id and station name. */
  readonly #pairs = new Map<string, PairFare[]>();
  readonly #positions = new Map<string, Position[]>();
  readonly #rates: ReadonlyMap<string, Rate>;
  /** The classes of the fixed fares that no rate names too. Only these can be misspelt. */
  readonly #fixedClasses: readonly string[];
  readonly #stray: ReadonlyMap<string, PairFare>;
  readonly #lineNames: ReadonlyMap<string, string>;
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
  ) {
    this.lines = new Set([...coveredLines(table, names), ...(isSample ? [] : linesInDoubt(table, names))]);
    for (const name of stationNamesOf(table))
      for (const { code } of names.station(name).stations) this.#namesOf.getOrInsert(code, []).push(name);
    const idsOf = (line: string): readonly string[] => (line === '' ? [''] : names.lineIds(line));
    for (const pair of table.pairs)
      for (const id of idsOf(pair.line))
        this.#pairs.getOrInsert(key(id, pair.from, pair.to, classKey(pair.class)), []).push(pair);
    for (const position of table.positions)
      for (const id of idsOf(position.line))
        this.#positions.getOrInsert(key(id, position.station), []).push(position);
    this.#stray = strayFares(table, names);
    this.#lineNames = new Map(names.lines.map(({ line, name }) => [line, name]));
    this.#rates = new Map(table.rates.map((rate) => [classKey(rate.class), rate]));
    this.#fixedClasses = [...new Set(table.pairs.map((pair) => classKey(pair.class)))].filter(
      (name) => name !== '' && !this.#rates.has(name),
    );
  }

  /** Fares with the same hash give the same prices. */
  get hash(): string {
    this.#hash ??= hashOf(this.table, this.names.fingerprint);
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
    return this.#namesOf.has(stop.station);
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
    if (this.#pairs.size + this.#rates.size === 0) return undefined;
    if (this.table.trains?.has(trainName(journey)) === false)
      return { kind: 'missing', why: 'the sample fares price only the trains of the sample timetable' };
    const wanted = classKey(className);
    const fixed = this.#pairs.size > 0 ? this.#byPair(journey, wanted) : undefined;
    if (fixed !== undefined) return fixed;
    const byDistance = this.#byDistance(journey, wanted);
    return byDistance && this.#unlessStray(journey, byDistance);
  }

  /** Withholds a fare that applies only for lack of a fixed one, while a misspelt row may be that fixed fare. */
  #unlessStray({ line }: Journey, quote: Quote): Quote {
    const row = quote.kind === 'fare' ? this.#stray.get(line) : undefined;
    if (row === undefined) return quote;
    return conflict(
      `${row.at} (${row.from} to ${row.to}) matches no journey, and may be meant for this one: correct or remove that row`,
    );
  }

  #byPair(journey: Journey, wanted: string): Quote | undefined {
    for (const className of [wanted, '']) {
      const rows = this.#rowsOf(journey, className);
      if (rows[0] !== undefined) return this.#quoteOf(rows[0], rows, journey.classes);
    }
    return this.#byMisspeltClass(journey, wanted);
  }

  /** A class that this train lacks may be that of another train, so it counts as misspelt only if it resembles the wanted one. */
  #byMisspeltClass(journey: Journey, wanted: string): Quote | undefined {
    for (const name of this.#fixedClasses) {
      const [row] = this.#rowsOf(journey, name);
      if (row === undefined || !areSpeltAlike(name, wanted)) continue;
      if (!journey.classes.some((each) => classKey(each) === name))
        return conflict(
          `${row.at} has the class '${row.class}', which may mean '${wanted}': correct it, or give this journey a fixed fare in '${wanted}'`,
        );
    }
    return undefined;
  }

  /** A fare for this line takes precedence over one for any line, and a fare for this direction over one for the reverse. */
  #rowsOf({ line, from, to }: Journey, className: string): readonly PairFare[] {
    for (const id of [line, ''])
      for (const [a, b] of [
        [from, to],
        [to, from],
      ] as const) {
        const rows = this.#names(a).flatMap((x) =>
          this.#names(b).flatMap((y) => this.#pairs.get(key(id, x, y, className)) ?? []),
        );
        if (rows.length > 0) return rows;
      }
    return [];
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

  #byDistance({ line, from, to }: Journey, wanted: string): Quote | undefined {
    const rate = this.#rates.get(wanted);
    const ends = [this.#positionsOf(line, from), this.#positionsOf(line, to)] as const;
    const [[begins], [finishes]] = ends;
    if (rate === undefined || begins === undefined || finishes === undefined) return undefined;
    for (const [first, rows] of [
      [begins, ends[0]],
      [finishes, ends[1]],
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
    return { kind: 'fare', amount: byRate(rate, Math.abs(finishes.km - begins.km)) };
  }

  /** A station's position on this line takes precedence over its position on any line. */
  #positionsOf(line: string, stop: FareStop): readonly Position[] {
    const on = (id: string) => this.#names(stop).flatMap((name) => this.#positions.get(key(id, name)) ?? []);
    const own = on(line);
    return own.length > 0 ? own : on('');
  }

  #byFeed(journey: Journey): Quote {
    const named = (stop: FareStop) => ({ feedNames: this.#names(stop), ...stop });
    const lineName = this.#lineNames.get(journey.line);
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

  #names({ station }: FareStop): readonly string[] {
    return this.#namesOf.get(station) ?? [];
  }
}

const key = (...parts: readonly string[]): string => JSON.stringify(parts);

const conflict = (why: string): Quote => ({ kind: 'conflict', why });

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

const TABLE_HASHES = new WeakMap<FareTable, string>();

/** Returns a hash of the fares as they were written, which does not depend on the timetable. */
export function hashOfTable(table: FareTable): string {
  return TABLE_HASHES.getOrInsertComputed(table, () => hashOf(table, ''));
}
