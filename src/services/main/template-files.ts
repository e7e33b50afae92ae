/** Reads the message templates: the built-in ones, and a railway's own templates that override them. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readTextFile, TextFileError } from '../../text/text-file.js';
import { whyUnreadable } from '../../text/why-unreadable.js';
import { type TemplateFile, Templates } from '../notifications/templates.js';

/**
 * @param shipped The package's `examples/messages` folder.
 * @param own A folder with subfolders `en` and `zh`. A template that it lacks falls back to the built-in one.
 * @throws FileError or TextFileError
 */
export function readTemplates(shipped: string, own?: string): Templates {
  return new Templates([...filesIn(shipped), ...(own === undefined ? [] : filesIn(own))]);
}

function filesIn(folder: string): readonly TemplateFile[] {
  return namesIn(folder).flatMap((name) => {
    const path = join(folder, name);
    if (!statSync(path).isDirectory()) return [{ path, name, text: '' }]; // `Templates` rejects a file outside a language folder.
    return namesIn(path).map((file) => ({
      path: join(path, file),
      name: `${name}/${file}`,
      text: readTextFile(join(path, file)),
    }));
  });
}

/** Lists a folder, without hidden files and editor backups. */
function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
      .filter((name) => !/^\.|~$/.test(name))
      .sort();
  } catch (error) {
    throw new TextFileError(`cannot read the messages in ${folder}: ${whyUnreadable(error)}`, {
      cause: error,
    });
  }
}
