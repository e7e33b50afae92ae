/**
 * Locates the files of a GTFS feed in a folder or an archive, using only their paths. If the top level has any of the required
 * files, the feed is there. Otherwise exactly one subfolder must contain it.
 */
import { TimetableError } from './finding.js';

/** The files that every feed has, and by which a feed's folder is recognised. */
const REQUIRED_FILES = ['stops.txt', 'routes.txt', 'trips.txt', 'stop_times.txt'];
/**
 * Optional files that decide which trains run. A file whose name only resembles one of these is an error, because ignoring the
 * misnamed file would put trains on sale that do not run.
 */
const OPTIONAL_SCHEDULE_FILES = ['calendar.txt', 'calendar_dates.txt', 'frequencies.txt'];
/** The files that an import or the fares can use. */
const USED_FILES =
  /^(agency|calendar(_dates)?|cities|feed_info|frequencies|routes|stop_times|stops|transfers|translations|trips|fare_(attributes|leg_join_rules|leg_rules|products|rules|transfer_rules)|rider_categories|route_networks|stop_areas|timeframes)\.txt$/;

export const usedFiles = ({ paths }: FeedFiles): string[] =>
  [...paths.keys()].filter((name) => USED_FILES.test(name));

export const ignoredFiles = ({ paths }: FeedFiles): string[] =>
  [...paths.keys()].filter((name) => name.endsWith('.txt') && !USED_FILES.test(name)).sort();

const PATHS_SHOWN = 5;

export interface FeedFiles {
  /** The actual path of each file, by its name in the GTFS specification. */
  readonly paths: ReadonlyMap<string, string>;
  /** Returns the error message for a missing file. It mentions files with similar names. */
  missing(file: string): string;
  /** True if the feed lacks the file but has one with a similar name beside its other files. */
  isMisnamed(file: string): boolean;
}

/**
 * @param paths The paths of all files, relative to `where` and separated by `/`.
 * @throws TimetableError if there is no feed or more than one, or if a file name is ambiguous
 */
export function feedFiles(paths: readonly string[], where: string): FeedFiles {
  // Skip the hidden and temporary files that macOS and editors create.
  const visible = paths.filter((each) => !/(^|\/)(__MACOSX\/|\.|~)/.test(each));
  const folders = Map.groupBy(visible, folderOf);
  const folder = findFeedFolder(folders, where);
  const files = folders.get(folder) ?? [];
  const found = new Map<string, string>();
  for (const path of files) {
    const name = gtfsNameOf(path);
    const duplicate = found.get(name);
    if (duplicate === undefined || path.endsWith(name)) found.set(name, path);
    else if (!duplicate.endsWith(name))
      throw new TimetableError(`${where} has ${duplicate} and ${path}, which both may be ${name}: keep one`);
  }
  const inOtherFolders = [...folders.values()]
    .filter((others) => others !== files && !others.some(isRequiredFile))
    .flat();
  for (const name of OPTIONAL_SCHEDULE_FILES) {
    const similar = found.has(name)
      ? undefined
      : [...files, ...inOtherFolders].find((path) => resembles(path, name));
    if (similar !== undefined)
      throw new TimetableError(
        `${where} has no ${name}, but has ${similar}: rename it to ${folder}${name}, or remove it if it is something else`,
      );
  }
  return {
    paths: found,
    isMisnamed: (file) => !found.has(file) && files.some((path) => resembles(path, file)),
    missing(file) {
      const similar = [...folders.values()].flat().filter((path) => resembles(path, file));
      const hint =
        similar.length === 0
          ? ''
          : `, but has ${listPaths(similar)}: it must be a CSV file with that name, beside the other files`;
      return `the feed has no ${file}${hint}`;
    },
  };
}

/** Returns the folder that holds the feed, with a trailing slash, or an empty string for the top level. */
function findFeedFolder(folders: ReadonlyMap<string, readonly string[]>, where: string): string {
  const countRequired = (files: readonly string[]): number =>
    REQUIRED_FILES.filter((name) => files.some((path) => gtfsNameOf(path) === name)).length;
  const candidates = [...folders].filter(([, files]) => countRequired(files) > 0).map(([folder]) => folder);
  const complete = candidates.filter(
    (folder) => countRequired(folders.get(folder) ?? []) === REQUIRED_FILES.length,
  );
  if (candidates.includes('')) return '';
  const [feed, ...others] = complete.length > 0 ? complete : candidates;
  if (feed !== undefined && others.length === 0) return feed;
  if (feed !== undefined)
    throw new TimetableError(
      `${where} has ${others.length + 1} timetables, ${listPaths([feed, ...others])}: import one at a time, each from a folder or archive of its own`,
    );
  const all = [...folders.values()].flat();
  const archives = all.filter((path) => path.toLowerCase().endsWith('.zip'));
  if (archives.length > 0)
    throw new TimetableError(
      `${where} has no timetable, only archives (${listPaths(archives)}): import one of them`,
    );
  throw new TimetableError(
    `${where} has no timetable: expected a folder or zip file with ${REQUIRED_FILES.join(', ')}; ${all.length === 0 ? 'it is empty' : `it has ${listPaths(all)}`}`,
  );
}

const folderOf = (path: string): string => path.slice(0, path.lastIndexOf('/') + 1);

/** Returns the GTFS name of a path. For example, `rail/STOPS.TXT` and `stops.csv` both give `stops.txt`. */
const gtfsNameOf = (path: string): string =>
  path
    .slice(folderOf(path).length)
    .toLowerCase()
    .replace(/\.csv$/, '.txt');

const isRequiredFile = (path: string): boolean => REQUIRED_FILES.includes(gtfsNameOf(path));

/** True if `path` is a near miss of `name`, as `stop_times (1).txt`, `Stop Times.txt` and `stop_time.xlsx` are of stop_times.txt. */
function resembles(path: string, name: string): boolean {
  const [stem = ''] = gtfsNameOf(path).split(/[.(]| - | copy/);
  return normalizeStem(stem) === normalizeStem(name.replace('.txt', ''));
}

const normalizeStem = (stem: string): string => stem.replace(/[ _-]/g, '').replace(/s$/, '');

const listPaths = (paths: readonly string[]): string =>
  `${paths.slice(0, PATHS_SHOWN).join(', ')}${paths.length > PATHS_SHOWN ? ', ...' : ''}`;
