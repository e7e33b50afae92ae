/** Runs each seed that has found a bug on the tree without any planted bug, to show that the bug caused the failure. */
import type { PlantedBug } from './catalogue.js';
import type { Search, Tried } from './try-seeds.js';
import type { Bench } from './workshop.js';

/** The seeds of one process. A new process runs its first seed at half the speed, but a long list would keep the last worker alone. */
const SEEDS_PER_PROCESS = 12;

/** Returns the argument of `try-seeds.ts` that runs these seeds in the simulation of a bug. */
export const searchFor = (
  { runs, faults, where }: PlantedBug,
  seeds: readonly number[],
  further?: Search['further'],
): string =>
  JSON.stringify({
    stage: runs,
    ...(faults && { faults }),
    where,
    seeds,
    ...(further && { further }),
  } satisfies Search);

/** Returns the baseline runs as tasks, which idle workers take one at a time. */
export function baselineTasks(
  found: ReadonlyMap<PlantedBug, number>,
  sound: Bench,
  baseline: { passed: number; readonly failures: string[] },
): (() => Promise<void>)[] {
  // Bugs with the same stage, faults, clusters and seed share a run, and sorting keeps each stage in few processes.
  const searches = [...new Set(found.entries().map(([bug, seed]) => searchFor(bug, [seed])))].sort();
  return Array.from({ length: Math.ceil(searches.length / SEEDS_PER_PROCESS) }, (_, at) => async () => {
    const part = searches.slice(at * SEEDS_PER_PROCESS, (at + 1) * SEEDS_PER_PROCESS);
    let done = 0;
    await sound.run(part, (text) => {
      const { property, message } = JSON.parse(text) as Tried;
      if (property === undefined) baseline.passed += 1;
      else baseline.failures.push(`${part[done]} fails without any bug: ${property}: ${message}`);
      done += 1;
      return true;
    });
  });
}
