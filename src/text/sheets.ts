/**
 * Reads a small table file, CSV or .xlsx, into rows of cells. Unlike `table.ts`, it does not stream and does not know the columns,
 * so the caller can examine a whole table before it decides what the table means.
 */
import { CsvError, parse } from 'csv-parse/sync';
import { cleanCell, TableError } from './table.js';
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

/** How many rows are used to choose the separator. */
const ROWS_SAMPLED = 60;

/**
 * Parses a text with the separator that gives the best row.
 * @param score Rates a row as a header. If all separators tie, the one that gives the most cells is used.
 * @throws TableError if the CSV is malformed
 */
export function csvSheet(text: string, score: (cells: readonly string[]) => number): Sheet {
  const lines = text.replace(/\r\n?/g, '\n');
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
  const rows: SheetRow[] = [];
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
    rows.push({ line, cells: fields.map((field) => textOf(field)) });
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
  return rows.filter(hasContent);
}

const hasContent = ({ cells }: SheetRow): boolean => cells.some((cell) => cell !== '');

/** Reads all sheets of an .xlsx file. A formula gives the value that was saved with it. @throws TableError if the file is corrupt */
export async function workbookSheets(bytes: Buffer): Promise<readonly Sheet[]> {
  const { default: readWorkbook } = await import('read-excel-file/node');
  const sheets = await readWorkbook(bytes).catch((error: unknown) => {
    const cause = error instanceof Error ? error.message : String(error);
    throw new TableError(
      'BAD_CSV',
      0,
      `is not a readable .xlsx workbook (${cause}): save it again as .xlsx or CSV`,
    );
  });
  return sheets.map(({ sheet, data }) => ({
    name: sheet,
    separator: '',
    rows: data.map((cells, at) => ({ line: at + 1, cells: cells.map(textOf) })).filter(hasContent),
  }));
}

function textOf(value: unknown): string {
  if (value instanceof Date) return value.toISOString().slice(0, 10);
  if (typeof value !== 'number')
    return cleanCell(
      String(value ?? '')
        .normalize('NFC')
        .replace(/\p{Zs}+/gu, ' '),
    );
  // Round to the 15 digits that spreadsheets show, which removes floating-point error. Write 1.748 as 1.7480, so that the point
  // cannot be mistaken for a thousands separator.
  return String(Number(value.toPrecision(15))).replace(/\.\d{3}$/, '$&0');
}
