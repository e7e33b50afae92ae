/** Ranks a station's present names above the aliases of other stations, which include former names because no alias is ever removed. */
import { searchKeys, typedKeys } from './station-names.js';
import { distanceKm, ONE_STATION_KM, type Station } from './stations.js';

const presentNames = ({ name, translations = [] }: Station): string[] => [
  name,
  ...translations.flatMap(({ text, of }) => (of === undefined ? text : [])),
];

/** Omits the stations that have the text only as an alias, if it is the present name of an open station in any language. */
export function withoutFormerNames<Match extends { readonly station: Station }>(
  text: string,
  matches: Match[],
  isOpen: (code: string) => boolean,
): Match[] {
  if (matches.length < 2) return matches;
  const keys = typedKeys(text);
  const fits = (names: readonly string[] = []): boolean =>
    names.flatMap(searchKeys).some((key) => keys.includes(key));
  const owners = matches
    .map(({ station }) => station)
    .filter((station) => isOpen(station.code) && fits(presentNames(station)));
  if (owners.length === 0) return matches;
  // One station has two entries after its code has changed, or if two railways serve it.
  const isOwner = (station: Station): boolean =>
    owners.some((owner) => owner.name === station.name || distanceKm(owner, station) <= ONE_STATION_KM);
  return matches.filter(
    ({ station }) =>
      !fits(station.also) ||
      fits([station.code, ...presentNames(station), ...(station.cityNames ?? [])]) ||
      isOwner(station),
  );
}
