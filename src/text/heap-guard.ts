/**
 * Stops the reading of a file before it exhausts the heap, which would end the process. The limits of files cannot do that alone,
 * because the size of the heap depends on the machine.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { formatBytes } from './format.js';

/** V8's heap limit includes the young generation, which holds nothing for long. This is its default size. */
const YOUNG_BYTES = 96 << 20;
/** The rest of the heap is left for the work that follows the reading. */
const SHARE_MAX = 0.5;
/** The heap is collected only above this share, so that it is not collected again and again near the limit. */
const SHARE_TO_COLLECT = 0.6;
/** How many small objects may be made between two measurements. */
const WEIGHT_PER_CHECK = 1_000;

let weightSinceCheck = 0;
let collectGarbage: (() => void) | undefined;

/**
 * Call this for each row or other piece that is kept.
 * @param weight The size of the piece, in rows.
 * @returns the message of the error with which the caller must stop, if the heap is too full
 */
export function heapFault(weight = 1): string | undefined {
  weightSinceCheck += weight;
  if (weightSinceCheck < WEIGHT_PER_CHECK) return undefined;
  weightSinceCheck = 0;
  const { used_heap_size: usedBytes, heap_size_limit: limitBytes } = getHeapStatistics();
  const heapBytes = Math.max(limitBytes - YOUNG_BYTES, limitBytes / 4);
  if (usedBytes < SHARE_TO_COLLECT * heapBytes) return undefined;
  // Garbage must not count, such as the rows of a file that was refused a moment ago.
  setFlagsFromString('--expose-gc');
  collectGarbage ??= runInNewContext('gc') as () => void;
  collectGarbage();
  if (getHeapStatistics().used_heap_size < SHARE_MAX * heapBytes) return undefined;
  const doubled = 2 * Math.round(heapBytes / 2 ** 20);
  return `the input fills more than half of this process's heap of ${formatBytes(heapBytes)}: make it smaller, or set NODE_OPTIONS=--max-old-space-size=${doubled}`;
}
