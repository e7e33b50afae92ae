/**
 * Determines which GTFS services run on the requested dates. calendar.txt gives the weekly pattern, and calendar_dates.txt then
 * adds and removes single dates.
 */

import { addDays, daysBetween } from '../../rules/dates.js';
import type { CsvRow } from '../../text/table.js';
import { wholeNumber } from '../../text/whole-number.js';
import { readTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import type { Findings } from './finding.js';
import { weekday } from './service-day.js';
import { calendarDate, SpelledDates } from './spelled-dates.js';

const WEEKDAYS = ['monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday'];

export interface Calendar {
  /** True if either calendar file mentions the service. */
  knows(service: string): boolean;
  /** Returns the days on which the service runs, as ascending offsets from the first requested date. */
  daysOf(service: string): readonly number[];
  /** The first and last date with any service in the whole feed. Undefined if no service ever runs. */
  readonly covers: { readonly first: string; readonly last: string } | undefined;
}

/**
 * @param from The first requested date, as YYYY-MM-DD.
 * @param days The number of requested dates.
 * @throws TimetableError for an invalid row, because skipping it could put a cancelled train on sale
 */
export async function readCalendar(
  feed: FeedSource,
  from: string,
  days: number,
  findings: Findings,
): Promise<Calendar> {
  const reader = new CalendarReader(from, days, findings);
  const weekly = feed.has('calendar.txt');
  if (!weekly && !feed.has('calendar_dates.txt'))
    findings.fail(
      'MISSING_FILE',
      'calendar.txt',
      0,
      'the feed has neither calendar.txt nor calendar_dates.txt',
    );
  if (weekly) {
    const required = ['service_id', 'start_date', 'end_date', ...WEEKDAYS];
    for await (const row of readTable(feed, 'calendar.txt', { required }, findings)) reader.weekly(row);
    reader.endFile('calendar.txt');
  }
  if (feed.has('calendar_dates.txt')) {
    const required = ['service_id', 'date', 'exception_type'];
    for await (const row of readTable(feed, 'calendar_dates.txt', { required }, findings))
      reader.exception(row);
    reader.endFile('calendar_dates.txt');
  }
  return reader.calendar();
}

/** How many further invalid lines of a file an error lists after the first. */
const LINES_SHOWN = 5;

/**
 * A row with a date that is not in the GTFS format (YYYYMMDD). It is processed at the end of the file, because other rows may
 * reveal the order of day and month.
 */
interface DeferredRow {
  readonly row: CsvRow;
  readonly texts: readonly string[];
  readonly apply: (dates: readonly string[]) => void;
}

class CalendarReader {
  readonly #services = new Map<string, Set<number>>();
  /** Services that calendar_dates.txt cancels on some date although they never run, each with the line of the first such row. */
  readonly #cancelledOnly = new Map<string, number>();
  /** The exceptions on the requested dates, by date and service: whether the service is added or cancelled, and on which line. */
  readonly #exceptions = new Map<string, { readonly runs: boolean; readonly line: number }>();
  #deferred: DeferredRow[] = [];
  #problems: { line: number; message: string }[] = [];
  #first: string | undefined;
  #last: string | undefined;

  constructor(
    readonly from: string,
    readonly days: number,
    readonly findings: Findings,
  ) {}

  weekly(row: CsvRow): void {
    const service = row.get('service_id');
    if (service === '') this.#problems.push({ line: row.line, message: 'no service_id' });
    const on = WEEKDAYS.map((name) => this.#runs(row, name));
    const blank = WEEKDAYS.filter((name) => row.get(name) === '');
    // Warn only if blanks are mixed with explicit zeros. Some files consistently use a blank for "does not run".
    if (blank.length > 0 && on.filter((runs) => !runs).length > blank.length) {
      const message = `${blank.join(', ')} is empty and counts as 0`;
      this.findings.warn('BAD_VALUE', 'calendar.txt', row.line, message);
    }
    this.#service(service);
    this.#withDates(row, ['start_date', 'end_date'], ([start = '', end = '']) =>
      this.#run(row, service, on, start, end),
    );
  }

  #run(row: CsvRow, service: string, on: readonly boolean[], start: string, end: string): void {
    if (start > end) {
      this.findings.warn('BAD_VALUE', 'calendar.txt', row.line, `service ${service} ends before it starts`);
      return;
    }
    if (!on.includes(true)) return;
    this.#cover(start);
    this.#cover(end);
    const running = this.#service(service);
    for (let day = 0; day < this.days; day += 1) {
      const date = addDays(this.from, day);
      if (date >= start && date <= end && on[weekday(date)] === true) running.add(day);
    }
  }

  exception(row: CsvRow): void {
    const service = row.get('service_id');
    const type = wholeNumber(row.get('exception_type'));
    const unclear =
      service === ''
        ? 'no service_id'
        : type !== 1 && type !== 2
          ? `exception_type is "${row.get('exception_type')}", neither 1 (runs) nor 2 (does not run)`
          : undefined;
    this.#withDates(row, ['date'], ([date = '']) => {
      const day = daysBetween(this.from, date);
      const within = day >= 0 && day < this.days;
      if (unclear !== undefined) {
        if (within) this.#problems.push({ line: row.line, message: unclear });
        else
          this.findings.warn('BAD_VALUE', 'calendar_dates.txt', row.line, `${unclear}: the row is left out`);
        return;
      }
      if (within) this.#checkContradiction(row, service, date, type === 1);
      if (type === 2) {
        if (within) this.#services.get(service)?.delete(day);
        if (!this.#services.has(service) && !this.#cancelledOnly.has(service))
          this.#cancelledOnly.set(service, row.line);
        return;
      }
      this.#cover(date);
      const running = this.#service(service);
      if (within) running.add(day);
    });
  }

  #checkContradiction(row: CsvRow, service: string, date: string, runs: boolean): void {
    const day = `${date} ${service}`;
    const before = this.#exceptions.get(day);
    if (before !== undefined && before.runs !== runs)
      this.#problems.push({
        line: row.line,
        message: `service ${service} is both added and cancelled on ${date}, here and in line ${before.line}: keep one`,
      });
    this.#exceptions.set(day, { runs, line: row.line });
  }

  /** Processes the deferred rows. @throws TimetableError if any row of the file was invalid */
  endFile(file: string): void {
    const dates = new SpelledDates(this.#deferred.flatMap(({ texts }) => texts));
    for (const { row, texts, apply } of this.#deferred) {
      const read = texts.map((text) => dates.read(text));
      const unclear = read.findIndex((readings) => readings.length !== 1);
      if (unclear === -1) apply(read.flat());
      else
        this.#problems.push({
          line: row.line,
          message: dateProblem(texts[unclear] ?? '', read[unclear] ?? []),
        });
    }
    this.#deferred = [];
    const [first] = this.#problems.sort((a, b) => a.line - b.line);
    if (first === undefined) return;
    const others = [...new Set(this.#problems.map(({ line }) => line))].slice(1, 1 + LINES_SHOWN);
    const more = others.length === 0 ? '' : `; see also line ${others.join(', ')}`;
    this.findings.fail('BAD_VALUE', file, first.line, `${first.message}${more}`);
  }

  calendar(): Calendar {
    this.#checkCancelled();
    const sorted = new Map([...this.#services].map(([id, days]) => [id, [...days].sort((a, b) => a - b)]));
    const [first, last] = [this.#first, this.#last];
    return {
      knows: (service) => sorted.has(service),
      daysOf: (service) => sorted.get(service) ?? [],
      covers: first === undefined || last === undefined ? undefined : { first, last },
    };
  }

  /**
   * Checks the rows of calendar_dates.txt that cancel a GTFS service which never runs. Such a row normally causes only a warning.
   * It is an error if its service_id looks like a typo of another service's id, because the intended cancellation would then be
   * missed.
   */
  #checkCancelled(): void {
    const known = new Map([...this.#services.keys()].map((service) => [normalizeId(service), service]));
    for (const [service, line] of this.#cancelledOnly) {
      if (this.#services.has(service)) continue;
      const what = `this row cancels service "${service}", which never runs`;
      const meant = known.get(normalizeId(service));
      if (meant === undefined) this.findings.warn('UNKNOWN_SERVICE', 'calendar_dates.txt', line, what);
      else
        this.findings.fail(
          'UNKNOWN_SERVICE',
          'calendar_dates.txt',
          line,
          `${what}, but "${meant}" does: use the same spelling for both`,
        );
    }
    for (const service of this.#cancelledOnly.keys()) this.#service(service);
  }

  #service(id: string): Set<number> {
    return this.#services.getOrInsertComputed(id, () => new Set<number>());
  }

  #cover(date: string): void {
    if (this.#first === undefined || date < this.#first) this.#first = date;
    if (this.#last === undefined || date > this.#last) this.#last = date;
  }

  /** Calls `apply` with the row's dates: immediately if they are in the GTFS format, otherwise at the end of the file. */
  #withDates(row: CsvRow, columns: readonly string[], apply: (dates: readonly string[]) => void): void {
    const texts = columns.map((column) => row.get(column));
    const dates = texts.map(calendarDate);
    if (dates.every((date) => date !== undefined)) apply(dates);
    else this.#deferred.push({ row, texts, apply });
  }

  #runs(row: CsvRow, column: string): boolean {
    const text = row.get(column).toLowerCase();
    const value = /^(?:|-|n|no|false)$/.test(text)
      ? 0
      : /^(?:y|yes|true)$/.test(text)
        ? 1
        : wholeNumber(text);
    if (value !== 0 && value !== 1)
      this.#problems.push({ line: row.line, message: `${column} is "${row.get(column)}", neither 1 nor 0` });
    return value === 1;
  }
}

/** Normalises an id for typo detection. It ignores case, punctuation, and the leading zeros that spreadsheets remove. */
const normalizeId = (id: string): string =>
  id
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}]+/gu, '-')
    // Keep a separator between digits, because 1-11 and 11-1 are different ids.
    .replace(/(?<!\p{N})-|-(?!\p{N})/gu, '')
    .replace(/^0+(?=\d)/, '');

function dateProblem(text: string, readings: readonly string[]): string {
  return readings.length === 0
    ? `"${text}" is not a valid date: write it as 20261201`
    : `"${text}" may be ${readings.join(' or ')}, and no other date in the file resolves this: write dates as 20261201`;
}
