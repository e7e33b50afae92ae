/**
 * Shows station names in Latin letters to a reader whose language uses them, where the timetable has such names. Only text for people
 * is translated: JSON and CSV keep the timetable's names.
 */
import { type OfferStop, RailkvError, stationName } from '../client/index.js';
import type { Invocation } from './invocation.js';
import type { Terminal } from './terminal.js';

const NOT_LATIN = /(?![\p{Script=Latin}\p{Script=Common}])\p{L}/u;
/** The most stations that one lookup takes. */
const LOOKUP_MAX = 64;
/** The timeout is short, because the output is useful with the timetable's names too. */
const LOOKUP_MS = 1_000;

type Named = Pick<OfferStop, 'station' | 'name'>;
/** Returns a copy of the stop with the name that the reader is shown. */
export type Translate = <Stop extends Named>(stop: Stop) => Stop;

/** Reads the locale as POSIX programs do. No locale, `C` and `POSIX` mean English. */
function readsLatin({ env }: Terminal): boolean {
  const locale = env['LC_ALL'] || env['LC_MESSAGES'] || env['LANG'] || '';
  const language = /^[a-z]{2,3}(?![a-z])/.exec(locale)?.[0] ?? 'en';
  return (new Intl.Locale(language).maximize().script ?? 'Latn') === 'Latn';
}

/** @param stops Their `station` is a code or a name. A station that cannot be looked up keeps its name. */
export async function translator(stops: readonly Named[], invocation: Invocation): Promise<Translate> {
  const foreign = stops.filter(({ name }) => NOT_LATIN.test(name)).map(({ station }) => station);
  const asked = invocation.json || !readsLatin(invocation.terminal) ? [] : [...new Set(foreign)];
  const names = new Map<string, string>();
  try {
    for (let at = 0; at < asked.length; at += LOOKUP_MAX) {
      const { tickets } = await invocation.client();
      for (const found of await tickets.stations(asked.slice(at, at + LOOKUP_MAX), {
        timeoutMs: LOOKUP_MS,
      })) {
        const name = found.station && stationName(found.station, 'en');
        if (name && !NOT_LATIN.test(name) && !names.has(found.asked)) names.set(found.asked, name);
      }
    }
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
  }
  return (stop) => ({ ...stop, name: names.get(stop.station) ?? stop.name });
}

/** A headsign is usually the name of a station, so it is translated as one. */
export const destination = (headsign = ''): Named => ({ station: headsign, name: headsign });

/** Returns copies of offers or orders with the station names that the reader is shown. */
export async function translated<
  Journey extends { readonly from: Named; readonly to: Named; readonly headsign?: string },
>(journeys: readonly Journey[], invocation: Invocation): Promise<Journey[]> {
  const translate = await translator(
    journeys.flatMap(({ from, to, headsign }) => [from, to, destination(headsign)]),
    invocation,
  );
  return journeys.map((each) => ({
    ...each,
    from: translate(each.from),
    to: translate(each.to),
    ...(each.headsign && { headsign: translate(destination(each.headsign)).name }),
  }));
}
