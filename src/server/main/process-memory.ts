/** Reads how much memory this process may use, from V8 and the operating system. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { Memory } from '../config/cache-size.js';

export function processMemory(): Memory {
  const machineBytes = totalmem();
  // Without a cgroup limit this is undefined, 0 or 2^64, depending on the version of Node.js.
  const limitBytes = process.constrainedMemory();
  return {
    heapBytes: getHeapStatistics().heap_size_limit,
    machineBytes,
    containerBytes: limitBytes > 0 && limitBytes < machineBytes ? limitBytes : undefined,
  };
}
