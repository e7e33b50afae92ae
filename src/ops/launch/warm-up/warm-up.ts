/** Connects the warm-up to a node: the variable that switches it off, and the process's load and memory. */
import { freemem } from 'node:os';
import { performance } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import { processMemory } from '../../../server/main/process-memory.js';
import type { RunningNode } from '../../../server/main/run-node.js';
import type { RailNode } from '../../../server/node.js';
import { UsageError } from '../../../text/usage-error.js';
import { WarmUpSchedule } from './schedule.js';

/** @throws UsageError */
export function isWarmUpOn(environment: Readonly<Record<string, string | undefined>>): boolean {
  const value = environment['RAILKV_WARM_UP'] || 'on';
  if (value === 'on' || value === 'off') return value === 'on';
  throw new UsageError(`RAILKV_WARM_UP is ${JSON.stringify(value)}`, 'set it to on or off, or unset it');
}

/** Starts the preloader and the rehearsals of a running node. @returns A handle that stops the node with them. */
export function withWarmUp(
  running: RunningNode,
  { core, commandLatency }: RailNode,
): Pick<RunningNode, 'env' | 'stop'> {
  const { env, listenerHost } = running;
  core.preloader.start();
  const schedule = new WarmUpSchedule({
    env,
    nextOpeningMs: () => core.preloader.nextOpeningMs,
    async rehearse(pacing) {
      const { rehearse } = await import('./rehearsal.js'); // a node without openings never loads it
      return await rehearse({ sales: core.view.sales === 'open' ? 'open' : 'paid', listenerHost }, pacing);
    },
    realWork: () => ({
      ticketsSold: core.orderCounts.ticketsSold,
      commands: commandLatency.counts.reduce((sum, count) => sum + count),
      latencyMs: commandLatency.sumMs,
    }),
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
