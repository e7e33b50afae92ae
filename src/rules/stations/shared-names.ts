/** Decides whether two stations read alike. Use it only for reads, because it folds names. */
import { foldName } from './station-names.js';
import { isOneStation, type Station } from './stations.js';
import { GUESSED_LANGUAGES, nameIn } from './translations.js';

/** The catalogue removes nothing, so one station has two entries after its code has changed, or if two railways serve it. */
const isSame = (a: Station, b: Station): boolean =>
  a.code === b.code ||
  isOneStation(a, b) ||
  (a.name === b.name && (a.also?.includes(b.code) === true || b.also?.includes(a.code) === true));

/**
 * Returns the station's names that another station has in the same language, apart from case, accents and punctuation.
 * @param called Returns the stations that have a folded name as their name or as an alias.
 */
export function sharedNamesOf(station: Station, called: (folded: string) => readonly Station[]): string[] {
  const translated = (station.translations ?? []).flatMap(({ language, of }) =>
    of === undefined ? language : [],
  );
  const shared = new Set<string>();
  // The tag `und` stands for the timetable's own names.
  for (const language of new Set(['und', ...GUESSED_LANGUAGES, ...translated])) {
    const name = nameIn(station, language);
    const folded = foldName(name);
    if (
      called(folded).some((other) => !isSame(station, other) && foldName(nameIn(other, language)) === folded)
    )
      shared.add(name);
  }
  return [...shared];
}

interface Stop {
  readonly station: string;
  readonly name: string;
}

/** Names a stop within its run without a lookup. The code follows if the run calls at another station of that name. */
export function stopNameIn(stops: readonly Stop[], { station, name }: Stop): string {
  const folded = foldName(name);
  const isShared = stops.some((other) => other.station !== station && foldName(other.name) === folded);
  return isShared ? `${name} (${station})` : name;
}
