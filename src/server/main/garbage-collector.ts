/** Tunes V8's garbage collector for a node. The settings were measured with `npm run bench -- --overload`. */
import { setFlagsFromString } from 'node:v8';

/** Affects the whole process. Call it before any worker thread is started. */
export function tuneGarbageCollector(): void {
  // With few cores, the listener thread waits far longer for V8's helper threads than a scavenge takes on one thread.
  setFlagsFromString('--no-parallel-scavenge');
  // Purchases that wait for their commit survive a collection. V8 would conclude that all purchases are long-lived and allocate
  // them in the old generation, which doubles the heap.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // V8 treats concurrent marking as free, and would mark the whole heap each time that it grows by a tenth.
  setFlagsFromString('--heap-growing-percent=100');
  // This applies to heaps created from now on, which means the listener's. Under a flood of requests, the buffers allocated in 200 ms
  // are as large as the rest of that heap. Without this flag, V8 would run a full collection that often, which delays the rejection of
  // excess requests.
  setFlagsFromString('--initial-old-space-size=72');
}
