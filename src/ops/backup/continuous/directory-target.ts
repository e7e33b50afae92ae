/** A backup target in a directory, which should be on another machine's disk. Its file system must support hard links. */
import { randomBytes } from 'node:crypto';
import { link, mkdir, opendir, readFile, rm, rmdir, stat, unlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { inParallel } from '../../../env/in-parallel.js';
import { syncDirectory } from '../../../store/level/level-disk.js';
import { type Listed, type Target, unusable } from './target.js';

const LISTED_PER_BATCH = 256;
const DELETE_CONCURRENCY = 16;
/** Other errors, such as EIO and ESTALE from a network file system, may pass. */
const PERMANENT = /^E(ACCES|EXIST|PERM|NOTDIR|ISDIR|ROFS|LOOP|NAMETOOLONG|NOSPC|DQUOT|NOTSUP|RR_.*)$/;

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
      throw this.#failure(error);
    } finally {
      await rm(partial, { force: true }).catch(() => {});
    }
  }

  get(name: string): Promise<Buffer | undefined> {
    return readFile(join(this.name, name)).catch(this.#tolerate('ENOENT', undefined));
  }

  async *list(folder: string, after = ''): AsyncGenerator<Listed> {
    const path = join(this.name, folder);
    const entries = await opendir(path, { bufferSize: LISTED_PER_BATCH }).catch(this.#tolerate('ENOENT', []));
    const files: string[] = [];
    try {
      for await (const entry of entries) {
        const name = entry.name + (entry.isDirectory() ? '/' : '');
        if (name <= after) continue;
        if (entry.isDirectory()) yield { name, bytes: 0 };
        else if (files.push(name) === LISTED_PER_BATCH) yield* await this.#withSizes(path, files.splice(0));
      }
      yield* await this.#withSizes(path, files);
    } catch (error) {
      throw this.#failure(error);
    }
  }

  /** Also removes the folders that become empty, as an object store does. */
  async delete(names: readonly string[]): Promise<void> {
    await inParallel(names, DELETE_CONCURRENCY, (name) =>
      unlink(join(this.name, name)).catch(this.#tolerate('ENOENT', undefined)),
    );
    const isRemoved = (folder: string): Promise<boolean> =>
      rmdir(join(this.name, folder)).then(
        () => true,
        () => false,
      );
    for (let folder of new Set(names.map((name) => dirname(name))))
      while (folder !== '.' && (await isRemoved(folder))) folder = dirname(folder);
  }

  close(): void {}

  /** Omits the files that have been deleted since they were listed. */
  async #withSizes(path: string, names: readonly string[]): Promise<Listed[]> {
    const skip = this.#tolerate<Listed[]>('ENOENT', []);
    const found = names.map((name) =>
      stat(join(path, name)).then(({ size }) => [{ name, bytes: size }], skip),
    );
    return (await Promise.all(found)).flat();
  }

  #failure(error: unknown): Error {
    return unusable(this, error, PERMANENT.test((error as NodeJS.ErrnoException).code ?? ''));
  }

  #tolerate<Result>(code: string, result: Result): (error: unknown) => Result {
    return (error) => {
      if ((error as NodeJS.ErrnoException).code !== code) throw this.#failure(error);
      return result;
    };
  }
}

async function makeDurableFolder(path: string): Promise<void> {
  const first = await mkdir(path, { recursive: true, mode: 0o700 });
  for (let created = path; first !== undefined && created.length >= first.length; created = dirname(created))
    await syncDirectory(dirname(created));
}
