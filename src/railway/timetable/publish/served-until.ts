/** Computes the date until which each line of an import serves each of its stations. */
import type { RunPlan } from '../../../client/index.js';
import { addDays } from '../../../rules/dates.js';

/** The days after the last imported run, in which that run may still be travelling, or the next run of a weekly train be imported. */
const GRACE_DAYS = 7;

export function servedUntilOf(
  runs: Iterable<{ readonly plan: Pick<RunPlan, 'run' | 'stops'> }>,
): (line: string, station: string) => string | undefined {
  const byLine = new Map<string, Map<string, string>>();
  for (const { plan } of runs) {
    const { line, date } = plan.run;
    const lastDates = byLine.getOrInsertComputed(line, () => new Map<string, string>());
    for (const { station } of plan.stops)
      if (date > (lastDates.get(station) ?? '')) lastDates.set(station, date);
  }
  return (line, station) => {
    const last = byLine.get(line)?.get(station);
    return last && addDays(last, GRACE_DAYS);
  };
}
