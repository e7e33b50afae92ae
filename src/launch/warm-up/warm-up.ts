/** Connects the warm-up to a process: the variable that switches it off, and the process's load and memory. */
import { freemem } from 'node:os';
import { performance } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import type { Env } from '../../env/env.js';
import { processMemory } from '../../server/main/process-memory.js';
import { UsageError } from '../../text/usage-error.js';
import type { RehearsalPlan } from './rehearsal.js';
import { type ScheduleParts, WarmUpSchedule } from './schedule.js';

/** @throws UsageError */
export function isWarmUpOn(environment: Readonly<Record<string, string | undefined>>): boolean {
  const value = environment['RAILKV_WARM_UP'] || 'on';
  if (value === 'on' || value === 'off') return value === 'on';
  throw new UsageError(`RAILKV_WARM_UP is ${JSON.stringify(value)}`, 'set it to on or off, or unset it');
}

interface Running {
  readonly env: Env;
  stop(): Promise<void>;
}

/** Starts the warm-up of a running node, services process or gateway. @returns A handle that stops both. */
export function withWarmUp(
  running: Running,
  plan: () => RehearsalPlan,
  nextOpeningMs: ScheduleParts['nextOpeningMs'],
): Running {
  const { env } = running;
  const schedule = new WarmUpSchedule({
    env,
    nextOpeningMs,
    // Imported on first use, so that loading it does not delay the start.
    rehearse: async (pacing) => await (await import('./rehearsal.js')).rehearse(plan(), pacing),
    busyMs: () => performance.eventLoopUtilization().active,
    spareBytes,
  });
  schedule.start();
  return {
    env,
    stop() {
      schedule.stop();
      return running.stop();
    },
  };
}

function spareBytes(): number {
  const { containerBytes = Infinity } = processMemory();
  const heapBytes = getHeapStatistics().total_available_size;
  return Math.min(heapBytes, freemem(), containerBytes - process.memoryUsage.rss());
}
