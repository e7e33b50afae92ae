/**
 * Parses dates in the formats that people and spreadsheets write. A date such as 01/02/2026 is ambiguous. It is accepted only if
 * another date in the same file, such as 24/12/2026, shows the order of day and month.
 */
import { wholeNumber } from '../../text/whole-number.js';

type Order = 'ymd' | 'dmy' | 'mdy';
const ORDERS: readonly Order[] = ['ymd', 'dmy', 'mdy'];
const MONTHS = 'january february march april may june july august september october november december'.split(
  ' ',
);
/** Matches three parts with separators. Some tools append the time 00:00, which is allowed. Any other time makes the date invalid. */
const PARTS =
  /^(\d{1,4}|[a-z]+)[-/. 年]\s*(\d{1,2}|[a-z]+)[-/., 月]\s*(\d{1,4})日?(?:[t ]0?0:00(?::00(?:\.0+)?)?z?)?$/;

/** Parses the dates of one file, using its unambiguous dates to resolve the ambiguous ones. */
export class SpelledDates {
  /** For each date format (see `formOf`), the orders of day, month and year that unambiguous dates in that format use. */
  readonly #proven = new Map<string, Set<Order>>();

  constructor(texts: Iterable<string>) {
    for (const text of texts) {
      const [only, ...others] = readings(text).keys();
      if (only === undefined || others.length > 0) continue;
      const form = formOf(text);
      this.#proven.set(form, (this.#proven.get(form) ?? new Set()).add(only));
    }
  }

  /** @returns the possible dates as YYYY-MM-DD: one if the text is clear, several if it is ambiguous, and none if it is invalid */
  read(text: string): readonly string[] {
    const all = readings(text);
    const proven = this.#proven.get(formOf(text));
    const [order, ...others] = proven ?? [];
    const decided = order !== undefined && others.length === 0 ? all.get(order) : undefined;
    return decided === undefined ? [...new Set(all.values())] : [decided];
  }
}

/** Returns the format of a date, such as `n/n/Y` for 24/12/2026. A tool writes all dates of a file in the same format. */
const formOf = (text: string): string => text.trim().replace(/\d{4}/, 'Y').replace(/\d+/g, 'n');

function readings(text: string): ReadonlyMap<Order, string> {
  const plain = calendarDate(text);
  if (plain !== undefined) return new Map([['ymd', plain]]);
  const parts = PARTS.exec(text.normalize('NFKC').trim().toLowerCase());
  const found = new Map<Order, string>();
  for (const order of parts === null ? [] : ORDERS) {
    const [year = '', month = '', day = ''] = [...'ymd'].map((part) => parts?.[order.indexOf(part) + 1]);
    // Dates with full stops never begin with the month.
    if (order === 'mdy' && /^\d+\./.test(text)) continue;
    // Dates with the month's name never begin with the year.
    if (order === 'ymd' && /^\D/.test(month)) continue;
    const date = /^(\d\d|\d{4})$/.test(year)
      ? isoDate(year.padStart(4, '20'), monthOf(month), day)
      : undefined;
    if (date !== undefined) found.set(order, date);
  }
  return found;
}

function monthOf(text: string): string {
  const named = MONTHS.findIndex((name) => text === name || text === name.slice(0, 3));
  return named === -1 ? text : String(named + 1);
}

/** Converts a GTFS date (YYYYMMDD) to YYYY-MM-DD. @returns undefined if it is not a valid date */
export function calendarDate(text: string): string | undefined {
  const digits = String(wholeNumber(text) ?? '');
  return digits.length === 8 ? isoDate(digits.slice(0, 4), digits.slice(4, 6), digits.slice(6)) : undefined;
}

function isoDate(year: string, month: string, day: string): string | undefined {
  const date = `${year}-${month.padStart(2, '0')}-${day.padStart(2, '0')}`;
  const ms = Date.parse(`${date}T00:00:00Z`);
  return !Number.isNaN(ms) && new Date(ms).toISOString().startsWith(date) ? date : undefined;
}
