/** Shared by the staff's commands that read many runs: the meaning of a relative date, and the progress meter. */
import type { ManyRunsOptions, RailkvClient } from '../../../client/index.js';
import { firstRunOf } from '../../../railway/sales/railway-locale.js';
import { parseDate } from '../../../text/dates.js';
import { dateIn } from '../../../text/time-zones.js';
import type { Invocation } from '../../invocation.js';
import { noProgress, startProgress } from '../../output/progress.js';

/** Fewer runs than this are read too quickly for a progress meter to help. */
const METERED_RUNS_MIN = 200;

interface Day {
  readonly date: string;
  readonly timezone: string;
}

/** Resolves a date such as `today` in the time zone that the user named, or otherwise in that of the first run that can be found. */
export async function dayOf(
  client: RailkvClient,
  text: string,
  line: string | undefined,
  invocation: Invocation,
): Promise<Day> {
  const named = invocation.isZoneNamed ? invocation.timezone : undefined;
  const timezone =
    named ?? (await firstRunOf(client.tickets, invocation.call, line))?.fromTimezone ?? invocation.timezone;
  return { date: parseDate(text, dateIn(timezone, invocation.terminal.now())), timezone };
}

/** Calls `read` with the options that limit it to `line` and show its progress. */
export async function readRuns<T>(
  line: string | undefined,
  { call, json, terminal }: Invocation,
  read: (options: ManyRunsOptions) => Promise<T>,
): Promise<T> {
  let meter = noProgress;
  const onProgress = (done: number, total: number): void => {
    if (done === 0 && total >= METERED_RUNS_MIN && !json) meter = startProgress(terminal, 'runs', total);
    meter.update(done);
  };
  try {
    return await read({ ...call, ...(line !== undefined && { line }), onProgress });
  } finally {
    meter.stop();
  }
}
