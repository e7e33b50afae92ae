/**
 * Measures queries per second on a real 3-node cluster at each read level. Each query is a unary call for the plan and seats of
 * one train. `npm run bench:query -- --help` lists the options.
 */
import { count, counts, developmentCommand, positive } from '../test/command-line.js';
import { compareBuilds } from './builds/compare.js';
import { BenchCluster, UNLIMITED_QUERIES } from './cluster/bench-cluster.js';
import { builtTree, ownDist } from './cluster/builds.js';
import { HEADING, line } from './cluster/report.js';
import { removeScratch, scratchDirectory } from './cluster/scratch.js';

interface Flags {
  readonly seconds: number;
  readonly atOnce: number;
  readonly lines: readonly number[];
  readonly processes: number;
  readonly against?: string;
  readonly turns: number;
}

const values = developmentCommand('bench:query')
  .description('Queries a second of a real 3-node cluster, at each read level.')
  .option('--seconds <s>', 'of each measurement', positive, 6)
  .option('--at-once <n>', 'queries under way', count, 200)
  .option('--lines <list>', 'how many lines are asked for, separated by commas', counts, [1, 40])
  .option('--processes <n>', 'of those who ask', count, 2)
  .option('--against <tree>', 'compare with another built tree, as bench --builds does', builtTree)
  .option('--turns <n>', 'of each measurement', count, 1)
  .parse()
  .opts<Flags>();

const say = (text: string): void => void process.stdout.write(`${text}\n`);
const LEVELS = ['stale', 'linearizable'] as const;
const WARMUP_MS = 2_000;

const works = values.lines.flatMap((trains) =>
  LEVELS.map((read) => {
    const title = `${read}, ${trains} line${trains === 1 ? '' : 's'}`;
    return {
      kind: 'sdk-query',
      name: title,
      title,
      read,
      trains,
      atOnce: values.atOnce,
      by: 'perSecond',
    } as const;
  }),
);
if (values.against !== undefined)
  process.exit(
    await compareBuilds({
      ...values,
      own: { dist: ownDist },
      other: { dist: values.against },
      works,
      warm: 3,
    }),
  );

say(HEADING);
for (let turn = 0; turn < values.turns; turn += 1) {
  const directory = scratchDirectory();
  const cluster = await BenchCluster.start(directory, ownDist, Math.max(...values.lines), 2, {
    yaml: UNLIMITED_QUERIES,
  });
  try {
    for (const { trains, read, title, atOnce } of works) {
      const loop = { atOnce, rate: 0, warmupMs: WARMUP_MS, measureMs: values.seconds * 1_000 };
      say(line(title, await cluster.measure({ work: 'query', read, ...loop }, trains, values.processes)));
    }
  } finally {
    await cluster.stop();
    removeScratch(directory);
  }
}
