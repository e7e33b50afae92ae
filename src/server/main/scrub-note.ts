/**
 * Notes in the data directory which group the scrubber is reading. LevelDB maps its tables into memory, so a sector that cannot be read
 * ends the process with SIGBUS and without a log line. The next start logs the note instead.
 *
 * The note is only a hint for the operator. It is therefore not synced, and errors are ignored.
 */
import { type FileHandle, open, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '../../env/env.js';

const FILE = 'scrubbing';
/** Every note has this length, so that it overwrites the previous one completely. */
const NOTE_BYTES = 16;

export class ScrubNote {
  readonly #path: string;
  #file: FileHandle | undefined;

  constructor(directory: string) {
    this.#path = join(directory, FILE);
  }

  /** Logs the note that a crash has left, and begins a new one. Call it only while the data directory is locked. */
  async open(log: Logger): Promise<void> {
    const group = Number.parseInt(await readFile(this.#path, 'utf8').catch(() => ''), 10);
    if (Number.isInteger(group))
      log.info({ scrubbedGroup: group }, 'the previous process did not stop cleanly');
    this.#file = await open(this.#path, 'w', 0o600).catch(() => undefined);
  }

  write(group: number): void {
    this.#file?.write(`${group}\n`.padStart(NOTE_BYTES), 0).catch(() => undefined);
  }

  async remove(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    if (file !== undefined) await Promise.allSettled([file.close(), rm(this.#path)]);
  }
}
