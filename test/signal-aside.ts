/** For tests that emit signals: whoever else listens in the process would take them for real. */

/** @returns how to drop what the test has added, and put the others back */
export function aside(signal: NodeJS.Signals): () => void {
  const others = process.listeners(signal);
  process.removeAllListeners(signal);
  return () => {
    process.removeAllListeners(signal);
    for (const other of others) process.on(signal, other);
  };
}
