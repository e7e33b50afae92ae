/** Dates on the command line (`2026-12-01`, `today`, `+28d`) and times of day in answers. */

import { addDays } from '../proto/dates.js';
import { dateIn, isoIn, isTimezone, timeIn } from '../text/clocks.js';
import { parseDuration } from '../text/quantities.js';
import { UsageError } from './usage-error.js';

export { dateIn, isoIn, timeIn };

/** The zone of the sample timetable, by which a day is told unless RAILKV_TIMEZONE or --timezone name another. */
export const DEFAULT_TIMEZONE = 'Asia/Shanghai';

const two = (value: number): string => String(value).padStart(2, '0');

/** @returns the date that `text` means. @throws UsageError when it means none. */
export function parseDate(text: string, today: string): string {
  if (text === 'today') return today;
  if (text === 'tomorrow') return addDays(today, 1);
  const relative = /^([+-]\d{1,5})([dw])$/.exec(text);
  if (relative !== null) return addDays(today, Number(relative[1]) * (relative[2] === 'w' ? 7 : 1));
  if (/^\d{4}-\d{2}-\d{2}$/.test(text) && isCalendarDate(text)) return text;
  throw new UsageError(
    `'${text}' is no date`,
    'write a date as 2026-12-01, today, tomorrow, or days from today as +28d',
  );
}

/** Checks a date before the cluster is asked. */
export function checkDate(text: string): void {
  parseDate(text, '2000-01-01');
}

/** @returns `08:15`. @throws UsageError when `text` is no time of day. */
export function parseTime(text: string): string {
  const parts = /^(\d{1,2}):([0-5]\d)$/.exec(text);
  if (parts === null || Number(parts[1]) > 23)
    throw new UsageError(`'${text}' is no time of day`, 'write it as 08:15, in the time of the station');
  return `${two(Number(parts[1]))}:${parts[2]}`;
}

function isCalendarDate(text: string): boolean {
  const ms = Date.parse(`${text}T00:00:00Z`);
  return !Number.isNaN(ms) && new Date(ms).toISOString().slice(0, 10) === text;
}

/** @throws UsageError unless this machine knows the zone. */
export function checkTimezone(timezone: string): string {
  if (isTimezone(timezone)) return timezone;
  throw new UsageError(`'${timezone}' is no time zone`, 'name one as Asia/Shanghai or Europe/Berlin');
}

/**
 * Parses the duration of a flag, in which a number without a unit means seconds.
 * @returns milliseconds
 * @throws UsageError if the text is not a duration
 */
export function parseSpan(text: string): number {
  const ms = parseDuration(/^\d+$/.test(text) ? `${text}s` : text);
  if (ms !== undefined) return ms;
  throw new UsageError(
    `'${text}' is not a valid duration`,
    'write a whole number and a unit, such as 500ms, 30s, 10m, 2h or 7d',
  );
}
