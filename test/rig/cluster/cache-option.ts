/** The `--cache` option of the demonstrations, and the report that shows whether the cache was small enough to force evictions. */
import { InvalidArgumentError, Option } from 'commander';
import { LIMITS, parseLimit } from '../../../src/server/config/limits.js';
import type { NodeProcesses } from '../../cluster/node-processes.js';

export const cacheOption = (): Option =>
  new Option('--cache <size>', 'limits.cache of the nodes; 16KiB forces constant eviction').argParser(
    (text) => {
      const parsed = parseLimit(LIMITS.cache, text);
      if (typeof parsed === 'string') throw new InvalidArgumentError(`It ${parsed}.`);
      return text;
    },
  );

/** One line for each node. A node's counters start at zero with its process. */
export async function describeCaches({ nodes }: NodeProcesses): Promise<string> {
  const lines = nodes.map(async ({ id, http }) => {
    const metrics = await (await fetch(`http://${http}/metrics`)).text();
    const value = (name: string): number =>
      Number(new RegExp(`^railkv_cache_${name} (.+)$`, 'm').exec(metrics)?.[1]);
    return `cache of ${id} since its last start: ${value('evictions_total')} evictions, ${value('misses_total')} misses, ${value('hits_total')} hits, ${value('load_seconds_total').toFixed(1)} s loading`;
  });
  return (await Promise.all(lines)).join('\n');
}
