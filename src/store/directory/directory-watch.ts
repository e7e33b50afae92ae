/**
 * Ends the process if its data directory is deleted, moved or replaced. The operating system would let the node keep writing to
 * the unlinked files, and every write that it acknowledged from then on would be lost when it exits.
 */

import { die } from '../../env/end-process.js';
import type { Env, Timer } from '../../env/env.js';
import type { Disk } from '../engine.js';
import { StoreError } from '../store-error.js';

const CHECK_INTERVAL_MS = 2_000;
const TAKEN_AWAY = 'the data directory was deleted, moved or replaced while the node was running';

export class DirectoryWatch {
  #timer: Timer | undefined;
  #stopped = false;

  constructor(
    private readonly disk: Disk,
    private readonly env: Env,
  ) {
    this.#wait();
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  #wait(): void {
    this.#timer = this.env.clock.after(CHECK_INTERVAL_MS, () => void this.#check());
  }

  async #check(): Promise<void> {
    const lost = await this.disk.lost();
    if (this.#stopped) return;
    if (lost === undefined) this.#wait();
    else await die(this.env, TAKEN_AWAY, new StoreError('UNUSABLE', lost));
  }
}
