/** `npm run campaign`: runs the long checks of a release that have not passed on this commit yet, and prints one table. */

import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { parse } from 'yaml';
import { z } from 'zod';
import { count, developmentCommand, positive } from '../command-line.js';
import { changedFiles, historyOf, productCommitOf, runJobs } from './campaign.js';
import { CampaignError } from './campaign-error.js';
import { DURATIONS_FILE, readDurations, writeDurations } from './durations.js';
import { benchmarksOf, type Job, type JobOptions, jobsFor, jobsOf } from './jobs.js';
import { Records } from './records.js';
import { estimateSeconds } from './schedule.js';
import { type Row, renderTable, rowsOf } from './table.js';

interface Flags extends JobOptions {
  readonly status?: string;
  readonly benchmarks?: true;
  readonly changed?: string;
  readonly since: string;
  readonly allPlanted?: true;
  readonly again?: true;
  readonly acceptEarlier?: true;
  readonly extra?: readonly Job[];
  readonly records: string;
  readonly minutes: number;
  readonly cores: number;
  readonly saveDurations?: true;
  readonly output: 'human' | 'json';
}

const PREVIOUS_RELEASE = '9b5a25a7';
/** A timer cannot be longer than 24 days. */
const MINUTES_MAX = 30_000;
const EXTRA_JOBS = z.record(z.string().regex(/^\w[\w/-]{0,99}$/), z.string().min(1));

function builtCheckout(path: string): string {
  if (existsSync(join(path, 'dist/src/cli/main.js'))) return resolve(path);
  throw new InvalidArgumentError('It has to be a checkout in which npm ci has run.');
}

function extraJobs(path: string): Job[] {
  try {
    const jobs = EXTRA_JOBS.parse(parse(readFileSync(path, 'utf8'), { schema: 'failsafe' }));
    return Object.entries(jobs).map(([name, command]) => ({ name: `extra/${name}`, command }));
  } catch (error) {
    const why = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
    throw new InvalidArgumentError(
      `It has to be a YAML file with lines such as "my-job: make check".\n${why}`,
    );
  }
}

const program = developmentCommand('npm run campaign --')
  .description(
    'Run the long checks of a release, and record each result with the commit. Jobs that have passed on this commit are skipped, so the same command continues after an interruption. A change to a test or a document voids only the results of the jobs that use it.',
  )
  .argument(
    '[jobs...]',
    'jobs or groups of jobs, such as demo/storm or sim, which start in this order (default: all)',
  )
  .addOption(
    new Option('--status [commit]', 'only print the table of a commit, and what a run will cost')
      .preset('HEAD')
      .conflicts('again'),
  )
  .option('--changed <commit>', 'only the jobs that concern the folders that have changed since this commit')
  .option(
    '--since <commit>',
    'run the planted bugs whose file or checker has changed since then, unless --changed names a commit',
    PREVIOUS_RELEASE,
  )
  .option('--all-planted', 'run every planted bug')
  .option('--benchmarks', 'run the benchmarks instead of the checks, as npm run benchmarks does')
  .option(
    '--older <checkout>',
    'the built previous release, which the upgrade scenes and hosts need',
    builtCheckout,
  )
  .option('--feed <path>', 'a national GTFS feed for the benchmarks (default: a generated one)')
  .option('--from <date>', 'the first service date in that feed')
  .option(
    '--base-image <image>',
    'the base of the container image, which Podman must have (default: node:26-slim)',
  )
  .option('--context <name>', 'the kubectl context in which the kubernetes jobs create their namespaces')
  .option(
    '--image <repository>',
    'the image in that cluster, with the tags a and b (default: localhost/railkv)',
  )
  .option('--again', 'also repeat the jobs that have passed')
  .option(
    '--accept-earlier',
    'also count a pass on earlier code, to finish a first round of the jobs after a fix',
  )
  .option('--extra <file>', 'your own jobs, as YAML that maps names to bash commands', extraJobs)
  .option('--records <folder>', 'the folder of results and logs', '.campaign')
  .option(
    '--cores <n>',
    'the cores that the jobs share; 1 runs them one at a time',
    count,
    availableParallelism(),
  )
  .option('--save-durations', `finally store the durations of the passed jobs in ${DURATIONS_FILE}`)
  .option('--minutes <m>', 'the time limit of each job', positive, 120)
  .addOption(new Option('-o, --output <format>', 'output format').choices(['human', 'json']).default('human'))
  .addHelpText(
    'after',
    `
Examples:
  npm run campaign -- --older ../railkv-0.10
  npm run campaign -- --changed main --status
  npm run campaign -- operations demo/rush
  npm run campaign -- --status HEAD~3
  npm run campaign -- sim --status

Exit codes: 0 if all selected jobs have passed, 1 if one has failed or not run,
2 if the campaign cannot run, and 130 after an interruption.`,
  )
  .parse();
const flags = program.opts<Flags>();

function select(jobs: readonly Job[], name: string): Job[] {
  const found = jobs.filter((job) => `${job.name}/`.startsWith(name.replace(/\/?$/, '/')));
  if (found.length === 0) throw new CampaignError(`there is no job '${name}': --status lists the jobs`);
  return found;
}

const hasPassed = ({ result, last }: Row): boolean =>
  flags.acceptEarlier ? last !== undefined && last.failure === undefined : result === 'passed';

/** A pass does not count for another command, such as an edited job or a benchmark with another feed. */
const hasChanged = ({ command, lacks }: Job, { result, last }: Row): boolean =>
  result === 'passed' && lacks === undefined && last?.command !== command;

/** Describes what the jobs will cost. A job that has no usual duration counts with its last one. */
function costOf(due: readonly Job[], rows: readonly Row[], usual: ReadonlyMap<string, number>) {
  const jobs = due.filter(({ lacks }) => lacks === undefined);
  const secondsOf = ({ name }: Job): number | undefined =>
    usual.get(name) ?? rows.find(({ job }) => job === name)?.last?.seconds;
  const seconds = estimateSeconds(jobs, flags.cores, (job) => secondsOf(job) ?? 0);
  const unknown = jobs.filter((job) => secondsOf(job) === undefined).length;
  const text = [
    `left to run: ${jobs.length}, for about ${Math.ceil(seconds / 60)} min with --cores ${flags.cores}`,
    unknown > 0 && `without a known duration: ${unknown}`,
    due.length > jobs.length && `lacking an option or a program: ${due.length - jobs.length}`,
  ];
  return { seconds, text: text.filter(Boolean).join('; ') };
}

async function main(): Promise<number> {
  if (flags.minutes > MINUTES_MAX) throw new CampaignError(`--minutes can be at most ${MINUTES_MAX}`);
  const root = process.cwd();
  const history = historyOf(root, flags.status ?? 'HEAD');
  const { commit } = history;
  const plantedSince = flags.allPlanted ? undefined : (flags.changed ?? flags.since);
  const own = flags.benchmarks
    ? benchmarksOf(flags)
    : jobsOf(productCommitOf(root, history), { ...flags, plantedSince });
  const all = [...own, ...(flags.extra ?? [])];
  const named =
    program.args.length === 0 ? all : [...new Set(program.args.flatMap((name) => select(all, name)))];
  const jobs = flags.changed === undefined ? named : jobsFor(named, changedFiles(root, flags.changed));
  const records = new Records(flags.records);
  const before = rowsOf(jobs, records, history);
  const isDue = (job: Job, row: Row): boolean => !hasPassed(row) || hasChanged(job, row);
  const due = jobs.filter((job, at) => flags.again || isDue(job, before[at]!));
  const usual = readDurations(root);
  const limitMs = flags.minutes * 60_000;
  const campaign = { root, commit, records, limitMs, cores: flags.cores, progress: console.error };
  if (flags.status === undefined) console.error(costOf(due, before, usual).text);
  const isFinished = flags.status !== undefined || (await runJobs(campaign, due));
  const rows = rowsOf(jobs, records, history);
  const cost = costOf(
    jobs.filter((job, at) => isDue(job, rows[at]!)),
    rows,
    usual,
  );
  console.log(
    flags.output === 'json'
      ? JSON.stringify({ commit, jobs: rows, secondsLeft: cost.seconds })
      : `${renderTable(rows, commit, usual)}\n${cost.text}`,
  );
  if (flags.saveDurations) {
    for (const { job, last } of rows)
      if (last !== undefined && last.failure === undefined) usual.set(job, last.seconds);
    writeDurations(root, usual);
  }
  if (!isFinished) return 130;
  return rows.every(hasPassed) ? 0 : 1;
}

// Each running job listens for the signals.
process.setMaxListeners(0);
process.exitCode = await main().catch((error: unknown) => {
  if (error instanceof CampaignError) return program.error(`error: ${error.message}`);
  throw error;
});
