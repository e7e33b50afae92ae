/**
 * Shows station names and signs in the language of the terminal, where the timetable has translations, and adds the code to a name
 * that several stations share. Only text for people is changed: JSON and CSV keep the timetable's names.
 */
import type { TicketsApi } from '../client/index.js';
import { lookUpNames, type NamedJourney, type NamedStop, type Names } from '../railway/sales/texts/names.js';
import type { Invocation } from './invocation.js';
import type { Terminal } from './terminal.js';

/** Returns a copy of the stop with the name that the reader is shown. */
export type Translate = <Stop extends NamedStop>(stop: Stop) => Stop;

/** Reads the locale as POSIX programs do. No locale, `C` and `POSIX` mean English. */
function languageOf({ env }: Terminal): string {
  const locale = env['LC_ALL'] || env['LC_MESSAGES'] || env['LANG'] || '';
  return /^[a-z]{2,3}(?![a-z])(?:_[A-Z]{2})?/.exec(locale)?.[0].replace('_', '-') ?? 'en';
}

export function namesFor(
  shown: readonly (NamedJourney | NamedStop)[],
  invocation: Invocation,
): Promise<Names> {
  const stations: TicketsApi['stations'] = async (asked, options) =>
    await (await invocation.client()).tickets.stations(asked, options);
  return lookUpNames(invocation.json ? undefined : { stations }, shown, languageOf(invocation.terminal));
}

/** @param stops Their `station` is a code or a name. A station that cannot be looked up keeps its name. */
export async function translator(stops: readonly NamedStop[], invocation: Invocation): Promise<Translate> {
  const names = await namesFor(stops, invocation);
  return (stop) => ({ ...stop, name: names.stop(stop) });
}

/** Returns copies of offers or orders with the names that the reader is shown. */
export async function translated<Journey extends NamedJourney>(
  journeys: readonly Journey[],
  invocation: Invocation,
): Promise<Journey[]> {
  const names = await namesFor(journeys, invocation);
  return journeys.map((each) => names.journey(each));
}
