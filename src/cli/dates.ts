/** Parses dates (`2026-12-01`, `today`, `+28d`), times of day, time zones and durations on the command line. */

import { addDays } from '../proto/dates.js';
import { parseDuration } from '../text/quantities.js';
import { dateIn, isoIn, isTimezone, timeIn } from '../text/time-zones.js';
import { UsageError } from '../text/usage-error.js';

export { dateIn, isoIn, timeIn };

/** The time zone of the sample timetable. It defines "today" unless --timezone or RAILKV_TIMEZONE is set. */
export const DEFAULT_TIMEZONE = 'Asia/Shanghai';

const two = (value: number): string => String(value).padStart(2, '0');

/**
 * @returns The date as YYYY-MM-DD.
 * @throws UsageError if `text` is not a valid date.
 */
export function parseDate(text: string, today: string): string {
  if (text === 'today') return today;
  if (text === 'tomorrow') return addDays(today, 1);
  const relative = /^([+-]\d{1,5})([dw])$/.exec(text);
  if (relative !== null) return addDays(today, Number(relative[1]) * (relative[2] === 'w' ? 7 : 1));
  if (/^\d{4}-\d{2}-\d{2}$/.test(text) && isCalendarDate(text)) return text;
  throw new UsageError(
    `'${text}' is not a valid date`,
    'write a date as 2026-12-01, today, tomorrow, or days from today as +28d',
  );
}

/** Validates a date, so that a typing error is reported before the command connects to the cluster. */
export function checkDate(text: string): void {
  parseDate(text, '2000-01-01');
}

/**
 * @returns The time as HH:MM.
 * @throws UsageError if `text` is not a valid time of day.
 */
export function parseTime(text: string): string {
  const parts = /^(\d{1,2}):([0-5]\d)$/.exec(text);
  if (parts === null || Number(parts[1]) > 23)
    throw new UsageError(
      `'${text}' is not a valid time of day`,
      "write it as 08:15, in the station's local time",
    );
  return `${two(Number(parts[1]))}:${parts[2]}`;
}

function isCalendarDate(text: string): boolean {
  const ms = Date.parse(`${text}T00:00:00Z`);
  return !Number.isNaN(ms) && new Date(ms).toISOString().slice(0, 10) === text;
}

/** @throws UsageError unless this machine knows the zone. */
export function checkTimezone(timezone: string): string {
  if (isTimezone(timezone)) return timezone;
  throw new UsageError(
    `'${timezone}' is not a known time zone`,
    'use an IANA name, such as Asia/Shanghai or Europe/Berlin',
  );
}

/**
 * Parses the duration of a flag, in which a number without a unit means seconds.
 * @returns milliseconds
 * @throws UsageError if the text is not a duration
 */
export function parseDurationFlag(text: string): number {
  const ms = parseDuration(/^\d+$/.test(text) ? `${text}s` : text);
  if (ms !== undefined) return ms;
  throw new UsageError(
    `'${text}' is not a valid duration`,
    'write a whole number and a unit, such as 500ms, 30s, 10m, 2h or 7d',
  );
}
