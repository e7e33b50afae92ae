/** The parts that the readers of GTFS-Fares v1 and v2 share: the journey to price, the price of a row, and an index of rules. */
import { currencyDigits } from '../../../client/currency.js';
import { decimalNumber } from '../../../text/decimal.js';
import type { CsvRow } from '../../../text/table.js';
import { columnName } from '../../../text/table-form.js';
import { type CsvColumns, readTable } from '../../timetable/csv-table.js';
import type { FeedSource } from '../../timetable/feed-source.js';
import { Findings } from '../../timetable/finding.js';

/** A journey on one trip, in the feed's own ids. */
export interface Leg {
  readonly route: string;
  /** The stop_id of each call of the trip. The journey goes from index `from` to index `to`. */
  readonly stops: readonly string[];
  readonly from: number;
  readonly to: number;
}

/** The scheduled times of a journey, in milliseconds since the epoch. A fare with a timeframe has no price without them. */
export interface LegTimes {
  readonly departureMs?: number | undefined;
  readonly arrivalMs?: number | undefined;
}

/** The part of a feed's v2 fares that the railway sells. By default it sells all of them. */
export interface SoldFares {
  /** Values of fare_product_id. The rules of other products are ignored. */
  readonly fareProduct?: readonly string[] | undefined;
  /** A fare_media_id. The prices for other media are ignored. */
  readonly fareMedium?: string | undefined;
  /** The encoding of the fare files that have no byte order mark. The default is UTF-8. */
  readonly faresEncoding?: string | undefined;
}

export interface Price {
  /** In the currency's smallest unit. */
  readonly amount: number;
  readonly currency: string;
  /** The row that gives the price, such as `fare_attributes.txt:3`. */
  readonly at: string;
}

/**
 * The reason why a fare cannot be charged. Such a fare still matches its journeys and leaves them without a price, because
 * dropping it could let a more general fare apply in its place.
 */
export interface NoPrice {
  readonly why: string;
}

/** A row of the fares that names something which does not exist. */
export interface UnmatchedRow {
  /** The file and line of the row. */
  readonly at: string;
  readonly why: string;
}

/** Collects the first row of each id that a feed uses but does not define. */
export class UnknownIds {
  readonly #rows = new Map<string, UnmatchedRow>();

  /** @param file The file that should define the id. */
  add(at: string, column: string, id: string, file: string): NoPrice {
    const why = `${column} "${id}" is not in ${file}`;
    this.#rows.getOrInsert(why, { at, why });
    return { why: `${at}: ${why}` };
  }

  list(): UnmatchedRow[] {
    return [...this.#rows.values()];
  }
}

export interface FareRules {
  /** Every fare that the feed lists. */
  readonly prices: readonly (Price | NoPrice)[];
  /** The parts of the feed's fares that are not used, one sentence each. */
  readonly leftOut: readonly string[];
  /** Only v2 fares have it, because a v1 rule never takes precedence over another. */
  readonly unmatchedRows?: readonly UnmatchedRow[];
  /** See `Timeframes`. Only v2 fares have it. */
  calendarAt?(atMs: number): string;
  /** Returns all fares that apply to a journey. */
  match(leg: Leg, times: LegTimes): readonly (Price | NoPrice)[];
}

/** In the currency's smallest unit. The store accepts no larger amount. */
const AMOUNT_MAX = 1e12;

/**
 * Reads a file on which prices depend. A missing file yields no rows.
 * @throws TimetableError if the file is malformed. A row with too many fields is treated as malformed, because an unquoted price
 *   `12,50` would otherwise be read as 12.
 */
export async function* readFareFile(
  feed: FeedSource,
  file: string,
  columns: CsvColumns,
): AsyncGenerator<CsvRow> {
  if (!feed.has(file)) return;
  const findings = new Findings();
  yield* readTable(feed, file, columns, findings);
  const [overlong] = findings.list();
  if (overlong !== undefined) findings.fail(overlong.code, file, overlong.line, overlong.message);
}

export function priceOf(text: string, currencyText: string, at: string): Price | NoPrice {
  const currency = currencyText.toUpperCase();
  const digits = currencyDigits(currency);
  if (digits === undefined) return { why: `${at}: "${currencyText}" is not an ISO 4217 currency` };
  // 1.250 could mean 1250, unless the currency has three decimal places.
  const number = digits === 3 && /^\d+\.\d{3}$/.test(text) ? text : decimalNumber(text);
  if (number === undefined)
    return { why: `${at}: the price "${text}" is not a number, or is ambiguous: write it as 1748.00` };
  const [whole = '', fraction = ''] = number.split('.');
  if (/[1-9]/.test(fraction.slice(digits)))
    return { why: `${at}: the price ${text} has too many decimal places: ${currency} has ${digits}` };
  const amount = Number(whole + fraction.slice(0, digits).padEnd(digits, '0'));
  if (amount <= 0) return { why: `${at}: the price is ${text}, and only a positive amount can be paid` };
  if (amount > AMOUNT_MAX) return { why: `${at}: the price ${text} is too large` };
  return { amount, currency, at };
}

/** Returns the columns of a rule file that may restrict a rule in ways that the reader does not evaluate. */
export const conditionColumns = (columns: readonly string[], evaluated: readonly string[]): string[] =>
  columns.filter(
    (column) =>
      !evaluated.map(columnName).includes(columnName(column)) && !/(name|desc|note|comment)s?$/i.test(column),
  );

/** Returns why a rule cannot be used, if it has a value in one of the `conditionColumns`. */
export function unmetCondition(row: CsvRow, conditions: readonly string[], at: string): NoPrice | undefined {
  const column = conditions.find((each) => !['', '0'].includes(row.get(each)));
  return column === undefined
    ? undefined
    : { why: `${at}: fares that depend on ${column} are not supported` };
}

/** Finds rules by three keys: the route or network, the origin and the destination. An empty string is an ordinary key. */
export class RuleIndex<Rule> {
  readonly #rules = new Map<string, Map<string, Map<string, Rule[]>>>();

  add(scope: string, from: string, to: string, rule: Rule): void {
    const origins = this.#rules.getOrInsertComputed(scope, () => new Map<string, Map<string, Rule[]>>());
    const destinations = origins.getOrInsertComputed(from, () => new Map<string, Rule[]>());
    destinations.getOrInsert(to, []).push(rule);
  }

  /** Returns the rules of every combination of the keys. */
  find(scopes: readonly string[], froms: readonly string[], tos: readonly string[]): Rule[] {
    const found: Rule[] = [];
    for (const scope of scopes)
      for (const from of froms)
        for (const to of tos)
          for (const rule of this.#rules.get(scope)?.get(from)?.get(to) ?? []) found.push(rule);
    return found;
  }
}
