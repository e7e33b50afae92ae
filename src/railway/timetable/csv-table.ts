/** Reads one CSV file of a GTFS feed, and reports its parse errors as findings. */
import { type CsvRow, readTable as rowsOf, TableError } from '../../text/table.js';
import type { FeedSource } from './feed-source.js';
import { Findings, TimetableError } from './finding.js';

export interface CsvColumns {
  readonly required: readonly string[];
  /** True if a row with too many fields is an error, and not a warning. */
  readonly isStrict?: boolean;
  /** Called once, with all columns of the file, before the first row. */
  readonly onHeader?: (columns: readonly string[]) => void;
}

/** Whether an optional file has to be read. A misnamed one counts, so that `readTable` refuses it. */
export const isGiven = (feed: FeedSource, file: string): boolean => feed.has(file) || feed.isMisnamed(file);

/** @throws TimetableError with MISSING_FILE, MISSING_COLUMN, BAD_CSV or NOT_UTF8. */
export async function* readTable(
  feed: FeedSource,
  file: string,
  columns: CsvColumns,
  findings: Findings,
): AsyncGenerator<CsvRow> {
  if (!feed.has(file)) findings.fail('MISSING_FILE', file, 0, feed.missing(file));
  const source = { ...feed.originOf(file), read: () => feed.read(file) };
  const onOverlong = (line: number, message: string): void =>
    findings[columns.isStrict ? 'fail' : 'warn']('BAD_CSV', file, line, message);
  try {
    yield* rowsOf(source, { ...columns, onOverlong });
  } catch (error) {
    if (!(error instanceof TableError)) throw error;
    const advice = error.code === 'NOT_UTF8' ? ' (in an import, --encoding applies to the whole feed)' : '';
    findings.fail(error.code, file, error.line, `${error.message}${advice}`);
  }
}

/** Reads an optional file on which no train depends. Its errors become warnings that end with `consequence`. */
export async function* readAdvisoryTable(
  feed: FeedSource,
  file: string,
  columns: CsvColumns,
  findings: Findings,
  consequence: string,
): AsyncGenerator<CsvRow> {
  if (!isGiven(feed, file)) return;
  const own = new Findings();
  try {
    yield* readTable(feed, file, columns, own);
  } catch (error) {
    if (!(error instanceof TimetableError)) throw error;
  }
  for (const { code, line, message } of own.list())
    findings.warn(code, file, line, `${message}; ${consequence}`);
}
