/** Replaces the advice to look something up in the timetable if the cluster has none. */
import type { RailkvClient } from '../client/index.js';
import type { ErrorReport } from './output/errors.js';

const NOT_IN_TIMETABLE: ReadonlySet<string> = new Set([
  'STATION_NOT_FOUND',
  'RUN_NOT_FOUND',
  'LINE_NOT_FOUND',
]);
const LOOKUP = { timeoutMs: 1_000 } as const;

export const NO_LINES =
  'no lines yet; import a timetable: railkv timetable import FEED --from today --days 14';

export async function withAdviceIfEmpty(
  report: ErrorReport,
  client: Promise<RailkvClient> | undefined,
): Promise<ErrorReport> {
  if (!NOT_IN_TIMETABLE.has(report.reason)) return report;
  // A failed lookup must not hide the command's own error.
  const lines = await client?.then(({ tickets }) => tickets.lines(LOOKUP)).catch(() => undefined);
  return lines?.length === 0 ? { ...report, next: `the cluster has ${NO_LINES}` } : report;
}
