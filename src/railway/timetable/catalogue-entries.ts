/** Builds the catalogue's entry for each station of a feed: its names, its city, and the translations that are shown with it. */
import { Catalogue } from '../../rules/stations/station-catalogue.js';
import { foldName } from '../../rules/stations/station-names.js';
import { languageFieldsOf, type Station } from '../../rules/stations/stations.js';
import {
  GUESSED_LANGUAGES,
  mergeTranslations,
  type Translation,
  writingOf,
} from '../../rules/stations/translations.js';
import { readCities, type Termini } from './cities.js';
import type { Findings } from './finding.js';
import { callRecord, isStorable, type Translations } from './translations.js';
import type { FeedParts, FeedTrip } from './trips.js';

/** @returns The entries by station code. */
export async function catalogueEntries(
  { feed, findings, stations }: FeedParts,
  translations: Translations,
  trips: readonly FeedTrip[],
  termini: readonly Termini[],
): Promise<ReadonlyMap<string, Station>> {
  const cities = await readCities(feed, findings, stations, termini);
  const signs = translations.hasSigns ? signTranslations(trips, translations) : undefined;
  const entries = new Map<string, Station>();
  for (const station of stations.values()) {
    const { code, name, also } = station;
    if (entries.has(code)) continue;
    const { translations: ofCity = [], ...searchFields } = cities.get(code) ?? {};
    const all = [...station.translations, ...ofCity, ...(signs?.get(code)?.values() ?? [])];
    const kept = mergeTranslations([], all.filter(isStorable).sort(shopLanguagesFirst));
    entries.set(code, {
      code,
      name,
      ...(also.length > 0 && { also }),
      ...searchFields,
      ...languageFieldsOf({ ...station, translations: kept }),
    });
  }
  const served = new Set(trips.flatMap((trip) => trip.stations.map(({ code }) => code)));
  warnOfSharedNames(
    [...served].map((code) => entries.get(code)!),
    findings,
  );
  return entries;
}

const isOfShop = ({ language }: Translation): boolean =>
  GUESSED_LANGUAGES.some((each) => each === writingOf(language).language);

/** A hub with many headsigns in many languages can exceed the limit, which then drops the languages that only the CLI shows. */
const shopLanguagesFirst = (a: Translation, b: Translation): number =>
  Number(isOfShop(b)) - Number(isOfShop(a));

/** Returns the translations of the line names and headsigns with which trains leave each station, by its code. */
function signTranslations(
  trips: readonly FeedTrip[],
  translations: Translations,
): ReadonlyMap<string, ReadonlyMap<string, Translation>> {
  const byStation = new Map<string, Map<string, Translation>>();
  for (const { id, route, headsign: tripHeadsign, stations, labels, sequences } of trips)
    for (const [at, { code }] of stations.slice(0, -1).entries()) {
      const found = byStation.getOrInsertComputed(code, () => new Map<string, Translation>());
      const add = (of: string, rows: readonly Translation[]): void => {
        for (const row of rows) {
          const key = `${row.language} ${of}`;
          if (!found.has(key)) found.set(key, { ...row, of });
        }
      };
      // Lists of lines show the long name, and look for its translation at a train's first station.
      if (at === 0 && route.longName !== '')
        add(route.longName, translations.of('routes.route_long_name', route.id, route.longName));
      const { lineName, headsign } = labels[at] ?? {};
      if (lineName !== undefined) {
        const field = lineName === route.shortName ? 'routes.route_short_name' : 'routes.route_long_name';
        add(lineName, translations.of(field, route.id, lineName));
      }
      if (headsign === undefined) continue;
      add(headsign, translations.of('stop_times.stop_headsign', callRecord(id, sequences[at]), headsign));
      if (headsign === tripHeadsign) add(headsign, translations.of('trips.trip_headsign', id, headsign));
    }
  return byStation;
}

function warnOfSharedNames(stations: readonly Station[], findings: Findings): void {
  const catalogue = new Catalogue();
  catalogue.enter('', '', stations);
  const shared = stations.flatMap((station) =>
    (catalogue.shown(station).sharedNames ?? []).map((name) => ({ name, code: station.code })),
  );
  for (const namesakes of Map.groupBy(shared, ({ name }) => foldName(name)).values()) {
    const shown = namesakes.map(({ name, code }) => `${name} (${code})`).join(', ');
    findings.warn(
      'SHARED_NAME',
      'stops.txt',
      0,
      `several stations are called ${namesakes[0]!.name}, so passengers see them as ${shown}: give each a name of its own`,
    );
  }
}
