/** The audit log of a node: a file that is only ever appended to, synced after each batch of lines, set aside by size. Like
 *  any failed write of a node, one here ends the process: administration that leaves no trace is not done.
 *  Not pino's destination: that would sync on the event loop, a line at a time. */
import { type FileHandle, mkdir, open, rename, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { AuditLine } from '../../edge/identity/audit.js';
import type { Env } from '../../env/env.js';
import { syncDirectory } from '../../store/level/level-disk.js';
import { lostFrom } from '../../store/level/opened-path.js';
import { unusable } from '../../store/level/unusable.js';

const BYTES_MAX = 16 * 2 ** 20;
/** Files set aside: audit.log.1 is the newest of them. */
const KEPT = 16;

export class AuditLog {
  readonly #path: string;
  #waiting: string[] = [];
  #draining: Promise<void> | undefined;
  #file: FileHandle | undefined;
  #bytes = 0;

  /** @param directory of the node; the log is in `audit/` there */
  constructor(
    private readonly env: Env,
    private readonly directory: string,
    private readonly node: string,
    private readonly bytesMax = BYTES_MAX,
  ) {
    this.#path = join(directory, 'audit', 'audit.log');
  }

  /** Found out at the start, not at the first command. @throws StoreError UNUSABLE */
  async requireWritable(): Promise<void> {
    try {
      await (await open(this.#path, 'r+')).close();
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT'))
        throw unusable(this.#path, error);
    }
  }

  record(line: AuditLine): void {
    const time = new Date(this.env.clock.wallMs()).toISOString();
    this.#waiting.push(`${JSON.stringify({ time, node: this.node, ...line })}\n`);
    this.#draining ??= this.#drain().catch((error: unknown) =>
      this.env.fatal(`the audit log ${this.#path} cannot be written`, error),
    );
  }

  /** Once everything recorded is on disk. */
  async close(): Promise<void> {
    await this.#draining;
    await this.#close();
  }

  async #close(): Promise<void> {
    await this.#file?.close();
    this.#file = undefined;
  }

  async #drain(): Promise<void> {
    while (this.#waiting.length > 0) {
      const text = this.#waiting.join('');
      this.#waiting = [];
      const file = await this.#opened();
      await file.appendFile(text);
      await file.datasync();
      this.#bytes += Buffer.byteLength(text);
      if (this.#bytes >= this.bytesMax) await this.#setAside();
    }
    this.#draining = undefined;
  }

  async #opened(): Promise<FileHandle> {
    // Set aside or deleted by somebody else, as log rotation does: lines would go to a file that nobody finds.
    if (this.#file !== undefined && (await lostFrom(this.#path, this.#file)) !== undefined)
      await this.#close();
    if (this.#file === undefined) {
      await mkdir(dirname(this.#path)).catch(unlessThere); // in a directory that is gone nothing is made
      this.#file = await open(this.#path, 'a+', 0o600);
      this.#bytes = (await this.#file.stat()).size;
      if (await this.#isCut(this.#file)) await this.#file.appendFile('\n');
      // What is synced into a file that no directory names is lost with the power.
      for (const each of [dirname(this.#path), this.directory]) await syncDirectory(each);
    }
    return this.#file;
  }

  /** A crash left half a line: what follows must not become part of it. */
  async #isCut(file: FileHandle): Promise<boolean> {
    if (this.#bytes === 0) return false;
    const { buffer } = await file.read(Buffer.alloc(1), 0, 1, this.#bytes - 1);
    return buffer.toString() !== '\n';
  }

  async #setAside(): Promise<void> {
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
