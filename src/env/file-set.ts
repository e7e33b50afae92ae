/** Reloads credential files that have changed. Nodes, services, the gateway, the CLI and the SDK all use it. */
import { statSync } from 'node:fs';
import { describe } from './describe.js';

/** How often a running process checks its credential files. */
export const FILES_POLL_MS = 2_000;

/** A set of files that are read together, and the last valid value read from them. */
export class FileSet<T> {
  #stamp = '';
  #failed = '';
  value: T;
  readonly listeners: (() => void)[] = [];

  /** @throws Error If the files are missing or invalid. */
  constructor(
    private readonly paths: readonly string[],
    private readonly read: (current?: T) => T,
  ) {
    this.#stamp = this.#readStamp();
    this.value = read();
  }

  /**
   * Rereads the files if they have changed.
   * @returns 'taken' after a reload, the error if it is a new one, and otherwise undefined.
   */
  reload(): 'taken' | { readonly wrong: string } | undefined {
    let stamp = '';
    try {
      stamp = this.#readStamp();
      if (stamp === this.#stamp || stamp === this.#failed) return undefined;
      this.value = this.read(this.value);
    } catch (error) {
      const wrong = describe(error);
      const isNewError = this.#failed !== (stamp === '' ? wrong : stamp);
      this.#failed = stamp === '' ? wrong : stamp;
      return isNewError ? { wrong } : undefined;
    }
    this.#stamp = stamp;
    this.#failed = '';
    for (const listener of this.listeners) listener();
    return 'taken';
  }

  #readStamp(): string {
    return this.paths
      .map((path) => {
        // Whether a missing file is a fault is for the reader to say.
        const { mtimeMs, size, ino } = statSync(path, { throwIfNoEntry: false }) ?? {};
        return `${mtimeMs}:${size}:${ino}`;
      })
      .join(' ');
  }
}
