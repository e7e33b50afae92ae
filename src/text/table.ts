/**
 * Streams the rows of a CSV file with their line numbers. It first checks the encoding, and finds the separator and the header line,
 * because spreadsheets differ in all three.
 */
import { pipeline } from 'node:stream';
import { CsvError, parse } from 'csv-parse';
import { checkedEncoding, decoderOf, EncodingError, type TextOrigin } from './encoding.js';
import { FILE_LIMITS, type FileLimit, statedLimit } from './file-limits.js';
import { heapFault } from './heap-guard.js';
import { columnName, findHeader } from './table-form.js';

export class CsvRow {
  readonly #fields: readonly string[];
  readonly #columns: Columns;

  constructor(
    /** The line on which the row ends, counted from 1. */
    readonly line: number,
    fields: readonly string[],
    columns: Columns,
  ) {
    this.#fields = fields;
    this.#columns = columns;
  }

  /** Returns the value in a column, or an empty string if the column does not exist or the row is too short. */
  get(column: string): string {
    const at = this.#columns.at(column);
    const text = at === undefined ? '' : (this.#fields[at] ?? '').normalize('NFC');
    return SPREADSHEET_ARTIFACTS.test(text) ? cleanCell(text) : text;
  }
}

const INVISIBLE = /[\u00ad\u200b\u200e\u200f\u2060\ufeff]/g;
const SPREADSHEET_ARTIFACTS = /[\p{Cc}\u00ad\u200b\u200e\u200f\u2060\ufeff]|^="|^\d+\.0$/u;

/**
 * Removes the artifacts that spreadsheets and data tools leave in a cell: line breaks, tabs, invisible characters, the `="007"`
 * wrapper that preserves leading zeros, and the fraction in 12.0. Tools write the id 12 that way if its column has empty cells.
 */
export function cleanCell(text: string): string {
  const shown = text
    .replace(INVISIBLE, '')
    .replace(/[\p{Cc} ]+/gu, (run) => (/\p{Cc}/u.test(run) ? ' ' : run))
    .trim();
  return (/^="(.*)"$/.exec(shown)?.[1] ?? shown).replace(/^(\d+)\.0$/, '$1');
}

/** Finds a column by its exact name, or else by its normalised name (see `columnName`). */
class Columns {
  readonly #places = new Map<string, number | undefined>();
  /** Pairs of column indexes that both match a requested name. */
  readonly #twins: (readonly [number, number])[] = [];

  constructor(private readonly header: readonly string[]) {}

  at(name: string): number | undefined {
    if (!this.#places.has(name)) this.#places.set(name, this.#find(name));
    return this.#places.get(name);
  }

  #find(name: string): number | undefined {
    const placesOf = (isMeant: (each: string) => boolean): readonly number[] =>
      this.header.flatMap((each, at) => (isMeant(each) ? [at] : []));
    const exact = placesOf((each) => each === name);
    const places = exact.length > 0 ? exact : placesOf((each) => columnName(each) === columnName(name));
    const [first, ...others] = places;
    if (first !== undefined) this.#twins.push(...others.map((other) => [first, other] as const));
    return first;
  }

  /** @throws TableError if a requested column appears twice and the row has different values in the two */
  check(fields: readonly string[], line: number): void {
    for (const [a, b] of this.#twins)
      if ((fields[a] ?? '') !== (fields[b] ?? ''))
        throw new TableError(
          'BAD_CSV',
          line,
          `column ${this.header[b]} appears twice, with "${fields[a] ?? ''}" and "${fields[b] ?? ''}": keep one`,
        );
  }
}

/** The bytes of a table. `read` is called twice: first to check the encoding, then to parse the rows. */
export interface TableSource extends TextOrigin {
  read(): AsyncIterable<Buffer>;
}

export interface TableReading {
  /** The columns that the table must have. */
  readonly required: readonly string[];
  /** Called once, with all columns of the file, before the first row. */
  readonly onHeader?: (columns: readonly string[], line: number) => void;
  /** Called for a row that has non-empty fields beyond the last column of the header. */
  readonly onOverlong: (line: number, message: string) => void;
}

/** The table cannot be read. */
export class TableError extends Error {
  override readonly name = 'TableError';

  constructor(
    readonly code: 'MISSING_COLUMN' | 'BAD_CSV' | 'NOT_UTF8',
    /** The line number, starting at 1. It is 0 if the error concerns the whole file. */
    readonly line: number,
    message: string,
  ) {
    super(message);
  }
}

/** Refuses a text with too many lines or too long a line. It is much faster than a parser, so it runs before one. */
export class LineCheck {
  #line = 1;
  #length = 0;
  #isAfterCr = false;

  constructor(private readonly linesLimit: FileLimit) {}

  /** @throws TableError */
  write(text: string): void {
    const { rowLength } = FILE_LIMITS;
    let [line, length, isAfterCr] = [this.#line, this.#length, this.#isAfterCr];
    for (let at = 0; at < text.length; at += 1) {
      const code = text.charCodeAt(at);
      if (code === CR || code === LF) {
        if (code === LF && isAfterCr) line -= 1;
        if (line > this.linesLimit.max)
          throw new TableError('BAD_CSV', line, `${statedLimit(this.linesLimit)}: split it`);
        line += 1;
        length = 0;
      } else if (++length > rowLength.max) throw tooLong(line);
      isAfterCr = code === CR;
    }
    [this.#line, this.#length, this.#isAfterCr] = [line, length, isAfterCr];
  }
}

const [LF, CR] = [10, 13];

const tooLong = (line: number): TableError =>
  new TableError(
    'BAD_CSV',
    line,
    `${statedLimit(FILE_LIMITS.rowLength)}: check that this is a table, and close any open quote`,
  );

interface Parsed {
  readonly record: string[];
  readonly info: { readonly lines: number };
}

/** How much text is buffered to find the header, including any title lines above it. */
const START_CHARACTERS = 1 << 16;

/** Yields the data rows. @throws TableError if the text cannot be decoded, a required column is missing, the CSV is malformed, or a limit is exceeded */
export async function* readTable(
  source: TableSource,
  { required, onHeader, onOverlong }: TableReading,
): AsyncGenerator<CsvRow> {
  // Check the encoding before opening the stream of rows, because a stream that fails while nothing reads it would crash the
  // process.
  const encoding = await encodingOf(source);
  const text = decoded(source.read(), encoding);
  let start = '';
  for (let more = true; more && start.length < START_CHARACTERS;) {
    const { done, value } = await text.next();
    start += value ?? '';
    more = done !== true;
  }
  const form = findHeader(start, required);
  if (form === undefined) throw new TableError('MISSING_COLUMN', 1, 'the file is empty');
  const { header, linesAbove, charactersAbove, separator } = form;
  const columns = new Columns(header);
  const missing = required.filter((name) => columns.at(name) === undefined);
  if (missing.length > 0)
    throw new TableError(
      'MISSING_COLUMN',
      linesAbove + 1,
      `no column ${missing.join(', ')}; the columns are ${header.join(', ')}`,
    );
  onHeader?.(
    header.filter((name) => name !== ''),
    linesAbove + 1,
  );
  const table = chained(start.slice(charactersAbove), text);
  let isHeader = true;
  for await (const { record, info } of records(table, separator, linesAbove)) {
    const line = linesAbove + info.lines;
    const fault = heapFault();
    if (fault !== undefined) throw new TableError('BAD_CSV', line, fault);
    if (record.length > header.length && record.slice(header.length).some((field) => field !== ''))
      onOverlong(
        line,
        `the row has ${record.length} fields, but the header has ${header.length}: quote any value that contains "${separator}"`,
      );
    if (!isHeader) {
      yield new CsvRow(line, record, columns);
      // Check for duplicate columns after the yield, because only now is it known which columns the consumer reads.
      columns.check(record, line);
    }
    isHeader = false;
  }
}

async function encodingOf(source: TableSource): Promise<string> {
  const lines = new LineCheck(FILE_LIMITS.feedLines);
  try {
    return await checkedEncoding(source.read(), source, (text) => lines.write(text));
  } catch (error) {
    if (error instanceof EncodingError) throw new TableError('NOT_UTF8', error.line, error.message);
    throw error;
  }
}

/** Decodes the text and converts CRLF to LF, because the parser counts a CRLF inside quotes as two lines. */
async function* decoded(bytes: AsyncIterable<Buffer>, encoding: string): AsyncGenerator<string, undefined> {
  const decoder = decoderOf(encoding);
  let held = '';
  for await (const chunk of bytes) {
    const text = held + decoder.write(chunk);
    held = text.endsWith('\r') ? '\r' : '';
    yield text.slice(0, text.length - held.length).replaceAll('\r\n', '\n');
  }
  yield (held + (decoder.end() ?? '')).replaceAll('\r\n', '\n');
  return undefined;
}

async function* chained(start: string, rest: AsyncIterable<string>): AsyncGenerator<string> {
  yield start;
  yield* rest;
}

async function* records(
  table: AsyncIterable<string>,
  separator: string,
  linesAbove: number,
): AsyncGenerator<Parsed> {
  const parser = parse({
    delimiter: separator,
    info: true,
    relaxColumnCount: true,
    skipEmptyLines: true,
    skipRecordsWithEmptyValues: true,
    trim: true,
    recordDelimiter: ['\n', '\r'],
    // The parser counts bytes, of which a character has up to three.
    maxRecordSize: 3 * FILE_LIMITS.rowLength.max,
  });
  // The callback can ignore errors, because `pipeline` forwards them to the parser and the loop below throws them.
  pipeline(table, parser, () => undefined);
  try {
    for await (const parsed of parser) yield parsed as Parsed;
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const line = typeof error['lines'] === 'number' ? error['lines'] : 0;
    if (error.code === 'CSV_MAX_RECORD_SIZE') throw tooLong(linesAbove + line);
    throw new TableError('BAD_CSV', linesAbove + line, error.message);
  }
}
