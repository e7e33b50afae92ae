/**
 * The child process of a workshop. It runs seeds in sequence and prints a line of JSON for each. Its arguments are the stage
 * (see catalogue.ts), the kinds of fault (`all`, `none` or a list), the kind of cluster, a list of seeds that may be empty, and
 * the first and the number of the further seeds.
 */
import { drawSchedule, simulateCore } from '../core/core-simulation.js';
import { simulateFloor } from '../floor/floor.js';
import { simulateAdvice } from '../lasting/advice.js';
import { simulateLasting } from '../lasting/lasting.js';
import { simulateOverload } from '../overload/overload.js';
import { drawPlan, FAULT_KINDS } from '../plan.js';
import { simulateRepeats } from '../repeats/repeats.js';
import { simulateRevert } from '../reverts/reverts.js';
import { type Failure, type SimulationOptions, simulate } from '../simulation.js';
import { simulateTarget } from '../target/target-simulation.js';

export interface Tried {
  readonly seed: number;
  readonly property?: string;
  readonly message?: string;
}

/** Many short runs find more in the same time than a few long ones. */
const DURATION_MS = 10_000;

const [stage = 'nodes', faults = 'all', where = 'any', list = '', first = '1', count = '0'] =
  process.argv.slice(2);
const options: SimulationOptions = {
  durationMs: DURATION_MS,
  links: where === 'links',
  typed: where === 'typed',
  shared: where === 'shared',
  backup: where === 'backup',
  ...(faults !== 'all' && { kinds: FAULT_KINDS.filter((kind) => faults.split(',').includes(kind)) }),
};

function shapeOf(seed: number): { readonly voters: number; readonly ackQuorum: number } {
  if (stage === 'core') return drawSchedule(seed);
  const { replicas, ackQuorum } = drawPlan(seed, options).shape;
  return { voters: replicas, ackQuorum };
}

function isThere(seed: number): boolean {
  if (where === 'services' || where === 'keys') return drawPlan(seed, options)[where];
  const { voters, ackQuorum } = shapeOf(seed);
  const majority = Math.floor(voters / 2) + 1;
  if (where === 'largeAckQuorum') return ackQuorum > majority;
  return where !== 'smallAckQuorum' || (ackQuorum < majority && voters > 1);
}

async function run(seed: number): Promise<{ readonly failure: Failure | undefined }> {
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
  if (stage === 'years') return await (await import('../years/years.js')).simulateYears(seed);
  if (stage === 'railway') return await (await import('../railway/railway.js')).simulateRailway(seed);
  return stage === 'core' ? simulateCore(seed) : await simulate(seed, options);
}

function* seeds(): Generator<number> {
  const listed = list === '' ? [] : list.split(',').map(Number);
  yield* listed;
  for (let seed = Number(first), left = Number(count); left > 0; seed += 1) {
    if (!isThere(seed)) continue;
    left -= 1;
    if (!listed.includes(seed)) yield seed;
  }
}

for (const seed of seeds()) {
  const { failure } = await run(seed);
  const { property, message } = failure ?? {};
  process.stdout.write(`${JSON.stringify({ seed, property, message } satisfies TriedLine)}\n`);
}
process.exit(0); // work left over from a failed simulation need not finish

type TriedLine = { readonly [Key in keyof Tried]: Tried[Key] | undefined };
