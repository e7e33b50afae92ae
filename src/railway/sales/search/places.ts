/** The places that a typed name may mean. */
import { type Station, type StationLines, stationName } from '../../../client/index.js';
import { CITY_PREFIX } from '../../../rules/stations/stations.js';
import { nameIn } from '../../../rules/stations/translations.js';
import type { Language } from '../texts/language.js';

export const ENDS = ['from', 'to'] as const;
export type End = (typeof ENDS)[number];

export interface Place {
  /** The matching stations of the likeliest place, exact matches first. */
  readonly stations: readonly Station[];
  readonly lines: readonly string[];
  /** True if the name matched more than a station's own name. */
  readonly isCity: boolean;
  /** One station of each distant place that also fits the name. */
  readonly elsewhere: readonly Station[];
}

export type Places = Readonly<Record<End, Place>>;

export function placeOf(matched: readonly StationLines[], name: string): Place {
  const answers = matched.filter(({ asked }) => asked === name);
  return {
    stations: answers.flatMap(({ station }) => station ?? []),
    lines: [...new Set(answers.flatMap(({ lines }) => lines))],
    isCity: answers.some(({ wider }) => wider),
    elsewhere: answers.flatMap(({ elsewhere = [] }) => elsewhere),
  };
}

/** Whether two names, such as Beijing and 北京, mean the same stations. */
export const isSamePlace = ({ from, to }: Places): boolean =>
  from.stations.length > 0 &&
  from.stations.length === to.stations.length &&
  from.stations.every(({ code }) => to.stations.some((other) => other.code === code));

/** Returns the text that searches the station's whole city and nothing else. */
export const cityQuery = ({ code, city }: Station): string =>
  city === undefined ? code : `${CITY_PREFIX}${city}`;

export function cityName(station: Station, language: Language): string {
  const [name, ...also] = station.cityNames ?? [];
  if (name === undefined) return nameIn(station, language);
  const translations = station.translations?.filter(({ of = station.name }) => of === name) ?? [];
  return nameIn({ ...station, name, also, translations }, language);
}

/** Lists the places that fit a name but were not searched, as the CLI and the HTTP API report them, by the timetable's own names. */
export const otherPlaces = (places: Places): { end: End; name: string; query: string }[] =>
  ENDS.flatMap((end) =>
    places[end].elsewhere.map((station) => ({
      end,
      name: stationName(station, 'und'),
      query: cityQuery(station),
    })),
  );
