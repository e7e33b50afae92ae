/**
 * Turns fare tables into the fare model. The columns of a table determine its kind:
 *
 * | columns | each row gives |
 * |---|---|
 * | from, to, and either class and fare or a column for each class | the fare between two stations |
 * | class, per_km, optionally from_km and rounded_to | the price per kilometre, from a given distance on |
 * | station, km | the position of a station |
 *
 * Invalid or ambiguous input is rejected with its line number, because a wrongly guessed fare would be charged to buyers.
 */
import { FileError } from '../../text/file-error.js';
import { heapFault } from '../../text/heap-guard.js';
import type { SheetRow } from '../../text/sheets.js';
import { classKey } from './class-names.js';
import { type Currency, currencyOf } from './fare-currency.js';
import { FareNumbers } from './fare-numbers.js';
import { COLUMNS_WANTED, type FareSheet, isNotSold } from './fare-sheet.js';
import type { Band, FareTable, PairFare, Position, Rate } from './fare-table.js';

/**
 * @param path The file or folder that the tables come from.
 * @throws FileError that names the file, the line and the cause.
 */
export function fareTableOf(path: string, sheets: readonly FareSheet[]): FareTable {
  const has = (kind: FareSheet['kind']): boolean => sheets.some((sheet) => sheet.kind === kind);
  const [first, ...others] = sheets.filter(({ kind }) => kind !== 'positions');
  if (first === undefined || (!has('pairs') && !has('positions')))
    throw new FileError([`${path}: no fares are defined: ${COLUMNS_WANTED}`]);
  const reading = new Reading(currencyOf([first, ...others]));
  for (const sheet of sheets) reading.read(sheet);
  if (has('rates') !== has('positions'))
    reading.notes.push(
      `${path}: no fare is computed by distance, because there is no table with the columns ${has('rates') ? 'station, km' : 'class, per_km'}`,
    );
  return reading.table();
}

class Reading {
  readonly notes: string[];
  readonly #pairs = new Map<string, PairFare>();
  readonly #rates = new Map<string, Omit<Rate, 'bands'> & { readonly bands: Map<number, Band> }>();
  readonly #positions = new Map<string, Position>();

  constructor(private readonly currency: Currency) {
    this.notes = currency.note === undefined ? [] : [currency.note];
  }

  read(sheet: FareSheet): void {
    const numbers = new FareNumbers(sheet, this.currency);
    for (const note of sheet.notes) this.notes.push(note);
    for (const row of sheet.rows) {
      const fault = heapFault(1 + sheet.fareColumns.length);
      if (fault !== undefined) throw sheet.error(row, fault);
      if (sheet.kind === 'pairs') this.#takePairs(sheet, row, numbers);
      else if (sheet.kind === 'rates') this.#takeRate(sheet, row, numbers);
      else this.#takePosition(sheet, row, numbers);
    }
  }

  /** @throws FileError if a rate does not start at 0 km. */
  table(): FareTable {
    const rates = [...this.#rates.values()].map((rate) => ({ ...rate, bands: [...rate.bands.values()] }));
    for (const { at, class: name, bands } of rates) {
      bands.sort((a, b) => a.fromKm - b.fromKm);
      if (bands[0]?.fromKm !== 0)
        throw new FileError([
          `${at}: class ${name} has no price for the first kilometre: add a row with from_km 0`,
        ]);
    }
    const { currency, notes } = this;
    return {
      currency: currency.code,
      pairs: [...this.#pairs.values()],
      rates,
      positions: [...this.#positions.values()],
      notes,
    };
  }

  #takePairs(sheet: FareSheet, row: SheetRow, numbers: FareNumbers): void {
    const [line, from, to] = [
      sheet.text(row, 'line'),
      sheet.required(row, 'from'),
      sheet.required(row, 'to'),
    ];
    for (const column of sheet.fareColumns) {
      const cell = row.cells[column.at] ?? '';
      // A table that was made from a matrix has a row from each station to itself, with no fare or a fare of 0.
      if ((cell === '' && column.class !== undefined) || (from === to && !/[1-9]/.test(cell))) continue;
      const className = column.class ?? (sheet.index('class') < 0 ? '' : sheet.required(row, 'class'));
      const amount = isNotSold(cell) ? undefined : numbers.amount(row, column.at);
      const key = JSON.stringify([line, from, to, classKey(className)]);
      const before = this.#pairs.get(key);
      if (before === undefined)
        this.#pairs.set(key, { at: sheet.at(row), line, from, to, class: className, amount });
      else if (before.amount !== amount)
        throw sheet.error(
          row,
          `a second, different fare from ${from} to ${to}${className && ` in ${className}`}: the first is at ${before.at}. A journey has one fare in each class, so remove one`,
        );
    }
  }

  #takeRate(sheet: FareSheet, row: SheetRow, numbers: FareNumbers): void {
    const className = sheet.required(row, 'class');
    const perKm = numbers.quantity(row, sheet.index('per_km')) * 10 ** this.currency.digits;
    if (perKm === 0)
      throw sheet.error(row, 'per_km is 0: it must be positive, because a fare of 0 cannot be paid');
    const fromKm = sheet.text(row, 'from_km') === '' ? 0 : numbers.quantity(row, sheet.index('from_km'));
    const step = sheet.text(row, 'rounded_to') === '' ? 1 : numbers.amount(row, sheet.index('rounded_to'));
    // Ignoring this column would charge one line's rate on all lines.
    if (sheet.text(row, 'line') !== '')
      throw sheet.error(
        row,
        'a price per kilometre applies to every line: remove the column line, or give fares between stations',
      );
    const rate = this.#rates.get(classKey(className)) ?? {
      at: sheet.at(row),
      class: className,
      bands: new Map<number, Band>(),
      step,
    };
    if (rate.step !== step)
      throw sheet.error(row, `class ${className} has a different rounded_to at ${rate.at}`);
    const before = rate.bands.get(fromKm);
    if (before === undefined) rate.bands.set(fromKm, { fromKm, perKm });
    else if (before.perKm !== perKm)
      throw sheet.error(
        row,
        `class ${className} already has a different price per kilometre from ${fromKm} km on`,
      );
    this.#rates.set(classKey(className), rate);
  }

  #takePosition(sheet: FareSheet, row: SheetRow, numbers: FareNumbers): void {
    const [line, station] = [sheet.text(row, 'line'), sheet.required(row, 'station')];
    const km = numbers.quantity(row, sheet.index('km'));
    const key = JSON.stringify([line, station]);
    const before = this.#positions.get(key);
    if (before === undefined) this.#positions.set(key, { at: sheet.at(row), line, station, km });
    else if (before.km !== km)
      throw sheet.error(row, `${station} is already listed at ${before.km} km, at ${before.at}`);
  }
}
