/**
 * Measures the CPU time per sale of three nodes and their buyers in one process, which other load hardly affects.
 * `npm run bench -- --cpu --help` lists the options.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { count, developmentCommand } from '../test/command-line.js';
import { ownDist, profileFlags } from './cluster/builds.js';
import type { Sell, Sold } from './cluster/one-process.js';
import { type Spread, spreadOf } from './statistics.js';

const { atOnce, turns } = developmentCommand('bench --cpu')
  .description('Microseconds of CPU a sale, of three nodes and their buyers in one process.')
  .option('--at-once <n>', 'purchases under way', count, 256)
  .option('--turns <n>', 'of each case', count, 8)
  .parse()
  .opts<{ readonly atOnce: number; readonly turns: number }>();

/** The cases to measure. Each starts with `warmup` sales that are not counted, because the JIT compiler is still working then. */
const CASES = [
  { name: 'hot train', lines: 1, sales: 1_500, warmup: 7_500, by: 'sdk' },
  { name: '40 lines', lines: 40, sales: 800, warmup: 3_000, by: 'sdk' },
  { name: 'hot train, plain gRPC calls', lines: 1, sales: 1_500, warmup: 7_500, by: 'plain calls' },
] as const;
const say = (text: string): void => void process.stdout.write(`${text}\n`);

/** Resolves with the child's next message, or rejects if the child exits first. */
function next(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const ended = (code: number | null): void => reject(new Error(`a process of nodes ended with ${code}`));
    child.once('exit', ended);
    child.once('message', (message) => {
      child.off('exit', ended);
      resolve(message);
    });
  });
}

async function start(): Promise<ChildProcess> {
  const child = fork(join(import.meta.dirname, 'cluster/one-process.js'), [ownDist, '40'], {
    execArgv: profileFlags(),
    env: { ...process.env, UV_THREADPOOL_SIZE: '16' },
  });
  await next(child);
  return child;
}

/** Returns the CPU time per sale, in microseconds. */
async function measure(child: ChildProcess, sell: Sell): Promise<number> {
  child.send(sell);
  const { cpuUs } = (await next(child)) as Sold;
  return cpuUs / sell.sales;
}

/** Shows the lowest round first. It is the most reliable one, because other load on the machine can only add CPU time. */
const shown = ({ lowest, median }: Spread): string => `${lowest.toFixed(0)} (median ${median.toFixed(0)})`;

say(`us of CPU a sale, ${atOnce} under way: the lowest of ${turns} turns, and their median`);
const child = await start();
for (const { name, lines, sales, warmup, by } of CASES) {
  const found: number[] = [];
  await measure(child, { lines, sales: warmup, atOnce, by });
  for (let turn = 0; turn < turns; turn += 1) found.push(await measure(child, { lines, sales, atOnce, by }));
  say(`${name.padEnd(27)} ${shown(spreadOf(found))}`);
}
child.disconnect();
