/** The filter `near_date` of a listing of runs. */
import { DAY_MS } from '../dates.js';

/** No time zone is further than this from UTC. */
const OFFSET_MS_MAX = 14 * 3_600_000;

/** Returns a test for the runs that have a service date, or travel while it is that date in any time zone. Without a date, every run passes. */
export function nearDateFilter(
  date: string | null | undefined,
): (serviceDate: string, departureMs: number, arrivalMs: number) => boolean {
  if (!date) return () => true;
  const startMs = Date.parse(date);
  return (serviceDate, departureMs, arrivalMs) =>
    serviceDate === date ||
    (departureMs < startMs + DAY_MS + OFFSET_MS_MAX && arrivalMs >= startMs - OFFSET_MS_MAX);
}
