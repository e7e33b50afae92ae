/**
 * Runs everything that follows from one callback, including promises, before the next callback. Node can drain its microtasks
 * synchronously when asked from a macrotask. Where it cannot, each callback costs a turn of the real event loop.
 */

interface WithTickCallback {
  readonly _tickCallback?: () => void;
}

/** Runs all pending microtasks. Call it only from a macrotask, because it does nothing inside a microtask. */
export const drainMicrotasks = (process as unknown as WithTickCallback)._tickCallback?.bind(process);
