/** A node's data directory on a real file system: two databases and a few small files. */

import { mkdir, open, readdir, rm, statfs } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { diskSpaceOf } from '../../env/disk-space.js';
import { makePrivate, PRIVATE_FOLDER } from '../../env/private-files.js';
import type { Disk, DiskProbe, Engine, SyncedFile } from '../engine.js';
import { writeBufferBytes } from '../space-budget.js';
import { uncompactedBytes } from './database-files.js';
import { type LevelEngine, openLevelEngine, requireUnlocked, TABLE_BYTES_MAX } from './level-engine.js';
import { type LocalFile, openLocalFile } from './local-file.js';
import { openProbeFile } from './probe-file.js';
import { damagedTables } from './table-check.js';

export class LevelDisk implements Disk {
  /**
   * The databases and files that `lost` checks for deletion. Closed ones stay in the list, because they are few and pass every
   * check.
   */
  readonly #opened: (LevelEngine | LocalFile)[] = [];

  /** @param memoryBytes the memory of the node, which bounds LevelDB's write buffers */
  constructor(
    readonly directory: string,
    private readonly memoryBytes?: number,
  ) {}

  async openEngine(name: 'log' | 'state', options: { readonly create: boolean }): Promise<Engine> {
    if (options.create) await makeDirectory(this.directory);
    const engine = await openLevelEngine(join(this.directory, name), {
      create: options.create,
      compress: name === 'state', // log entries are short-lived and mostly incompressible
      isStrict: name === 'log', // all groups share the log's writes, which fail once LevelDB compacts a corrupt table
      writeBufferBytes: writeBufferBytes(await this.totalBytes(), this.memoryBytes),
    });
    makePrivate(join(this.directory, name)); // LevelDB takes no mode.
    if (options.create) await syncDirectory(this.directory);
    this.#opened.push(engine);
    return engine;
  }

  async openFile(name: string, options: { readonly create: boolean }): Promise<SyncedFile> {
    if (options.create) await makeDirectory(this.directory);
    const file = await openLocalFile(join(this.directory, name), options);
    if (options.create) await syncDirectory(this.directory);
    this.#opened.push(file);
    return file;
  }

  openProbe(): Promise<DiskProbe> {
    return openProbeFile(join(this.directory, 'probe'));
  }

  async exists(): Promise<boolean> {
    try {
      return (await readdir(this.directory)).length > 0;
    } catch (error) {
      if (isMissing(error)) return false;
      throw error;
    }
  }

  /** Reports missing files only if two checks in a row fail, because LevelDB creates and deletes files while it runs. */
  async lost(): Promise<string | undefined> {
    return (await this.#check()) && (await this.#check());
  }

  async #check(): Promise<string | undefined> {
    for (const opened of this.#opened) {
      const lost = await opened.lost();
      if (lost !== undefined) return lost;
    }
    return undefined;
  }

  async damagedFiles(name: 'log' | 'state'): Promise<string[]> {
    const location = join(this.directory, name);
    const problems = await damagedTables(location);
    if (problems.length > 0) await requireUnlocked(location);
    return problems;
  }

  async freeBytes(): Promise<number | undefined> {
    return (await this.#space())?.freeBytes;
  }

  async totalBytes(): Promise<number | undefined> {
    return (await this.#space())?.totalBytes;
  }

  async startBytes(): Promise<number> {
    // A compaction ends a table only after the row that takes it over the limit.
    const bytesOf = (name: string) => uncompactedBytes(join(this.directory, name), 1.5 * TABLE_BYTES_MAX);
    return (await bytesOf('log')) + (await bytesOf('state'));
  }

  #space() {
    return statfs(this.directory).then(diskSpaceOf, () => undefined); // not every file system supports statfs
  }

  async removeFile(name: string): Promise<void> {
    await rm(join(this.directory, name), { force: true });
    await syncDirectory(this.directory);
  }
}

/** Creates the directory and syncs all its ancestors, because a power cut that loses any of them loses the files inside too. */
async function makeDirectory(directory: string): Promise<void> {
  await mkdir(directory, { recursive: true, mode: PRIVATE_FOLDER });
  for (let path = resolve(directory); dirname(path) !== path; path = dirname(path)) {
    try {
      await syncDirectory(dirname(path));
    } catch (error) {
      // Stop at a directory that this user cannot read. This process created neither it nor its ancestors, so they need no sync.
      if (error instanceof Error && 'code' in error && (error.code === 'EACCES' || error.code === 'EPERM'))
        return;
      throw error;
    }
  }
}

/** Syncs a directory. A new file is durable only once its directory entry is. */
export async function syncDirectory(directory: string): Promise<void> {
  await using handle = await open(directory, 'r');
  await handle.sync();
}

function isMissing(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT';
}
