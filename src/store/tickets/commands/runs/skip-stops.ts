/** The SkipStops command, which stops the sale to and from the stops that a realtime feed reports as skipped (`runs/skips.ts`). */
import type { pb } from '../../../../proto/index.js';
import { type Result, refuseCancelled, refuseWith } from '../../refusals.js';
import type { Run } from '../../runs/run.js';
import { type Skips, skipsOf } from '../../runs/skips.js';
import type { Applying } from '../applying.js';
import { runNotFound } from '../purchase.js';
import { indexRun } from './operator-commands.js';

export function skipStops(at: Applying, run: Run, { baseVersion, stops }: pb.SkipStops): Result {
  const { plan, skips } = run;
  if (plan === undefined) return runNotFound(at, run);
  if (plan.cancelled) return refuseCancelled(plan.reason);
  if (baseVersion !== plan.version)
    return refuseWith('PLAN_CHANGED', 'the run has been amended: read it again', {
      planVersion: String(plan.version),
    });
  if (stops.some((stop) => stop >= plan.stops.length))
    return refuseWith(
      'INVALID_REQUEST',
      `stops must be below ${plan.stops.length}, the number of the run's stops`,
      {
        field: 'stops',
      },
    );
  const isLifted = (stop: number): boolean => skips?.lifted.includes(stop) === true;
  return store(
    at,
    run,
    skipsOf(plan, (stop) => stops.includes(stop), isLifted),
  );
}

/** Puts all skipped stops on sale again, against the report. */
export function liftSkips(at: Applying, run: Run): Result {
  const { skips } = run;
  return store(
    at,
    run,
    skips && { stops: [], lifted: [...skips.stops, ...skips.lifted].sort((a, b) => a - b) },
  );
}

/** The new revision outdates every preview that relied on the stops being off sale. */
function store(at: Applying, run: Run, skips: Skips | undefined): Result {
  if (JSON.stringify(skips) === JSON.stringify(run.skips)) return {};
  const record = run.sourceRecord;
  run.setSkips(skips);
  run.setSourceRecord({ ...record, revision: record.revision + 1 });
  indexRun(at, run);
  return {};
}
