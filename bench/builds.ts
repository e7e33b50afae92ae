/** Compares this build with another one, or with itself on another Node.js. `npm run bench -- --builds --help` lists the options. */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { count, developmentCommand, positive, whole } from '../test/command-line.js';
import { type Comparison, compareBuilds, hasWindows, WARM_WINDOWS } from './builds/compare.js';
import { builtTree, ownDist } from './cluster/builds.js';
import { type TimetableFlags, timetableOnce, withTimetableOptions } from './day/timetable.js';
import { among, sized, WORKS, type Work } from './peers/works.js';

interface Flags extends TimetableFlags, Pick<Comparison, 'seconds' | 'turns' | 'warm' | 'output'> {
  readonly against?: string;
  readonly againstNode?: string;
  readonly works: readonly string[];
  readonly atOnce?: number;
  readonly rate: number;
}

const NATIONAL_ORDERS = 'paid-national';
const NAMES = [...WORKS.filter(hasWindows).map(({ name }) => name), NATIONAL_ORDERS];
const USUAL = ['lines-400', 'hot-256', 'alone', NATIONAL_ORDERS, 'search'];

/** @throws InvalidArgumentError */
function nodeExecutable(text: string): string {
  const path = resolve(text);
  if (spawnSync(path, ['--version']).status !== 0)
    throw new InvalidArgumentError('It has to be the path of a Node.js executable.');
  return path;
}

const flags = withTimetableOptions(developmentCommand('bench --builds'), 1)
  .description(
    'Runs two builds at the same time, so that both meet the same noise. Each ratio is this build divided by the other.',
  )
  .option('--against <tree>', 'the other built tree (default: this one, which shows the noise)', builtTree)
  .option('--against-node <path>', 'the Node.js executable of the other servers', nodeExecutable)
  .addOption(
    new Option('--works <list>', `workloads in their order: ${NAMES.join(', ')}`)
      .argParser(among(NAMES))
      .default(USUAL, USUAL.join()),
  )
  .option('--seconds <s>', 'duration of a window', positive, 5)
  .option('--turns <n>', 'measured windows of each workload', count, 6)
  .option(
    '--warm <n>',
    "windows of warm-up before a cluster's first workload; a quarter of that before each later one",
    whole,
    WARM_WINDOWS,
  )
  .option('--at-once <n>', 'requests in flight, for the workloads that have 256, and for store-paid', count)
  .option('--rate <n>', `orders a second that ${NATIONAL_ORDERS} offers to each build`, positive, 20)
  .addOption(new Option('-o, --output <form>', 'output format').choices(['table', 'json']).default('table'))
  .parse()
  .opts<Flags>();

const { against = ownDist, againstNode, linesPerGroup, rate } = flags;
const nationalOrders: Work = {
  name: NATIONAL_ORDERS,
  kind: NATIONAL_ORDERS,
  title: `paid orders through the gateway, ${rate} a second`,
  rate,
  atOnce: 2_000,
  by: 'perSecond',
};

process.exit(
  await compareBuilds({
    ...flags,
    own: { dist: ownDist, linesPerGroup },
    other: { dist: against, executable: againstNode },
    works: flags.works.map((name) =>
      sized(WORKS.find((work) => work.name === name) ?? nationalOrders, flags),
    ),
    timetable: timetableOnce(flags),
  }),
);
