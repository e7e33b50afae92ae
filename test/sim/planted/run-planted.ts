/**
 * Plants each bug of the catalogue in a copy of the tree, and runs seeds until the named property finds it. The seed that found it last
 * comes first. The seed that finds it must pass with the same faults on a copy without the bug.
 */

import { loadavg } from 'node:os';
import { baselineTasks, searchFor } from './baseline.js';
import { type PlantedBug, readCatalogue, type Stage } from './catalogue.js';
import { changedSince } from './changed.js';
import { readLastSeeds, writeLastSeeds } from './last-seeds.js';
import { PatchError } from './patch.js';
import { projectRoot } from './project-root.js';
import type { Tried } from './try-seeds.js';
import { Workshop } from './workshop.js';

export interface PlantedOptions {
  /** Only bugs whose name contains one of these; absent: all. */
  readonly only?: readonly string[];
  /** Only the bugs whose patch, file or checker has changed since this commit. */
  readonly since?: string | undefined;
  /** Searches from this seed, and ignores the seeds that found the bugs last. */
  readonly firstSeed?: number;
  /** Stores the seed that finds each bug, for the next search. */
  readonly record?: boolean;
  /** How many simulation processes run in parallel. */
  readonly jobs: number;
  /** The project's root directory. Defaults to the project that contains this file. */
  readonly project?: string;
  readonly write: (line: string) => void;
}

interface PlantedResult {
  readonly bug: PlantedBug;
  /** The expected property that found the bug, or undefined if none did. */
  readonly found: string | undefined;
  /** All seeds that were run. If the bug was found, the last seed found it. */
  readonly seeds: readonly number[];
  readonly message: string;
  /** The violations of other properties that occurred during the search. */
  readonly others: readonly string[];
}

/** The most seeds that are tried for one bug. */
export const BUDGET: Readonly<Record<Stage, number>> = {
  nodes: 120,
  core: 2_000,
  railway: 60,
  overload: 20,
  target: 40,
  lasting: 200,
  advice: 200,
  disasters: 200,
  interruptions: 20,
  lookup: 20,
  years: 1,
  repeats: 20,
  timetables: 40,
  floor: 60,
  reverts: 120,
};
export const FIRST_SEED_DEFAULT = 1;

/** @returns whether every bug was found by its property, and the tree without bugs passed the same seeds */
export async function runPlanted(options: PlantedOptions): Promise<boolean> {
  const { write, only = [], firstSeed = FIRST_SEED_DEFAULT, jobs } = options;
  const { project = projectRoot() } = options;
  const catalogue = readCatalogue(project);
  const lastSeeds = readLastSeeds(project);
  const named = catalogue.filter(({ name }) => only.length === 0 || only.some((part) => name.includes(part)));
  if (named.length === 0) {
    write(`no planted bug has ${only.join(' or ')} in its name`);
    return false;
  }
  const bugs = options.since === undefined ? named : changedSince(project, options.since, named);
  if (bugs.length === 0) {
    write(`no planted bug has changed since ${options.since}`);
    return true;
  }
  const startedMs = performance.now();
  const workshop = new Workshop(project);
  try {
    write(
      `${bugs.length} planted bugs, ${jobs} at a time; at most ${BUDGET.nodes} seeds of whole nodes, ${BUDGET.core} of cores, ${BUDGET.overload} of floods, ${BUDGET.target} of backup targets, ${BUDGET.reverts} of reverts, ${BUDGET.lasting} of lasting faults, ${BUDGET.advice} of followed advice, ${BUDGET.disasters} of disasters, ${BUDGET.interruptions} of interrupted orders, ${BUDGET.lookup} of lookups, ${BUDGET.repeats} of repeats, ${BUDGET.timetables} of timetables, ${BUDGET.floor} of the floor or ${BUDGET.railway} of the railway each, from ${firstSeed} on`,
    );
    write(row('bug', 'found by', 'seeds', 'runs'));
    const found = new Map<PlantedBug, number>();
    let replayed = 0;
    await allOf(
      jobs,
      bugs.map((bug) => async () => {
        const lastSeed = options.firstSeed === undefined ? lastSeeds.get(bug.name) : undefined;
        const result = await findOne(workshop, bug, lastSeed, firstSeed);
        write(rowOf(result));
        if (result.found === undefined) return;
        const seed = result.seeds.at(-1)!;
        found.set(bug, seed);
        if (seed === lastSeed) replayed += 1;
        if (options.record) writeLastSeeds(project, catalogue, lastSeeds.set(bug.name, seed));
      }),
    );
    const baseline = { passed: 0, failures: [] as string[] };
    await allOf(jobs, baselineTasks(found, workshop.sound, baseline));
    for (const failure of baseline.failures) write(failure);
    write(
      `without any bug the seeds that found them: ${baseline.passed} pass, ${baseline.failures.length} fail`,
    );
    const tookS = Math.round((performance.now() - startedMs) / 1_000);
    write(
      `${found.size} of ${bugs.length} found by their property, ${replayed} of them by their last seed, in ${tookS} s; load of the machine ${loadavg()[0]?.toFixed(1)}`,
    );
    return found.size === bugs.length && baseline.failures.length === 0;
  } finally {
    workshop.close();
  }
}

/** Runs the tasks in order, at most `jobs` at a time. */
async function allOf(jobs: number, tasks: readonly (() => Promise<void>)[]): Promise<void> {
  const queue = [...tasks];
  const worker = async (): Promise<void> => {
    for (let task = queue.shift(); task !== undefined; task = queue.shift()) await task();
  };
  await Promise.all(Array.from({ length: Math.max(1, jobs) }, worker));
}

async function findOne(
  workshop: Workshop,
  bug: PlantedBug,
  lastSeed: number | undefined,
  firstSeed: number,
): Promise<PlantedResult> {
  const others = new Map<string, string>();
  const seeds: number[] = [];
  let found: string | undefined;
  let message = '';
  try {
    const bench = workshop.plant(bug.name, bug.files);
    try {
      const further = { first: firstSeed, count: BUDGET[bug.runs] };
      await bench.run([searchFor(bug, lastSeed === undefined ? [] : [lastSeed], further)], (line) => {
        const tried = JSON.parse(line) as Tried;
        seeds.push(tried.seed);
        if (tried.property === undefined) return true;
        if (!bug.properties.includes(tried.property)) {
          others.set(tried.property, others.get(tried.property) ?? tried.message ?? '');
          return true;
        }
        found = tried.property;
        return false;
      });
      message = others.size === 0 ? 'no property noticed' : 'found by other properties only';
    } finally {
      bench.close();
    }
  } catch (error) {
    const kind = error instanceof PatchError ? 'the patch no longer applies' : 'it does not run';
    message = `${kind}: ${error instanceof Error ? error.message : String(error)}`;
  }
  return { bug, found, seeds, message, others: [...others].map(([name, said]) => `${name}: ${said}`).sort() };
}

function rowOf({ bug, found, seeds, message, others }: PlantedResult): string {
  if (found !== undefined) return row(bug.name, found, String(seeds.length), bug.runs);
  const notes = [message, `expected ${bug.properties.join(' or ')}`, ...others];
  return (
    row(bug.name, 'NOT FOUND', String(seeds.length), bug.runs) + notes.map((note) => `\n    ${note}`).join('')
  );
}

const row = (bug: string, property: string, seeds: string, runs: string): string =>
  `${bug.padEnd(40)} ${property.padEnd(25)} ${seeds.padStart(6)}  ${runs}`.trimEnd();
