/** A temporary directory for a benchmark. It is removed when this process exits, even after an interrupt. */
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';

/** Servers may still write while they end. */
const RETRIES = { maxRetries: 10, retryDelay: 100 };

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(128 + constants.signals[signal]));

export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'railkv-bench-'));
  process.once('exit', () => removeScratch(directory));
  return directory;
}

/** Before the process ends, to make room for the next one. */
export const removeScratch = (directory: string): void =>
  rmSync(directory, { recursive: true, force: true, ...RETRIES });
