/**
 * Reads a fare file in CSV into rows of cells, as `workbook.ts` does for a workbook. Unlike `table.ts`, it keeps all rows and does not
 * know the columns, so the caller can examine a whole table before it decides what the table means.
 */
import { CsvError, parse } from 'csv-parse/sync';
import { partitionPoint } from '../env/sorted.js';
import { FILE_LIMITS, type FileLimit, statedLimit } from './file-limits.js';
import { heapFault } from './heap-guard.js';
import { cleanCell, LineCheck, TableError } from './table.js';
import { SEPARATORS } from './table-form.js';

export interface SheetRow {
  /** The line of a text file on which the row begins, or the row number in a workbook. */
  readonly line: number;
  readonly cells: readonly string[];
}

export interface Sheet {
  /** The name of a workbook's sheet. Empty for a text file. */
  readonly name: string;
  /** The field separator of a text file. Empty for a workbook. */
  readonly separator: string;
  /** The rows that are not blank. */
  readonly rows: readonly SheetRow[];
}

/** Merged cells. The lines and the indexes of the columns are inclusive. */
export interface CellRange {
  readonly top: number;
  readonly bottom: number;
  readonly left: number;
  readonly right: number;
}

/** The text of a formula that has no result. It is not empty, because an empty cell could mean "every line". */
export const UNCALCULATED = 'formula without a saved value';

/** Matches the errors that spreadsheets show and export, such as #REF!, #N/A, #BEZUG!, Err:502, and ### for a narrow column. */
export const isErrorValue = (cell: string): boolean =>
  /^(#[¡¿]?\p{Lu}[\p{Lu}\d/_.]*[!?]?|#{3,}|Err:\d{3})$/u.test(cell);

/** Collects the rows of a file that are not blank, within the limits of the whole file. */
export class SheetRows {
  #rows: { readonly line: number; readonly cells: string[] }[] = [];
  #width = 0;
  #rowsInFile = 0;
  #charactersInFile = 0;
  #cellsInEarlierSheets = 0;
  #mergedCellsInFile = 0;

  /** @throws TableError if a limit is exceeded */
  add(line: number, cells: string[]): void {
    const characters = cells.reduce((sum, cell) => sum + cell.length, 0);
    if (characters === 0) return;
    this.#rows.push({ line, cells });
    this.#width = Math.max(this.#width, cells.length);
    this.#rowsInFile += 1;
    this.#charactersInFile += characters;
    check(line, characters, FILE_LIMITS.rowLength, 'shorten the longest cell');
    check(line, this.#rowsInFile, FILE_LIMITS.fareRows, 'split it');
    check(line, this.#charactersInFile, FILE_LIMITS.fareText, 'split it');
    const cellsInFile = this.#cellsInEarlierSheets + this.#rows.length * this.#width;
    check(
      line,
      cellsInFile,
      FILE_LIMITS.fareCells,
      'delete the columns to the right of the table, or split it',
    );
    const fault = heapFault(1 + (this.#width >> 3));
    if (fault !== undefined) throw new TableError('BAD_CSV', line, fault);
  }

  /** Returns the rows of the current sheet, and begins the next sheet. */
  take(): readonly SheetRow[] {
    const rows = this.#rows;
    this.#cellsInEarlierSheets += rows.length * this.#width;
    this.#rows = [];
    this.#width = 0;
    return rows;
  }

  /**
   * Like `take`, but returns the rows as a spreadsheet shows them. All have the same number of cells, and every cell of a merged
   * range has the value of the first.
   * @throws TableError if a limit is exceeded
   */
  takeAsShown(merged: readonly CellRange[]): readonly SheetRow[] {
    for (const { cells } of this.#rows) while (cells.length < this.#width) cells.push('');
    this.#rows.sort((a, b) => a.line - b.line);
    // Ranges from higher rows come first, because a row into which they reach is no title.
    for (const range of merged.toSorted((a, b) => a.top - b.top)) this.#fill(range);
    return this.take().filter(({ cells }) => cells.some((cell) => cell !== ''));
  }

  /** A row without a value of its own stays blank, because it could only repeat the row above. A title or a footnote stays one cell. */
  #fill({ top, bottom, left, right }: CellRange): void {
    const rows = this.#rows;
    const first = partitionPoint(rows, ({ line }) => line < top);
    const value = (rows[first]?.line === top && rows[first].cells[left]) || '';
    const columns = Math.min(right + 1, this.#width) - left;
    if (columns <= 0) return;
    const isAlone = value !== '' && (rows[first + 1]?.line ?? Number.POSITIVE_INFINITY) > bottom;
    if (isAlone && rows[first]!.cells.every((cell, at) => cell === '' || at === left)) return;
    for (let at = first; at < rows.length && rows[at]!.line <= bottom; at += 1) {
      this.#mergedCellsInFile += columns;
      this.#charactersInFile += columns * value.length;
      check(top, this.#mergedCellsInFile, FILE_LIMITS.fareCells, 'merge fewer cells');
      check(top, this.#charactersInFile, FILE_LIMITS.fareText, 'merge fewer cells');
      // This also replaces the values that LibreOffice can keep hidden under a merged cell.
      rows[at]!.cells.fill(value, left, left + columns);
    }
  }
}

function check(line: number, count: number, limit: FileLimit, next: string): void {
  if (count > limit.max) throw new TableError('BAD_CSV', line, `${statedLimit(limit)}: ${next}`);
}

/** How many rows are used to choose the separator. */
const ROWS_SAMPLED = 60;

/**
 * Parses a text with the separator that gives the best row.
 * @param score Rates a row as a header. If all separators tie, the one that gives the most cells is used.
 * @throws TableError if the CSV is malformed or exceeds a limit
 */
export function csvSheet(text: string, score: (cells: readonly string[]) => number): Sheet {
  const lines = text.replace(/\r\n?/g, '\n');
  new LineCheck(FILE_LIMITS.fareRows).write(lines);
  const rated = SEPARATORS.map((separator) => {
    const rows = lines.split('\n', ROWS_SAMPLED).flatMap((line) => sampleOf(line, separator));
    return { separator, best: Math.max(0, ...rows.map(score)), cells: rows.flat().length };
  });
  const separator = rated.sort((a, b) => b.best - a.best || b.cells - a.cells)[0]?.separator ?? ',';
  return { name: '', separator, rows: rowsOf(lines, separator) };
}

function sampleOf(line: string, separator: string): readonly (readonly string[])[] {
  try {
    return rowsOf(line, separator).map(({ cells }) => cells);
  } catch (error) {
    if (error instanceof TableError) return [];
    throw error;
  }
}

function rowsOf(text: string, separator: string): readonly SheetRow[] {
  const rows = new SheetRows();
  let line = 1;
  const take = (fields: string[]): null => {
    const continued = fields.flatMap((field) => field.split('\n').slice(1));
    // A stray quote makes one field of all the lines up to the next quote, which would hide their rows.
    if (continued.some((rest) => rest.split(separator).length >= Math.max(3, fields.length)))
      throw new TableError(
        'BAD_CSV',
        line,
        'a quote opens a value that continues over the following rows: close or remove the quote',
      );
    rows.add(line, fields.map(cellText));
    line += 1 + continued.length;
    return null;
  };
  try {
    parse(text, {
      delimiter: separator,
      recordDelimiter: '\n',
      relaxColumnCount: true,
      relaxQuotes: true,
      trim: true,
      onRecord: take,
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw new TableError(
      'BAD_CSV',
      line,
      'a quote is not closed, or text follows a closing quote: correct the quotes',
    );
  }
  return rows.take();
}

export const cellText = (text: string): string => cleanCell(text.normalize('NFC').replace(/\p{Zs}+/gu, ' '));
