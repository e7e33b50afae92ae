/** Records the runs that stay on sale although they differ from their timetable, for `railkv status`. It finds the others by itself. */

import type { RailkvClient, RunKey } from '../../../client/index.js';
import { compareText } from '../../../env/sorted.js';
import { addDays } from '../../../rules/dates.js';
import { UNAMENDED_KEYS } from '../../../rules/trains/ambiguous-trains.js';
import { dateIn } from '../../../text/time-zones.js';
import { replaceRecords } from '../match/ambiguity-record.js';
import { describeRunKey } from '../publish/published-runs.js';
import type { Tally } from '../publish/tally.js';
import type { RunChanges } from './run-changes.js';

export const DOUBTED = 'the feed is empty or stale on that date, or lacks most trains';

/**
 * Replaces the records of the lines and dates that the import has compared. A run that has departed needs no action.
 * The third argument has the changes that the import has made or skipped.
 */
export function recordUnamended(
  { kv }: RailkvClient,
  { days, differing, cancelled, withoutSource, offSale, doubted }: Tally,
  { changes, skipped }: RunChanges,
  nowMs: number,
): Promise<void> {
  const reasons = new Map<string, { readonly run: RunKey; readonly why: string }>();
  const note = (runs: readonly RunKey[], why: string): void => {
    for (const run of runs) reasons.set(describeRunKey(run), { run, why });
  };
  const forget = (runs: readonly RunKey[]): void => {
    for (const run of runs) reasons.delete(describeRunKey(run));
  };
  note([...differing.map(({ run }) => run), ...cancelled], 'it needs --amend');
  forget(withoutSource);
  for (const { run, why } of skipped) note([run], why);
  note(doubted, DOUBTED);
  const departed = [...days.values()].flat().filter(({ departureMs }) => departureMs <= nowMs);
  forget([...offSale, ...[...changes, ...departed].map(({ run }) => run)]);
  const yesterday = addDays(dateIn('UTC', nowMs), -1);
  return replaceRecords(
    kv,
    UNAMENDED_KEYS,
    [...reasons]
      .sort(([a], [b]) => compareText(a, b))
      .map(([, { run, why }]) => ({ run, example: `${run.train} on ${run.date}: ${why}` })),
    (line, date) => date < yesterday || (days.get(date) ?? []).some(({ run }) => run.line === line),
  );
}
