/** Reads the cells and the merged ranges of one sheet of a workbook from the events of an XML parser. */
import { FILE_LIMITS, statedLimit } from './file-limits.js';
import { type CellRange, cellText, type SheetRows, UNCALCULATED } from './sheets.js';
import { TableError } from './table.js';
import { asNumber, isoText, type NumberFormat } from './workbook-formats.js';

const COLUMNS_MAX = 16_384;

type Attributes = Readonly<Record<string, string | undefined>>;

/** Receives the elements of an XML file, without their namespace prefixes. */
export interface XmlVisitor {
  open(name: string, attributes: Attributes): void;
  text?(text: string): void;
  close?(name: string): void;
}

/** The parts of a workbook that all its sheets refer to. */
export interface SharedParts {
  readonly strings: readonly string[];
  /** The number format of each cell style. */
  readonly formats: readonly NumberFormat[];
  /** The time of the serial number 0. */
  readonly epochMs: number;
  /** True if the workbook asks to be calculated when it is opened, as those of libraries do. */
  readonly needsCalculation: boolean;
}

export const unreadable = (cause: string, line = 0): TableError =>
  new TableError(
    'BAD_CSV',
    line,
    `is not a readable .xlsx workbook (${cause}): save it again as .xlsx or CSV`,
  );

/** Collects the text of a cell or a shared string. Formulas and phonetic guides are not part of it. */
export class ValueText {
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

export class SheetVisitor implements XmlVisitor {
  readonly merged: CellRange[] = [];
  readonly #value = new ValueText();
  #line = 0;
  #cells: string[] = [];
  #column = -1;
  #cell: Attributes = {};
  #hasFormula = false;
  #hasValue = false;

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
      this.#hasValue = false;
      this.#value.take();
    } else if (name === 'f') this.#hasFormula = true;
    else if (name === 'v' || name === 'is') this.#hasValue = true;
    else if (name === 'mergeCell') this.merged.push(rangeOf(attributes['ref'] ?? ''));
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
    const { strings, formats, epochMs, needsCalculation } = this.shared;
    // A library cannot calculate, so it saves no value, an empty one or 0. Only a formula for a text can have an empty result.
    const isMissing = value === '' && !(this.#hasValue && (type === 'str' || type === 'inlineStr'));
    const isPlaceholder = needsCalculation && type !== 's' && Number(value) === 0;
    if (this.#hasFormula && (isMissing || isPlaceholder)) return UNCALCULATED;
    if (value === '' || type === 'str' || type === 'inlineStr' || type === 'e')
      return cellText(unescaped(value));
    const number = Number(value);
    let text: string | undefined;
    if (type === 's') text = strings[number];
    else if (type === 'b') text = ['false', 'true'][number];
    else if (type === 'd') text = cellText(isoText(value));
    else if (type === 'n' && Number.isFinite(number))
      text = (formats[Number(style)] ?? asNumber)(number, epochMs);
    if (text !== undefined) return text;
    throw unreadable(
      `cell ${this.#column + 1} of this row has the invalid value ${value.slice(0, 40)}`,
      this.#line,
    );
  }
}

function rangeOf(reference: string): CellRange {
  const [, first, top, last = first, bottom = top] =
    /^([A-Z]{1,3}(\d+))(?::([A-Z]{1,3}(\d+)))?$/.exec(reference.replaceAll('$', '').toUpperCase()) ?? [];
  if (first === undefined || last === undefined)
    throw unreadable(`it has the merged range ${reference.slice(0, 40)}`);
  const [lines, columns] = [
    [Number(top), Number(bottom)],
    [columnOf(first), columnOf(last)],
  ];
  return {
    top: Math.min(...lines),
    bottom: Math.max(...lines),
    left: Math.min(...columns),
    right: Math.max(...columns),
  };
}

/** Returns the index of the column in an address such as AB12, or -1. */
function columnOf(address: string): number {
  let column = 0;
  for (const letter of /^[A-Z]{1,3}(?=\d)/.exec(address.toUpperCase())?.[0] ?? '')
    column = 26 * column + letter.charCodeAt(0) - 64;
  return column - 1;
}

/** Decodes the `_x000D_` notation, in which a workbook writes the characters that XML forbids. */
export const unescaped = (text: string): string =>
  text.replace(/_x([\da-f]{4})_/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
