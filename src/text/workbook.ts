/**
 * Streams the cells of an .xlsx workbook (ECMA-376, part 1, section 18) through a SAX parser. It keeps only cells that have a
 * value, and ignores the ranges and counts that a workbook states, because one formatted cell can make those a billion.
 */

import { posix } from 'node:path';
import { SAXParser } from 'sax';
import type { Entry } from 'yauzl';
import { FILE_LIMITS, statedLimit } from './file-limits.js';
import { heapFault } from './heap-guard.js';
import { cellText, type Sheet, SheetRows } from './sheets.js';
import { TableError } from './table.js';
import { SheetVisitor, unescaped, unreadable, ValueText, type XmlVisitor } from './workbook-cells.js';
import { builtInFormat, customFormat, type NumberFormat } from './workbook-formats.js';
import { ZipArchive, ZipError } from './zip-archive.js';

/** A file of the workbook. `kind` is the last word of its relationship's type, such as `worksheet`. */
interface Part {
  readonly kind: string;
  readonly path: string;
}

/**
 * Reads all sheets. A formula gives the value that was saved with it, or `UNCALCULATED`, and an error gives its text, such as #REF!.
 * @throws TableError if the file is corrupt or too large
 */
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
    const main = (await this.#partsOf('')).values().find(({ kind }) => kind === 'officeDocument');
    if (main === undefined) throw unreadable('_rels/.rels names no document');
    const parts = await this.#partsOf(main.path);
    const listed: { name: string; path: string }[] = [];
    let epochMs = Date.UTC(1899, 11, 30);
    let needsCalculation = false;
    await this.#parse(main.path, {
      open(name, attributes) {
        if (name === 'workbookPr' && isTrue(attributes['date1904'])) epochMs = Date.UTC(1904, 0, 1);
        if (name === 'calcPr') needsCalculation = isTrue(attributes['fullCalcOnLoad']);
        if (name !== 'sheet') return;
        const id = Object.entries(attributes).find(([key]) => localName(key) === 'id')?.[1];
        if (id === '') return; // Excel lists a module of macros as a sheet without content.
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
    const shared = { strings, formats: await this.#formats(pathOf('styles')), epochMs, needsCalculation };
    if (listed.length === 0) throw unreadable('it has no sheet');
    if (listed.length > new Set(listed.map(({ path }) => path)).size)
      throw unreadable('it lists a sheet twice');
    const rows = new SheetRows();
    const sheets: Sheet[] = [];
    for (const { name, path } of listed) {
      const visitor = new SheetVisitor(shared, rows);
      await this.#parse(path, visitor);
      sheets.push({ name, separator: '', rows: rows.takeAsShown(visitor.merged) });
    }
    return sheets;
  }

  /** Returns the parts that a part refers to, by the ids of their relationships. The empty path is the whole archive. */
  async #partsOf(source: string): Promise<Map<string | undefined, Part>> {
    const parts = new Map<string | undefined, Part>();
    const { dir, base } = posix.parse(source);
    await this.#parse(posix.join(dir, '_rels', `${base}.rels`), {
      open(name, { Id: id, Type: type = '', Target: target = '' }) {
        const path = posix.resolve('/', dir, target.replaceAll('\\', '/')).slice(1).toLowerCase();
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

  async #formats(path: string | undefined): Promise<NumberFormat[]> {
    const styles: NumberFormat[] = [];
    const custom = new Map<number, NumberFormat>();
    let isInCellStyles = false;
    if (path !== undefined)
      await this.#parse(path, {
        open(name, { numFmtId, formatCode = '' }) {
          const id = Number(numFmtId);
          if (name === 'numFmt' && !custom.has(id)) custom.set(id, customFormat(formatCode));
          else if (name === 'cellXfs') isInCellStyles = true;
          else if (name === 'xf' && isInCellStyles) styles.push(custom.get(id) ?? builtInFormat(id));
        },
        close(name) {
          if (name === 'cellXfs') isInCellStyles = false;
        },
      });
    return styles;
  }

  async #parse(path: string, visitor: XmlVisitor): Promise<void> {
    const { workbookBytes, workbookDepth, workbookAttribute } = FILE_LIMITS;
    const entry = this.#entries.get(path);
    if (entry === undefined) throw unreadable(`it lacks ${path}`);
    this.#unpackedBytes += entry.uncompressedSize;
    if (this.#unpackedBytes > workbookBytes.max)
      throw new TableError('BAD_CSV', 0, `${statedLimit(workbookBytes)}: split it, or save it as CSV`);
    const parser = new SAXParser(true, {
      position: true,
      strictEntities: true,
      maxBufferLength: workbookAttribute.max,
    });
    parser.onerror = ({ message }) => {
      if (message.startsWith('Max buffer length')) throw unreadable(statedLimit(workbookAttribute));
      throw unreadable(`${path}: ${message.split('\n', 1)[0]}`);
    };
    parser.onopentag = ({ name, attributes }) => {
      if (parser.tags.length > workbookDepth.max) throw unreadable(statedLimit(workbookDepth));
      visitor.open(localName(name), attributes);
    };
    parser.onclosetag = (name) => visitor.close?.(localName(name));
    parser.ontext = (text) => visitor.text?.(text);
    parser.oncdata = parser.ontext;
    let decoder: InstanceType<typeof TextDecoder> | undefined;
    const decode = (chunk: Buffer): string => {
      decoder ??= new TextDecoder(UTF16_BY_MARK[chunk.toString('hex', 0, 2)], { fatal: true });
      try {
        return decoder.decode(chunk, { stream: true });
      } catch {
        throw unreadable(`${path} is not UTF-8 or UTF-16`);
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

const localName = (name: string): string => name.slice(name.indexOf(':') + 1);

const isTrue = (attribute = ''): boolean => attribute === '1' || attribute === 'true';

/** A part is in UTF-8, or in UTF-16 with a byte order mark. */
const UTF16_BY_MARK: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' };
