/** How V8 collects in a node. Measured by `npm run bench -- --overload`. */
import { setFlagsFromString } from 'node:v8';

/** Of the whole process; before its threads are started. */
export function tuneGarbageCollector(): void {
  // Where cores are short, the listener would wait many times as long for its helpers as it takes alone.
  setFlagsFromString('--no-parallel-scavenge');
  // Purchases outlive a collection while they wait. V8 would conclude that all of them live long, and keep twice the heap.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // V8 takes marking by its helpers for free, and would go through the whole heap whenever that has grown by a tenth.
  setFlagsFromString('--heap-growing-percent=100');
  // For heaps made from here on, the listener's: in a flood the buffers of a fifth of a second weigh as much as all else in it, and V8
  // would go through it whole each time, while refusals wait.
  setFlagsFromString('--initial-old-space-size=72');
}
