/**
 * Locates the files of a GTFS feed in a folder or an archive, using only their paths. If the top level has any of the required
 * files, the feed is there. Otherwise exactly one subfolder must contain it.
 */
import { TimetableError } from './finding.js';

/** The files that every feed has, and by which a feed's folder is recognised. */
const CORE = ['stops.txt', 'routes.txt', 'trips.txt', 'stop_times.txt'];
/**
 * Optional files that decide which trains run. A near miss of one of these names is an error, because ignoring the file would
 * sell trains that do not run.
 */
const TELLING = ['calendar.txt', 'calendar_dates.txt', 'frequencies.txt'];
const PATHS_SHOWN = 5;

export interface FeedFiles {
  /** The actual path of each file, by its name in the GTFS specification. */
  readonly paths: ReadonlyMap<string, string>;
  /** Returns the error message for a missing file. It mentions files with similar names. */
  missing(file: string): string;
}

/**
 * @param paths The paths of all files, relative to `where` and separated by `/`.
 * @throws TimetableError if there is no feed or more than one, or if a file name is ambiguous
 */
export function feedFiles(paths: readonly string[], where: string): FeedFiles {
  const folders = new Map<string, string[]>();
  // Skip the hidden and temporary files that macOS and editors create.
  for (const path of paths.filter((each) => !/(^|\/)(__MACOSX\/|\.|~)/.test(each)))
    folders.set(folderOf(path), [...(folders.get(folderOf(path)) ?? []), path]);
  const folder = chosen(folders, where);
  const files = folders.get(folder) ?? [];
  const found = new Map<string, string>();
  for (const path of files) {
    const name = nameOf(path);
    const twin = found.get(name);
    if (twin === undefined || path.endsWith(name)) found.set(name, path);
    else if (!twin.endsWith(name))
      throw new TimetableError(`${where} has ${twin} and ${path}, which both may be ${name}: keep one`);
  }
  const besides = [...folders.values()].filter((others) => others !== files && !others.some(isCore)).flat();
  for (const name of TELLING) {
    const alike = found.has(name) ? undefined : [...files, ...besides].find((path) => looksLike(path, name));
    if (alike !== undefined)
      throw new TimetableError(
        `${where} has no ${name}, but has ${alike}: rename it to ${folder}${name}, or remove it if it is something else`,
      );
  }
  return {
    paths: found,
    missing(file) {
      const alike = [...folders.values()].flat().filter((path) => looksLike(path, file));
      const hint =
        alike.length === 0
          ? ''
          : `, but has ${shown(alike)}: it must be a CSV file with that name, beside the other files`;
      return `the feed has no ${file}${hint}`;
    },
  };
}

function chosen(folders: ReadonlyMap<string, readonly string[]>, where: string): string {
  const coreOf = (files: readonly string[]): number =>
    CORE.filter((name) => files.some((path) => nameOf(path) === name)).length;
  const some = [...folders].filter(([, files]) => coreOf(files) > 0).map(([folder]) => folder);
  const whole = some.filter((folder) => coreOf(folders.get(folder) ?? []) === CORE.length);
  if (some.includes('')) return '';
  const [feed, ...others] = whole.length > 0 ? whole : some;
  if (feed !== undefined && others.length === 0) return feed;
  if (feed !== undefined)
    throw new TimetableError(
      `${where} has ${others.length + 1} timetables, ${shown([feed, ...others])}: import one at a time, each from a folder or archive of its own`,
    );
  const all = [...folders.values()].flat();
  const archives = all.filter((path) => path.toLowerCase().endsWith('.zip'));
  if (archives.length > 0)
    throw new TimetableError(
      `${where} has no timetable, only archives (${shown(archives)}): import one of them`,
    );
  throw new TimetableError(
    `${where} has no timetable: expected a folder or zip file with ${CORE.join(', ')}; ${all.length === 0 ? 'it is empty' : `it has ${shown(all)}`}`,
  );
}

const folderOf = (path: string): string => path.slice(0, path.lastIndexOf('/') + 1);

/** Returns the GTFS name of a path. For example, `rail/STOPS.TXT` and `stops.csv` both give `stops.txt`. */
const nameOf = (path: string): string =>
  path
    .slice(folderOf(path).length)
    .toLowerCase()
    .replace(/\.csv$/, '.txt');

const isCore = (path: string): boolean => CORE.includes(nameOf(path));

/** True if `path` is a near miss of `name`, as `stop_times (1).txt`, `Stop Times.txt` and `stop_time.xlsx` are of stop_times.txt. */
function looksLike(path: string, name: string): boolean {
  const [stem = ''] = nameOf(path).split(/[.(]| - | copy/);
  return plainStem(stem) === plainStem(name.replace('.txt', ''));
}

const plainStem = (stem: string): string => stem.replace(/[ _-]/g, '').replace(/s$/, '');

const shown = (paths: readonly string[]): string =>
  `${paths.slice(0, PATHS_SHOWN).join(', ')}${paths.length > PATHS_SHOWN ? ', ...' : ''}`;
