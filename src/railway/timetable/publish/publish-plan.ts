/** Publishes the plan of a GTFS feed, after matching it with the cluster and checking the cluster's limits. */
import { type MatchOptions, matchFeed } from '../match/match-feed.js';
import type { SharedSeats } from '../match/portion-report.js';
import { separatePortions } from '../match/portions.js';
import { Published } from '../match/published.js';
import type { TimetablePlan } from '../timetable-plan.js';
import { exceededInCluster, type LimitOptions, refuseIfExceeded } from './line-limits.js';
import { type PublishOptions, publishTimetable } from './publish.js';
import type { Tally } from './tally.js';

export interface PublishValues
  extends LimitOptions,
    MatchOptions,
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
  let shared: readonly SharedSeats[] = [];
  const tally = await publishTimetable({
    ...env,
    saleOf: values.saleOf,
    isDryRun: values.isDryRun,
    linesPerGroup: values.linesPerGroup,
    match: async (retry) => {
      const feed = await matchFeed(env.client.tickets, plan, values, retry);
      refuseIfExceeded(await retry(() => exceededInCluster(env.client, feed.timetable, values)));
      const separate = await separatePortions(feed, new Published(env.client.tickets, retry));
      shared = separate.shared;
      return separate;
    },
  });
  return { ...tally, shared };
}
