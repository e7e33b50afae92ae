/** Reads the dates and times of a waiting room in the time zone of its trains. */
import { zonesOfTrains } from '../../../railway/sales/railway-locale.js';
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

export async function timeOf(text: string, invocation: Invocation, line?: string): Promise<number> {
  const nowMs = Math.round(invocation.terminal.now());
  if (text === 'now') return nowMs;
  const delay = /^\+(\S+)$/.exec(text)?.[1];
  if (delay !== undefined) return nowMs + parseDurationFlag(delay);
  parseInstant(text, 'UTC', nowMs); // A typing error is reported before the command connects.
  return parseInstant(text, await typedZone(text, invocation, line), nowMs);
}

export async function dateOf(text: string, invocation: Invocation, line?: string): Promise<string> {
  const isRelative = parseDate(text, '2000-01-01') !== parseDate(text, '2000-01-02');
  const zone = isRelative ? await typedZone(text, invocation, line) : 'UTC';
  return parseDate(text, dateIn(zone, invocation.terminal.now()));
}
