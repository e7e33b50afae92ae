/** Reads the dates and times of a waiting room in the time zone of its trains. */
import { ignoreRefusal } from '../../../proto/errors.js';
import { BRIEFLY, firstRunOf, zonesOfTrains } from '../../../railway/sales/railway-locale.js';
import { parseDate } from '../../../text/dates.js';
import { dateIn } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { parseDurationFlag, parseInstant } from '../../dates.js';
import type { Invocation } from '../../invocation.js';

/**
 * Returns the zone of a date or a time that the user has typed.
 * @param line Limits the trains that decide it.
 * @throws UsageError unless the user has named a zone, or all trains have the same one.
 */
async function typedZone(text: string, invocation: Invocation, line?: string): Promise<string> {
  if (invocation.isZoneNamed) return invocation.timezone;
  const { tickets } = await invocation.client();
  const zones = await zonesOfTrains(tickets, invocation.call, invocation.terminal.now(), line);
  if (zones.length === 1) return zones[0]!;
  const cause =
    zones.length === 0
      ? `no train${line === undefined ? '' : ` of line ${line}`} is published yet`
      : `the trains run in ${zones.join(' and ')}`;
  throw new UsageError(
    `the time zone of '${text}' is not known, because ${cause}`,
    `name it, for example with --timezone ${zones[0] ?? 'Europe/Berlin'}, or set RAILKV_TIMEZONE`,
  );
}

/** Returns the invocation with the time zone in which a room is shown: that of its line, unless the user has named one. */
export async function inZoneOf(
  { line }: { readonly line?: string },
  invocation: Invocation,
): Promise<Invocation> {
  const { tickets } = await invocation.client();
  if (invocation.isZoneNamed || line === undefined) return invocation;
  const first = await firstRunOf(tickets, BRIEFLY, line).catch(ignoreRefusal);
  return { ...invocation, timezone: first?.fromTimezone ?? invocation.timezone };
}

/** Returns the time from now that a text such as `+10m` means, or undefined for a local time. */
function delayOf(text: string): number | undefined {
  if (text === 'now') return 0;
  const delay = /^\+(\S+)$/.exec(text)?.[1];
  return delay === undefined ? undefined : parseDurationFlag(delay);
}

/** Reports a typing error before the command connects. @throws UsageError */
export function checkTime(text: string): void {
  if (delayOf(text) === undefined) parseInstant(text, 'UTC', 0);
}

export async function timeOf(text: string, invocation: Invocation, line?: string): Promise<number> {
  checkTime(text);
  const nowMs = Math.round(invocation.terminal.now());
  const delayMs = delayOf(text);
  return delayMs === undefined
    ? parseInstant(text, await typedZone(text, invocation, line), nowMs)
    : nowMs + delayMs;
}

export async function dateOf(text: string, invocation: Invocation, line?: string): Promise<string> {
  const isRelative = parseDate(text, '2000-01-01') !== parseDate(text, '2000-01-02');
  const zone = isRelative ? await typedZone(text, invocation, line) : 'UTC';
  return parseDate(text, dateIn(zone, invocation.terminal.now()));
}
