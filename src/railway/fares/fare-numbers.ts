/**
 * Reads the numbers of one fare table. The hard case is a number such as 1,748 or 12.500, whose separator may mark decimals or
 * thousands. It is read only if the table or its currency rules out one reading, because the two differ by a factor of 1,000.
 */
import {
  ambiguousSeparator,
  type DecimalMark,
  decimalMarkOf,
  decimalNumber,
  otherMark,
} from '../../text/decimal.js';
import type { SheetRow } from '../../text/sheets.js';
import { homeDecimalMark, splitAmount } from './currency-signs.js';
import type { Currency } from './fare-currency.js';
import type { FareSheet } from './fare-sheet.js';

/**
 * The highest accepted fare, in the currency's smallest unit. It exceeds any real fare, and five such fares still add up to a
 * safe integer.
 */
const FARE_MAX = 1e12;

/** Spreadsheets separate fields with semicolons in the locales that have a decimal comma. */
const MARK_BY_SEPARATOR: Readonly<Record<string, DecimalMark>> = { ',': '.', ';': ',' };

export class FareNumbers {
  /** The decimal mark that the table's unambiguous numbers use. */
  readonly #shown: DecimalMark | undefined;
  /** The decimal mark that the field separator suggests. It decides nothing by itself. */
  readonly #suggested: DecimalMark | undefined;
  readonly #home: DecimalMark | undefined;
  /**
   * The columns that contain a whole number other than 0. Such a column is not formatted with three fixed decimals, so a value
   * like 1,748 in it may have a thousands separator.
   */
  readonly #withWholeNumbers: readonly number[];

  constructor(
    private readonly sheet: FareSheet,
    private readonly currency: Currency,
  ) {
    const numbersIn = (at: number): string[] => sheet.rows.map((row) => numberIn(row, at));
    this.#shown = decimalMarkOf(sheet.numberColumns.flatMap(numbersIn));
    this.#suggested = MARK_BY_SEPARATOR[sheet.separator];
    this.#home = homeDecimalMark(currency.code);
    this.#withWholeNumbers = sheet.numberColumns.filter((at) =>
      numbersIn(at).some((text) => /^[1-9]\d*$/.test(text)),
    );
  }

  /** Returns a positive amount in the currency's smallest unit. @throws FileError */
  amount(row: SheetRow, at: number): number {
    const { code, digits } = this.currency;
    const [whole = '', fraction = ''] = this.#decimal(row, at, (separator, text) =>
      this.#markOfAmount(separator, text),
    ).split('.');
    if (/[1-9]/.test(fraction.slice(digits)))
      throw this.#error(
        row,
        at,
        `has too many decimal places: ${code} has ${digits}${this.sheet.separator === '' ? `. The cell's format may hide the others: round the value, as in =ROUND(A1*1.07, ${digits})` : ''}`,
      );
    const amount = Number(whole + fraction.slice(0, digits).padEnd(digits, '0'));
    if (amount === 0)
      throw this.#error(
        row,
        at,
        'is 0: it must be positive, because a fare of 0 cannot be paid. Write "-" for a journey that is not sold',
      );
    if (amount > FARE_MAX)
      throw this.#error(row, at, `is too large: the maximum is ${FARE_MAX / 10 ** digits}`);
    return amount;
  }

  /** Returns a distance or a price per kilometre, which may have any number of decimal places. @throws FileError */
  quantity(row: SheetRow, at: number): number {
    const markOf = (separator: DecimalMark): DecimalMark | undefined => {
      const looksGrouped = this.#withWholeNumbers.includes(at);
      return this.#shown ?? ((separator === this.#suggested) === looksGrouped ? undefined : this.#suggested);
    };
    return Number(this.#decimal(row, at, markOf));
  }

  #markOfAmount(separator: DecimalMark, text: string): DecimalMark | undefined {
    const { digits } = this.currency;
    if (digits >= 3) {
      const isDecimal =
        this.#shown === undefined
          ? separator === '.' || [this.#suggested, this.#home].includes(',')
          : separator === this.#shown;
      return isDecimal ? separator : undefined;
    }
    if (this.#shown !== undefined) return this.#shown;
    const thousands = otherMark(separator);
    const isTooFine = /[1-9]/.test(text.slice(-3).slice(digits));
    const signs = [isTooFine, this.#home === thousands, this.#suggested === thousands].filter(Boolean).length;
    // `signs` counts the indications that the separator marks thousands. One is enough for a currency without decimals. Other
    // currencies need two, because 12.345 may be an unrounded fare.
    return signs >= (digits === 0 ? 1 : 2) ? thousands : undefined;
  }

  /** Returns a non-negative number as text with a decimal point. `markOf` is asked only if the number is ambiguous. */
  #decimal(
    row: SheetRow,
    at: number,
    markOf: (separator: DecimalMark, text: string) => DecimalMark | undefined,
  ): string {
    const text = withoutExponent(
      numberIn(row, at),
      this.sheet.kind === 'positions' ? 0 : this.currency.digits,
    );
    if (text === '') throw this.sheet.error(row, `${this.sheet.header.cells[at]} is empty`);
    const separator = ambiguousSeparator(text);
    const value = decimalNumber(text, separator && markOf(separator, text));
    if (value?.startsWith('-')) throw this.#error(row, at, 'is below 0');
    if (value !== undefined) return value;
    if (separator === undefined) throw this.#error(row, at, 'is not a number: write it like 1748.00');
    const [asDecimal, asThousands] = [separator, otherMark(separator)].map((mark) =>
      decimalNumber(text, mark),
    );
    throw this.#error(
      row,
      at,
      `is ambiguous, because '${separator}' may mark thousands or decimals: write ${asThousands} or ${asDecimal}0`,
    );
  }

  #error(row: SheetRow, at: number, problem: string): Error {
    return this.sheet.error(row, `${this.sheet.header.cells[at]} '${row.cells[at]}' ${problem}`);
  }
}

/**
 * Converts scientific notation such as 8.990E+01 to a plain number. The text is returned unchanged if the result would have fewer
 * than `digits` decimals, because the spreadsheet may have rounded the value.
 */
function withoutExponent(text: string, digits: number): string {
  const [, first, rest = '', power] = /^(\d)(?:[.,](\d+))?e([-+]?\d\d?)$/i.exec(text) ?? [];
  const decimals = rest.length - Number(power);
  return decimals >= digits && decimals < 20
    ? Number(`${first}.${rest}e${power}`).toFixed(Math.max(4, decimals))
    : text;
}

/** Returns a cell without its currency or its unit of distance. */
function numberIn({ cells }: SheetRow, at: number): string {
  return splitAmount((cells[at] ?? '').replace(/(?<=.)\s*\/?(km|公里)$/i, '')).number;
}
