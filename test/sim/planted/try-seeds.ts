/** The child process of a workshop. Each argument is a `Search` as JSON. It runs the seeds in sequence, and prints a line of JSON for each. */

import { drawSchedule, simulateCore } from '../core/core-simulation.js';
import { simulateFloor } from '../floor/floor.js';
import { simulateAdvice } from '../lasting/advice.js';
import { simulateLasting } from '../lasting/lasting.js';
import { simulateOverload } from '../overload/overload.js';
import { drawPlan, type FaultKind } from '../plan.js';
import { simulateRepeats } from '../repeats/repeats.js';
import { simulateRevert } from '../reverts/reverts.js';
import { type Failure, type SimulationOptions, simulate } from '../simulation.js';
import { simulateTarget } from '../target/target-simulation.js';
import type { Stage, Where } from './catalogue.js';

export interface Search {
  readonly stage: Stage;
  /** Absent: each seed draws from all kinds. */
  readonly faults?: readonly FaultKind[];
  readonly where: Where;
  readonly seeds: readonly number[];
  /** The seeds that follow those. Only seeds that draw the right kind of cluster count. */
  readonly further?: { readonly first: number; readonly count: number };
}

export interface Tried {
  readonly seed: number;
  readonly property?: string;
  readonly message?: string;
}

/** Many short runs find more in the same time than a few long ones. */
const DURATION_MS = 10_000;

const optionsOf = ({ faults, where }: Search): SimulationOptions => ({
  durationMs: DURATION_MS,
  links: where === 'links',
  typed: where === 'typed',
  shared: where === 'shared',
  backup: where === 'backup',
  ...(faults && { kinds: faults }),
});

function shapeOf(search: Search, seed: number): { readonly voters: number; readonly ackQuorum: number } {
  if (search.stage === 'core') return drawSchedule(seed);
  const { replicas, ackQuorum } = drawPlan(seed, optionsOf(search)).shape;
  return { voters: replicas, ackQuorum };
}

function isThere(search: Search, seed: number): boolean {
  const { where } = search;
  if (where === 'services' || where === 'keys') return drawPlan(seed, optionsOf(search))[where];
  const { voters, ackQuorum } = shapeOf(search, seed);
  const majority = Math.floor(voters / 2) + 1;
  if (where === 'largeAckQuorum') return ackQuorum > majority;
  return where !== 'smallAckQuorum' || (ackQuorum < majority && voters > 1);
}

async function run(search: Search, seed: number): Promise<{ readonly failure: Failure | undefined }> {
  const { stage } = search;
  if (stage === 'overload') return await simulateOverload(seed);
  if (stage === 'reverts') return await simulateRevert(seed);
  if (stage === 'repeats') return await simulateRepeats(seed);
  if (stage === 'floor') return await simulateFloor(seed);
  if (stage === 'advice') return await simulateAdvice(seed);
  if (stage === 'lasting') return await simulateLasting(seed);
  if (stage === 'target') return await simulateTarget(seed);
  if (stage === 'interruptions')
    return await (await import('../interruptions/interruptions.js')).simulateInterruptions(seed);
  if (stage === 'disasters') return await (await import('../disasters/disasters.js')).simulateDisaster(seed);
  if (stage === 'lookup') return await (await import('../lookup/lookup.js')).simulateLookups(seed);
  if (stage === 'timetables')
    return await (await import('../timetables/timetables.js')).simulateTimetables(seed);
  if (stage === 'years') return await (await import('../years/years.js')).simulateYears(seed);
  if (stage === 'railway') return await (await import('../railway/railway.js')).simulateRailway(seed);
  return stage === 'core' ? simulateCore(seed) : await simulate(seed, optionsOf(search));
}

function* seedsOf(search: Search): Generator<number> {
  const { seeds: listed, further = { first: 1, count: 0 } } = search;
  yield* listed;
  for (let seed = further.first, left = further.count; left > 0; seed += 1) {
    if (!isThere(search, seed)) continue;
    left -= 1;
    if (!listed.includes(seed)) yield seed;
  }
}

for (const search of process.argv.slice(2).map((text) => JSON.parse(text) as Search))
  for (const seed of seedsOf(search)) {
    const { failure } = await run(search, seed);
    const { property, message } = failure ?? {};
    process.stdout.write(`${JSON.stringify({ seed, property, message } satisfies TriedLine)}\n`);
  }
process.exit(0); // work left over from a failed simulation need not finish

type TriedLine = { readonly [Key in keyof Tried]: Tried[Key] | undefined };
