/** A temporary directory for a benchmark. It is removed when this process exits, even after an interrupt. */
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';

/** The removal is retried, because servers may still write files while they shut down. */
const RETRIES = { maxRetries: 10, retryDelay: 100 };

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(128 + constants.signals[signal]));

export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'railkv-bench-'));
  process.once('exit', () => removeScratch(directory));
  return directory;
}

/** Removes a temporary directory before the process exits, to free disk space for the next directory. */
export const removeScratch = (directory: string): void =>
  rmSync(directory, { recursive: true, force: true, ...RETRIES });
