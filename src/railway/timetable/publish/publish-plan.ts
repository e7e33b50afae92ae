/** Publishes the plan of a GTFS feed, after matching it with the cluster and checking the cluster's limits. */

import { type MatchedFeed, type MatchOptions, matchFeed, sourceOf } from '../match/match-feed.js';
import { separatePortions } from '../match/portions.js';
import { Published } from '../match/published.js';
import type { TimetablePlan } from '../timetable-plan.js';
import { type ExceededLimit, exceededInCluster, type LimitOptions, refuseIfExceeded } from './line-limits.js';
import { type PublishOptions, publishTimetable } from './publish.js';
import { describeRunKey } from './published-runs.js';
import { lacksMost } from './reconciliation.js';
import type { Tally } from './tally.js';

export interface PublishValues
  extends LimitOptions,
    MatchOptions,
    Pick<PublishOptions, 'saleOf' | 'isDryRun' | 'adopts'> {
  /** False if the feed only adds trains, so that other trains on sale are not reported as cancelled. */
  readonly isWhole: boolean;
  /** Receives the limits that the plan exceeds. By default, they end the import. */
  readonly checkLimits?: (exceeded: readonly ExceededLimit[]) => void;
}

/** @throws UsageError or CommandFailed, before anything is changed, if the plan exceeds a limit or belongs to another railway */
export async function publishPlan(
  plan: TimetablePlan,
  values: PublishValues,
  env: Pick<PublishOptions, 'client' | 'nowMs' | 'wait' | 'onProgress' | 'everySecond'>,
): Promise<Tally> {
  let found: Pick<MatchedFeed, 'shared' | 'missing' | 'ofOtherSources'> = {
    shared: [],
    missing: [],
    ofOtherSources: [],
  };
  const tally = await publishTimetable({
    ...env,
    saleOf: values.saleOf,
    isDryRun: values.isDryRun,
    source: sourceOf(values),
    adopts: values.adopts,
    linesPerGroup: values.linesPerGroup,
    match: async (retry) => {
      const feed = await matchFeed(env.client.tickets, plan, values, retry);
      (values.checkLimits ?? refuseIfExceeded)(
        await retry(() => exceededInCluster(env.client, feed.timetable, values)),
      );
      const separate = await separatePortions(feed, new Published(env.client.tickets, retry));
      found = separate;
      return withSource(separate, values);
    },
  });
  const unknown = new Set(
    found.missing.flatMap(({ run, source }) => (source || values.adopts ? [] : describeRunKey(run))),
  );
  return {
    ...tally,
    shared: found.shared,
    withoutSource: tally.cancelled.filter((run) => unknown.has(describeRunKey(run))),
    ofOtherSources: found.ofOtherSources.flatMap(({ run, source, cancelled }) =>
      cancelled ? [] : `${describeRunKey(run)} (${source})`,
    ),
  };
}

/**
 * Gives the feed's runs their source. A feed that lacks most runs of its lines may be a supplement that was imported without
 * --supplement. Its runs get no source unless the user names one, because the regular feed would otherwise cancel them as its own.
 */
function withSource(feed: MatchedFeed, values: PublishValues): MatchedFeed {
  if (values.source === undefined && lacksMost(feed.missing, feed.published)) return feed;
  const source = sourceOf(values);
  return {
    ...feed,
    *runs() {
      for (const run of feed.runs()) yield run.there ? run : { ...run, plan: { ...run.plan, source } };
    },
  };
}
