/**
 * One table of a fare file. It finds the header, the kind of table and the data rows, and rejects rows whose cells may have moved
 * to another column.
 */
import { decimalNumber } from '../../text/decimal.js';
import { FileError } from '../../text/file-error.js';
import { isErrorValue, type Sheet, type SheetRow, UNCALCULATED } from '../../text/sheets.js';
import { splitAmount } from './currency-signs.js';
import {
  type Column,
  classOfHeading,
  type Heading,
  headerScore,
  headingOf,
  isRemarks,
} from './fare-columns.js';
import { conditionTest, isDescriptive } from './fare-conditions.js';

export type TableKind = 'pairs' | 'rates' | 'positions';

const COLUMNS: Readonly<Record<TableKind, { required: readonly Column[]; optional: readonly Column[] }>> = {
  pairs: { required: ['from', 'to'], optional: ['class', 'fare', 'currency', 'line'] },
  rates: { required: ['class', 'per_km'], optional: ['currency', 'from_km', 'rounded_to'] },
  positions: { required: ['station', 'km'], optional: ['line'] },
};
const NUMERIC: readonly Column[] = ['fare', 'per_km', 'from_km', 'rounded_to', 'km'];

export const COLUMNS_WANTED =
  'fares between stations need the columns from, to, class, fare, currency; fares by distance need one table with class, per_km, currency and one with station, km';

/**
 * Matches an amount with an exponent or a footnote mark. A column with such a cell is treated as a column of fares, so that the
 * column is not ignored silently.
 */
const LIKE_AMOUNT = /^\d[\d.,]*(e[-+]\d+| ?[*†?]+)$/i;

/** How many rows are searched for the header. */
const ROWS_ABOVE_MAX = 50;

/** True if a cell is a number, with or without a currency. */
export function isAmount(cell: string): boolean {
  return /\p{Nd}/u.test(cell) && decimalNumber(splitAmount(cell).number, '.') !== undefined;
}

/** Returns the index of the first row with the most known columns, and their number. */
export function findHeaderRow({ rows }: Sheet): { readonly at: number; readonly score: number } {
  const scores = rows.slice(0, ROWS_ABOVE_MAX).map(({ cells }) => headerScore(cells));
  const score = Math.max(0, ...scores);
  return { at: Math.max(0, scores.indexOf(score)), score };
}

export class FareSheet {
  readonly kind: TableKind;
  readonly separator: string;
  /** The rows above the header. */
  readonly titles: readonly SheetRow[];
  readonly header: SheetRow;
  readonly headings: readonly Heading[];
  readonly rows: readonly SheetRow[];
  /** The columns with fares between stations. `class` is set if the heading names the class. */
  readonly fareColumns: readonly { readonly at: number; readonly class?: string }[];
  /** The indexes of all columns whose numbers are read. */
  readonly numberColumns: readonly number[];
  /** The columns and rows that are ignored. */
  readonly notes: string[] = [];

  /** @param path The name of the file, with the name of the sheet if there is one. @throws FileError */
  constructor(
    readonly path: string,
    sheet: Sheet,
  ) {
    const { at } = findHeaderRow(sheet);
    const header = sheet.rows[at];
    if (header === undefined) throw new FileError([`${path}:1: the file is empty`]);
    this.separator = sheet.separator;
    this.titles = sheet.rows.slice(0, at);
    this.header = header;
    this.headings = header.cells.map(headingOf);
    this.kind = this.#kind();
    this.#checkTitles();
    this.rows = this.#dataRows(sheet.rows.slice(at + 1));
    if (this.rows.length === 0)
      throw new FileError([`${path}: has a header but no rows: add rows or delete the file`]);
    const read = [...COLUMNS[this.kind].required, ...COLUMNS[this.kind].optional];
    this.#checkValues(read);
    this.fareColumns = this.kind === 'pairs' ? this.#fareColumns() : [];
    const indexesOf = (columns: readonly Column[]): readonly number[] =>
      this.headings.flatMap(({ column }, index) =>
        column !== undefined && columns.includes(column) ? [index] : [],
      );
    const fares = this.fareColumns.map((each) => each.at);
    this.numberColumns = [
      ...new Set([...fares, ...indexesOf(read.filter((each) => NUMERIC.includes(each)))]),
    ];
    const used = new Set([...fares, ...indexesOf(read)]);
    const ignored = this.headings.filter(
      (each, index) => !used.has(index) && each.text !== '' && !isRemarks(each),
    );
    for (const { text } of ignored) this.notes.push(`${this.at(header)}: column '${text}' is ignored`);
    this.#checkRows(used);
    if (this.kind !== 'positions') this.#checkConditions(used);
  }

  at({ line }: SheetRow): string {
    return `${this.path}:${line}`;
  }

  error(row: SheetRow, message: string): FileError {
    return new FileError([`${this.at(row)}: ${message}`]);
  }

  /** Returns the index of a column, or -1. */
  index(column: Column): number {
    return this.headings.findIndex((heading) => heading.column === column);
  }

  /** Returns a cell, which is empty if the table lacks the column. */
  text(row: SheetRow, column: Column): string {
    return row.cells[this.index(column)] ?? '';
  }

  /** @throws FileError if the cell is empty */
  required(row: SheetRow, column: Column): string {
    const text = this.text(row, column);
    if (text === '') throw this.error(row, `${column} is empty`);
    return text;
  }

  #kind(): TableKind {
    const missing = (kind: TableKind) => COLUMNS[kind].required.filter((column) => this.index(column) < 0);
    const kinds = ['pairs', 'rates', 'positions'] as const;
    const complete = kinds.find((kind) => missing(kind).length === 0);
    // A table with the columns station, km and fare lists the fares from one unnamed station. Reject it, because reading it as a
    // table of distances would ignore those fares.
    if (complete !== undefined && (complete === 'pairs' || this.index('fare') < 0)) return complete;
    throw this.#lacks(
      missing((this.index('fare') < 0 && kinds.find((kind) => missing(kind).length === 1)) || 'pairs'),
    );
  }

  #lacks(columns: readonly string[]): FileError {
    const found = this.header.cells
      .filter((cell) => cell !== '')
      .slice(0, 12)
      .join(', ');
    return this.error(
      this.header,
      `no column ${columns.join(', ')} among ${found}: ${COLUMNS_WANTED}. A matrix of stations must be rewritten with one row for each pair`,
    );
  }

  /** Rejects another table above the header, because its rows would be dropped as titles. */
  #checkTitles(): void {
    for (const row of this.titles) {
      const columns = row.cells.map((cell) => headingOf(cell).column);
      if (Object.values(COLUMNS).some(({ required }) => required.every((each) => columns.includes(each))))
        throw this.error(
          row,
          `this row begins a table, and line ${this.header.line} begins another: put each table in a file or sheet of its own`,
        );
    }
  }

  /** Rejects a formula without a result in any column that may affect a price. */
  #checkValues(read: readonly Column[]): void {
    for (const [at, heading] of this.headings.entries()) {
      const { column, text } = heading;
      if (column === undefined ? this.kind === 'positions' || isDescriptive(heading) : !read.includes(column))
        continue;
      const row = [this.header, ...this.rows].find(
        ({ cells }) => cells[at] === UNCALCULATED || isErrorValue(cells[at] ?? ''),
      );
      if (row === undefined) continue;
      const where = row === this.header ? `the heading of column ${at + 1}` : `column '${text}'`;
      throw this.error(
        row,
        row.cells[at] === UNCALCULATED
          ? `${where} has a ${UNCALCULATED}: recalculate the workbook in a spreadsheet program (Ctrl+Shift+F9 in LibreOffice) and save it, or write values in place of the formulas`
          : `${where} has the spreadsheet error ${row.cells[at]}: correct the cell, and save the table again`,
      );
    }
  }

  #checkConditions(used: ReadonlySet<number>): void {
    for (const [at, heading] of this.headings.entries()) {
      const isCondition = conditionTest(heading, used.has(at));
      const row = this.rows.find(({ cells }) => isCondition(cells[at] ?? ''));
      if (row !== undefined)
        throw this.error(
          row,
          `column '${heading.text}' has '${row.cells[at]}', which may limit or change the fare, but railkv charges one fare on every date, train and passenger: remove the rows that do not always apply, then delete the column or rename it to note`,
        );
    }
  }

  /** Drops repeated headers, comments and footnotes. */
  #dataRows(rows: readonly SheetRow[]): readonly SheetRow[] {
    const isText = ({ cells }: SheetRow): boolean => cells.filter((cell) => cell !== '').length === 1;
    let end = rows.length;
    while (end > 0 && isText(rows[end - 1] ?? this.header)) end -= 1;
    return rows.filter((row, at) => {
      if (this.header.cells.every((cell, index) => cell === (row.cells[index] ?? ''))) return false;
      const [first = ''] = row.cells;
      if (at < end && !/^#(\s|$)/.test(first) && !(first.startsWith('#') && isText(row))) {
        this.#checkDataRow(row);
        return true;
      }
      this.notes.push(`${this.at(row)}: the row is ignored, because it is a comment or a footnote`);
      return false;
    });
  }

  #checkDataRow(row: SheetRow): void {
    const [first = ''] = row.cells;
    if (/^#\p{L}/u.test(first) && !isErrorValue(first))
      throw this.error(row, `'${first}' may be a comment or an error: put a space after the # of a comment`);
    if (COLUMNS[this.kind].required.every((each) => this.text(row, each) === this.text(this.header, each)))
      throw this.error(
        row,
        `this row continues or changes the header of line ${this.header.line}, perhaps in merged cells: give the table one header of one row`,
      );
  }

  #fareColumns(): FareSheet['fareColumns'] {
    const fare = this.index('fare');
    if (fare >= 0) return [{ at: fare }];
    const classes = this.headings.flatMap((heading, at) => {
      const name = classOfHeading(heading);
      const filled = this.rows.map(({ cells }) => cells[at] ?? '').filter((cell) => cell !== '');
      const hasFares =
        filled.some((cell) => isAmount(cell) || LIKE_AMOUNT.test(cell)) ||
        (filled.length > 0 && filled.every(isNotSold));
      return name !== undefined && hasFares ? [{ at, class: name }] : [];
    });
    if (classes.length === 0 || this.index('class') >= 0) throw this.#lacks(['fare']);
    return classes;
  }

  #checkRows(used: ReadonlySet<number>): void {
    const width = this.header.cells.length;
    for (const row of this.rows) {
      if (this.separator !== '' && row.cells.slice(width).some((cell) => cell !== ''))
        throw this.error(
          row,
          `the row has ${row.cells.length} fields, but the header has ${width}: quote any value that contains "${this.separator}"`,
        );
      for (const at of used) this.#checkTwin(row, at);
    }
    if (this.separator === ',') for (const at of this.numberColumns) this.#checkSpills(at, used.has(at + 1));
  }

  #checkTwin(row: SheetRow, at: number): void {
    const { column, text } = this.headings[at] ?? {};
    const value = row.cells[at] ?? '';
    if (column !== undefined && value !== this.text(row, column))
      throw this.error(
        row,
        `column ${column} appears twice, as '${this.headings[this.index(column)]?.text}' with '${this.text(row, column)}' and as '${text}' with '${value}': remove or rename one`,
      );
  }

  /**
   * Rejects a number whose comma was not quoted, as in 1,748.00 or 12,50, and whose second half therefore fills the next column.
   * Two adjacent numbers are common too, so the number in the next column must also look out of place there.
   */
  #checkSpills(at: number, isNextRead: boolean): void {
    const width = this.header.cells.length;
    const heading = this.headings[at + 1];
    const nextCells = this.rows.map(({ cells }) => cells[at + 1] ?? '');
    const isText =
      !heading?.text ||
      isRemarks(heading) ||
      nextCells.some((cell) => cell !== '' && !isNotSold(cell) && !isAmount(cell));
    const hasGaps = nextCells.includes('');
    const shortest =
      this.rows.length === 1
        ? width
        : this.rows.reduce((least, { cells }) => Math.min(least, cells.length), Number.POSITIVE_INFINITY);
    const isOutOfPlace = (right: string, fields: number): boolean => {
      const [isLonger, hasLeadingZero, hasDecimals] = [
        fields > shortest,
        /^0\d/.test(right),
        right.includes('.'),
      ];
      if (!isNextRead) return isText || isLonger || hasLeadingZero || (hasDecimals && hasGaps);
      if (heading?.column === 'line') return isLonger || hasDecimals;
      return this.numberColumns.includes(at + 1) && (hasLeadingZero || (isLonger && fields > width));
    };
    for (const row of this.rows) {
      const [cell = '', next = ''] = row.cells.slice(at);
      const [left, right] = [splitAmount(cell).number, splitAmount(next).number];
      const joined = /^\d{1,3}(\.\d+)?$/.test(right) ? decimalNumber(`${left},${right}`, '.') : undefined;
      if (joined !== undefined && /^\d+$/.test(left) && isOutOfPlace(right, row.cells.length))
        throw this.error(
          row,
          `'${cell},${next}' may be one number whose comma splits it into two columns: write ${joined} if it is, or ${left}.00 if it is not`,
        );
    }
  }
}

/** True for the marks with which a table says that a journey is not sold. */
export function isNotSold(cell: string): boolean {
  return /^([-–—−/×x]+|n\/?a|not sold|无|不售|不发售)$/i.test(cell.normalize('NFKC'));
}
