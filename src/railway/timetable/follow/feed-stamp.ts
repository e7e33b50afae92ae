/** Detects a feed that is being written. A file that is cut off at the end of a row would otherwise read as a valid, shorter timetable. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** A feed's files are at the top level of its folder or in a subfolder. */
const DEPTH_MAX = 2;

/** Returns a text that changes whenever a file of the feed is written, replaced, added or removed. It is empty if `path` is missing. */
export async function feedStamp(path: string, depth = 0): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) return '';
  if (!found.isDirectory())
    return depth === 0 || /\.(txt|csv)$/i.test(path)
      ? `${path} ${found.ino} ${found.size} ${found.mtimeMs}\n`
      : '';
  const names = depth === DEPTH_MAX ? [] : await readdir(path).catch(() => []);
  const stamps = await Promise.all(names.sort().map((name) => feedStamp(join(path, name), depth + 1)));
  return stamps.join('');
}
