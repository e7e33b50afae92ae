/** A station of the catalogue, its wire form, and the distance between stations. */

import type { pb } from '../../proto/index.js';
import { foldName } from './station-names.js';
import { type StationTransfer, transfersFromWire, transfersToWire } from './station-transfers.js';
import type { Translation } from './translations.js';

/** A point on the earth, in degrees (WGS 84). */
export interface Coordinates {
  /** From -90 to 90. */
  readonly latitude: number;
  /** From -180 to 180. */
  readonly longitude: number;
}

/** A station in the catalogue. */
export interface Station {
  /** A unique code, such as the railway's telegraph code. */
  readonly code: string;
  /** The display name. */
  readonly name: string;
  /** Up to 32 alternative names by which the station can be found, such as translations or platform names. */
  readonly also?: readonly string[];
  /** The id of the station's city. A `wider` search for `city:ID` finds all stations of the city. */
  readonly city?: string;
  /** Up to 32 names of the city, beginning with its display name. */
  readonly cityNames?: readonly string[];
  /** Up to 32 ways to type the name that only a `wider` search accepts, such as pinyin and its initials. */
  readonly spellings?: readonly string[];
  /** The position of the station. */
  readonly coordinates?: Coordinates;
  /** True if the railway has listed the city. A change within a guessed city needs more time the further its stations are apart. */
  readonly cityListed?: boolean;
  /** The timetable's changes after an arrival here. A registration that has them replaces them. A lookup returns them only on request. */
  readonly transfers?: readonly StationTransfer[];
  /** The language of `name` as a BCP 47 tag, if the timetable states it. */
  readonly language?: string;
  /**
   * Up to 128 translations. A registration replaces those of the same text and language, and
   * keeps the others. Searches find a station only by its `also`.
   */
  readonly translations?: readonly Translation[];
  /** The names under which another station is shown too. Only a lookup sets them, and `stationName` then adds the code. */
  readonly sharedNames?: readonly string[];
  /**
   * In a registration: the date (YYYY-MM-DD, UTC) after which the line no longer serves the station. It replaces only an earlier date.
   * A registration without it means that the line serves the station indefinitely.
   */
  readonly servedUntil?: string;
  /** The station's lines whose `servedUntil` has passed. Only a lookup sets them. Searches still ask these lines. */
  readonly formerLines?: readonly string[];
  /** True if all the station's lines are former lines. Only a lookup sets it. */
  readonly closed?: boolean;
}

/** The fields that only searches use. A registration that has any of them replaces them all. */
export type SearchFields = Pick<Station, 'city' | 'cityNames' | 'cityListed' | 'spellings' | 'coordinates'>;

export const CITY_PREFIX = 'city:';
/** Stations with different names count as nearby up to this distance. */
export const NEARBY_KM = 20;
const KM_PER_DEGREE = 111.2;

/** Returns undefined if the station has none of the fields. */
export function searchFieldsOf(station: Station | pb.Station.$Properties): SearchFields | undefined {
  const { city, cityNames, spellings, coordinates } = station;
  const fields = {
    ...(city ? { city } : {}),
    ...(city && station.cityListed ? { cityListed: true } : {}),
    ...(cityNames?.length ? { cityNames: [...cityNames] } : {}),
    ...(spellings?.length ? { spellings: [...spellings] } : {}),
    ...(coordinates && {
      coordinates: { latitude: coordinates.latitude || 0, longitude: coordinates.longitude || 0 },
    }),
  };
  return Object.keys(fields).length > 0 ? fields : undefined;
}

/** Returns the station's language and translations, as far as it has any. */
export const languageFieldsOf = ({
  language,
  translations,
}: Pick<Station, 'language' | 'translations'> | pb.Station.$Properties): Pick<
  Station,
  'language' | 'translations'
> => ({
  ...(language ? { language } : {}),
  ...(translations?.length
    ? {
        translations: translations.map((each) => ({
          language: each.language ?? '',
          text: each.text ?? '',
          ...(each.of ? { of: each.of } : {}),
        })),
      }
    : {}),
});

export const stationFromWire = (station: pb.Station.$Properties): Station => ({
  code: station.code ?? '',
  name: station.name ?? '',
  ...(station.also?.length ? { also: [...station.also] } : {}),
  ...searchFieldsOf(station),
  ...(station.transfers && { transfers: transfersFromWire(station.transfers) }),
  ...languageFieldsOf(station),
  ...(station.sharedNames?.length ? { sharedNames: [...station.sharedNames] } : {}),
  ...(station.servedUntil ? { servedUntil: station.servedUntil } : {}),
  ...(station.formerLines?.length ? { formerLines: [...station.formerLines] } : {}),
  ...(station.closed ? { closed: true } : {}),
});

export const stationToWire = ({
  code,
  name,
  also = [],
  city,
  cityNames,
  spellings,
  coordinates,
  cityListed,
  language,
  translations,
  sharedNames,
  servedUntil,
  formerLines,
  closed,
}: Station): pb.Station.$Properties => ({
  code,
  name,
  also: [...also],
  ...(city && { city }),
  ...(cityNames && { cityNames: [...cityNames] }),
  ...(spellings && { spellings: [...spellings] }),
  ...(coordinates && { coordinates }),
  ...(cityListed && { cityListed }),
  ...(language && { language }),
  ...(translations && { translations: [...translations] }),
  ...(sharedNames && { sharedNames: [...sharedNames] }),
  ...(servedUntil && { servedUntil }),
  ...(formerLines && { formerLines: [...formerLines] }),
  ...(closed && { closed }),
});

/** Includes the transfers, which `stationToWire` omits because they can be a hundred times the size of the rest. */
export const wholeStationToWire = (station: Station): pb.Station.$Properties => ({
  ...stationToWire(station),
  ...(station.transfers && { transfers: transfersToWire(station.transfers) }),
});

export const isOnEarth = ({ latitude, longitude }: Coordinates): boolean =>
  Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180;

/** Uses a flat projection, which is accurate enough within a region. Returns Infinity if a position is unknown. */
export function distanceKm({ coordinates: a }: Station, { coordinates: b }: Station): number {
  if (a === undefined || b === undefined) return Infinity;
  const east = (a.longitude - b.longitude) * Math.cos((a.latitude * Math.PI) / 180);
  return KM_PER_DEGREE * Math.hypot(a.latitude - b.latitude, east);
}

export const ONE_STATION_KM = 0.4;

/** Whether two stops are one station, because they have the same name and lie within a short walk. */
export const isOneStation = (a: Station, b: Station): boolean =>
  distanceKm(a, b) <= ONE_STATION_KM && foldName(a.name) === foldName(b.name);
