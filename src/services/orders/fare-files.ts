/**
 * Reads fares from CSV files as spreadsheets save them. The columns of a file determine its kind:
 *
 * | columns | each row gives |
 * |---|---|
 * | from, to, class, fare, currency, optionally line | the fare between two stations, in both directions unless the reverse has a row |
 * | class, per_km, currency, optionally from_km and rounded_to | the price per kilometre, from a given distance on |
 * | station, km, optionally line | the position of a station |
 *
 * Invalid or ambiguous input is rejected with its line number, because a wrongly guessed fare would be charged to buyers.
 */
import { currencyDigits } from '../../client/currency.js';
import { foldName } from '../../proto/station-names.js';
import { decimalNumber } from '../../text/decimal.js';
import { FileError } from '../../text/file-error.js';
import { type CsvRow, readTable, TableError, type TableSource } from '../../text/table.js';
import { columnName } from '../../text/table-form.js';
import { type Band, Fares, type PairFare, pairKey, type Rate } from './fares.js';

export interface FareFile extends TableSource {
  /** The path to show in error messages. */
  readonly path: string;
}

/** In the currency's smallest unit. It exceeds any real fare, and the total of five such fares is still a safe integer. */
const FARE_MAX = 1e12;

type Table = 'pairs' | 'rates' | 'places';

const COLUMNS: Readonly<Record<Table, { required: readonly string[]; more: readonly string[] }>> = {
  pairs: { required: ['from', 'to', 'class', 'fare', 'currency'], more: ['line'] },
  rates: { required: ['class', 'per_km', 'currency'], more: ['from_km', 'rounded_to'] },
  places: { required: ['station', 'km'], more: ['line'] },
};
/** The column that identifies each kind of file. */
const MARKS: Readonly<Record<Table, string>> = { pairs: 'fare', rates: 'per_km', places: 'km' };

/** @throws FileError that names the file, the line and the cause. */
export async function readFares(files: readonly FareFile[]): Promise<Fares> {
  const reading = new Reading();
  for (const file of files) await reading.read(file);
  return reading.fares(files);
}

class Reading {
  #currency: { readonly code: string; readonly digits: number; readonly at: string } | undefined;
  readonly #pairs = new Map<string, PairFare>();
  readonly #rates = new Map<string, { bands: Band[]; step: number; stepAt: string }>();
  readonly #kilometres = new Map<string, Map<string, number>>();

  async read(file: FareFile): Promise<void> {
    try {
      const table = await tableOf(file);
      const { required, more } = COLUMNS[table];
      const known = [...required, ...more];
      const names = known.map(columnName);
      const rows = readTable(file, {
        required,
        onHeader: (columns, line) => {
          const unknown = columns.find((name) => !names.includes(columnName(name)));
          if (unknown !== undefined)
            throw wrong(
              file,
              line,
              `column ${unknown} is unknown: the valid columns are ${known.join(', ')}`,
            );
          const written = columns.map(columnName);
          const again = columns.find((_name, at) => written.indexOf(written[at] ?? '') < at);
          if (again !== undefined) throw wrong(file, line, `column ${again} appears twice: remove one`);
        },
        onOverlong: (line, message) => {
          throw wrong(file, line, message);
        },
      });
      let isEmpty = true;
      for await (const row of rows) {
        this.#take(table, new Cells(file, row));
        isEmpty = false;
      }
      if (isEmpty) throw wrong(file, 0, 'has a header but no rows: add rows or delete the file');
    } catch (error) {
      if (!(error instanceof TableError)) throw error;
      const advice = error.code === 'NOT_UTF8' ? ': save it as UTF-8 ("CSV UTF-8" in a spreadsheet)' : '';
      throw wrong(file, error.line, `${error.message}${advice}`);
    }
  }

  /** @throws FileError if the files define no fares, or a rate does not start at 0 km. */
  fares(files: readonly FareFile[]): Fares {
    const byDistance = this.#rates.size > 0 && this.#kilometres.size > 0;
    if (this.#currency === undefined || (this.#pairs.size === 0 && !byDistance))
      throw new FileError([
        `${files.map(({ path }) => path).join(', ') || 'fares'}: no fares are defined: give fares between stations (${COLUMNS.pairs.required.join(', ')}), or prices per kilometre (${COLUMNS.rates.required.join(', ')}) and station positions (${COLUMNS.places.required.join(', ')})`,
      ]);
    const rates = new Map<string, Rate>();
    for (const [name, { bands, step, stepAt }] of this.#rates) {
      bands.sort((a, b) => a.fromKm - b.fromKm);
      if (bands[0]?.fromKm !== 0)
        throw new FileError([
          `${stepAt}: class ${name} has no price for the first kilometre: add a row with from_km 0`,
        ]);
      rates.set(name, { bands, step });
    }
    const { code: currency } = this.#currency;
    return new Fares({ currency, pairs: this.#pairs, rates, kilometres: this.#kilometres });
  }

  #take(table: Table, cells: Cells): void {
    if (table === 'pairs') this.#takePair(cells);
    else if (table === 'rates') this.#takeRate(cells);
    else this.#takePlace(cells);
  }

  #takePair(cells: Cells): void {
    const [from, to, className] = [cells.name('from'), cells.name('to'), cells.name('class')];
    const amount = this.#amount(cells, 'fare');
    if (from === to) throw cells.wrong(`from and to are the same station, ${cells.text('from')}`);
    const key = pairKey(foldName(cells.text('line')), from, to, className);
    const before = this.#pairs.get(key);
    if (before !== undefined)
      throw cells.wrong(
        `duplicate fare from ${cells.text('from')} to ${cells.text('to')} in ${cells.text('class')}: the first is at ${before.at}`,
      );
    this.#pairs.set(key, { amount, at: cells.at });
  }

  #takeRate(cells: Cells): void {
    const className = cells.name('class');
    const { digits } = this.#currencyOf(cells);
    const perKm = cells.number('per_km') * 10 ** digits;
    if (perKm === 0)
      throw cells.wrong('per_km is 0: it must be positive, because a fare of 0 cannot be paid');
    const fromKm = cells.text('from_km') === '' ? 0 : cells.number('from_km');
    const step = cells.text('rounded_to') === '' ? 1 : this.#amount(cells, 'rounded_to');
    const rate = this.#rates.get(className) ?? { bands: [], step, stepAt: cells.at };
    if (rate.bands.some((band) => band.fromKm === fromKm))
      throw cells.wrong(
        `class ${cells.text('class')} already has a price per kilometre from ${fromKm} km on`,
      );
    if (rate.step !== step)
      throw cells.wrong(`class ${cells.text('class')} has a different rounded_to at ${rate.stepAt}`);
    rate.bands.push({ fromKm, perKm });
    this.#rates.set(className, rate);
  }

  #takePlace(cells: Cells): void {
    const line = foldName(cells.text('line'));
    const places = this.#kilometres.get(line) ?? new Map<string, number>();
    const station = cells.name('station');
    if (places.has(station))
      throw cells.wrong(`${cells.text('station')} is already listed at ${places.get(station)} km`);
    places.set(station, cells.number('km'));
    this.#kilometres.set(line, places);
  }

  /** Parses a positive amount, and returns it in the currency's smallest unit. */
  #amount(cells: Cells, column: string): number {
    const { code, digits } = this.#currencyOf(cells);
    const [whole = '', fraction = ''] = cells.decimal(column).split('.');
    if (/[1-9]/.test(fraction.slice(digits)))
      throw cells.wrong(`${column} ${cells.text(column)} has too many decimal places: ${code} has ${digits}`);
    const amount = Number(whole + fraction.slice(0, digits).padEnd(digits, '0'));
    if (amount === 0) throw cells.wrong(`${column} is 0: the amount must be positive`);
    if (amount > FARE_MAX)
      throw cells.wrong(
        `${column} ${cells.text(column)} is too large: the maximum is ${FARE_MAX / 10 ** digits}`,
      );
    return amount;
  }

  #currencyOf(cells: Cells): { readonly code: string; readonly digits: number } {
    const code = cells.required('currency').normalize('NFKC').toUpperCase();
    if (this.#currency?.code === code) return this.#currency;
    const digits = currencyDigits(code);
    if (digits === undefined)
      throw cells.wrong(`unknown currency ${code}: use an ISO 4217 code such as CNY, EUR or JPY`);
    if (this.#currency !== undefined)
      throw cells.wrong(
        `currency ${code} differs from ${this.#currency.code} at ${this.#currency.at}: all fares must have the same currency`,
      );
    this.#currency = { code, digits, at: cells.at };
    return this.#currency;
  }
}

/** Parses the cells of one row, and builds errors that name its file and line. */
class Cells {
  constructor(
    private readonly file: FareFile,
    private readonly row: CsvRow,
  ) {}

  get at(): string {
    return `${this.file.path}:${this.row.line}`;
  }

  text(column: string): string {
    return this.row.get(column);
  }

  required(column: string): string {
    const text = this.text(column);
    if (text === '') throw this.wrong(`${column} is empty`);
    return text;
  }

  name(column: string): string {
    return foldName(this.required(column));
  }

  /** Returns a non-negative number as text, normalised to use a decimal point. */
  decimal(column: string): string {
    const text = this.required(column);
    const value = decimalNumber(text);
    if (value === undefined)
      throw this.wrong(
        `${column} '${text}' is not a number, or is ambiguous: use a decimal point and no thousands separators, as in 1748.00 or 1.3140`,
      );
    if (value.startsWith('-')) throw this.wrong(`${column} ${text} is below 0`);
    return value;
  }

  number(column: string): number {
    return Number(this.decimal(column));
  }

  wrong(what: string): FileError {
    return wrong(this.file, this.row.line, what);
  }
}

const wrong = ({ path }: FareFile, line: number, what: string): FileError =>
  new FileError([`${path}${line === 0 ? '' : `:${line}`}: ${what}`]);

/**
 * Detects the kind of a file from its header.
 * @throws TableError if the header matches no kind.
 */
async function tableOf(file: FareFile): Promise<Table> {
  let refusal: unknown;
  for (const table of ['pairs', 'rates', 'places'] as const)
    try {
      await readTable(file, { required: [MARKS[table]], onOverlong: () => {} }).next();
      return table;
    } catch (error) {
      if (!(error instanceof TableError) || error.code !== 'MISSING_COLUMN') throw error;
      refusal ??= error;
    }
  throw refusal;
}
