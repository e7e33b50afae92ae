/** Reads how much memory this process may use, from V8 and the operating system. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { Memory } from '../config/cache-size.js';
import { flaggedSemiSpaceBytes, type Runtime, youngGenerationFlags } from '../config/young-generation.js';

export function processMemory(): Memory {
  const machineBytes = totalmem();
  // Without a cgroup limit this is 0 or 2^64.
  const limitBytes = process.constrainedMemory();
  return {
    heapBytes: getHeapStatistics().heap_size_limit,
    semiSpaceBytes: flaggedSemiSpaceBytes(process),
    machineBytes,
    containerBytes: limitBytes > 0 && limitBytes < machineBytes ? limitBytes : undefined,
  };
}

/** Returns the flags of `node` for a server that shares this process's machine or container with `nodes` nodes. */
export function serverFlags(nodes: number, runtime: Runtime = process): string[] {
  const { machineBytes, containerBytes = machineBytes } = processMemory();
  return youngGenerationFlags(runtime, containerBytes, nodes);
}
