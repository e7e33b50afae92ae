/**
 * Streams the cells of an .xlsx workbook (ECMA-376, part 1, section 18) through a SAX parser. It keeps only cells that have a
 * value, and ignores the ranges and counts that a workbook states, because one formatted cell can make those a billion.
 */

import { posix } from 'node:path';
import { SAXParser } from 'sax';
import type { Entry } from 'yauzl';
import { DAY_MS } from '../rules/dates.js';
import { FILE_LIMITS, statedLimit } from './file-limits.js';
import { heapFault } from './heap-guard.js';
import { cellText, type Sheet, SheetRows } from './sheets.js';
import { TableError } from './table.js';
import { ZipArchive, ZipError } from './zip-archive.js';

const COLUMNS_MAX = 16_384;

type Attributes = Readonly<Record<string, string | undefined>>;

/** Receives the elements of an XML file, without their namespace prefixes. */
interface XmlVisitor {
  open(name: string, attributes: Attributes): void;
  text?(text: string): void;
  close?(name: string): void;
}

/** The parts of a workbook that all its sheets refer to. */
interface SharedParts {
  readonly strings: readonly string[];
  /** Whether each cell style shows a number as a date. */
  readonly dateStyles: readonly boolean[];
  /** The time of the serial number 0. */
  readonly epochMs: number;
}

const unreadable = (cause: string, line = 0): TableError =>
  new TableError(
    'BAD_CSV',
    line,
    `is not a readable .xlsx workbook (${cause}): save it again as .xlsx or CSV`,
  );

/** Reads all sheets. A formula gives the value that was saved with it. @throws TableError if the file is corrupt or too large */
export async function workbookSheets(bytes: Buffer): Promise<readonly Sheet[]> {
  try {
    return await new Workbook(await ZipArchive.open(bytes)).sheets();
  } catch (error) {
    throw error instanceof ZipError ? unreadable(error.message) : error;
  }
}

class Workbook {
  #unpackedBytes = 0;
  /** The files by their paths in lower case, because the names of parts are case-insensitive. */
  readonly #entries: ReadonlyMap<string, Entry>;

  constructor(private readonly archive: ZipArchive) {
    this.#entries = new Map(archive.entries.entries().map(([path, entry]) => [path.toLowerCase(), entry]));
  }

  async sheets(): Promise<Sheet[]> {
    const parts = await this.#parts();
    const listed: { name: string; path: string }[] = [];
    let epochMs = Date.UTC(1899, 11, 30);
    await this.#parse('xl/workbook.xml', {
      open(name, attributes) {
        if (name === 'workbookPr' && /^(1|true)$/.test(attributes['date1904'] ?? ''))
          epochMs = Date.UTC(1904, 0, 1);
        if (name !== 'sheet') return;
        const id = Object.entries(attributes).find(([key]) => localName(key) === 'id')?.[1];
        const part = parts.get(id);
        if (part === undefined) throw unreadable(`sheet ${attributes['name']} has no content`);
        if (part.kind === 'worksheet')
          listed.push({ name: unescaped(attributes['name'] ?? ''), path: part.path });
      },
    });
    // Some programs list these parts without writing them.
    const pathOf = (kind: string): string | undefined =>
      parts.values().find((part) => part.kind === kind && this.#entries.has(part.path))?.path;
    const strings = await this.#strings(pathOf('sharedStrings'));
    const shared = { strings, dateStyles: await this.#dateStyles(pathOf('styles')), epochMs };
    if (listed.length > new Set(listed.map(({ path }) => path)).size)
      throw unreadable('it lists a sheet twice');
    const rows = new SheetRows();
    const sheets: Sheet[] = [];
    for (const { name, path } of listed) {
      await this.#parse(path, new SheetVisitor(shared, rows));
      sheets.push({ name, separator: '', rows: rows.takePadded() });
    }
    return sheets;
  }

  /** Returns the parts of the workbook by the ids of their relationships. */
  async #parts(): Promise<Map<string | undefined, { kind: string; path: string }>> {
    const parts = new Map<string | undefined, { kind: string; path: string }>();
    await this.#parse('xl/_rels/workbook.xml.rels', {
      open(name, { Id: id, Type: type = '', Target: target = '' }) {
        const path = posix.resolve('/xl', target).slice(1).toLowerCase();
        if (name === 'Relationship') parts.set(id, { kind: type.slice(type.lastIndexOf('/') + 1), path });
      },
    });
    return parts;
  }

  async #strings(path: string | undefined): Promise<string[]> {
    const strings: string[] = [];
    const value = new ValueText();
    if (path !== undefined)
      await this.#parse(path, {
        open: (name) => value.open(name),
        text: (text) => value.add(text, 0),
        close(name) {
          value.close(name);
          if (name === 'si') strings.push(cellText(unescaped(value.take())));
        },
      });
    return strings;
  }

  async #dateStyles(path: string | undefined): Promise<boolean[]> {
    const styles: boolean[] = [];
    const custom = new Map<number, boolean>();
    let isInCellStyles = false;
    if (path !== undefined)
      await this.#parse(path, {
        open(name, { numFmtId, formatCode = '' }) {
          const id = Number(numFmtId);
          if (name === 'numFmt' && !custom.has(id)) custom.set(id, isDateFormat(formatCode));
          else if (name === 'cellXfs') isInCellStyles = true;
          else if (name === 'xf' && isInCellStyles) styles.push(custom.get(id) ?? isBuiltInDateFormat(id));
        },
        close(name) {
          if (name === 'cellXfs') isInCellStyles = false;
        },
      });
    return styles;
  }

  async #parse(path: string, visitor: XmlVisitor): Promise<void> {
    const { workbookBytes, workbookDepth } = FILE_LIMITS;
    const entry = this.#entries.get(path);
    if (entry === undefined) throw unreadable(`it lacks ${path}`);
    this.#unpackedBytes += entry.uncompressedSize;
    if (this.#unpackedBytes > workbookBytes.max)
      throw new TableError('BAD_CSV', 0, `${statedLimit(workbookBytes)}: split it, or save it as CSV`);
    const parser = new SAXParser(true, { position: true, strictEntities: true });
    parser.onerror = ({ message }) => {
      throw unreadable(`${path}: ${message.split('\n', 1)[0]}`);
    };
    parser.onopentag = ({ name, attributes }) => {
      if (parser.tags.length > workbookDepth.max) throw unreadable(statedLimit(workbookDepth));
      visitor.open(localName(name), attributes);
    };
    parser.onclosetag = (name) => visitor.close?.(localName(name));
    parser.ontext = (text) => visitor.text?.(text);
    parser.oncdata = parser.ontext;
    const decoder = new TextDecoder('utf-8', { fatal: true });
    const decode = (chunk: Buffer): string => {
      try {
        return decoder.decode(chunk, { stream: true });
      } catch {
        throw unreadable(`${path} is not UTF-8`);
      }
    };
    for await (const chunk of this.archive.read(entry)) {
      parser.write(decode(chunk));
      const fault = heapFault(chunk.length >> 7);
      if (fault !== undefined) throw new TableError('BAD_CSV', 0, fault);
    }
    parser.close();
  }
}

/** Collects the text of a cell or a shared string. Formulas and phonetic guides are not part of it. */
class ValueText {
  #text = '';
  #isValue = false;
  #isPhonetic = false;

  open(name: string): void {
    if (name === 'rPh') this.#isPhonetic = true;
    if (name === 'is') this.#text = ''; // Some programs write an inline string as a value too.
    this.#isValue = (name === 'v' || name === 't') && !this.#isPhonetic;
  }

  add(text: string, line: number): void {
    if (!this.#isValue) return;
    this.#text += text;
    if (this.#text.length > FILE_LIMITS.rowLength.max)
      throw new TableError(
        'BAD_CSV',
        line,
        `${statedLimit(FILE_LIMITS.rowLength)}: shorten the longest cell`,
      );
  }

  close(name: string): void {
    if (name === 'rPh') this.#isPhonetic = false;
    this.#isValue = false;
  }

  take(): string {
    const text = this.#text;
    this.#text = '';
    return text;
  }
}

class SheetVisitor implements XmlVisitor {
  readonly #value = new ValueText();
  #line = 0;
  #cells: string[] = [];
  #column = -1;
  #cell: Attributes = {};
  #hasFormula = false;

  constructor(
    private readonly shared: SharedParts,
    private readonly rows: SheetRows,
  ) {}

  open(name: string, attributes: Attributes): void {
    this.#value.open(name);
    const address = attributes['r'];
    if (name === 'row') {
      this.#line = address === undefined ? this.#line + 1 : Number(address);
      if (!Number.isSafeInteger(this.#line) || this.#line < 1) throw unreadable(`it has a row ${address}`);
      this.#column = -1;
    } else if (name === 'c') {
      const column = address === undefined ? this.#column + 1 : columnOf(address);
      if (column <= this.#column || column >= COLUMNS_MAX)
        throw unreadable(`cell ${address ?? column + 1} is out of place`, this.#line);
      this.#column = column;
      this.#cell = attributes;
      this.#hasFormula = false;
      this.#value.take();
    } else if (name === 'f') this.#hasFormula = true;
  }

  text(text: string): void {
    this.#value.add(text, this.#line);
  }

  close(name: string): void {
    this.#value.close(name);
    if (name === 'c') {
      const text = this.#textOf(this.#value.take());
      if (text === '') return;
      while (this.#cells.length < this.#column) this.#cells.push('');
      this.#cells.push(text);
    } else if (name === 'row') {
      this.rows.add(this.#line, this.#cells);
      this.#cells = [];
    }
  }

  #textOf(value: string): string {
    const { t: type = 'n', s: style = '0' } = this.#cell;
    // An error such as #REF! and a formula that was never calculated are text, because an empty cell could mean "every line".
    if (value === '') return this.#hasFormula && type !== 'str' ? 'formula without a saved value' : '';
    if (type === 'str' || type === 'inlineStr' || type === 'e') return cellText(unescaped(value));
    const { strings, dateStyles, epochMs } = this.shared;
    const number = Number(value);
    let text: string | undefined;
    if (type === 's') text = strings[number];
    else if (type === 'b') text = ['false', 'true'][number];
    else if (type === 'd') text = dateOf(Date.parse(`${value.slice(0, 10)}T00:00Z`));
    else if (type === 'n')
      text = dateStyles[Number(style)] ? dateOf(epochMs + number * DAY_MS) : numberText(number);
    if (text !== undefined) return text;
    throw unreadable(
      `cell ${this.#column + 1} of this row has the invalid value ${value.slice(0, 40)}`,
      this.#line,
    );
  }
}

const localName = (name: string): string => name.slice(name.indexOf(':') + 1);

/** Returns the index of the column in an address such as AB12, or -1. */
function columnOf(address: string): number {
  let column = 0;
  for (const letter of /^[A-Z]{1,3}(?=\d)/.exec(address)?.[0] ?? '')
    column = 26 * column + letter.charCodeAt(0) - 64;
  return column - 1;
}

/** Decodes the `_x000D_` notation, in which a workbook writes the characters that XML forbids. */
const unescaped = (text: string): string =>
  text.replace(/_x([\da-f]{4})_/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));

function dateOf(ms: number): string | undefined {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? undefined : date.toISOString().slice(0, 10);
}

/**
 * Rounds to the 15 digits that spreadsheets show, which removes floating-point error. It writes 1.748 as 1.7480, so that the point
 * cannot be mistaken for a thousands separator.
 */
const numberText = (number: number): string | undefined =>
  Number.isFinite(number) ? String(Number(number.toPrecision(15))).replace(/\.\d{3}$/, '$&0') : undefined;

/** The ids of the predefined date and time formats, including those of East Asia and Thailand (section 18.8.30). */
const BUILT_IN_DATE_FORMATS = [
  [14, 22],
  [27, 36],
  [45, 47],
  [50, 58],
  [71, 81],
] as const;

const isBuiltInDateFormat = (id: number): boolean =>
  BUILT_IN_DATE_FORMATS.some(([first, last]) => first <= id && id <= last);

/** Whether a format, which has at most 255 characters, shows parts of a date and no digits. Literal text and colours do not count. */
function isDateFormat(code: string): boolean {
  const placeholders = code
    .slice(0, 255)
    .replace(/[\\_*].|"[^"]*"|\[(?![hms]+\])[^\]]*\]|(?<=s)[.,]0+|general/gi, '');
  return /[ymdhs]/i.test(placeholders) && !/[0#?]/.test(placeholders);
}
