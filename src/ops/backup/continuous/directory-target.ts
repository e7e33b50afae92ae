/** A backup target in a directory, which should be on another machine's disk. Its file system must support hard links. */
import { randomBytes } from 'node:crypto';
import { link, mkdir, readdir, readFile, rm, rmdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncDirectory } from '../../../store/level/level-disk.js';
import { type Target, unusable } from './target.js';

export class DirectoryTarget implements Target {
  /** @param name An absolute path. */
  constructor(readonly name: string) {}

  /** A file that a crash leaves behind begins with its object's name, so retention deletes it with that object. */
  async create(name: string, bytes: Uint8Array): Promise<boolean> {
    const path = join(this.name, name);
    const partial = `${path}.${randomBytes(6).toString('hex')}.partial`;
    try {
      await makeDurableFolder(dirname(path));
      await writeFile(partial, bytes, { flag: 'wx', mode: 0o600, flush: true });
      // Unlike a rename, a link never replaces a file.
      const isNew = await link(partial, path).then(() => true, this.#tolerate('EEXIST', false));
      await syncDirectory(dirname(path));
      return isNew;
    } catch (error) {
      throw unusable(this, error);
    } finally {
      await rm(partial, { force: true }).catch(() => {});
    }
  }

  get(name: string): Promise<Buffer | undefined> {
    return readFile(join(this.name, name)).catch(this.#tolerate('ENOENT', undefined));
  }

  async *list(folder: string, after = ''): AsyncGenerator<string> {
    const entries = await readdir(join(this.name, folder), { withFileTypes: true }).catch(
      this.#tolerate('ENOENT', []),
    );
    yield* entries
      .map((entry) => entry.name + (entry.isDirectory() ? '/' : ''))
      .filter((name) => name > after)
      .sort();
  }

  /** Also removes the folders that become empty, as an object store does. */
  async delete(name: string): Promise<void> {
    await rm(join(this.name, name)).catch(this.#tolerate('ENOENT', undefined));
    for (let folder = dirname(name); folder !== '.'; folder = dirname(folder))
      if (
        !(await rmdir(join(this.name, folder)).then(
          () => true,
          () => false,
        ))
      )
        return;
  }

  close(): void {}

  #tolerate<Result>(code: string, result: Result): (error: unknown) => Result {
    return (error) => {
      if ((error as NodeJS.ErrnoException).code !== code) throw unusable(this, error);
      return result;
    };
  }
}

async function makeDurableFolder(path: string): Promise<void> {
  const first = await mkdir(path, { recursive: true, mode: 0o700 });
  for (let made = path; first !== undefined && made.length >= first.length; made = dirname(made))
    await syncDirectory(dirname(made));
}
