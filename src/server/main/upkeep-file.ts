/**
 * Keeps the scrubber's position and the last purge in the data directory, so that a restart begins neither of them again. Older
 * releases ignore the file. It is not synced, because an old or unreadable file only makes the node repeat work.
 */
import { readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe } from '../../env/describe.js';
import type { Env } from '../../env/env.js';
import type { Purge, UpkeepProgress } from '../host/state/upkeep.js';

const FILE = 'upkeep.json';
/** The scrubber's position is saved at most this often, because it reads a small group within seconds. */
const SAVE_MS = 60_000;

export class UpkeepFile implements UpkeepProgress {
  scrubGroup = 0;
  purge: Purge | undefined;
  readonly #path: string;
  #savedMs = Number.NEGATIVE_INFINITY;
  #saving = Promise.resolve();

  /** @param onScrub Called when the scrubber begins to read a group. */
  constructor(
    directory: string,
    private readonly env: Pick<Env, 'clock' | 'log'>,
    private readonly onScrub: (group: number) => void,
  ) {
    this.#path = join(directory, FILE);
    try {
      const { scrubGroup, purge } = JSON.parse(readFileSync(this.#path, 'utf8')) as UpkeepProgress & {
        purge: Purge;
      };
      this.purge = { atMs: Number(purge.atMs) || 0, applied: [...new Map(purge.applied)] };
      this.scrubGroup = Number(scrubGroup) || 0;
    } catch (error) {
      const isNew = error instanceof Error && 'code' in error && error.code === 'ENOENT';
      if (!isNew) this.purge = { atMs: 0, applied: [] };
    }
  }

  scrubbing(group: number): void {
    this.scrubGroup = group;
    this.onScrub(group);
    if (this.env.clock.monotonicMs() - this.#savedMs >= SAVE_MS) void this.save();
  }

  purged(purge: Purge): void {
    this.purge = purge;
    void this.save();
  }

  /** Call it only while the data directory is locked. It logs a failure, and never rejects. */
  save(): Promise<void> {
    const { scrubGroup, purge } = this;
    if (purge === undefined) return this.#saving;
    this.#savedMs = this.env.clock.monotonicMs();
    const next = `${this.#path}.new`;
    this.#saving = this.#saving
      .then(() => writeFile(next, JSON.stringify({ scrubGroup, purge }), { mode: 0o600 }))
      .then(() => rename(next, this.#path))
      .catch((error: unknown) => this.env.log.warn({ error: describe(error) }, 'failed to save upkeep.json'));
    return this.#saving;
  }
}
