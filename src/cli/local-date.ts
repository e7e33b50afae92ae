/**
 * Resolves relative dates. `tomorrow` is a different date in Honolulu than in Tokyo. Unless --timezone or RAILKV_TIMEZONE is set,
 * the time zone of the departure station decides, and that zone is only known from a search result.
 */
import type { SearchResult } from '../client/index.js';
import { parseDate } from '../text/dates.js';
import { dateIn } from '../text/time-zones.js';
import type { Invocation } from './invocation.js';

/** The time zones that are furthest behind UTC (-12 hours) and furthest ahead of it (+14 hours). */
const EARLIEST = 'Etc/GMT+12';
const LATEST = 'Pacific/Kiritimati';

/**
 * Calls `ask` for the date that `text` means in the trains' time zone. It may try neighbouring dates to discover that zone.
 * @param zoneOf Returns the time zone of the trains in a result, or undefined if the result has none.
 * @throws UsageError if `text` is not a valid date.
 */
export async function onLocalDate<Answer>(
  text: string,
  invocation: Pick<Invocation, 'today' | 'isZoneNamed' | 'terminal'>,
  ask: (date: string) => Promise<Answer>,
  zoneOf: (answer: Answer) => string | undefined,
): Promise<{ readonly date: string; readonly answer: Answer }> {
  const nowMs = invocation.terminal.now();
  const dateWhere = (timezone: string): string => parseDate(text, dateIn(timezone, nowMs));
  const date = parseDate(text, invocation.today);
  const answer = await ask(date);
  if (invocation.isZoneNamed) return { date, answer };
  const elsewhere = [EARLIEST, 'UTC', LATEST].map(dateWhere).filter((other) => other !== date);
  for (const asked of [date, ...new Set(elsewhere)]) {
    const found = asked === date ? answer : await ask(asked);
    const zone = zoneOf(found);
    if (zone === undefined) continue;
    const meant = dateWhere(zone);
    return { date: meant, answer: meant === asked ? found : await ask(meant) };
  }
  return { date, answer };
}

/** Returns the time zone of the first offer's departure station. */
export function zoneOfOffers({ offers: [offer] }: SearchResult): string | undefined {
  return offer?.from.timezone ?? offer?.timezone;
}
