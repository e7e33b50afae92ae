/**
 * Runs each seed that has found a bug on the tree without any planted bug, to show that the bug caused the failure. Bugs with the
 * same stage, faults and clusters share their runs.
 */
import type { PlantedBug } from './catalogue.js';
import type { Tried } from './try-seeds.js';
import type { Bench } from './workshop.js';

/** The most seeds in one task. Long lists are divided, so that the run does not end up waiting for a single worker. */
const SEEDS_AT_ONCE = {
  nodes: 8,
  core: 200,
  railway: 8,
  overload: 8,
  target: 8,
  reverts: 8,
  lasting: 8,
  advice: 8,
  disasters: 8,
  interruptions: 2,
  lookup: 8,
  years: 1,
  repeats: 4,
  floor: 8,
} as const;

/** Returns the arguments of `try-seeds.ts` that run these seeds. */
export const argumentsOf = (bug: PlantedBug, seeds: readonly number[]): string[] => [
  bug.runs,
  faultsOf(bug),
  bug.where,
  seeds.join(),
];

const faultsOf = ({ faults }: PlantedBug): string =>
  faults === undefined ? 'all' : faults.length === 0 ? 'none' : faults.join();

/** Returns the baseline runs as tasks, which idle workers take one at a time. */
export function baselineTasks(
  found: ReadonlyMap<PlantedBug, number>,
  sound: Bench,
  baseline: { passed: number; readonly failures: string[] },
): (() => Promise<void>)[] {
  const shared = new Map<string, { readonly bug: PlantedBug; readonly seeds: Set<number> }>();
  for (const [bug, seed] of found) {
    const key = argumentsOf(bug, []).join(' ');
    const known = shared.get(key) ?? { bug, seeds: new Set<number>() };
    known.seeds.add(seed);
    shared.set(key, known);
  }
  return [...shared.values()].flatMap(({ bug, seeds }) => {
    const ordered = [...seeds].sort((a, b) => a - b);
    const size = SEEDS_AT_ONCE[bug.runs];
    const parts = Array.from({ length: Math.ceil(ordered.length / size) }, (_, at) =>
      ordered.slice(at * size, (at + 1) * size),
    );
    return parts.map((part) => async () => {
      await sound.run(argumentsOf(bug, part), (text) => {
        const { seed, property, message } = JSON.parse(text) as Tried;
        if (property === undefined) baseline.passed += 1;
        else
          baseline.failures.push(
            `seed ${seed} (${bug.runs}, faults ${faultsOf(bug)}, ${bug.where}) fails without any bug: ${property}: ${message}`,
          );
        return true;
      });
    });
  });
}
