/** Reloads credential files that have changed. Nodes, services, the gateway, the CLI and the SDK all use it. */
import { statSync } from 'node:fs';
import type { CredentialReport } from './credential-report.js';
import { describe } from './describe.js';

/** How often a running process checks its credential files. */
export const FILES_POLL_MS = 2_000;

/** 'taken' after a reload, the error if it is a new one, and otherwise undefined. */
export type ReloadResult = 'taken' | { readonly wrong: string } | undefined;

/** A set of files that are read together, and the last valid value read from them. */
export class FileSet<T> {
  #stamp = '';
  #failed = '';
  value: T;
  /** Why the files were refused, while their earlier value stays in use. */
  wrong: string | undefined;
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
   * @param retry Whether to reread refused files although they are unchanged.
   */
  reload(retry = false): ReloadResult {
    let stamp = '';
    try {
      stamp = this.#readStamp();
      if (stamp === this.#stamp) {
        this.#accept(stamp);
        return undefined;
      }
      if (stamp === this.#failed && !retry) return undefined;
      this.value = this.read(this.value);
    } catch (error) {
      const wrong = describe(error);
      const isNewError = this.#failed !== stamp || this.wrong !== wrong;
      this.#failed = stamp;
      this.wrong = wrong;
      return isNewError ? { wrong } : undefined;
    }
    this.#accept(stamp);
    for (const listener of this.listeners) listener();
    return 'taken';
  }

  report(use: string): CredentialReport {
    const {
      wrong: why,
      paths: [file = ''],
    } = this;
    return { certificates: [], findings: why === undefined ? [] : [{ use, file, state: 'refused', why }] };
  }

  #accept(stamp: string): void {
    this.#stamp = stamp;
    this.#failed = '';
    this.wrong = undefined;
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
