/**
 * Measures how long a line stops selling when its leader's process is killed under full load, with default settings. `npm run
 * bench -- --failover --help` lists the options.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Option } from 'commander';
import { type RailkvClient, RailkvError, type RunKey } from '../src/client/index.js';
import { count, counts, developmentCommand, positive } from '../test/command-line.js';
import { BenchCluster, SINGLE_PROCESS } from './cluster/bench-cluster.js';
import { ownDist } from './cluster/builds.js';
import { removeScratch, scratchDirectory } from './cluster/scratch.js';
import { leaderOf, publishTrain, purchase, soldOn } from './cluster/trains.js';
import { markdown } from './markdown.js';

const { lines, atOnce, kills, seconds, output } = developmentCommand('bench --failover')
  .description('Kills the leader of a line in a sale, and tells for how long each line sold nothing.')
  .option('--lines <list>', 'that are sold from at once, separated by commas', counts, [1, 40])
  .option('--at-once <n>', 'buyers, shared among the lines', count, 256)
  .option('--kills <n>', 'for each number of lines; the node is started again after each', count, 5)
  .option('--seconds <s>', 'of sale before each kill, and after it', positive, 3)
  .addOption(new Option('-o, --output <form>', 'what is printed').choices(['table', 'json']).default('table'))
  .parse()
  .opts<{
    readonly lines: readonly number[];
    readonly atOnce: number;
    readonly kills: number;
    readonly seconds: number;
    readonly output: 'table' | 'json';
  }>();

interface Kill {
  readonly lines: number;
  /** The longest that any line went without a sale. */
  readonly pauseMs: number;
  readonly answered: number;
  /** The number of purchases that still failed after the SDK's retries. */
  readonly failed: number;
  readonly sold: number;
}

/** The buyers' load. Each buyer uses only one railway line, so that a stalled line does not reduce the load on the other lines. */
class Sale {
  answered = 0;
  failed = 0;
  /** The longest time that any line has gone without a sale since the kill. */
  pauseMs = 0;
  #killedMs = Number.POSITIVE_INFINITY;
  #bought = 0;
  #isOver = false;
  readonly #lastSaleMs = new Map<RunKey, number>();
  readonly #buyers: readonly Promise<void>[];

  constructor(
    private readonly client: RailkvClient,
    runs: readonly RunKey[],
  ) {
    const length = Math.max(atOnce, runs.length);
    this.#buyers = Array.from({ length }, (_, at) => this.#buy(runs[at % runs.length]!));
  }

  killed(): void {
    this.#killedMs = performance.now();
  }

  /** Stops the buyers. It waits for the purchases in flight, so that a pause in progress is measured in full. */
  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#buyers);
  }

  async #buy(run: RunKey): Promise<void> {
    while (!this.#isOver) {
      this.#bought += 1;
      const isSold = await this.client.tickets
        .buy(purchase([run], this.#bought, `passenger-${this.#bought}`))
        .then(() => true, isNoMistake);
      const nowMs = performance.now();
      this.pauseMs = Math.max(this.pauseMs, nowMs - Math.max(this.#killedMs, this.#lastSaleMs.get(run) ?? 0));
      if (isSold) this.#lastSaleMs.set(run, nowMs);
      this[isSold ? 'answered' : 'failed'] += 1;
    }
  }
}

function isNoMistake(error: unknown): false {
  if (error instanceof RailkvError && error.retry !== 'never') return false;
  throw error;
}

let trains = 1;

async function killLeader(cluster: BenchCluster, names: readonly string[], turn: number): Promise<Kill> {
  const client = await cluster.connect();
  trains += 1;
  const runs = await publishTrain(client, names, `G${trains}`);
  const sale = new Sale(client, runs);
  await sleep(seconds * 1_000);
  const { nodeId } = await leaderOf(client, names[turn % names.length]!);
  sale.killed();
  await cluster.processes.end(nodeId, 'SIGKILL');
  await sleep(seconds * 1_000);
  await sale.end();
  const sold = await soldOn(client, runs);
  await client.close();
  cluster.processes.start(nodeId);
  await cluster.processes.ready();
  const { pauseMs, answered, failed } = sale;
  return { lines: names.length, pauseMs: Math.round(pauseMs), answered, failed, sold };
}

/** The seats sold must cover all acknowledged purchases. They may also include failed purchases, which may have been applied. */
const isWrong = ({ answered, failed, sold }: Kill): boolean => sold < answered || sold > answered + failed;

function row(ofLines: readonly Kill[]): string[] {
  const sum = (of: 'answered' | 'failed' | 'sold'): string =>
    String(ofLines.reduce((all, kill) => all + kill[of], 0));
  const pauses = ofLines.map(({ pauseMs }) => pauseMs).join(', ');
  const sold = ofLines.some(isWrong) ? `WRONG: ${sum('sold')}` : sum('sold');
  return [String(ofLines[0]?.lines), pauses, sum('answered'), sum('failed'), sold];
}

const HEADINGS = ['lines', 'longest pause of a line, ms, each kill', 'answered', 'failed', 'seats sold'];

const directory = scratchDirectory();
const cluster = await BenchCluster.start(directory, ownDist, Math.max(...lines), 2, {
  environment: SINGLE_PROCESS,
});
const found: Kill[][] = [];
try {
  for (const many of lines) {
    const names = cluster.runs.slice(0, many).map(({ line }) => line);
    const ofLines: Kill[] = [];
    found.push(ofLines);
    for (let turn = 0; turn < kills; turn += 1) {
      const kill = await killLeader(cluster, names, turn);
      ofLines.push(kill);
      process.stderr.write(`lines: ${many}, kill ${turn + 1} of ${kills}: ${kill.pauseMs} ms\n`);
    }
  }
} finally {
  await cluster.stop();
  removeScratch(directory);
}
const text =
  output === 'json' ? JSON.stringify(found.flat(), undefined, 2) : markdown([HEADINGS, ...found.map(row)]);
process.stdout.write(`${text}\n`);
if (found.flat().some(isWrong)) process.exitCode = 1;
