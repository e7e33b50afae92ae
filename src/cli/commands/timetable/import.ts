/** `railkv timetable import`: registers the rail lines of a GTFS feed and puts its runs (one for each train and date) on sale. */
import type { Command } from 'commander';
import { RailkvError } from '../../../client/index.js';
import { EXIT, type ExitCode } from '../../../proto/exit-codes.js';
import { shellWord } from '../../../text/shell-word.js';
import { dateIn } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { checkFeedFares, type FareCoverage } from '../../../timetable/fares/fare-coverage.js';
import {
  type ExceededLimit,
  exceededInCluster,
  exceededLimits,
} from '../../../timetable/publish/line-limits.js';
import { checkRailway } from '../../../timetable/publish/same-railway.js';
import { readSource } from '../../../timetable/publish/source.js';
import { newTally, refusedRuns, type Tally } from '../../../timetable/publish/tally.js';
import type { TimetablePlan } from '../../../timetable/timetable-plan.js';
import { type Cli, examples } from '../../cli.js';
import type { Invocation, Result } from '../../invocation.js';
import { clusterOptions } from '../../options.js';
import { noProgress, startProgress } from '../../output/progress.js';
import { describeFares, faresJson } from './fares-report.js';
import { type FeedValues, feedOptions, sourceOptions } from './feed-options.js';
import { renderTally, tallyJson, unpublishedAdvice } from './import-report.js';
import { nothingToPublish, outlineJson, renderOutline } from './outline.js';
import { type PublishValues, publishPlan } from './publish-plan.js';

interface ImportValues extends FeedValues {
  readonly line?: readonly string[];
  readonly railway?: string;
  readonly renamed?: true;
  readonly supplement?: true;
  readonly dryRun?: true;
  readonly cluster?: string;
  readonly config?: string;
}

/** A feed that has been read. */
interface Feed {
  readonly path: string;
  readonly plan: TimetablePlan;
  readonly fares: FareCoverage;
}

const NOTES = `If an import is interrupted, run it again: it skips the runs that are already published. Runs are matched by line, train and
date, and a published run is never changed. GTFS has no seat data, so seats come from a layout file. The default,
examples/layouts/china-high-speed.yaml, also documents the format.
Each line is a Raft group. If the feed has a route for each train, group the trains with --line-by train:N.
The import does not store fares. To charge the feed's own fares, pass the feed to railkv services --fares.`;

export function addImport(timetable: Command, cli: Cli): void {
  const command = timetable
    .command('import')
    .description(
      'Publish the trains of a GTFS feed: registers its lines and stations, then puts each run on sale.',
    )
    .argument('<path>', 'folder or .zip of the feed')
    .requiredOption('--from <date>', 'first service date in the feed: 2016-03-10, today, +1d')
    .option('--days <n>', 'number of service dates to import', '1');
  for (const option of feedOptions()) command.addOption(option);
  command
    .option('--line <line...>', 'only these lines')
    .option(
      '--railway <key>',
      'prefix for line and station ids, which keeps this railway apart from others in the cluster',
    )
    .option(
      '--renamed',
      "confirm that the feed's lines and stations are the cluster's existing ones under new names",
    )
    .option('--supplement', 'the feed only adds trains: do not report other trains on sale as cancelled')
    .option(
      '--dry-run',
      'read and check everything, publish nothing; with --cluster or --config, also check against the cluster',
    );
  clusterOptions(command, '--caller <caller>')
    .addHelpText(
      'after',
      examples(
        [
          'railkv timetable import gtfs.zip --from 2016-03-10 --as +28d',
          'railkv timetable import feed/ --from 2016-03-10 --days 14 --as tomorrow --line jinghu',
          'railkv timetable import feed/ --from 2016-03-10 --dry-run',
        ],
        NOTES,
      ),
    )
    .action((path: string, values: ImportValues) =>
      cli.run(command, 'changes', (invocation) => importFeed(path, values, invocation)),
    );
}

async function importFeed(path: string, values: ImportValues, invocation: Invocation): Promise<Result> {
  const { terminal, json } = invocation;
  const railway = railwayKey(values.railway);
  const plan = await readSource({
    ...sourceOptions(path, values, terminal.now()),
    lines: values.line,
    railway,
  });
  const feed = { path, plan, fares: await checkFeedFares(path, plan) };
  const how: PublishValues = {
    railway,
    lineBy: values.lineBy,
    isRenamed: values.renamed === true,
    isWhole: values.supplement !== true,
  };
  if (values.dryRun === true)
    return await dryRun(feed, how, (values.cluster ?? values.config) !== undefined, invocation);
  invocation.note(renderFeed(feed));
  if (plan.runCount === 0)
    return {
      human: '',
      ...nothingToPublish(plan),
      json: { ...tallyJson(newTally()), allInThePast: false, feed: feedJson(feed) },
      exitCode: EXIT.usage,
    };
  const client = await invocation.client();
  const progress = json ? noProgress : startProgress(terminal, 'runs', plan.runCount);
  return result(feed, await publishPlan(plan, how, { client, terminal, progress }), isPast(plan, invocation));
}

/** @param withCluster Whether to check the plan against the cluster's lines too. A dry run needs no cluster otherwise. */
async function dryRun(
  feed: Feed,
  how: PublishValues,
  withCluster: boolean,
  invocation: Invocation,
): Promise<Result> {
  const { plan } = feed;
  const inCluster = withCluster ? await checkAgainstCluster(plan, how, invocation) : undefined;
  const limits = inCluster ?? exceededLimits(plan, how);
  // Without the cluster's lines, it is unknown how many of the plan's lines are new.
  const isCertain = (limit: string): boolean => limit !== 'NEW_LINES' || inCluster !== undefined;
  const past = isPast(plan, invocation);
  const remarks = [
    ...limits.map(({ limit, message, next }) => ({
      aside: `${isCertain(limit) ? 'error' : 'warning'}: ${message}\n`,
      next,
    })),
    ...(plan.runCount === 0 ? [nothingToPublish(plan)] : past ? [pastDatesWarning(plan)] : []),
  ];
  return {
    human: renderFeed(feed),
    ...(remarks.length > 0 && {
      aside: remarks.map(({ aside }) => aside).join(''),
      next: [...new Set(remarks.map(({ next }) => next))].join('\n'),
    }),
    json: {
      dryRun: true,
      allInThePast: past,
      clusterChecked: inCluster !== undefined,
      limits: limits.map((each) => ({ ...each })),
      feed: feedJson(feed),
    },
    exitCode: plan.runCount === 0 || limits.some(({ limit }) => isCertain(limit)) ? EXIT.usage : EXIT.ok,
  };
}

/**
 * @returns the exceeded limits, or undefined if the cluster cannot be asked
 * @throws CommandFailed OTHER_RAILWAY
 */
async function checkAgainstCluster(
  plan: TimetablePlan,
  how: PublishValues,
  invocation: Invocation,
): Promise<readonly ExceededLimit[] | undefined> {
  try {
    const client = await invocation.client();
    await checkRailway(client, plan.lines, how);
    return await exceededInCluster(client, plan, how);
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    invocation.note(`warning: the feed was not checked against the cluster: ${error.message}\n`);
    return undefined;
  }
}

function renderFeed({ path, plan, fares }: Feed): string {
  const use =
    fares.kind === 'usable'
      ? [`to charge them, run the order service with the feed: railkv services --fares ${shellWord(path)}`]
      : [];
  const lines = fares.kind === 'none' ? [] : [...describeFares(fares), ...use];
  return `${renderOutline(plan)}${lines.map((line) => `${line}\n`).join('')}`;
}

const feedJson = ({ plan, fares }: Feed) => ({ ...outlineJson(plan), fares: faresJson(fares) });

function railwayKey(text: string | undefined): string | undefined {
  if (text === undefined || /^[\p{L}\p{N}_-]{1,16}$/u.test(text)) return text;
  throw new UsageError(
    `'${text}' is not a valid railway key`,
    'use 1 to 16 letters and digits, such as --railway harbour',
  );
}

/** True if every date of the plan is before today in the feed's time zone. */
function isPast({ dates, timezone }: TimetablePlan, { terminal }: Invocation): boolean {
  const today = dateIn(timezone, terminal.now());
  return dates.length > 0 && dates.every(({ date }) => date < today);
}

const pastDatesWarning = ({ dates }: TimetablePlan) => ({
  aside: `warning: ${dates.length === 1 ? `${dates[0]?.date} is in the past` : 'all dates are in the past'}: these runs cannot be bought\n`,
  next: 'to publish them on future dates, repeat the import with --as tomorrow',
});

function result(feed: Feed, tally: Tally, past: boolean): Result {
  const left = unpublishedAdvice(tally);
  const warning = past ? pastDatesWarning(feed.plan) : undefined;
  const next = [left.next, warning?.next].filter(Boolean).join('\n');
  return {
    human: renderTally(tally),
    aside: `${left.aside}${warning?.aside ?? ''}`,
    ...(next !== '' && { next }),
    json: { ...tallyJson(tally), allInThePast: past, feed: feedJson(feed) },
    exitCode: exitCodeOf(tally),
  };
}

function exitCodeOf(tally: Tally): ExitCode {
  if (tally.left > 0) return EXIT.unavailable;
  return refusedRuns(tally) + tally.otherPlan.length + tally.cancelled.length > 0 ? EXIT.refused : EXIT.ok;
}
