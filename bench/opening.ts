/**
 * Measures the first seconds of a sale against its warm rate: soon after the nodes have started, and after they have been idle. The
 * sale has an opening time, as a railway would set it. `npm run bench -- --opening --help` lists the options.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { InvalidArgumentError, Option } from 'commander';
import type { RailkvClient, RunKey } from '../src/client/index.js';
import { inParallel } from '../src/env/in-parallel.js';
import { count, developmentCommand, positive, whole } from '../test/command-line.js';
import { BenchCluster, SINGLE_PROCESS } from './cluster/bench-cluster.js';
import { ownDist } from './cluster/builds.js';
import { removeScratch, scratchDirectory } from './cluster/scratch.js';
import { PATIENT, publishTrain, purchase, SETUP_CONCURRENCY, soldOn } from './cluster/trains.js';
import { cpuUsOf, residentMb } from './load/process-usage.js';

interface Flags {
  readonly lines: number;
  readonly atOnce: number;
  readonly settle: number;
  readonly idle: number;
  readonly seconds: number;
  readonly node?: string;
  readonly warmUp: boolean;
  readonly output: 'text' | 'json';
}

function versionOf(executable: string): string {
  const { status, stdout } = spawnSync(executable, ['--version'], { encoding: 'utf8' });
  if (status === 0 && /^v\d+\./.test(stdout)) return stdout.trim();
  throw new InvalidArgumentError('It has to be the path of a Node.js executable.');
}

const flags = developmentCommand('bench --opening')
  .description(
    'The rate in the first seconds of a sale on three nodes, against the warm rate. The buyers are always warm.',
  )
  .option('--lines <n>', 'lines on sale', count, 40)
  .option('--at-once <n>', 'concurrent buyers', count, 256)
  .option('--settle <s>', 'seconds from the start of the nodes to the first opening', whole, 60)
  .option('--idle <s>', 'idle seconds before the second opening (0: no second opening)', whole, 600)
  .option(
    '--seconds <s>',
    'length of the measured opening; the whole sale is eight times as long',
    positive,
    3,
  )
  .option('--node <path>', 'the Node.js executable of the nodes (default: this one)', (path) => {
    versionOf(path);
    return path.includes('/') ? resolve(path) : path;
  })
  .option('--no-warm-up', 'run the nodes with RAILKV_WARM_UP=off')
  .addOption(new Option('-o, --output <format>', 'output format').choices(['text', 'json']).default('text'))
  .parse()
  .opts<Flags>();

interface Stage {
  readonly cluster: BenchCluster;
  readonly client: RailkvClient;
}

interface Rate {
  readonly sold: number;
  readonly perSecond: number;
  /** The CPU time of all three nodes for each sale. */
  readonly nodesUs: number;
}

const sum = (values: readonly number[]): number => values.reduce((total, each) => total + each, 0);
const sleepUntil = (wallMs: number): Promise<void> => sleep(Math.max(0, wallMs - Date.now()));
const say = (text: string): void => void (flags.output === 'text' && process.stdout.write(`${text}\n`));
const shown = ({ perSecond, nodesUs }: Rate): string => `${perSecond}/s at ${nodesUs} µs of the nodes' CPU`;

const executable = flags.node ?? process.execPath;
const directory = scratchDirectory();
const stages: Stage[] = [];
let purchases = 0;

async function start(name: string, warmsUp = true): Promise<Stage> {
  const options = { executable, environment: { ...SINGLE_PROCESS, RAILKV_WARM_UP: warmsUp ? 'on' : 'off' } };
  const cluster = await BenchCluster.start(join(directory, name), ownDist, flags.lines, 2, options);
  const stage = { cluster, client: await cluster.connect() };
  stages.push(stage);
  return stage;
}

async function sell({ cluster, client }: Stage, runs: readonly RunKey[], seconds: number): Promise<Rate> {
  const beforeUs = sum(cpuUsOf(cluster.pids));
  const first = purchases;
  const beganMs = performance.now();
  const buyer = async (): Promise<void> => {
    do {
      purchases += 1;
      await client.tickets.buy(purchase(runs, purchases, `P${purchases}`));
    } while (performance.now() - beganMs < seconds * 1_000);
  };
  await Promise.all(Array.from({ length: flags.atOnce }, buyer));
  const sold = purchases - first;
  const perSecond = Math.round((1_000 * sold) / (performance.now() - beganMs));
  return { sold, perSecond, nodesUs: Math.round((sum(cpuUsOf(cluster.pids)) - beforeUs) / sold) };
}

/** Counts the scratch sales in the nodes' logs. @throws Error if a warm-up failed, or V8 rejected a flag. */
function scratchSalesOf({ processes }: BenchCluster): number {
  const logs = processes.nodes.map(({ id }) => readFileSync(processes.logPath(id), 'utf8')).join('');
  const fault = /^.*(warm-up failed|unrecognized flag|illegal value for flag).*$/m.exec(logs);
  if (fault !== null) throw new Error(`a node logged: ${fault[0]}`);
  return sum([...logs.matchAll(/"sales":(\d+).*"warm-up finished"/g)].map(([, sales]) => Number(sales)));
}

/** Publishes a train on every line, and sells it from `opensMs` on. Just before that, the buyers practise on the other cluster. */
async function opening(stage: Stage, practice: Stage, after: 'start' | 'pause', opensMs: number) {
  const { cluster, client } = stage;
  const { seconds } = flags;
  const runs = await publishTrain(
    client,
    cluster.runs.map(({ line }) => line),
    after,
  );
  await inParallel(
    runs,
    SETUP_CONCURRENCY,
    async (run) => void (await client.tickets.setSaleTimes(run, { opensMs }, PATIENT)),
  );
  await sleepUntil(opensMs - 1_500 * seconds);
  await sell(practice, practice.cluster.runs, seconds);
  const memoryMb = Math.round(Math.max(...cluster.pids.map(residentMb)));
  while (Date.now() < opensMs) await sleepUntil(opensMs);
  const first = await sell(stage, runs, seconds);
  const between = await sell(stage, runs, 5 * seconds);
  const warm = await sell(stage, runs, 2 * seconds);
  const answered = first.sold + between.sold + warm.sold;
  const sold = await soldOn(client, runs);
  if (sold !== answered) throw new Error(`${answered} sales were acknowledged, but ${sold} seats are sold`);
  const ratio = Number((first.perSecond / warm.perSecond).toFixed(2));
  const scratchSales = scratchSalesOf(cluster);
  say(`after the ${after}: ${ratio} of the warm rate (${scratchSales} scratch sales since the start)`);
  say(
    `  first ${seconds} s: ${shown(first)}; warm: ${shown(warm)}; largest node before the sale: ${memoryMb} MB`,
  );
  return { after, ratio, first, warm, sold, scratchSales, memoryMb };
}

try {
  const node = versionOf(executable);
  say(`${flags.lines} lines, nodes on Node.js ${node}, warm-up ${flags.warmUp ? 'on' : 'off'}`);
  say('The buyers are warm: they buy from a second cluster before each opening.');
  const practice = await start('practice');
  await sell(practice, practice.cluster.runs, 3 * flags.seconds);
  const startedMs = Date.now();
  const stage = await start('measured', flags.warmUp);
  const openings = [await opening(stage, practice, 'start', startedMs + 1_000 * flags.settle)];
  if (flags.idle > 0) openings.push(await opening(stage, practice, 'pause', Date.now() + 1_000 * flags.idle));
  if (flags.output === 'json') process.stdout.write(`${JSON.stringify({ node, openings })}\n`);
} finally {
  for (const { cluster, client } of stages) {
    await client.close();
    await cluster.stop();
  }
  removeScratch(directory);
}
