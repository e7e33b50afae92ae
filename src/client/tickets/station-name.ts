/** Chooses the name under which a station is shown. */
import { nameIn } from '../../rules/stations/translations.js';
import type { Station } from '../types/catalogue-types.js';

/**
 * Returns the station's name in a language, or the timetable's name if it has no translation. If another station has the same name,
 * the code follows, as in `Boston (BOS)`. A search accepts that form.
 * @param language A BCP 47 tag, such as `en` or `zh`.
 */
export function stationName(station: Station, language: string): string {
  const name = nameIn(station, language);
  return station.sharedNames?.includes(name) ? `${name} (${station.code})` : name;
}
