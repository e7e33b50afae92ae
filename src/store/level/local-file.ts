/** A small file on the local file system. A write resolves only once it is synced. */
import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import type { SyncedFile } from '../engine.js';
import { StoreError } from '../store-error.js';
import { lostFrom } from './opened-path.js';
import { unusable } from './unusable.js';

/**
 * Whether O_DSYNC can replace a separate sync call, which costs twice the thread time. It cannot on macOS, where only a sync
 * flushes the drive's cache, or on Windows, where Node.js lacks the flag.
 */
const syncsByWriting = (platform: NodeJS.Platform): boolean => platform === 'linux';

/** @throws StoreError NOT_FOUND when it is missing and not to be created */
export async function openLocalFile(
  path: string,
  options: { readonly create: boolean },
  platform = process.platform,
): Promise<LocalFile> {
  const byWriting = syncsByWriting(platform);
  const flags = (options.create ? constants.O_CREAT : 0) | (byWriting ? constants.O_DSYNC : 0);
  try {
    return new LocalFile(path, await open(path, constants.O_RDWR | flags, 0o600), !byWriting);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT')
      throw new StoreError('NOT_FOUND', `there is no ${path}`, { cause: error });
    throw unusable(path, error);
  }
}

export class LocalFile implements SyncedFile {
  constructor(
    private readonly path: string,
    private readonly handle: FileHandle,
    private readonly syncsAfterwards: boolean,
  ) {}

  /** @returns a message if the file was deleted or replaced, otherwise undefined */
  lost(): Promise<string | undefined> {
    return lostFrom(this.path, this.handle);
  }

  async read(offset: number, length: number): Promise<Uint8Array | undefined> {
    const bytes = new Uint8Array(length);
    let done = 0;
    while (done < length) {
      const { bytesRead } = await this.handle.read(bytes, done, length - done, offset + done);
      if (bytesRead === 0) return undefined;
      done += bytesRead;
    }
    return bytes;
  }

  async write(offset: number, bytes: Uint8Array): Promise<void> {
    let done = 0;
    while (done < bytes.length) {
      const { bytesWritten } = await this.handle.write(bytes, done, bytes.length - done, offset + done);
      done += bytesWritten;
    }
    if (this.syncsAfterwards) await this.handle.datasync();
  }

  close(): Promise<void> {
    return this.handle.close();
  }
}
