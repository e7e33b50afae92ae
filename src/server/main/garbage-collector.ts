/** Tunes V8's garbage collector for a server process. The settings were measured with `npm run bench -- --overload`. */
import { setFlagsFromString } from 'node:v8';

/** Affects the whole process. Call it before any worker thread is started. */
export function tuneGarbageCollector(): void {
  // Run minor collections (scavenges) on one thread. With few cores, the listener thread waits far longer for V8's helper threads
  // than it needs to do the work alone.
  setFlagsFromString('--no-parallel-scavenge');
  // Turn off pretenuring. Purchases that wait for their commit survive a collection, so V8 would conclude that all purchases are
  // long-lived and allocate them in the old generation. That doubles the heap.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Let the heap double between full collections. V8 treats concurrent marking as free, and would otherwise mark the whole heap
  // each time that it grows by a tenth.
  setFlagsFromString('--heap-growing-percent=100');
  // Raise the size at which a new heap gets its first full collection. This affects only the listener thread, whose heap is
  // created later. Under a flood of requests, that thread allocates as many bytes of buffers in 200 ms as the rest of its heap
  // holds. Without this flag, V8 would run a full collection every 200 ms, which delays the rejection of excess requests.
  setFlagsFromString('--initial-old-space-size=72');
  // The flag that sizes the main thread's young generation (config/young-generation.ts) would override the listener thread's own
  // size. Clearing it does not affect the main thread, whose heap exists already.
  setFlagsFromString('--max-semi-space-size=0');
  // Do not shrink an idle heap, because that also discards compiled code. This too affects only the listener thread.
  setFlagsFromString('--no-memory-reducer');
  // Keep the code of a sale while no sale runs. V8 drops the bytecode and the type feedback of a function that has not run during
  // several collections.
  setFlagsFromString('--no-flush-bytecode');
}
