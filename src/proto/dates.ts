/** Dates as runs have them, `2026-12-01`: days of the calendar, no instants. Arithmetic is done in UTC, where each has 24 hours. */

const DAY_MS = 86_400_000;

const startMs = (date: string): number => Date.parse(`${date}T00:00:00Z`);

/** @param date a valid one */
export function addDays(date: string, days: number): string {
  return new Date(startMs(date) + days * DAY_MS).toISOString().slice(0, 10);
}

/** Whole days from one date to another; negative when `to` is earlier. */
export function daysBetween(from: string, to: string): number {
  return Math.round((startMs(to) - startMs(from)) / DAY_MS);
}
