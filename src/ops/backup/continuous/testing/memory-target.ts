/** A backup target in memory, and a deterministic store on it, for tests and the simulator. */
import { deflateRawSync } from 'node:zlib';
import type { Random } from '../../../../env/env.js';
import { BackupStore } from '../backup-store.js';
import { parseKeys, SALT_BYTES } from '../encryption.js';
import type { Listed, Target } from '../target.js';

export const TEST_KEY = `railkv-backup-${'0'.repeat(64)}`;

export class MemoryTarget implements Target {
  readonly name = 'memory';
  /** Called before and after each change. It may wait, or throw. */
  onChange: (name: string, when: 'before' | 'after') => Promise<void> | void = () => {};

  constructor(readonly objects = new Map<string, Buffer>()) {}

  async create(name: string, bytes: Uint8Array): Promise<boolean> {
    await this.onChange(name, 'before');
    if (this.objects.has(name)) return false;
    this.objects.set(name, Buffer.from(bytes));
    await this.onChange(name, 'after');
    return true;
  }

  async get(name: string): Promise<Buffer | undefined> {
    return this.objects.get(name);
  }

  async *list(folder: string, after = ''): AsyncGenerator<Listed> {
    const inside = [...this.objects.keys()].filter((path) => path.startsWith(folder));
    yield* [...new Set(inside.map((path) => path.slice(folder.length).replace(/\/.*/, '/')))]
      .filter((name) => name > after)
      .sort()
      .map((name) => ({ name, bytes: this.objects.get(folder + name)?.length ?? 0 }));
  }

  async delete(names: readonly string[]): Promise<void> {
    for (const name of names) {
      await this.onChange(name, 'before');
      this.objects.delete(name);
      await this.onChange(name, 'after');
    }
  }

  close(): void {}
}

export const seededStore = (
  target: Target,
  clusterId: string,
  random: Random,
  keys = TEST_KEY,
): BackupStore =>
  new BackupStore(target, parseKeys(keys), clusterId, {
    salt: () => Uint8Array.from({ length: SALT_BYTES }, () => 256 * random.next()),
    deflate: async (bytes) => deflateRawSync(bytes, { level: 1 }),
  });
