/** Keeps the published cities and positions that an import cannot judge, and describes those that it removes. */
import { type Station, searchFieldsOf } from '../../../proto/stations.js';
import { isChinese } from '../cities.js';

/** The feed's stations as they are to be registered, by their code in the feed. */
type Registered = ReadonlyMap<string, Station>;
type PublishedOf = (code: string) => Station | undefined;

/** The facts from which cities are derived, apart from the trains and the translations. */
const factsOf = ({ name, coordinates, cityListed, city }: Station): string =>
  JSON.stringify([name, coordinates, cityListed ? city : '']);

/** @param isWhole False for a supplement, which has only some of a city's stations. */
export function keepCities(stations: Registered, publishedOf: PublishedOf, isWhole: boolean): Registered {
  const pairs = [...stations].map(([own, station]) => ({ own, station, known: publishedOf(own) }));
  const isUnchanged = pairs.every(
    ({ station, known }) =>
      known === undefined ||
      (factsOf(known) === factsOf(station) &&
        (station.also ?? []).every((each) => known.also?.includes(each))),
  );
  const result = new Map(stations);
  const keptByGuess = new Map<string | undefined, Station>();
  for (const { own, station, known } of pairs) {
    if (known?.city === undefined || station.cityListed) continue;
    const lacksPosition = known.coordinates !== undefined && station.coordinates === undefined;
    // A Chinese city also depends on where trains begin and end, which differs from date to date.
    if (isWhole && !lacksPosition && !(isUnchanged && isChinese(station))) continue;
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
