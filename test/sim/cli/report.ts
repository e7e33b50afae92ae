/**
 * Formats the final report: statistics, and for a failure the violated property, the events before it, and the replay command.
 */

import { compareText } from '../../../src/env/sorted.js';
import type { FaultKind, PlanOptions } from '../plan.js';
import { EVENTS } from '../railway/diary.js';
import type { PoolResult } from './pool.js';
import type { ScriptName } from './scripts.js';
import type { Report } from './worker.js';

/** The parts of a general seed that an option switches on or off. */
const SWITCHES = ['services', 'typed', 'backup', 'shared', 'links', 'keys'] as const;

export interface RunFlags extends PlanOptions {
  /** Simulates only Raft cores, without nodes or clients. See `test/sim/core/`. */
  readonly core?: true;
  readonly script?: ScriptName;
  /** Simulates weeks of a railway. See `test/sim/railway/`. */
  readonly railway?: true;
  /** Prints every event of the railway. */
  readonly diary?: boolean;
}

/** Returns the shell command that replays the seed with the same options. */
export function replayCommand(seed: number, run: RunFlags): string {
  if (run.script) return `npm run sim -- --${run.script} --seed ${seed}`;
  if (run.railway) return `npm run sim -- --railway --seed ${seed} --diary`;
  const parts = [`npm run sim -- ${run.core ? '--core ' : ''}--seed ${seed}`];
  if (run.durationMs !== undefined) parts.push(`--duration ${run.durationMs}`);
  if (run.kinds !== undefined)
    parts.push(`--faults ${run.kinds.length === 0 ? 'none' : run.kinds.join(',')}`);
  if (run.keep !== undefined) parts.push(`--keep '${run.keep.join(',')}'`);
  for (const name of SWITCHES)
    if (run[name] !== undefined) parts.push(`--${name} ${run[name] ? 'yes' : 'no'}`);
  return parts.join(' ');
}

export function printFailure({ seed, failure, shape }: Report, run: RunFlags): void {
  if (failure === undefined) return;
  console.log(`\nSeed ${seed} (${shape}) breaks ${failure.property}:\n  ${failure.message}\n`);
  for (const line of failure.dialogue) console.log(line);
  console.log(`\nTo see it again:\n  ${replayCommand(seed, run)}`);
}

const count = (number: number): string => Math.round(number).toLocaleString('en-US');

/** Prints the statistics of core simulations. They have no simulated time, so only counts of events are reported. */
export function printCoreFigures({ figures, failures, tookMs }: PoolResult, first: number): void {
  const perSecond = (number: number): string =>
    `${count(number)}, ${count(number / Math.max(0.001, tookMs / 1_000))} a second`;
  const rows: [string, string][] = [
    ['schedules', `${perSecond(figures.seeds)}, from ${first}`],
    ['events', perSecond(figures.events)],
    ['messages', count(figures.messages)],
    ['elections', count(figures.elections)],
    ['crashes', count(figures.crashes)],
    ['entries applied', count(figures.sales)],
    ['reads confirmed', count(figures.reads)],
  ];
  console.log();
  for (const [name, value] of rows) console.log(`${name.padEnd(16)} ${value}`);
  printVerdict(failures);
}

export function printOverloadFigures({ figures, failures }: PoolResult, first: number): void {
  const { seeds, messages, dropped } = figures;
  console.log(
    `\n${count(seeds)} seeds from ${first}: ${count(messages)} requests, ${count(dropped)} refused`,
  );
  printVerdict(failures);
}

/** Prints how often each event and outcome of a scene occurred. */
export function printSceneFigures({ figures, failures, tookMs }: PoolResult, first: number): void {
  console.log(`\n${count(figures.seeds)} seeds from ${first} in ${(tookMs / 1_000).toFixed(1)} s\n`);
  for (const [event, times] of Object.entries(figures.happened).sort(([a], [b]) => compareText(a, b)))
    console.log(`${count(times ?? 0).padStart(8)}  ${event}`);
  printVerdict(failures);
}

/** From this many seeds on, each event of the railway must have happened. */
const RAILWAY_SEEDS_MIN = 20;

/** Prints how often each event of the railway happened. @returns false if there were enough seeds, and yet an event never happened */
export function printRailwayFigures({ figures, failures, tookMs }: PoolResult, first: number): boolean {
  const days = count(figures.simulatedMs / 86_400_000);
  console.log(
    `\n${count(figures.seeds)} seeds from ${first}: ${days} days in ${(tookMs / 1_000).toFixed(1)} s\n`,
  );
  for (const event of EVENTS) console.log(`${count(figures.happened[event] ?? 0).padStart(8)}  ${event}`);
  printVerdict(failures);
  const missing = EVENTS.filter((event) => figures.happened[event] === undefined);
  if (figures.seeds < RAILWAY_SEEDS_MIN || missing.length === 0) return true;
  console.log(`These seeds tested too little, because these events never happened: ${missing.join(', ')}`);
  return false;
}

export function printFigures({ figures, failures, tookMs }: PoolResult, first: number): void {
  const rows: [string, string][] = [
    ['seeds', `${count(figures.seeds)}, from ${first}`],
    ['simulated', `${(figures.simulatedMs / 3_600_000).toFixed(2)} h in ${(tookMs / 1_000).toFixed(1)} s`],
    ['speed', `${count(figures.simulatedMs / Math.max(1, tookMs))} times the clock`],
    ['events', count(figures.events)],
    ['sales', count(figures.sales)],
    ['transactions', count(figures.transactions)],
    ['buyers told', `${count(figures.told)} times, ${count(figures.toldAgain)} of them again`],
    [
      'messages',
      `${count(figures.messages)}, ${count(figures.dropped)} lost, ${count(figures.duplicated)} doubled, ${count(figures.reordered)} out of order`,
    ],
    ['elections', count(figures.elections)],
    [
      'crashes',
      `${count(figures.crashes)}, ${count(figures.exits)} nodes ended themselves, ${count(figures.refusedStarts)} refused to start`,
    ],
    ['replicas halted', count(figures.halts)],
    ['faults', count(figures.faults)],
  ];
  console.log();
  for (const [name, value] of rows) console.log(`${name.padEnd(16)} ${value}`);
  const kinds = (Object.entries(figures.byKind) as [FaultKind, number][]).sort(([a], [b]) =>
    compareText(a, b),
  );
  console.log(`${''.padEnd(16)} ${kinds.map(([kind, times]) => `${kind} ${times}`).join(', ')}`);
  printVerdict(failures);
}

function printVerdict(failures: readonly Report[]): void {
  console.log(
    failures.length === 0
      ? '\nEvery property held.'
      : `\n${failures.length} failed: ${failures.map(({ seed, failure }) => `${seed} (${failure?.property})`).join(', ')}`,
  );
}
