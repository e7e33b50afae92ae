/** A helper for tests that emit signals. Other listeners in the process must be removed, or they would treat the signal as real. */

/** Removes the signal's listeners. Returns a function that removes the listeners added by the test and restores the original ones. */
export function aside(signal: NodeJS.Signals): () => void {
  const others = process.listeners(signal);
  process.removeAllListeners(signal);
  return () => {
    process.removeAllListeners(signal);
    for (const other of others) process.on(signal, other);
  };
}
