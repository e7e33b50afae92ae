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
import { SCRIPTS, type ScriptName } from './cli/scripts.js';
import { shrink } from './cli/shrink.js';
import { work } from './cli/worker.js';
import { printMenu } from './menu.js';
import { FAULT_CLASSES, FAULT_KINDS, type FaultKind } from './plan.js';

interface Flags extends Omit<RunFlags, 'kinds' | 'durationMs' | 'script'>, Partial<Record<ScriptName, true>> {
  readonly seeds: number;
  readonly first?: number;
  readonly seed?: number;
  readonly minutes?: number;
  readonly duration?: number;
  readonly faults?: readonly FaultKind[];
  readonly twice: number;
  readonly jobs: number;
  readonly shrink?: true;
  readonly keepGoing?: true;
  readonly menu?: true;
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

for (const [name, { help }] of Object.entries(SCRIPTS)) program.option(`--${name}`, help);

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
  const script = (Object.keys(SCRIPTS) as ScriptName[]).find((name) => flags[name]);
  const run: RunFlags = {
    ...flags,
    ...(flags.faults && { kinds: flags.faults }),
    ...(flags.duration !== undefined && { durationMs: flags.duration }),
    ...(script && { script }),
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
  else if (script) printSceneFigures(result, first);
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
