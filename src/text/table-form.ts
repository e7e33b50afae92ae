/**
 * Detects the field separator and the header line of a CSV file. Spreadsheets choose the separator by locale, and people put
 * title lines above the header.
 */
import { parse } from 'csv-parse/sync';

export interface TableForm {
  readonly separator: string;
  /** The column names, as written in the file. */
  readonly header: readonly string[];
  /** The number of lines above the header, and their total length in characters. */
  readonly linesAbove: number;
  readonly charactersAbove: number;
}

export const SEPARATORS = [',', ';', '\t', '|'];
/** How many lines are searched for the header. */
const LINES_ABOVE_MAX = 50;

/**
 * Finds the first line that has all `required` columns, or else the line that has the most.
 * @param start The beginning of the file's text.
 * @returns undefined if the text is blank
 */
export function findHeader(start: string, required: readonly string[]): TableForm | undefined {
  let best: TableForm | undefined;
  let bestCount = -1;
  let charactersAbove = 0;
  for (const [linesAbove, line] of start.split(/(?<=\r\n|\n|\r(?!\n))/, LINES_ABOVE_MAX).entries()) {
    for (const separator of SEPARATORS) {
      const header = fieldsOf(line, separator);
      const names = new Set(header.map(columnName));
      const count = required.filter((name) => names.has(columnName(name))).length;
      if (names.size > 0 && count > bestCount) {
        best = { separator, header, linesAbove, charactersAbove };
        bestCount = count;
      }
      if (count === required.length) return best;
    }
    charactersAbove += line.length;
  }
  return best;
}

/** Splits a line into fields. Returns none if the line is blank or is not valid CSV. */
function fieldsOf(line: string, separator: string): readonly string[] {
  try {
    const options = { delimiter: separator, trim: true, relaxQuotes: true, skipRecordsWithEmptyValues: true };
    return parse(line, options)[0] ?? [];
  } catch {
    return [];
  }
}

/** Normalises a column name, so that `stop_id`, `Stop ID`, `stopId` and `STOPID` are equal. */
export function columnName(text: string): string {
  return text
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}]+/gu, '');
}
