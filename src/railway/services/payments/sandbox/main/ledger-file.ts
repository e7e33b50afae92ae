/** Stores the sandbox bank's ledger in an append-only file, which is synced before any response is sent. */

import { constants } from 'node:fs';
import { type FileHandle, mkdir, open, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { die } from '../../../../../env/end-process.js';
import type { Env } from '../../../../../env/env.js';
import { makePrivate, PRIVATE_FILE } from '../../../../../env/private-files.js';
import type { Journal } from '../bank.js';
import type { Book } from '../book.js';
import { readLedger } from '../ledger-lines.js';

const FILE = 'ledger';

/**
 * Reads the ledger for an audit. It works whether or not the bank is running.
 * @throws LedgerDamaged, or a file system error.
 */
export async function readLedgerFile(directory: string): Promise<Book> {
  return readLedger(await readFile(join(directory, FILE))).book;
}

export class LedgerFile implements Journal {
  #waiting = '';
  #written: Promise<void> = Promise.resolve();

  private constructor(
    private readonly file: FileHandle,
    private bytes: number,
    private readonly env: Pick<Env, 'fatal'>,
  ) {}

  /**
   * Opens the ledger, and creates it if it is missing. An incomplete last line from a crash is truncated.
   * @throws LedgerDamaged, or a file system error.
   */
  static async open(
    directory: string,
    env: Pick<Env, 'fatal'>,
  ): Promise<{ readonly book: Book; readonly journal: LedgerFile }> {
    await mkdir(directory, { recursive: true });
    const path = join(directory, FILE);
    const file = await open(path, constants.O_RDWR | constants.O_CREAT | constants.O_APPEND, PRIVATE_FILE);
    try {
      makePrivate(path);
      const { book, wholeBytes } = readLedger(await file.readFile());
      await file.truncate(wholeBytes);
      await file.sync();
      for (const above of [directory, dirname(directory)]) await syncDirectory(above);
      return { book, journal: new LedgerFile(file, wholeBytes, env) };
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  append(text: string): void {
    this.#waiting += text;
    this.#written = this.#written.then(() => this.#write());
  }

  synced(): Promise<void> {
    return this.#written;
  }

  async close(): Promise<void> {
    await this.#written;
    await this.file.close();
  }

  /**
   * Writes and syncs all buffered lines together (group commit). Each line queues its own call of this method, so the later calls
   * may find the buffer empty.
   */
  async #write(): Promise<void> {
    if (this.#waiting === '') return;
    const bytes = Buffer.from(this.#waiting);
    this.#waiting = '';
    try {
      const { size } = await this.file.stat();
      if (size !== this.bytes)
        throw new Error(`another bank writes to it: it has ${size} bytes, not ${this.bytes}`);
      await this.file.appendFile(bytes);
      await this.file.datasync();
      this.bytes += bytes.length;
    } catch (error) {
      await die(this.env, "the bank's ledger could not be written", error);
    }
  }
}

async function syncDirectory(path: string): Promise<void> {
  await using directory = await open(path, 'r');
  await directory.sync();
}
