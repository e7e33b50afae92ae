/** Publishes the plan of a GTFS feed, after checking it against the cluster's limits and its other railways. */
import type { TimetablePlan } from '../timetable-plan.js';
import { exceededInCluster, type LimitOptions, refuseIfExceeded } from './line-limits.js';
import { type PublishOptions, publishTimetable } from './publish.js';
import { checkRailway, type RailwayOptions } from './same-railway.js';
import { registrations } from './source.js';
import type { Tally } from './tally.js';

export interface PublishValues
  extends LimitOptions,
    RailwayOptions,
    Pick<PublishOptions, 'saleOf' | 'isDryRun'> {
  /** False if the feed only adds trains, so that other trains on sale are not reported as cancelled. */
  readonly isWhole: boolean;
}

/** @throws UsageError or CommandFailed, before anything is changed, if the plan exceeds a limit or belongs to another railway */
export async function publishPlan(
  plan: TimetablePlan,
  values: PublishValues,
  env: Pick<PublishOptions, 'client' | 'nowMs' | 'wait' | 'onProgress' | 'everySecond'>,
): Promise<Tally> {
  return await publishTimetable({
    ...env,
    lines: registrations(plan),
    runs: () => plan.runs(),
    saleOf: values.saleOf,
    isDryRun: values.isDryRun,
    ...(values.isWhole && { whole: plan }),
    check: async () => {
      refuseIfExceeded(await exceededInCluster(env.client, plan, values));
      return await checkRailway(env.client, plan.lines, values);
    },
  });
}
