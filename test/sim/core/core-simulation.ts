/**
 * Runs one seed of the core simulation: Raft cores without node, store or clients. Faults include lost, duplicated and delayed
 * messages, slow disks that lose unsynced writes, crashes, partitions, transfers and membership changes. It runs hundreds of
 * times as many elections per second as whole nodes do, so it reaches rare orders of events.
 */
import { NeverRecovers, runSchedule, type Schedule } from '../../../src/raft/testing/schedule.js';
import { DurableLogs } from '../checkers/durable-logs.js';
import { consensusCheckers } from '../checkers/index.js';
import type { Figures } from '../figures.js';
import { SeededRandom } from '../seeded-random.js';
import type { Failure } from '../simulation.js';
import { PropertyViolation } from '../world.js';
import { CoreWorld } from './core-world.js';

export interface CoreOutcome {
  readonly schedule: Schedule;
  readonly hash: string;
  readonly figures: Figures;
  readonly failure: Failure | undefined;
}

const GROUPS = [
  { voters: 3, ackQuorum: 2 },
  { voters: 3, ackQuorum: 2 },
  { voters: 5, ackQuorum: 3 },
  { voters: 3, ackQuorum: 1 },
  { voters: 3, ackQuorum: 3 },
  { voters: 4, ackQuorum: 2 },
  { voters: 5, ackQuorum: 2 },
  { voters: 5, ackQuorum: 5 },
] as const;

const STEPS_MIN = 500;
const STEPS_MAX = 3_000;

export function drawSchedule(seed: number): Schedule {
  const random = new SeededRandom(seed ^ 0xc0de);
  return {
    seed,
    ...random.pick(GROUPS),
    steps: random.between(STEPS_MIN, STEPS_MAX),
    changesMembers: random.chance(0.3),
    options: {
      checkQuorum: random.chance(0.7),
      storageOrder: random.chance(0.1) ? 'strict' : 'lean',
      // Down to one entry a message, so that a log is caught up in many steps.
      maxSizePerMessage: random.pick([0, 60, 200]),
    },
    replays: random.chance(0.5),
  };
}

export function simulateCore(seed: number): CoreOutcome {
  const schedule = drawSchedule(seed);
  const logs = new DurableLogs();
  const world = new CoreWorld([...consensusCheckers(logs), logs]);
  let failure: Failure | undefined;
  try {
    runSchedule(schedule, world);
  } catch (error) {
    failure = judged(error, world);
  }
  world.figures.events = world.hash.count;
  return { schedule, hash: world.hash.text, figures: world.figures, failure };
}

/**
 * Converts an error into a failure. A failed assertion in the Raft core is `NoSurprisingExit`, because it would crash a real
 * node.
 */
function judged(error: unknown, world: CoreWorld): Failure {
  const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
  const message = cause instanceof Error ? cause.message : String(cause);
  const dialogue = world.dialogue.lines();
  if (cause instanceof PropertyViolation) return { property: cause.property, message, dialogue };
  return { property: cause instanceof NeverRecovers ? 'Liveness' : 'NoSurprisingExit', message, dialogue };
}
