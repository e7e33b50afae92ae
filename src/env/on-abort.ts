/**
 * Shares one abort listener per AbortSignal among many calls. An application may pass one signal to a thousand calls, and adding a
 * listener takes time in proportion to the listeners that the signal already has.
 */

interface Registration {
  readonly calls: Set<() => void>;
  readonly listener: () => void;
}

const REGISTRATIONS = new WeakMap<AbortSignal, Registration>();

/**
 * Calls `callback` when the signal aborts, and returns a function that unregisters it.
 * @param signal It must not have aborted yet, or the callback is never called.
 */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  if (signal === undefined) return () => {};
  const call = (): void => callback(); // The wrapper allows the same callback to be registered twice.
  const registration = REGISTRATIONS.get(signal) ?? register(signal);
  registration.calls.add(call);
  return () => {
    registration.calls.delete(call);
    if (registration.calls.size > 0 || REGISTRATIONS.get(signal) !== registration) return;
    REGISTRATIONS.delete(signal);
    signal.removeEventListener('abort', registration.listener);
  };
}

function register(signal: AbortSignal): Registration {
  const calls = new Set<() => void>();
  const listener = (): void => {
    REGISTRATIONS.delete(signal);
    for (const call of [...calls]) if (calls.delete(call)) call();
  };
  const registration = { calls, listener };
  REGISTRATIONS.set(signal, registration);
  signal.addEventListener('abort', listener, { once: true });
  return registration;
}

/** Returns the signal's reason as an Error. If the application aborted with an Error, it gets that same object back. */
export function abortReason(signal: AbortSignal | undefined): Error {
  const reason: unknown = signal?.reason;
  return Error.isError(reason) ? reason : new Error('the call was aborted', { cause: reason });
}
