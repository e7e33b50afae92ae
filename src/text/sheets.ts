/**
 * Reads a fare file in CSV into rows of cells, as `workbook.ts` does for a workbook. Unlike `table.ts`, it keeps all rows and does not
 * know the columns, so the caller can examine a whole table before it decides what the table means.
 */
import { CsvError, parse } from 'csv-parse/sync';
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

/** Collects the rows of a file that are not blank, within the limits of the whole file. */
export class SheetRows {
  #rows: { readonly line: number; readonly cells: string[] }[] = [];
  #width = 0;
  #rowsInFile = 0;
  #charactersInFile = 0;
  #cellsInEarlierSheets = 0;

  /** @throws TableError if a limit is exceeded */
  add(line: number, cells: string[]): void {
    const characters = cells.reduce((sum, cell) => sum + cell.length, 0);
    if (characters === 0) return;
    this.#rows.push({ line, cells });
    this.#width = Math.max(this.#width, cells.length);
    this.#rowsInFile += 1;
    this.#charactersInFile += characters;
    const check = (count: number, limit: FileLimit, next: string): void => {
      if (count > limit.max) throw new TableError('BAD_CSV', line, `${statedLimit(limit)}: ${next}`);
    };
    check(characters, FILE_LIMITS.rowLength, 'shorten the longest cell');
    check(this.#rowsInFile, FILE_LIMITS.fareRows, 'split it');
    check(this.#charactersInFile, FILE_LIMITS.fareText, 'split it');
    const cellsInFile = this.#cellsInEarlierSheets + this.#rows.length * this.#width;
    check(cellsInFile, FILE_LIMITS.fareCells, 'delete the columns to the right of the table, or split it');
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

  /** Like `take`, but gives all rows the same number of cells, as a spreadsheet shows them. */
  takePadded(): readonly SheetRow[] {
    for (const { cells } of this.#rows) while (cells.length < this.#width) cells.push('');
    return this.take();
  }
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
