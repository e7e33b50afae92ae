/**
 * Formats instants as local dates and times in an IANA time zone. Train times are shown in the time zone of each station. An unknown
 * zone counts as UTC, and a later instant as `LAST_INSTANT_MS`, because one run with such a value must not break a list of runs.
 */
import { DAY_MS, LAST_INSTANT_MS } from '../rules/dates.js';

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
  const before = isoIn(timezone, dayMs - DAY_MS).slice(-6);
  const after = isoIn(timezone, dayMs + 2 * DAY_MS).slice(-6);
  if (before === after) return undefined;
  const shiftMs = Date.parse(`1970-01-01T00:00${after}`) - Date.parse(`1970-01-01T00:00${before}`);
  if (!(shiftMs > 0)) return undefined;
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
  const parts = partsIn(timezone, ms);
  const local = `${parts.year}-${parts.month}-${parts.day}T${parts.hour}:${parts.minute}:${parts.second}`;
  const offsetMinutes = Math.round(
    (Date.parse(`${local.padStart(19, '0')}Z`) - Math.min(ms, LAST_INSTANT_MS)) / 60_000,
  );
  const sign = offsetMinutes < 0 ? '-' : '+';
  const size = Math.abs(offsetMinutes);
  return [local, sign, two(Math.floor(size / 60)), ':', two(size % 60)].join('');
}

const two = (value: number): string => String(value).padStart(2, '0');

/** True if this machine's time zone database has the zone. */
export function isTimezone(timezone: string): boolean {
  try {
    formatterOf(timezone);
    return true;
  } catch {
    return false;
  }
}

interface Parts {
  readonly year: string;
  readonly month: string;
  readonly day: string;
  readonly hour: string;
  readonly minute: string;
  readonly second: string;
}

const formatters = new Map<string, Intl.DateTimeFormat>();

function formatterOf(timezone: string): Intl.DateTimeFormat {
  let formatter = formatters.get(timezone);
  if (formatter === undefined) {
    formatter = new Intl.DateTimeFormat('en-CA', {
      timeZone: timezone,
      hourCycle: 'h23',
      year: 'numeric',
      month: '2-digit',
      day: '2-digit',
      hour: '2-digit',
      minute: '2-digit',
      second: '2-digit',
    });
    formatters.set(timezone, formatter);
  }
  return formatter;
}

function partsIn(timezone: string, ms: number): Parts {
  const parts = { year: '', month: '', day: '', hour: '', minute: '', second: '' };
  const formatter = formatterOf(isTimezone(timezone) ? timezone : 'UTC');
  for (const { type, value } of formatter.formatToParts(Math.min(ms, LAST_INSTANT_MS))) {
    if (type in parts) parts[type as keyof Parts] = value;
  }
  return parts;
}
