/** The environment of a save, a verification or a restore. The CLI provides it, and shows the progress. */

import type { CallOptions, RailkvClient } from '../../client/index.js';
import type { Clock } from '../../env/env.js';

export interface BackupJob {
  /** The version of this program, which a manifest records. */
  readonly version: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The wall clock, in ms since the epoch. */
  nowMs(): number;
  /** Begins a phase of `total` steps. */
  progress(label: string, total: number): { update(done: number, note?: string): void; stop(): void };
}

export interface SaveJob extends BackupJob {
  client(): Promise<RailkvClient>;
  /** Whether the client connects with TLS, which a manifest records. */
  usesTls?(): boolean;
  readonly call: CallOptions;
  readonly clock: Clock;
}

/** Runs a phase with one step for each item, in order. */
export async function eachWithProgress<T>(
  job: Pick<BackupJob, 'progress'>,
  label: string,
  items: readonly T[],
  step: (item: T) => Promise<void>,
): Promise<void> {
  const progress = job.progress(label, items.length);
  try {
    for (const [at, item] of items.entries()) {
      await step(item);
      progress.update(at + 1);
    }
  } finally {
    progress.stop();
  }
}
