/**
 * Reads a fare file, a GTFS feed, or a folder of them. A folder may also hold lock files, backups and unrelated documents, so
 * each file is classified by its name and then by its content. A file that may hold fares is never skipped silently: it is read,
 * or it causes an error. Any other visible file is listed as ignored in `FareTable.notes`.
 */
import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, parse, resolve } from 'node:path';
import { decodeText, EncodingError } from '../../text/encoding.js';
import { FileError } from '../../text/file-error.js';
import { FILE_LIMITS } from '../../text/file-limits.js';
import { csvSheet, type Sheet } from '../../text/sheets.js';
import { TableError } from '../../text/table.js';
import { readWithin, TextFileError } from '../../text/text-file.js';
import { whyUnreadable } from '../../text/why-unreadable.js';
import { workbookSheets } from '../../text/workbook.js';
import { headerScore } from './fare-columns.js';
import { fareTableOf } from './fare-files.js';
import { FareSheet, findHeaderRow, isAmount } from './fare-sheet.js';
import type { FareTable, SoldFares } from './fare-table.js';
import { isFeedFolder, isGtfsFile, whyNoFeed, withFeedFares } from './gtfs-fares.js';

const FOLDER_DEPTH_MAX = 4;

/** Files that a file manager does not show, or that a program keeps while a document is open. */
const HIDDEN = /^(\.|~|#.*#$|thumbs\.db$|desktop\.ini$|__MACOSX$|Icon\r$)/i;
const BACKUP_FILE = /(~|\.(bak|backup|old|orig|save|tmp|swp|part|crdownload|xlk))$/i;
const BACKUP_FOLDER = /^_?(old|bak|backups?|archived?|备份|旧)$/i;
/** What people and file managers add to the name of a copy, as in `fares - Copy (2).csv`. */
const COPY_MARK =
  /^(copy|backup) of |[ ._-]*\(?(copy|backup|bak|old|orig|kopie|copie|副本|备份)\)?[ ._(\d)-]*$/i;
const TABLE = /\.(csv|tsv|xlsx|xlsm)$/i;
const OTHER_SPREADSHEET = /\.(xls|xlsb|ods|fods|numbers|et)$/i;
const ARCHIVE = /\.zip$/i;
const DOCUMENT = /\.(md|rst|html?|pdf|docx?|odt|rtf|png|jpe?g|gif|svg|gz|ya?ml|json|log|sh|py)$/i;

export interface FareFiles {
  /** The files whose content is examined. */
  readonly files: readonly string[];
  /** The folders that hold a GTFS feed. Their files are among `files`. */
  readonly feedFolders: readonly string[];
  /** The files and folders that are skipped because of their names, each with the reason. */
  readonly skipped: readonly string[];
}

/** @throws FileError that names the file, the line and the cause */
export async function loadFares(path: string, sold: SoldFares = {}): Promise<FareTable> {
  const { files, feedFolders, skipped } = fareFilesIn(path);
  const feeds = [...feedFolders];
  const notes = [...skipped];
  const tables: FareSheet[] = [];
  for (const file of files) {
    const isNamed = file === path;
    if (
      isGtfsFile(basename(file)) &&
      feedFolders.some((folder) => resolve(folder) === resolve(dirname(file)))
    )
      continue;
    if (ARCHIVE.test(file) || (isNamed && !TABLE.test(file))) {
      const why = await whyNoFeed(file);
      if (why === undefined) feeds.push(file);
      else if (ARCHIVE.test(file) && isNamed) throw new FileError([why]);
      else if (ARCHIVE.test(file)) notes.push(`${file}: skipped, because it is not a GTFS feed`);
      if (why === undefined || ARCHIVE.test(file)) continue;
    }
    const sheets = await sheetsOf(file, isNamed || TABLE.test(file), sold.faresEncoding);
    if (sheets.length === 0) notes.push(`${file}: skipped, because it is not a table`);
    for (const sheet of sheets) {
      const name = sheets.length > 1 ? `${file}[${sheet.name}]` : file;
      const isOnly = sheets.length === 1;
      // An empty table file is rejected, because a failed export leaves one.
      const mustBeFares = isOnly && (isNamed || (sheet.rows.length === 0 && TABLE.test(file)));
      if (mustBeFares || mayHoldFares(sheet, isNamed || TABLE.test(file)))
        tables.push(new FareSheet(name, sheet));
      else if (isOnly || sheet.rows.length > 0) notes.push(`${name}: skipped, because it has no fares`);
    }
  }
  const own = tables.length === 0 && feeds.length > 0 ? undefined : fareTableOf(path, tables);
  const table = await withFeedFares(path, feeds, own, sold);
  return { ...table, notes: [...notes, ...table.notes] };
}

/** Lists a folder with its subfolders, or returns the one file that `path` names. @throws FileError */
export function fareFilesIn(path: string): FareFiles {
  const files: string[] = [];
  const feedFolders: string[] = [];
  const skipped: string[] = [];
  const visit = (folder: string, depth: number): void => {
    if (depth > FOLDER_DEPTH_MAX)
      throw new FileError([
        `${folder}: is more than ${FOLDER_DEPTH_MAX} folders deep: name a folder that holds only fares`,
      ]);
    const names = attempt(folder, () => readdirSync(folder))
      .filter((name) => !HIDDEN.test(name))
      .sort();
    if (isFeedFolder(names)) feedFolders.push(folder);
    for (const name of names) {
      const entry = join(folder, name);
      const kind = kindOf(entry);
      const why =
        kind === 'folder'
          ? BACKUP_FOLDER.test(name) && 'it is a folder of backups'
          : whySkipped(name, names, kind);
      if (why) skipped.push(`${entry}: skipped, because ${why}`);
      else if (kind === 'folder') visit(entry, depth + 1);
      else files.push(entry);
    }
  };
  if (!attempt(path, () => statSync(path)).isDirectory()) return { files: [path], feedFolders, skipped };
  visit(path, 0);
  return { files, feedFolders, skipped };
}

/** `other` is a broken link, a pipe or a device. */
function kindOf(path: string): 'folder' | 'file' | 'other' {
  const stats = attempt(path, () => statSync(path, { throwIfNoEntry: false }));
  if (stats?.isDirectory()) return 'folder';
  return stats?.isFile() || (stats === undefined && TABLE.test(path)) ? 'file' : 'other';
}

function whySkipped(name: string, siblings: readonly string[], kind: 'file' | 'other'): string | undefined {
  if (BACKUP_FILE.test(name)) return 'it is a backup';
  if (kind === 'other' || DOCUMENT.test(name)) return 'it is not a table';
  const stem = parse(name).name;
  const tableCalled = (wanted: string): string | undefined =>
    siblings.find((other) => other !== name && TABLE.test(other) && parse(other).name === wanted);
  const original = COPY_MARK.test(stem) ? tableCalled(stem.replace(COPY_MARK, '')) : undefined;
  if (original !== undefined) return `it is a backup of ${original}`;
  // A suffix after the extension, as in fares.csv.2025, marks a backup too.
  if (TABLE.test(stem) && !TABLE.test(name) && siblings.includes(stem)) return `it is a backup of ${stem}`;
  const exported = OTHER_SPREADSHEET.test(name) ? tableCalled(stem) : undefined;
  return exported && `${extname(name)} files cannot be read. ${exported} is read instead`;
}

/**
 * @param isTable Whether the file must be a table. Otherwise an unreadable content means that it is some other kind of file.
 * @throws FileError
 */
async function sheetsOf(
  path: string,
  isTable: boolean,
  encoding: string | undefined,
): Promise<readonly Sheet[]> {
  const bytes = attempt(path, () => readWithin(path, FILE_LIMITS.fareBytes));
  const magic = bytes.toString('latin1', 0, 4);
  if (OTHER_SPREADSHEET.test(path) || (isTable && magic === '\xd0\xcf\x11\xe0'))
    throw new FileError([
      `${path}: this kind of workbook cannot be read: save ${basename(path)} as .xlsx without a password, or as CSV`,
    ]);
  try {
    if (magic === 'PK\x03\x04') return await workbookSheets(bytes);
    return [csvSheet(decodeText(bytes, { path, encoding }), headerScore)];
  } catch (error) {
    if (!(error instanceof TableError || error instanceof EncodingError)) throw error;
    if (!isTable && !mayHoldFares(roughSheet(bytes), false)) return [];
    throw new FileError([`${path}${error.line === 0 ? '' : `:${error.line}`}: ${error.message}`]);
  }
}

/** Splits a file whose encoding or quotes are invalid, to see whether it is a table at all. */
const roughSheet = (bytes: Buffer): Sheet =>
  csvSheet(bytes.toString('latin1', 0, 1 << 16).replace(/["\0]/g, ''), headerScore);

/**
 * True if a sheet has known column headings, or numbers laid out as a table. The test is stricter if the file's name does not
 * suggest a table (`isTable` is false), so that prose is not mistaken for fares.
 */
function mayHoldFares(sheet: Sheet, isTable: boolean): boolean {
  const { score } = findHeaderRow(sheet);
  const filled = sheet.rows.slice(0, 1_000).map(({ cells }) => cells.filter((cell) => cell !== ''));
  const withAmounts = (width: number): number =>
    filled.filter((cells) => cells.length >= width && cells.some(isAmount)).length;
  if (isTable) return score >= 2 || withAmounts(3) > 0 || withAmounts(2) > 1;
  return (score >= 2 && withAmounts(2) > 0) || withAmounts(3) > 1;
}

function attempt<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof TextFileError)
      throw new FileError([`${error.message}: split it, or move it out of the folder`]);
    throw new FileError([`${path}: ${whyUnreadable(error)}`]);
  }
}
