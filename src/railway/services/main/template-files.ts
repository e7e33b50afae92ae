/** Reads the message templates: the built-in ones, and a railway's own templates that override them. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText, EncodingError } from '../../../text/encoding.js';
import { FileError } from '../../../text/file-error.js';
import { FILE_LIMITS } from '../../../text/file-limits.js';
import { readWithin } from '../../../text/text-file.js';
import { whyUnreadable } from '../../../text/why-unreadable.js';
import { TEMPLATE_NAMES, type TemplateFile, Templates } from '../notifications/templates.js';

/** Files that operating systems, archivers and editors leave in a folder, and notes for its owner. */
const STRAY = /^(\.|~\$|#|readme|thumbs\.db$|desktop\.ini$|__macosx$)|(~|\.(bak|orig|old|swp|tmp))$/i;

/**
 * @param shipped The package's `examples/messages` folder.
 * @param own A folder with subfolders `en` and `zh`. A template that it lacks falls back to the built-in one.
 * @throws FileError
 */
export function readTemplates(shipped: string, own?: string): Templates {
  return new Templates([...filesIn(shipped), ...(own === undefined ? [] : filesIn(own))]);
}

function filesIn(folder: string): readonly TemplateFile[] {
  const diagnostics: string[] = [];
  const files = new Map<string, TemplateFile>();
  for (const written of namesIn(folder)) {
    const path = join(folder, written);
    const name = standardName(written);
    const twin = files.get(name);
    if (!TEMPLATE_NAMES.includes(name))
      diagnostics.push(
        `${path}: there is no such message: use one of the names ${TEMPLATE_NAMES.join(', ')}`,
      );
    else if (twin !== undefined)
      diagnostics.push(`${path}: ${twin.path} is the same message: remove one of them`);
    else files.set(name, { path, name, text: textOf(path) });
  }
  if (diagnostics.length > 0) throw new FileError(diagnostics);
  return [...files.values()];
}

/** Accepts `EN/Money_Back.TXT` and `zh-CN/sold.txt`, and the second `.txt` that Windows adds where it hides extensions. */
const standardName = (written: string): string =>
  written
    .toLowerCase()
    .replace(/[ _]/g, '-')
    .replace(/^(zh-(cn|hans)|en-[a-z]{2})\//, (language) => `${language.slice(0, 2)}/`)
    .replace(/(\.txt)*$/, '.txt');

/** Lists the files of a folder and of its subfolders, such as `en/sold.txt`. */
function namesIn(folder: string): readonly string[] {
  const list = (path: string): string[] =>
    readable(path, () => readdirSync(path))
      .filter((name) => !STRAY.test(name))
      .sort();
  return list(folder).flatMap((name) => {
    const path = join(folder, name);
    const isFolder = readable(path, () => statSync(path).isDirectory());
    return isFolder ? list(path).map((file) => `${name}/${file}`) : [name];
  });
}

function textOf(path: string): string {
  const bytes = readable(path, () => readWithin(path, FILE_LIMITS.textBytes));
  try {
    return decodeText(bytes, { path });
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    throw new FileError([`${path}:${error.line}: ${error.message}`]);
  }
}

function readable<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new FileError([`cannot read the messages in ${path}: ${whyUnreadable(error)}`]);
  }
}
