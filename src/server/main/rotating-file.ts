/**
 * One file of the audit log: an append-only file of lines that is synced after each batch and rotated by size. A failed write
 * ends the process, like any failed write of a node. pino's destination is not used, because it would sync on the event loop, one
 * line at a time.
 *
 * The newest rotated files are `NAME.1` to `NAME.16`, and are always kept. An older one is named after the time of its last line,
 * and is kept within the limits of age and size. If the size limit deletes it early, an empty file of its name records that.
 */
import { chmod, type FileHandle, mkdir, open, readdir, rename, rm, stat, truncate } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Env, Timer } from '../../env/env.js';
import { syncDirectory } from '../../store/level/level-disk.js';
import { lostFrom } from '../../store/level/opened-path.js';
import { unusable } from '../../store/level/unusable.js';

/** The number of numbered files. `NAME.1` is the newest. */
const NUMBERED = 16;
/** The suffix of an older file: a time without colons, which some file systems and copying tools refuse. */
const DATED = /^(\d{4}-\d\d-\d\dT\d\d)(\d\d)(\d\d\.\d{3}Z)$/;

/** File systems round the time of a change down. */
const MTIME_ERROR_MS = 2_000n;

export interface Retention {
  readonly ageMs: number;
  /** The most bytes of the file and its rotated files together. */
  readonly bytes: number;
}

interface RotatedFile {
  readonly path: string;
  readonly bytes: number;
  /** The time of its last line. Undefined for a numbered file. */
  readonly untilMs: number | undefined;
}

export interface RotatingFileOptions {
  /** The file's directory is created if it is missing, but not the directories above that. */
  readonly path: string;
  /** The file is rotated once it has this size. */
  readonly bytesMax: number;
  /** How long a line waits for more lines to share its write and sync. */
  readonly gatherMs: number;
  readonly retention: Retention;
}

export class RotatingFile {
  readonly #path: string;
  #waiting: string[] = [];
  #gathering: Timer | undefined;
  /** Resolves once the last batch that was begun is on disk. */
  #written: Promise<void> = Promise.resolve();
  #file: FileHandle | undefined;
  #bytes = 0;
  #cutUntilMs: number | undefined;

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
      if (!hasCode(error, 'ENOENT')) throw unusable(this.#path, error);
    }
  }

  /** Applies the retention now, and not only at the next rotation. */
  expire(): Promise<void> {
    return this.#enqueue(() => this.#expire());
  }

  /** The time up to which the size limit has deleted lines that are not old enough. Undefined if it has not, or has room again. */
  get cutUntilMs(): number | undefined {
    return this.#cutUntilMs;
  }

  /** @param line The text without a line break. */
  append(line: string): void {
    this.#waiting.push(`${line}\n`);
    if (this.#waiting.length === 1)
      this.#gathering = this.env.clock.after(this.options.gatherMs, () => this.#flush());
  }

  /**
   * Yields the content of the file and of its rotated files, newest first. A rotation moves a file only to a name that is read later,
   * so none is missed, and its inode shows that it has been read.
   * Each content may be overwritten by the next.
   * @param sinceMs Files whose last line is older are left out.
   */
  async *newestFirst(sinceMs: number): AsyncIterable<Buffer> {
    await this.#enqueue(() => this.#write());
    const seen = new Set<bigint>();
    // The files share one buffer, because filling new memory costs more than searching it.
    let buffer = Buffer.alloc(0);
    for await (const path of this.#pathsNewestFirst()) {
      await using file = await open(path, 'r').catch(unless('ENOENT'));
      if (file === undefined) continue;
      const { ino, mtimeMs, size } = await file.stat({ bigint: true });
      if (seen.has(ino) || mtimeMs + MTIME_ERROR_MS < sinceMs) continue;
      seen.add(ino);
      if (size > buffer.length) buffer = Buffer.allocUnsafe(Number(size));
      yield await readInto(buffer, file);
    }
  }

  async *#pathsNewestFirst(): AsyncIterable<string> {
    yield this.#path;
    for (let number = 1; number <= NUMBERED; number += 1) yield `${this.#path}.${number}`;
    for (const { path, untilMs } of (await this.#rotatedFiles()).reverse())
      if (untilMs !== undefined) yield path;
  }

  /** Resolves once every appended line is on disk. */
  async close(): Promise<void> {
    this.#gathering?.cancel();
    this.#flush();
    await this.#written;
    await this.#close();
  }

  #flush(): void {
    void this.#enqueue(() => this.#write());
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#written = this.#written.then(() =>
      work().catch((error: unknown) =>
        this.env.fatal(`the audit log ${this.#path} cannot be written`, error),
      ),
    );
    return this.#written;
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
      // The call is not recursive, so that a deleted data directory is not recreated.
      await mkdir(dirname(this.#path), 0o700).catch(unless('EEXIST'));
      this.#file = await open(this.#path, 'a+', 0o600);
      await this.#file.chmod(0o600).catch(unless('EPERM')); // Another program may have created the file.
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
    for (let number = NUMBERED; number >= 0; number -= 1) {
      const from = number === 0 ? this.#path : `${this.#path}.${number}`;
      const found = await stat(from).catch(unless('ENOENT'));
      if (found !== undefined)
        await rename(
          from,
          number === NUMBERED ? await this.#datedPath(found.mtimeMs) : `${this.#path}.${number + 1}`,
        );
    }
    await this.#expire();
  }

  /** Returns an unused name, because the times of files can be equal. */
  async #datedPath(untilMs: number): Promise<string> {
    const path = `${this.#path}.${new Date(untilMs).toISOString().replaceAll(':', '')}`;
    return (await stat(path).catch(unless('ENOENT'))) === undefined
      ? path
      : await this.#datedPath(untilMs + 1);
  }

  async #expire(): Promise<void> {
    const { retention, bytesMax } = this.options;
    const oldestMs = this.env.clock.wallMs() - retention.ageMs;
    const files = await this.#rotatedFiles();
    // The current file counts as full, because nothing is deleted while it grows.
    let total = files.reduce((sum, { bytes }) => sum + bytes, bytesMax);
    let cut: RotatedFile | undefined;
    for (const file of files) {
      const { path, bytes, untilMs } = file;
      if (untilMs !== undefined && untilMs < oldestMs) {
        await rm(path, { force: true });
        total -= bytes;
      } else if (untilMs !== undefined && (bytes === 0 || total > retention.bytes)) {
        if (bytes > 0) await truncate(path).catch(unless('ENOENT'));
        if (cut !== undefined) await rm(cut.path, { force: true });
        cut = file;
        total -= bytes;
      }
    }
    // A rotated file is slightly larger than `bytesMax`, so the room for one more is less than twice that.
    this.#cutUntilMs = total + 2 * bytesMax > retention.bytes ? cut?.untilMs : undefined;
  }

  /** Lists the rotated files, the dated ones oldest first. It also restricts the folder, which another program may have created. */
  async #rotatedFiles(): Promise<RotatedFile[]> {
    const [folder, prefix] = [dirname(this.#path), `${basename(this.#path)}.`];
    await chmod(folder, 0o700).catch(unless('ENOENT', 'EPERM'));
    const files: RotatedFile[] = [];
    for (const name of ((await readdir(folder).catch(unless('ENOENT'))) ?? []).sort()) {
      const suffix = name.startsWith(prefix) ? name.slice(prefix.length) : '';
      const untilMs = DATED.test(suffix) ? Date.parse(suffix.replace(DATED, '$1:$2:$3')) : undefined;
      if (untilMs === undefined && !/^\d+$/.test(suffix)) continue;
      const path = join(folder, name);
      const found = await stat(path).catch(unless('ENOENT'));
      if (found !== undefined) files.push({ path, bytes: found.size, untilMs });
    }
    return files;
  }
}

const hasCode = (error: unknown, code: string): boolean =>
  error instanceof Error && 'code' in error && error.code === code;

/** Returns a handler that ignores the errors with these codes. */
const unless =
  (...codes: string[]) =>
  (error: unknown): undefined => {
    if (!codes.some((code) => hasCode(error, code))) throw error;
  };

/** @returns The part of the buffer that the file has filled. */
async function readInto(buffer: Buffer, file: FileHandle): Promise<Buffer> {
  let length = 0;
  while (length < buffer.length) {
    const { bytesRead } = await file.read(buffer, length, buffer.length - length, length);
    if (bytesRead === 0) break;
    length += bytesRead;
  }
  return buffer.subarray(0, length);
}
