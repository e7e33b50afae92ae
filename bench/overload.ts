/**
 * Measures a cluster under overload. An open-loop generator offers 1, 2, 5 and 10 times the cluster's peak rate. Then one caller
 * sends fifty times as much as each of the others. `npm run bench -- --overload --help` lists the options.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Option } from 'commander';
import type { RailkvClient } from '../src/client/index.js';
import { count, counts, developmentCommand, positive } from '../test/command-line.js';
import { BenchCluster, SINGLE_PROCESS } from './cluster/bench-cluster.js';
import { builtTree, ownDist } from './cluster/builds.js';
import { removeScratch, scratchDirectory } from './cluster/scratch.js';
import { publishTrain, soldOn } from './cluster/trains.js';
import { percentile } from './load/latencies.js';
import { cpuUsOf, residentMb } from './load/process-usage.js';
import type { CallerLoad, CallerResult, StreamLoad } from './load/stream-load.js';
import { markdown } from './markdown.js';
import { median, spreadOf } from './statistics.js';

const { seconds, times, turns, every, against, output } = developmentCommand('bench --overload')
  .description('Offers a cluster more purchases than it can take, however slowly it answers.')
  .option('--seconds <s>', 'of each measurement', positive, 5)
  .option('--times <list>', 'the peak, separated by commas', counts, [1, 2, 5, 10])
  .option('--turns <n>', 'of all measurements: the table has their medians', count, 3)
  .option(
    '--every <ms>',
    'each caller writes a message this often: the shorter, the dearer for both sides',
    positive,
    10,
  )
  .option('--against <tree>', 'another built tree, measured before and after this one', builtTree)
  .addOption(new Option('-o, --output <form>', 'what is printed').choices(['table', 'json']).default('table'))
  .parse()
  .opts<{
    readonly seconds: number;
    readonly turns: number;
    readonly every: number;
    readonly times: readonly number[];
    readonly against?: string;
    readonly output: 'table' | 'json';
  }>();

const CALLERS = 20;
/** The number of purchases in flight, over all callers, while the peak rate is measured. */
const PEAK_AT_ONCE = 1_000;
const GREEDY = 50;
const WARMUP_MS = 1_500;
const WARMUP_STEPS = 3;
/** While the peak rate is measured, answered purchases are replaced with new ones at this interval. */
const REFILL_MS = 2;
const LOOK_MS = 250;
const measureMs = seconds * 1_000;

interface Step {
  readonly name: string;
  /** True for a closed loop, which sends a new request only when an earlier one has been answered. */
  readonly isClosed: boolean;
  readonly callers: readonly CallerResult[];
  /** The CPU usage of all nodes together, in cores. */
  readonly nodeCores: number;
  /** The highest memory usage of any node during the step. */
  readonly memoryMb: number;
  /** The number of Raft terms that began during the step, summed over all groups. */
  readonly elections: number;
  /** How many times a node considered a peer unresponsive during the step. */
  readonly silences: number;
  /**
   * This step's sales as a fraction of the peak rate. The peak is measured just before and after the step, because the speed of a
   * machine drifts.
   */
  readonly ofPeak?: number;
  readonly wrong?: string;
}

const sum = (results: readonly CallerResult[], of: (result: CallerResult) => number): number =>
  results.reduce((all, result) => all + of(result), 0);
const refusedOf = ({ refused }: CallerResult): number =>
  Object.values(refused).reduce((all, times) => all + times, 0);
const soldASecond = (results: readonly CallerResult[]): number => sum(results, ({ sold }) => sold) / seconds;

class Overload {
  private trains = 1;

  constructor(
    private readonly cluster: BenchCluster,
    private readonly client: RailkvClient,
  ) {}

  async step(name: string, callers: readonly CallerLoad[]): Promise<Step> {
    const { cluster, client } = this;
    this.trains += 1;
    const [run] = await publishTrain(client, ['bench-1'], `G${this.trains}`);
    if (run === undefined) throw new Error('no train is on sale');
    const { address, group, epoch } = await cluster.leaderOf(run.line);
    const before = { terms: await this.terms(), silences: this.silences(), cpuUs: cpuUsOf(cluster.pids) };
    let memoryMb = 0;
    const look = setInterval(() => {
      memoryMb = Math.max(memoryMb, ...cluster.pids.map(residentMb));
    }, LOOK_MS);
    const startMs = performance.now();
    const isClosed = callers.some(({ atOnce }) => atOnce !== undefined);
    const named = callers.map((caller) => ({ ...caller, name: `${caller.name}-${this.trains}` }));
    const load = {
      address,
      routed: { group, epoch },
      run,
      callers: named,
      everyMs: isClosed ? REFILL_MS : every,
      warmupMs: WARMUP_MS,
      measureMs,
    };
    const results = await offer(load).finally(() => clearInterval(look));
    const cpuUs = cpuUsOf(cluster.pids).reduce((all, us, i) => all + us - (before.cpuUs[i] ?? 0), 0);
    const nodeCores = cpuUs / 1_000 / (performance.now() - startMs);
    const [answered, sold] = [sum(results, ({ orders }) => orders), await soldOn(client, [run])];
    const open = sum(results, ({ unanswered }) => unanswered);
    const other = results.flatMap(({ refused }) => Object.keys(refused)).find((why) => why !== 'SERVER_BUSY');
    return {
      name,
      isClosed,
      callers: results,
      nodeCores,
      memoryMb,
      elections: (await this.terms()) - before.terms,
      silences: this.silences() - before.silences,
      ...(other !== undefined && { wrong: `purchases were refused as ${other}, which is no overload` }),
      ...((sold < answered || sold > answered + open) && {
        wrong: `${answered} orders were answered, and ${sold} seats are sold`,
      }),
    };
  }

  /** Returns the sum of the Raft terms of all groups. */
  private async terms(): Promise<number> {
    const { groups } = await this.client.cluster.nodeStatus('n1', { groups: true, timeoutMs: 30_000 });
    return groups.reduce((all, { term }) => all + term, 0);
  }

  private silences(): number {
    const { processes } = this.cluster;
    const logs = processes.nodes.map(({ id }) => readFileSync(processes.logPath(id), 'utf8'));
    return logs.reduce((all, log) => all + log.split('"peer is silent"').length - 1, 0);
  }
}

/**
 * One generator process serves all loads, so that its code stays JIT-compiled. The flags make V8 collect its buffers in the young
 * generation, in pauses that do not wait for other threads.
 */
const generator = fork(join(import.meta.dirname, 'load/stream-load.js'), {
  execArgv: ['--single-threaded-gc', '--max-semi-space-size=2'],
});
generator.once('exit', (code) => {
  if (code !== 0) throw new Error(`the generator ended with ${code}`);
});

const [isPreferred] = (await once(generator, 'message')) as [boolean];

async function offer(load: StreamLoad): Promise<CallerResult[]> {
  generator.send(load);
  const [results] = await once(generator, 'message');
  return results as CallerResult[];
}

const crowd = (rate: number): CallerLoad[] =>
  Array.from({ length: CALLERS }, (_, i) => ({ name: `caller-${i + 1}`, rate: rate / CALLERS }));

/** Formats one table row. `steps` holds the results of the same step from each round. */
function row(steps: readonly Step[]): string[] {
  const callers = steps.flatMap((step) => step.callers);
  const ms = (of: (result: CallerResult) => CallerResult['soldMs']): string => {
    const both = [0.5, 0.99].map((share) => percentile(callers.map(of), share));
    return both.some(Number.isNaN) ? '-' : both.map((each) => each.toFixed(0)).join(', ');
  };
  const aSecond = (of: (result: CallerResult) => number): string =>
    median(steps.map((step) => sum(step.callers, of) / seconds)).toFixed(0);
  const share = spreadOf(steps.map(({ ofPeak = 1 }) => Math.round(100 * ofPeak)));
  const { name, isClosed } = steps[0]!;
  return [
    name,
    isClosed ? '' : aSecond(({ offered }) => offered),
    aSecond(({ sold }) => sold),
    isClosed ? '' : `${share.median} (${share.lowest} to ${share.highest})`,
    ms(({ soldMs }) => soldMs),
    aSecond(refusedOf),
    ms(({ refusedMs }) => refusedMs),
    ms(({ refusedSinceSentMs }) => refusedSinceSentMs),
    ms(({ lateMs }) => lateMs),
    String(sum(callers, ({ unread, unanswered }) => unread + unanswered)),
    median(steps.map(({ nodeCores }) => nodeCores)).toFixed(2),
    isClosed ? '' : steps.map(({ memoryMb }) => memoryMb.toFixed(0)).join(', '),
    String(steps.reduce((all, { elections }) => all + elections, 0)),
    String(steps.reduce((all, { silences }) => all + silences, 0)),
  ];
}

const HEADINGS = [
  ...['offered', 'a second', 'sold', '% of peak', 'p50, p99, ms', 'refused', 'p50, p99, ms', 'since sent'],
  ...['sent late', 'no answer', 'cores of nodes', 'MB of a node, each turn', 'elections', 'peers silent'],
];

/** Divides `rate` among the callers so that the last caller sends GREEDY times as much as each of the others. */
function withGreedy(rate: number): CallerLoad[] {
  const others = crowd((rate * CALLERS) / (CALLERS - 1 + GREEDY)).slice(1);
  return [...others, { name: 'greedy', rate: GREEDY * others[0]!.rate }];
}

const GREEDY_STEP = `2 x peak, one caller for ${GREEDY}`;
const LOADS = [
  ...times.map((factor) => ({ name: `${factor} x peak`, callers: (peak: number) => crowd(factor * peak) })),
  { name: GREEDY_STEP, callers: (peak: number) => withGreedy(2 * peak) },
];

const say = (text: string): void => void process.stderr.write(`${text}\n`);

async function measure(dist: string): Promise<{ readonly peak: number; readonly steps: readonly Step[] }> {
  const directory = scratchDirectory();
  const cluster = await BenchCluster.start(directory, dist, 1, 2, { environment: SINGLE_PROCESS });
  try {
    const client = await cluster.connect();
    // Prevent load-based splits, because the generator does not update its route after a split.
    await client.operations.setSettings({ splitCommandsPerSecond: 10_000_000 });
    // Stop the placement driver from transferring leaders, because a transfer would be counted as an election.
    await client.operations.setMaintenance({ on: true });
    const overload = new Overload(cluster, client);
    const closed = crowd((PEAK_AT_ONCE * 1_000) / REFILL_MS).map((caller) => ({
      ...caller,
      atOnce: PEAK_AT_ONCE / CALLERS,
    }));
    // Warm up until the groups of the new cluster have been transferred to their intended leaders.
    for (let i = 0; i < WARMUP_STEPS; i += 1) await overload.step('warm-up', closed);
    const steps: Step[] = [];
    const peaks: number[] = [];
    const findPeak = async (): Promise<void> => {
      const step = await overload.step('peak: 1,000 under way', closed);
      steps.push(step);
      peaks.push(soldASecond(step.callers));
    };
    await findPeak();
    for (let turn = 1; turn <= turns; turn += 1)
      for (const { name, callers } of LOADS) {
        const step = await overload.step(name, callers(median(peaks)));
        await findPeak();
        const [sold, peak] = [soldASecond(step.callers), median(peaks.slice(-2))];
        steps.push({ ...step, ofPeak: sold / peak });
        say(`turn ${turn} of ${turns}: ${name}: ${sold.toFixed(0)} sales a second, peak ${peak.toFixed(0)}`);
      }
    await client.close();
    return { peak: median(peaks), steps };
  } finally {
    await cluster.stop();
    removeScratch(directory);
  }
}

function tableOf(steps: readonly Step[]): string {
  const share = (of: readonly CallerResult[]): string =>
    `${((100 * sum(of, ({ granted }) => granted)) / sum(of, ({ offered }) => offered)).toFixed(0)}%`;
  const named = (name: string): Step[] => steps.filter((step) => step.name === name);
  const one = named(GREEDY_STEP).flatMap(({ callers }) => callers.slice(-1));
  const rest = named(GREEDY_STEP).flatMap(({ callers }) => callers.slice(0, -1));
  const names = [...new Set(steps.map(({ name }) => name))];
  return [
    markdown([HEADINGS, ...names.map(named).map(row)]),
    `one caller who asks for ${GREEDY} times as much as each of ${CALLERS - 1} others gets ${share(one)} of it, and they get ${share(rest)}`,
    isPreferred
      ? 'the generator ran at a raised priority, as client listeners do where they may'
      : 'no priority could be raised: the generator and the client listeners waited for cores like all others',
    ...steps.flatMap(({ name, wrong }) => (wrong === undefined ? [] : [`WRONG: ${name}: ${wrong}`])),
  ].join('\n\n');
}

const builds =
  against === undefined
    ? [{ build: 'this build', dist: ownDist }]
    : [
        { build: 'the other build', dist: against },
        { build: 'this build', dist: ownDist },
        { build: 'the other build again', dist: against },
      ];
const found: (Awaited<ReturnType<typeof measure>> & {
  readonly build: string;
  readonly seconds: number;
  readonly isPreferred: boolean;
})[] = [];
for (const { build, dist } of builds) found.push({ build, seconds, isPreferred, ...(await measure(dist)) });
generator.disconnect();
const text =
  output === 'json'
    ? JSON.stringify(against === undefined ? found[0] : found, undefined, 2)
    : found
        .map(({ build, steps }) => `${against === undefined ? '' : `${build}:\n\n`}${tableOf(steps)}`)
        .join('\n\n');
process.stdout.write(`${text}\n`);
if (found.some(({ steps }) => steps.some(({ wrong }) => wrong !== undefined))) process.exitCode = 1;
