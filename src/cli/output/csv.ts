/**
 * Formats `-o csv` output for spreadsheets. It has a byte order mark, without which Excel reads UTF-8 in the local code page. Text that a
 * spreadsheet would run as a formula, or convert to a number or date, gets a leading apostrophe.
 */

import { stringify } from 'csv-stringify/sync';
import { formatAmount } from '../../client/index.js';

/** A string is text, which may come from a user. A `value` is a date or decimal number that railkv has formatted, and is not escaped. */
export type CsvCell = string | number | { readonly value: string } | undefined;

const MONTH = '(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*';
/** Text that a spreadsheet converts, such as `007`, `1-2`, `12E3`, `MAR1` or an identity number, of which it keeps only 15 digits. */
const CONVERTED = new RegExp(
  `^([\\d\\s.,:/%$¥€£()年月日-]+(e[+-]?\\d+| [ap]m?)?|[\\d -]*${MONTH}[\\d -]+|[\\d -]+${MONTH}|true|false)$`,
  'i',
);
/** A whole number that a spreadsheet shows exactly as it is written, such as the train number 1461. */
const UNCHANGED = /^[1-9]\d{0,10}$/;
const FORMULA = /^[\s=+\-@＝＋－＠]/;

function fieldOf(cell: CsvCell): string | number | undefined {
  if (typeof cell !== 'string') return typeof cell === 'object' ? cell.value : cell;
  return FORMULA.test(cell) || (CONVERTED.test(cell) && !UNCHANGED.test(cell)) ? `'${cell}` : cell;
}

/** @param isForTerminal leaves out the byte order mark and the carriage returns */
export function renderCsv(
  columns: readonly string[],
  rows: readonly (readonly CsvCell[])[],
  isForTerminal: boolean,
): string {
  return stringify([columns, ...rows.map((row) => row.map(fieldOf))], {
    bom: !isForTerminal,
    record_delimiter: isForTerminal ? 'unix' : 'windows',
    // Excel splits at semicolons in some locales, so an unquoted one could start a cell with a formula.
    quoted_match: /[;\t\r\n]/,
  });
}

/** An amount in the currency's smallest unit as a decimal number, such as `553.00`. */
export const amountCell = (amount: number, currency: string): CsvCell => ({
  value: formatAmount(amount, currency).slice(currency.length + 1),
});
