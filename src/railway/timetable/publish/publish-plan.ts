/** Publishes the plan of a GTFS feed, after matching it with the cluster and checking the cluster's limits. */

import type { RunKey } from '../../../client/index.js';
import { type MatchedFeed, type MatchOptions, matchFeed, sourceOf } from '../match/match-feed.js';
import { separatePortions } from '../match/portions.js';
import { Published } from '../match/published.js';
import { refuseSecondKey, refuseSecondSource } from '../match/second-copy.js';
import type { TimetablePlan } from '../timetable-plan.js';
import { type InheritedSale, withLatestRuns } from './latest-runs.js';
import { type ExceededLimit, exceededInCluster, type LimitOptions, refuseIfExceeded } from './line-limits.js';
import { type PublishOptions, publishTimetable } from './publish.js';
import { describeRunKey } from './published-runs.js';
import { lacksMost } from './reconciliation.js';
import { countRefused, type Tally } from './tally.js';

export interface PublishValues
  extends LimitOptions,
    MatchOptions,
    Pick<PublishOptions, 'saleOf' | 'isDryRun' | 'adopts'> {
  /** False if the feed only adds trains, so that other trains on sale are not reported as cancelled. */
  readonly isWhole: boolean;
  /** Present if the feed has no layout, so that its runs take their coaches from the published ones. */
  readonly fromLatestRuns?: InheritedSale | undefined;
  /** It is called once the feed has passed every check, but not in a dry run. */
  readonly beforePublishing?: (feed: MatchedFeed) => Promise<void>;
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
  let withoutSeats: readonly RunKey[] = [];
  const tally = await publishTimetable({
    ...env,
    saleOf: values.saleOf,
    isDryRun: values.isDryRun,
    source: sourceOf(values),
    adopts: values.adopts,
    linesPerGroup: values.linesPerGroup,
    match: async (retry) => {
      const cluster = new Published(env.client.tickets, retry);
      await refuseSecondKey(cluster, plan, values.railway);
      const matched = await matchFeed(env.client.tickets, plan, values, retry);
      if (values.isWhole && !values.decisions?.size) refuseSecondSource(matched, sourceOf(values));
      const { feed, leftOut } = values.fromLatestRuns
        ? await withLatestRuns(matched, cluster, values.fromLatestRuns)
        : { feed: matched, leftOut: [] };
      withoutSeats = leftOut;
      (values.checkLimits ?? refuseIfExceeded)(
        await retry(() => exceededInCluster(env.client, feed.timetable, values)),
      );
      const separate = await separatePortions(feed, cluster);
      found = separate;
      if (values.isDryRun !== true) await retry(async () => await values.beforePublishing?.(separate));
      return withSource(separate, values);
    },
  });
  for (const run of withoutSeats)
    countRefused(
      tally,
      'NO_LAYOUT',
      'the train is new, and its source has no layout: pass --layout',
      describeRunKey(run),
    );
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
