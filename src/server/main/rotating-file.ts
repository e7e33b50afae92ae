/**
 * One file of the audit log: an append-only file of lines that is synced after each batch and rotated by size. A failed write
 * ends the process, like any failed write of a node. pino's destination is not used, because it would sync on the event loop, one
 * line at a time.
 */
import { type FileHandle, mkdir, open, rename, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Env, Timer } from '../../env/env.js';
import { syncDirectory } from '../../store/level/level-disk.js';
import { lostFrom } from '../../store/level/opened-path.js';
import { unusable } from '../../store/level/unusable.js';

/** The number of rotated files. `NAME.1` is the newest. */
const KEPT = 16;

export interface RotatingFileOptions {
  /** The file's directory is created if it is missing, but not the directories above that. */
  readonly path: string;
  /** The file is rotated once it has this size. */
  readonly bytesMax: number;
  /** How long a line waits for more lines to share its write and sync. */
  readonly gatherMs: number;
}

export class RotatingFile {
  readonly #path: string;
  #waiting: string[] = [];
  #gathering: Timer | undefined;
  /** Resolves once the last batch that was begun is on disk. */
  #written: Promise<void> = Promise.resolve();
  #file: FileHandle | undefined;
  #bytes = 0;

  constructor(
    private readonly env: Pick<Env, 'clock' | 'fatal'>,
    private readonly options: RotatingFileOptions,
  ) {
    this.#path = options.path;
  }

  /**
   * Checks that the file, if it exists, is writable, so that a node fails at startup and not at its first command.
   * @throws StoreError UNUSABLE
   */
  async requireWritable(): Promise<void> {
    try {
      await (await open(this.#path, 'r+')).close();
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT'))
        throw unusable(this.#path, error);
    }
  }

  /** @param line The text without a line break. */
  append(line: string): void {
    this.#waiting.push(`${line}\n`);
    if (this.#waiting.length === 1)
      this.#gathering = this.env.clock.after(this.options.gatherMs, () => this.#flush());
  }

  /** Resolves once every appended line is on disk. */
  async close(): Promise<void> {
    this.#gathering?.cancel();
    this.#flush();
    await this.#written;
    await this.#close();
  }

  #flush(): void {
    this.#written = this.#written.then(() =>
      this.#write().catch((error: unknown) =>
        this.env.fatal(`the audit log ${this.#path} cannot be written`, error),
      ),
    );
  }

  async #close(): Promise<void> {
    await this.#file?.close();
    this.#file = undefined;
  }

  async #write(): Promise<void> {
    if (this.#waiting.length === 0) return;
    const bytes = Buffer.from(this.#waiting.join(''));
    this.#waiting = [];
    const file = await this.#opened();
    await file.appendFile(bytes);
    await file.datasync();
    this.#bytes += bytes.length;
    if (this.#bytes >= this.options.bytesMax) await this.#rotate();
  }

  async #opened(): Promise<FileHandle> {
    // Reopen the file if another program (such as logrotate) has moved or deleted it, because new lines would otherwise be lost.
    if (this.#file !== undefined && (await lostFrom(this.#path, this.#file)) !== undefined)
      await this.#close();
    if (this.#file === undefined) {
      await mkdir(dirname(this.#path)).catch(unlessThere); // not recursive, so that a deleted data directory is not recreated
      this.#file = await open(this.#path, 'a+', 0o600);
      this.#bytes = (await this.#file.stat()).size;
      if (await this.#isCut(this.#file)) await this.#file.appendFile('\n');
      // Sync the directories too, because a power failure loses a synced file whose directory entry is not durable.
      for (const each of [dirname(this.#path), dirname(dirname(this.#path))]) await syncDirectory(each);
    }
    return this.#file;
  }

  /** Whether a crash left a partial last line, which the next line must not be appended to. */
  async #isCut(file: FileHandle): Promise<boolean> {
    if (this.#bytes === 0) return false;
    const { buffer } = await file.read(Buffer.alloc(1), 0, 1, this.#bytes - 1);
    return buffer.toString() !== '\n';
  }

  async #rotate(): Promise<void> {
    await this.#close();
    for (let number = KEPT - 1; number >= 0; number -= 1) {
      const from = number === 0 ? this.#path : `${this.#path}.${number}`;
      if ((await stat(from).catch(() => undefined)) !== undefined)
        await rename(from, `${this.#path}.${number + 1}`);
    }
  }
}

function unlessThere(error: unknown): void {
  if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error;
}
