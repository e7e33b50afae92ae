/** Finds the published runs that keep evenly divided times (`../even-times.ts`). */
import { planHash, type RunDetail, type RunSummary } from '../../../client/index.js';
import { limitedTo, soldSection } from '../../../rules/trains/shared-seats.js';
import { partsOf, recordOf } from '../comparison.js';
import { withEvenTimes } from '../even-times.js';
import type { PlannedRun } from '../timetable-plan.js';
import type { Published } from './published.js';

/** A run is read only if the hash in its summary fits neither of its train's plans. */
export async function evenlyTimed(
  trains: Iterable<{ readonly plan: PlannedRun; readonly there: RunSummary | undefined }>,
  cluster: Published,
): Promise<RunSummary[]> {
  const found: RunSummary[] = [];
  const unclear = new Map<RunSummary, PlannedRun>();
  for (const { plan, there } of trains) {
    if (there === undefined || there.cancelled || plan.evenShiftsS === undefined) continue;
    const even = withEvenTimes(plan);
    if (there.planHash === planHash(even)) found.push(there);
    else if (there.planHash !== planHash(plan)) unclear.set(there, even);
  }
  for (const [there, run] of await cluster.details(unclear.keys()))
    if (hasStopsOf(run, unclear.get(there)!)) found.push(there);
  return found;
}

/** Whether the run has the plan's times, or had its stops before staff changed them. It may be a portion that sells only a section. */
function hasStopsOf(run: RunDetail, plan: PlannedRun): boolean {
  const hasTimes =
    run.stops.length === plan.stops.length &&
    plan.stops.every(({ departureS }, at) => departureS === run.stops[at]?.departureS);
  const { settled } = recordOf(run).stops;
  return (
    hasTimes || [plan, limitedTo(plan, soldSection(run))].some((each) => partsOf(each).stops === settled)
  );
}
