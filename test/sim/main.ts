/** `npm run sim`: runs seeds, shows progress, and reports the results. Exits with 1 if a property is violated. */
import { InvalidArgumentError } from 'commander';
import { count, developmentCommand, positive, whole, wholes } from '../command-line.js';
import { runSeeds } from './cli/pool.js';
import { Progress } from './cli/progress.js';
import {
  printCoreFigures,
  printFailure,
  printFigures,
  printOverloadFigures,
  printRailwayFigures,
  printSceneFigures,
  type RunFlags,
} from './cli/report.js';
import { shrink } from './cli/shrink.js';
import { work } from './cli/worker.js';
import { printMenu } from './menu.js';
import { FAULT_CLASSES, FAULT_KINDS, type FaultKind } from './plan.js';

interface Flags {
  readonly seeds: number;
  readonly first?: number;
  readonly seed?: number;
  readonly minutes?: number;
  readonly duration?: number;
  readonly faults?: readonly FaultKind[];
  readonly keep?: readonly number[];
  readonly services?: boolean;
  readonly keys?: boolean;
  readonly links?: boolean;
  readonly typed?: boolean;
  readonly shared?: boolean;
  readonly backup?: boolean;
  readonly twice: number;
  readonly jobs: number;
  readonly shrink?: true;
  readonly keepGoing?: true;
  readonly menu?: true;
  readonly core?: true;
  readonly overload?: true;
  readonly reverts?: true;
  readonly lasting?: true;
  readonly advice?: true;
  readonly disasters?: true;
  readonly repeats?: true;
  readonly floor?: true;
  readonly railway?: true;
  readonly diary?: true;
  /** The names of the planted bugs to look for, or parts of their names. `true` selects all of them. */
  readonly planted?: true | readonly string[];
  readonly since?: string;
  readonly record?: true;
}

function kinds(text: string): FaultKind[] {
  if (text === 'none') return [];
  return text.split(',').flatMap((word): readonly FaultKind[] => {
    const group = Object.entries(FAULT_CLASSES).find(([name]) => name === word);
    if (group !== undefined) return group[1];
    const kind = FAULT_KINDS.find((known) => known === word);
    if (kind === undefined) throw new InvalidArgumentError(`there is no fault "${word}"`);
    return [kind];
  });
}

function yesOrNo(text: string): boolean {
  if (text === 'yes' || text === 'no') return text === 'yes';
  throw new InvalidArgumentError('say "yes" or "no"');
}

const classes = Object.entries(FAULT_CLASSES)
  .map(([name, members]) => `  ${name.padEnd(10)} ${members.join(' ')}`)
  .join('\n');

const program = developmentCommand('sim')
  .description(
    'Runs whole clusters in one process, each from one seed: the node as shipped, on simulated clocks, disks and networks that ' +
      'fail as the seed says, with clients whose every answer is judged.',
  )
  .option('--seeds <n>', 'how many seeds', count, 100)
  .option('--first <seed>', 'the first of them; default: from the clock', whole)
  .option('--seed <seed>', 'only this one', whole)
  .option('--minutes <m>', 'seeds for so long, however many', positive)
  .option('--duration <ms>', 'of the part with faults, in virtual time; default: drawn from each seed', whole)
  .option('--faults <list>', 'only these kinds or classes, separated by commas; "none"', kinds)
  .option('--keep <ids>', 'only the faults with these ids, separated by commas', wholes)
  .option('--services <which>', 'beside the cluster: "yes", "no"; default: drawn from each seed', yesOrNo)
  .option(
    '--keys <which>',
    'transactions, locks and the change feed: "yes", "no"; default: drawn from each seed',
    yesOrNo,
  )
  .option(
    '--links <which>',
    'linked orders and waitlists: "yes", "no"; default: drawn from each seed',
    yesOrNo,
  )
  .option('--typed <which>', 'typed gRPC calls: "yes", "no"; default: drawn from each seed', yesOrNo)
  .option('--backup <which>', 'a continuous backup: "yes", "no"; default: drawn from each seed', yesOrNo)
  .option('--shared <which>', 'lines that share a group: "yes", "no"; default: drawn from each seed', yesOrNo)
  .option('--twice <n>', 'one seed in n runs twice, and must come to the same; 0: none', whole, 10)
  .option('--jobs <n>', 'worker processes', count, 2)
  .option('--shrink', 'look for the fewest faults that still break the property')
  .option('--keep-going', 'do not stop at the first failure')
  .option('--core', 'consensus cores alone, many more schedules in the same time')
  .option(
    '--railway',
    'three weeks of a railway: changing feeds, late trains, refunds, archives and restores',
  )
  .option('--overload', 'the admission control of one node, with more work than it has time for')
  .option('--reverts', 'a node is reverted to an image of its running disk, while its peers stop and start')
  .option('--lasting', 'one fault or two last, and the status is compared with attempts to buy')
  .option('--advice', 'faults stop the sales, and an operator who sees only the status follows its steps')
  .option('--disasters', 'disks are lost at the worst moment, and an operator follows the manual')
  .option('--repeats', 'callers repeat their request ids hours later, across splits, moves and restarts')
  .option(
    '--floor',
    'the disks of older releases are opened, and reach the lowest supported level under faults',
  )
  .option('--diary', 'with --railway, print every event')
  .option('--menu', 'print every kind of fault and how often it is drawn, as test/sim/FAULTS.md has it')
  .option(
    '--planted [names]',
    'plants bugs on purpose and looks for each: all, or those with these in their names',
    (text) => text.split(','),
  )
  .option('--since <commit>', 'with --planted, only the bugs whose file or checker has changed since then')
  .option('--record', 'with --planted, store the seed that finds each bug, which the next search tries first')
  .addHelpText('after', `\nFaults, by class:\n${classes}`);

if (process.argv[2] === '--worker') work();
else process.exit(await main(program.parse().opts<Flags>()));

async function main(flags: Flags): Promise<number> {
  if (flags.menu === true) {
    process.stdout.write(printMenu());
    return 0;
  }
  if (flags.planted !== undefined) return await lookForPlanted(flags);
  const first = flags.seed ?? flags.first ?? Math.floor(Date.now() / 1_000);
  const count =
    flags.seed !== undefined ? 1 : flags.minutes !== undefined ? Number.MAX_SAFE_INTEGER : flags.seeds;
  const run: RunFlags = {
    ...(flags.faults && { kinds: flags.faults }),
    ...(flags.keep && { keep: flags.keep }),
    ...(flags.services !== undefined && { services: flags.services }),
    ...(flags.keys !== undefined && { keys: flags.keys }),
    ...(flags.links !== undefined && { links: flags.links }),
    ...(flags.typed !== undefined && { typed: flags.typed }),
    ...(flags.backup !== undefined && { backup: flags.backup }),
    ...(flags.shared !== undefined && { shared: flags.shared }),
    ...(flags.duration !== undefined && { durationMs: flags.duration }),
    ...(flags.core && { core: true as const }),
    ...(flags.overload && { overload: true as const }),
    ...(flags.reverts && { reverts: true as const }),
    ...(flags.lasting && { lasting: true as const }),
    ...(flags.advice && { advice: true as const }),
    ...(flags.disasters && { disasters: true as const }),
    ...(flags.repeats && { repeats: true as const }),
    ...(flags.floor && { floor: true as const }),
    ...(flags.railway && { railway: true as const, diary: flags.diary === true }),
  };
  const progress = new Progress(count, flags.minutes);
  const result = await runSeeds({
    first,
    count,
    jobs: flags.seed !== undefined ? 1 : flags.jobs,
    run,
    twice: flags.seed !== undefined ? 1 : flags.twice,
    endsAtMs: flags.minutes === undefined ? undefined : Date.now() + flags.minutes * 60_000,
    keepGoing: flags.keepGoing === true,
    progress: (done) => progress.show(done),
    failed: (report) => {
      progress.clear();
      printFailure(report, run);
    },
  });
  progress.clear();
  const [failure] = result.failures;
  if (flags.railway) return printRailwayFigures(result, first) && failure === undefined ? 0 : 1;
  if (flags.overload) printOverloadFigures(result, first);
  else if (flags.reverts || flags.lasting || flags.advice || flags.disasters || flags.repeats || flags.floor)
    printSceneFigures(result, first);
  else if (flags.core) printCoreFigures(result, first);
  else {
    if (flags.shrink === true && failure !== undefined) await shrink(failure, run);
    printFigures(result, first);
  }
  return result.failures.length === 0 ? 0 : 1;
}

/** Imports its code lazily, because planted bugs need the TypeScript compiler and an ordinary simulation does not. */
async function lookForPlanted(flags: Flags): Promise<number> {
  const { runPlanted } = await import('./planted/index.js');
  const found = await runPlanted({
    ...(flags.planted !== true && flags.planted !== undefined && { only: flags.planted }),
    ...(flags.first !== undefined && { firstSeed: flags.first }),
    since: flags.since,
    record: flags.record === true,
    jobs: flags.jobs,
    write: (line) => process.stdout.write(`${line}\n`),
  });
  return found ? 0 : 1;
}
