/**
 * Compares railkv with other systems. Each is used as an expert would use it, and each has a sale on the disks of a quorum before
 * it acknowledges the sale. `npm run bench -- --peers --help` lists the options.
 */
import { writeFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { Option } from 'commander';
import { count, developmentCommand, positive, whole } from '../test/command-line.js';
import { compareBuilds } from './builds/compare.js';
import { builtTree, ownDist } from './cluster/builds.js';
import { type TimetableFlags, timetableOnce, withTimetableOptions } from './day/timetable.js';
import { page } from './peers/page.js';
import { clustersOf } from './peers/railkv-clusters.js';
import { run } from './peers/run.js';
import { PEERS } from './peers/systems.js';
import { table } from './peers/table.js';
import { among, sized, WORKS } from './peers/works.js';

interface Flags extends TimetableFlags {
  readonly against?: string;
  readonly systems?: readonly string[];
  readonly works?: readonly string[];
  readonly seconds: number;
  readonly turns: number;
  readonly warm: number;
  readonly cold?: number;
  readonly atOnce?: number;
  readonly minutes: number;
  readonly output: 'table' | 'json';
  readonly page?: string;
}

/** railkv always takes part. It is in the list so that it can be selected alone. */
const NAMES = ['railkv', ...PEERS.map(({ name }) => name)];
const WORK_NAMES = WORKS.map(({ name }) => name);
/** The length of the warm-up before each measurement, as a fraction of the measured time. */
const WARMUP_SHARE = 0.25;

const flags = withTimetableOptions(developmentCommand('bench --peers'))
  .description('railkv beside other systems, three nodes each, turn by turn.')
  .option('--systems <list>', `only railkv and these: ${NAMES.join(', ')}`, among(NAMES))
  .option('--works <list>', `only these workloads: ${WORK_NAMES.join(', ')}`, among(WORK_NAMES))
  .addOption(
    new Option('--against <tree>', 'compare with another built tree instead, as bench --builds does')
      .argParser(builtTree)
      .conflicts(['page', 'cold']),
  )
  .option('--at-once <n>', 'requests in flight, for the workloads that have 256, and for store-paid', count)
  .option(
    '--cold <s>',
    'also measure this many seconds of load directly after the start of each railkv cluster',
    positive,
  )
  .option('--seconds <s>', 'of each measurement; two or four times as long for paid orders', positive, 3)
  .option('--turns <n>', 'of all systems', count, 3)
  .option(
    '--warm <n>',
    'turns before them that do not count, of servers in JavaScript; 0: as just started',
    whole,
    3,
  )
  .option(
    '--minutes <n>',
    'in which all turns should end: fewer are made where the machine is busy',
    positive,
    25,
  )
  .addOption(new Option('-o, --output <form>', 'what is printed').choices(['table', 'json']).default('table'))
  .option('--page <file>', 'also a page with plots: one HTML file that needs nothing else')
  .parse()
  .opts<Flags>();

const works = WORKS.filter(({ name }) => flags.works?.includes(name) ?? true).map((work) =>
  sized(work, flags),
);
const { linesPerGroup } = flags;
const own = { dist: ownDist, linesPerGroup };
const timetable = timetableOnce(flags);
if (flags.against !== undefined)
  process.exit(await compareBuilds({ ...flags, own, other: { dist: flags.against }, works, timetable }));

const suffix = linesPerGroup === undefined ? '' : `, ${linesPerGroup} lines a group`;
const measureMs = flags.seconds * 1_000;
const figures = await run({
  systems: [
    ...clustersOf(works).map(({ systemOf }) => systemOf(own, suffix)),
    ...PEERS.filter(({ name }) => flags.systems?.includes(name) ?? true),
  ],
  works,
  timetable,
  coldMs: flags.cold && flags.cold * 1_000,
  turns: flags.turns,
  warmTurns: flags.warm,
  withinMs: flags.minutes * 60_000,
  warmupMs: measureMs * WARMUP_SHARE,
  measureMs,
  say: (text) => void process.stderr.write(`${text}\n`),
});
const machine = { cpu: cpus()[0]?.model ?? '', cores: cpus().length, load: loadavg()[0] ?? 0 };
if (flags.page !== undefined) writeFileSync(flags.page, page(figures, machine));
const text = flags.output === 'json' ? JSON.stringify({ machine, ...figures }, undefined, 2) : table(figures);
const isWrong = figures.works.some(({ ways }) =>
  ways.some(({ turns }) => turns.some(({ wrong }) => wrong !== undefined)),
);
// Exit explicitly, because the client of a system that failed to start may still be retrying.
process.stdout.write(`${text}\n`, () => process.exit(isWrong ? 1 : 0));
