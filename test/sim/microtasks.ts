/**
 * Runs everything that follows from one callback, including promises, before the next callback. Node can drain its microtasks
 * synchronously when asked from a macrotask. Where it cannot, each callback costs a turn of the real event loop.
 */

interface WithTickCallback {
  readonly _tickCallback?: () => void;
}

/** Only from a macrotask: within a microtask it does nothing. */
export const drainMicrotasks = (process as unknown as WithTickCallback)._tickCallback?.bind(process);
