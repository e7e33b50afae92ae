/** `railkv timetable import`: registers the rail lines of a GTFS feed and puts its runs (one for each train and date) on sale. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Command, Option } from 'commander';
import { EXIT, type ExitCode } from '../../../proto/exit-codes.js';
import { dateIn } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { publishTimetable } from '../../../timetable/publish/publish.js';
import { checkRailway } from '../../../timetable/publish/same-railway.js';
import { readSource, registrations } from '../../../timetable/publish/source.js';
import { newTally, refusedRuns, type Tally } from '../../../timetable/publish/tally.js';
import type { TimetablePlan } from '../../../timetable/timetable-plan.js';
import { MODES, type Mode } from '../../../timetable/transport-mode.js';
import { type Cli, examples } from '../../cli.js';
import type { Invocation, Result } from '../../invocation.js';
import { clusterOptions, parseCount } from '../../options.js';
import { noProgress, startProgress } from '../../output/progress.js';
import { renderTally, tallyJson, unpublishedAdvice } from './import-report.js';
import { nothingToPublish, outlineJson, renderOutline } from './outline.js';

const DAYS_MAX = 400;

interface ImportValues {
  readonly from: string;
  readonly days: string;
  readonly as?: string;
  readonly lineBy?: string;
  readonly numberBy?: string;
  readonly line?: readonly string[];
  readonly railway?: string;
  readonly renamed?: true;
  readonly mode?: readonly (Mode | 'all')[];
  readonly layout?: string;
  readonly encoding?: string;
  readonly supplement?: true;
  readonly dryRun?: true;
}

const NOTES = `If an import is interrupted, run it again: it skips the runs that are already published. Runs are matched by line, train and
date, and a published run is never changed. GTFS has no seat data, so seats come from a layout file. The default,
examples/layouts/china-high-speed.yaml, also documents the format.`;

export function addImport(timetable: Command, cli: Cli): void {
  const command = timetable
    .command('import')
    .description(
      'Publish the trains of a GTFS feed: registers its lines and stations, then puts each run on sale.',
    )
    .argument('<path>', 'folder or .zip of the feed')
    .requiredOption('--from <date>', 'first service date in the feed: 2016-03-10, today, +1d')
    .option('--days <n>', 'number of service dates to import', '1')
    .option(
      '--as <date>',
      'shift the dates so that --from is published as this date: 2026-12-01, tomorrow, +28d',
    )
    .option(
      '--line-by <column>',
      'how to group trains into lines: by route, agency, or a column of routes.txt',
      'route',
    )
    .option(
      '--number-by <column>',
      'column of trips.txt or routes.txt that holds train numbers (default: trip_short_name, else a field that looks like a number)',
    )
    .option('--line <line...>', 'only these lines')
    .option(
      '--railway <key>',
      'prefix for line and station ids, which keeps this railway apart from others in the cluster',
    )
    .option(
      '--renamed',
      "confirm that the feed's lines and stations are the cluster's existing ones under new names",
    )
    .addOption(
      new Option('--mode <mode...>', 'transport modes to import, by route_type (default: rail)').choices([
        ...MODES,
        'all',
      ]),
    )
    .option('--layout <file>', 'layout file with the coaches and seats of the trains')
    .option(
      '--encoding <name>',
      'encoding of non-Unicode files, if it cannot be detected: windows-1252, gb18030',
    )
    .option('--supplement', 'the feed only adds trains: do not report other trains on sale as cancelled')
    .option('--dry-run', 'read and check everything, publish nothing');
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
      cli.run(command, 'changes', async (invocation) => {
        const { from, as, lineBy, numberBy, line: lines, layout, encoding, mode } = values;
        const railway = railwayKey(values.railway);
        const modes = mode?.flatMap((each) => (each === 'all' ? MODES : [each]));
        const days = parseCount(values.days, '--days', 1, DAYS_MAX);
        const nowMs = invocation.terminal.now();
        const plan = await readSource({
          path,
          from,
          days,
          as,
          lineBy,
          numberBy,
          lines,
          railway,
          modes,
          layout,
          encoding,
          nowMs,
        });
        if (values.dryRun === true) {
          const past = isPast(plan, invocation);
          return {
            human: renderOutline(plan),
            ...(plan.runCount === 0 ? nothingToPublish(plan) : past ? pastDatesWarning(plan) : {}),
            json: { dryRun: true, allInThePast: past, feed: outlineJson(plan) },
            exitCode: plan.runCount === 0 ? EXIT.usage : EXIT.ok,
          };
        }
        invocation.note(renderOutline(plan));
        if (plan.runCount === 0)
          return {
            human: '',
            ...nothingToPublish(plan),
            json: { ...tallyJson(newTally()), allInThePast: false, feed: outlineJson(plan) },
            exitCode: EXIT.usage,
          };
        return result(
          plan,
          await publish(
            plan,
            { railway, isRenamed: values.renamed === true, isWhole: values.supplement !== true },
            invocation,
          ),
          isPast(plan, invocation),
        );
      }),
    );
}

function railwayKey(text: string | undefined): string | undefined {
  if (text === undefined || /^[\p{L}\p{N}_-]{1,16}$/u.test(text)) return text;
  throw new UsageError(
    `'${text}' is not a valid railway key`,
    'use 1 to 16 letters and digits, such as --railway harbour',
  );
}

interface PublishValues {
  readonly railway: string | undefined;
  readonly isRenamed: boolean;
  readonly isWhole: boolean;
}

async function publish(
  plan: TimetablePlan,
  { railway, isRenamed, isWhole }: PublishValues,
  invocation: Invocation,
): Promise<Tally> {
  const client = await invocation.client();
  const { terminal, json } = invocation;
  const progress = json ? noProgress : startProgress(terminal, 'runs', plan.runCount);
  try {
    return await publishTimetable({
      client,
      lines: registrations(plan),
      runs: () => plan.runs(),
      ...(isWhole && { whole: plan }),
      check: () => checkRailway(client, plan.lines, { railway, isRenamed }),
      nowMs: () => terminal.now(),
      wait: (ms) => sleep(ms),
      onProgress: (done, note) => progress.update(done, note),
      everySecond: (tick) => {
        const timer = setInterval(tick, 1_000);
        return () => clearInterval(timer);
      },
    });
  } finally {
    progress.stop();
  }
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

function result(plan: TimetablePlan, tally: Tally, past: boolean): Result {
  const left = unpublishedAdvice(tally);
  const warning = past ? pastDatesWarning(plan) : undefined;
  const next = [left.next, warning?.next].filter(Boolean).join('\n');
  return {
    human: renderTally(tally),
    aside: `${left.aside}${warning?.aside ?? ''}`,
    ...(next !== '' && { next }),
    json: { ...tallyJson(tally), allInThePast: past, feed: outlineJson(plan) },
    exitCode: exitCodeOf(tally),
  };
}

function exitCodeOf(tally: Tally): ExitCode {
  if (tally.left > 0) return EXIT.unavailable;
  return refusedRuns(tally) + tally.otherPlan.length + tally.cancelled.length > 0 ? EXIT.refused : EXIT.ok;
}
