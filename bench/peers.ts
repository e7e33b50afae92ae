/**
 * Compares railkv with other systems. Each is used as an expert would use it, and each has a sale on the disks of a quorum before
 * it acknowledges the sale. `npm run bench -- --peers --help` lists the options.
 */
import { writeFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { InvalidArgumentError, Option } from 'commander';
import { count, developmentCommand, positive, whole } from '../test/command-line.js';
import { builtTree, ownDist } from './cluster/builds.js';
import { readTimetable, type Timetable, type TimetableFlags, withTimetableOptions } from './day/timetable.js';
import { page } from './peers/page.js';
import { railkv } from './peers/railkv.js';
import { railkvWithGateway } from './peers/railkv-gateway.js';
import { railkvWithServices } from './peers/railkv-services.js';
import { run } from './peers/run.js';
import type { System } from './peers/system.js';
import { PEERS } from './peers/systems.js';
import { table } from './peers/table.js';
import { nationalSale, needsServices, WORKS, type Work } from './peers/works.js';

interface Flags extends TimetableFlags {
  readonly against?: string;
  readonly systems?: readonly string[];
  readonly works?: readonly string[];
  readonly seconds: number;
  readonly turns: number;
  readonly warm: number;
  readonly minutes: number;
  readonly output: 'table' | 'json';
  readonly page?: string;
}

/** railkv always takes part. It is in the list so that it can be selected alone. */
const NAMES = ['railkv', ...PEERS.map(({ name }) => name)];
const WORK_NAMES = WORKS.map(({ name }) => name);
/** The length of the warm-up before each measurement, as a fraction of the measured time. */
const WARMUP_SHARE = 0.25;

/** Returns a parser for an option whose value is a comma-separated subset of `names`. */
const among =
  (names: readonly string[]) =>
  (text: string): readonly string[] => {
    const asked = text.split(',').map((name) => name.trim().toLowerCase());
    const unknown = asked.find((name) => !names.some((each) => each.toLowerCase() === name));
    if (unknown !== undefined)
      throw new InvalidArgumentError(`There is no ${unknown}, but ${names.join(', ')}.`);
    return names.filter((name) => asked.includes(name.toLowerCase()));
  };

const flags = withTimetableOptions(developmentCommand('bench --peers'))
  .description('railkv beside other systems, three nodes each, turn by turn.')
  .option('--systems <list>', `only railkv and these: ${NAMES.join(', ')}`, among(NAMES))
  .option('--works <list>', `only these workloads: ${WORK_NAMES.join(', ')}`, among(WORK_NAMES))
  .option('--against <tree>', 'another built tree of railkv too', builtTree)
  .option('--seconds <s>', 'of each measurement; four times as long for paid orders', positive, 3)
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
  work.name === 'trains' ? nationalSale(flags.lines, flags.trains) : work,
);
const linesIn = (work: Work): number =>
  (work.kind === 'sale' ? work.lines : undefined) ?? ('trains' in work ? work.trains : 1);
const linesOf = (some: readonly Work[]): number => Math.max(...some.map(linesIn));

/** The clusters of one build that the selected workloads need. */
function clustersOf(dist: string, suffix: string, linesPerGroup?: number): System[] {
  const paid = works.filter(needsServices);
  const unpaid = works.filter((work) => !needsServices(work) && work.kind !== 'search');
  return [
    ...(unpaid.length > 0 ? [railkv(`railkv${suffix}`, dist, linesOf(unpaid), linesPerGroup)] : []),
    ...(paid.length > 0
      ? [railkvWithServices(`railkv with services${suffix}`, dist, linesOf(paid), linesPerGroup)]
      : []),
    ...(works.some(({ kind }) => kind === 'search')
      ? [railkvWithGateway(`railkv with gateway${suffix}`, dist, linesPerGroup)]
      : []),
  ];
}

let timetable: Promise<Timetable> | undefined;
const { linesPerGroup } = flags;
const measureMs = flags.seconds * 1_000;
const figures = await run({
  systems: [
    ...clustersOf(
      ownDist,
      linesPerGroup === undefined ? '' : `, ${linesPerGroup} lines a group`,
      linesPerGroup,
    ),
    ...(flags.against === undefined ? [] : clustersOf(flags.against, ', other build')),
    ...PEERS.filter(({ name }) => flags.systems?.includes(name) ?? true),
  ],
  works,
  timetable: () => {
    timetable ??= readTimetable(flags);
    return timetable;
  },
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
