/** Keeps the published cities and positions that an import cannot judge, and describes those that it removes. */
import { type Station, searchFieldsOf } from '../../../rules/stations/stations.js';
import { isChinese } from '../../../rules/stations/translations.js';
import type { Termini } from '../cities.js';

/** The feed's stations as they are to be registered, by their code in the feed. */
type Registered = ReadonlyMap<string, Station>;
type PublishedOf = (code: string) => Station | undefined;

/** The facts from which cities are derived, apart from the trains and the translations. */
const factsOf = ({ name, coordinates, cityListed, city }: Station): string =>
  JSON.stringify([name, coordinates, cityListed ? city : '']);

/** @param isWhole False for a supplement, which has only some of a city's stations. */
export function keepCities(
  stations: Registered,
  publishedOf: PublishedOf,
  termini: readonly Termini[],
  isWhole: boolean,
): Registered {
  const pairs = [...stations].map(([own, station]) => ({ own, station, known: publishedOf(own) }));
  const isUnchanged = pairs.every(
    ({ station, known }) =>
      known === undefined ||
      (factsOf(known) === factsOf(station) &&
        (station.also ?? []).every((each) => known.also?.includes(each))),
  );
  // An import of other dates, or by an older version, may have joined the two ends of a train.
  const disproved = new Set(
    termini.flatMap(([first, last]) => {
      const city = publishedOf(first)?.city;
      const isDivided = stations.get(first)?.city !== stations.get(last)?.city;
      return isDivided && city === publishedOf(last)?.city ? [city] : [];
    }),
  );
  const result = new Map(stations);
  const keptByGuess = new Map<string | undefined, Station>();
  for (const { own, station, known } of pairs) {
    if (known?.city === undefined || station.cityListed) continue;
    const lacksPosition = known.coordinates !== undefined && station.coordinates === undefined;
    // A Chinese city also depends on where trains begin and end, which differs from date to date.
    const mayStay = isUnchanged && isChinese(station) && !disproved.has(known.city);
    if (isWhole && !lacksPosition && !mayStay) continue;
    result.set(own, {
      ...searchFieldsOf(known),
      ...station,
      city: known.city,
      cityNames: known.cityNames ?? [],
    });
    if (
      station.city !== undefined &&
      !known.cityListed &&
      (own === station.city || !keptByGuess.has(station.city))
    )
      keptByGuess.set(station.city, known);
  }
  // A new station joins the published city of its neighbours.
  for (const { own, station, known } of pairs) {
    const { city, cityNames = [] } = keptByGuess.get(station.city) ?? {};
    if (known === undefined && city !== undefined) result.set(own, { ...station, city, cityNames });
  }
  return result;
}

/** Describes the city that a station leaves, if it leaves one. */
export function removedCity(known: Station | undefined, station: Station): string[] {
  const name = known?.cityNames?.[0];
  if (known === undefined || name === undefined || searchFieldsOf(station) === undefined) return [];
  const next = station.cityNames?.[0] ?? '';
  // Older versions guessed only the first word of a town's name.
  const isCompleted = !known.cityListed && known.city === station.city && next.startsWith(name);
  const stays = (name === next || isCompleted) && (station.cityListed || !known.cityListed);
  return stays ? [] : [`${known.name} in the ${known.cityListed ? 'listed' : 'guessed'} city ${name}`];
}
