/**
 * Converts between instants and local dates and times in an IANA time zone. Train times are shown in the time zone of each station. An unknown
 * zone counts as UTC, and a later instant as `LAST_INSTANT_MS`, because one run with such a value must not break a list of runs.
 */

import { DAY_MS, LAST_INSTANT_MS } from '../rules/dates.js';
import { canonicalZone, offsetMs } from '../rules/zone-offsets.js';
import { UsageError } from './usage-error.js';

/**
 * Returns the instant at which the clocks of `timezone` show `timeS` seconds past midnight on `date`. If the clocks go back, that is
 * the first of the two. If they skip the time, it moves forward by the gap, so 02:30 becomes 03:30.
 * @param date A valid `YYYY-MM-DD` date.
 */
export function localTimeMs(date: string, timeS: number, timezone: string): number {
  if (typeof Temporal === 'undefined')
    throw new UsageError(
      `local times need Temporal, but ${process.execPath} was built without it`,
      'install an official build of Node.js 26',
    );
  const local = Temporal.PlainDateTime.from(date).add({ seconds: timeS });
  return local.toZonedDateTime(canonicalZone(timezone)).epochMilliseconds;
}

/** Returns the date (YYYY-MM-DD) in `timezone` at `ms` milliseconds since the epoch. */
export function dateIn(timezone: string, ms: number): string {
  return isoIn(timezone, ms).slice(0, -15);
}

/** Returns the time of day, such as `09:00`, in `timezone` at `ms` milliseconds since the epoch. */
export function timeIn(timezone: string, ms: number): string {
  return isoIn(timezone, ms).slice(-14, -9);
}

/** If the local time at `ms` occurs twice because the clocks go back, returns which of the two it is. */
export function repetitionOf(timezone: string, ms: number): 'first' | 'second' | undefined {
  // The offsets are read at the starts of days, so that all times of a day share two entries of the cache.
  const dayMs = ms - (ms % DAY_MS);
  const shiftMs = offsetMs(timezone, dayMs - DAY_MS) - offsetMs(timezone, dayMs + 2 * DAY_MS);
  if (shiftMs <= 0) return undefined;
  const time = timeIn(timezone, ms);
  if (timeIn(timezone, ms + shiftMs) === time) return 'first';
  return timeIn(timezone, ms - shiftMs) === time ? 'second' : undefined;
}

/** Results are cached by zone and second, because formatting takes several microseconds. The limit holds every minute of six weeks. */
const TIMES_KEPT_MAX = 65_536;
const recent = new Map<string, Map<number, string>>();
let timesKept = 0;

/** Formats an instant as ISO 8601 with the zone's offset, such as `2026-12-01T09:00:00+08:00`. */
export function isoIn(timezone: string, ms: number): string {
  const second = Math.floor(ms / 1_000);
  const known = recent.get(timezone)?.get(second);
  if (known !== undefined) return known;
  const text = format(timezone, ms);
  timesKept = (timesKept + 1) % TIMES_KEPT_MAX;
  if (timesKept === 0) recent.clear();
  recent.set(timezone, (recent.get(timezone) ?? new Map<number, string>()).set(second, text));
  return text;
}

function format(timezone: string, ms: number): string {
  const offset = offsetMs(timezone, ms);
  const local = new Date(Math.min(ms, LAST_INSTANT_MS) + offset).toISOString().slice(0, -5);
  return [local, offset < 0 ? '-' : '+', new Date(Math.abs(offset)).toISOString().slice(11, 16)].join('');
}
