/** Loads a cluster until its data is many times its cache, and prints the rate over time, the memory of each node and the time that a
 *  restart takes. `npm run bench -- --sustained --help` lists the options. */
import { cpus, loadavg } from 'node:os';
import { resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { describe } from '../src/env/describe.js';
import { LIMITS, parseLimit } from '../src/server/config/limits.js';
import { count, counts, developmentCommand, positive } from '../test/command-line.js';
import { builtTree, ownDist } from './cluster/builds.js';
import { plainKeys } from './sustained/keys.js';
import { generatedLines, importedFeed, orders } from './sustained/orders.js';
import { counterWithOwnIds, ordersWithOwnIds } from './sustained/own-ids.js';
import { report } from './sustained/report.js';
import { type RunFigures, runWorkload } from './sustained/run.js';
import type { Workload } from './sustained/workload.js';

interface Flags {
  readonly orders: number;
  readonly lines: number;
  readonly trains: number;
  readonly feed?: string;
  readonly from?: string;
  readonly days: number;
  readonly keys?: readonly number[];
  readonly operations: number;
  readonly ownIds?: number;
  readonly cache: readonly string[];
  readonly atOnce: number;
  readonly minutes: number;
  readonly backup?: true;
  readonly against?: string;
  readonly output: 'table' | 'json';
}

function cacheSizes(text: string): string[] {
  const sizes = text.split(',');
  for (const size of sizes) {
    const parsed = parseLimit(LIMITS.cache, size);
    if (typeof parsed === 'string') throw new InvalidArgumentError(`A cache size ${parsed}.`);
  }
  return sizes;
}

const numberOption = (flags: string, description: string, value: number): Option =>
  new Option(flags, description).argParser(count).default(value);

const command = developmentCommand('bench --sustained')
  .description(
    'Loads a cluster until its data is many times its cache, and prints the rate over time. Each cache size and each number of keys ' +
      'gets a new cluster, and is compared with the first.',
  )
  .addOption(numberOption('--orders <n>', 'orders to sell', 1_500_000).conflicts('keys'))
  .addOption(numberOption('--lines <n>', 'lines to generate', 40).conflicts(['feed', 'keys']))
  .addOption(numberOption('--trains <n>', 'trains on each generated line', 12).conflicts(['feed', 'keys']))
  .addOption(new Option('--feed <path>', 'sell the trains of this GTFS feed instead').conflicts('keys'))
  .option('--from <date>', 'with --feed: the first service date to import, such as 2016-03-10')
  .option('--days <n>', 'with --feed: service dates to import', count, 1)
  .option('--keys <list>', 'write this many plain keys instead, such as 30000,3000000', counts)
  .option('--operations <n>', 'with --keys: random gets and compare-and-sets after that', count, 400_000)
  .addOption(
    new Option(
      '--own-ids <n>',
      'instead, this many writes with request ids of the caller: on one key, and then on orders',
    )
      .argParser(count)
      .conflicts(['keys', 'orders']),
  )
  .option('--cache <list>', 'limits.cache of each node, such as 1GiB,128MiB', cacheSizes, ['32MiB'])
  .option('--at-once <n>', 'requests in flight', count, 1_000)
  .option('--minutes <n>', 'time limit of each phase of load', positive, 20)
  .option('--backup', 'run a continuous backup to a directory, and time its restore afterwards')
  .option('--against <tree>', 'also measure the nodes of another built tree', builtTree)
  .addOption(new Option('-o, --output <form>', 'what is printed').choices(['table', 'json']).default('table'))
  .parse();
const flags = command.opts<Flags>();

function workloads({ keys, feed, from, days, lines, trains, ownIds }: Flags): Workload[] {
  if ((feed === undefined) !== (from === undefined))
    command.error('error: --feed and --from go together, such as --feed gtfs.zip --from 2016-03-10');
  if (keys !== undefined) return keys.map((each) => plainKeys(each, flags.operations));
  const isImported = feed !== undefined && from !== undefined;
  const timetable = isImported ? importedFeed(resolve(feed), from, days) : generatedLines(lines, trains);
  if (ownIds !== undefined) return [counterWithOwnIds(ownIds), ordersWithOwnIds(timetable, ownIds)];
  return [orders(timetable, flags.orders)];
}

const builds = [
  { dist: ownDist, suffix: '' },
  ...(flags.against === undefined ? [] : [{ dist: flags.against, suffix: ', other build' }]),
];
const say = (text: string): void => void process.stderr.write(`${text}\n`);
const runs: RunFigures[] = [];
let error: string | undefined;
try {
  for (const { dist, suffix } of builds)
    for (const workload of workloads(flags))
      for (const cache of flags.cache) {
        const title = `${workload.title}, cache ${cache}${suffix}`;
        const limitMs = flags.minutes * 60_000;
        runs.push(
          await runWorkload(workload, {
            title,
            dist,
            cache,
            atOnce: flags.atOnce,
            limitMs,
            say,
            backup: flags.backup,
          }),
        );
      }
} catch (thrown) {
  // The figures of earlier runs took minutes to measure, so they are still printed.
  error = describe(thrown);
  say(`error: ${error}`);
}
const machine = { cpu: cpus()[0]?.model ?? '', cores: cpus().length, load: loadavg()[0] ?? 0 };
if (flags.output === 'json')
  process.stdout.write(`${JSON.stringify({ machine, runs, error }, undefined, 2)}\n`);
else if (runs.length > 0) process.stdout.write(`${report(runs)}\n`);
if (error !== undefined || runs.some(({ problems }) => problems.length > 0)) process.exitCode = 1;
