/** One process's connection to the simulated target. It delays and thus reorders requests, loses requests and responses, and shuffles listings. */

import type { Clock } from '../../../src/env/env.js';
import { sleep } from '../../../src/env/sleep.js';
import type { Listed } from '../../../src/ops/backup/continuous/target.js';
import { MemoryTarget } from '../../../src/ops/backup/continuous/testing/memory-target.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Storage } from './storage.js';

const FAILURE_RATE = 0.02;

export class UnreliableTarget extends MemoryTarget {
  /** The objects that this process has created. */
  readonly created: string[] = [];
  /** Is called for each existing object that this process deletes, with the function that deletes it. */
  onDelete = (_path: string, remove: () => void): void => remove();

  constructor(
    private readonly storage: Storage,
    private readonly clock: Clock,
    private readonly random: SeededRandom,
  ) {
    super(storage.objects);
  }

  override async create(path: string, bytes: Uint8Array): Promise<boolean> {
    // A slow base stays unfinished for long enough to meet a second process, whose first segment is slow too.
    const delayMsMax = path.includes('/base/') || this.created.length === 0 ? 3_000 : undefined;
    await this.#travel(delayMsMax);
    const isNew = !this.objects.has(path);
    if (isNew) {
      this.objects.set(path, Buffer.from(bytes));
      this.storage.created(path, Buffer.from(bytes));
      this.created.push(path);
    }
    await this.#travel(delayMsMax);
    return isNew;
  }

  override async get(path: string): Promise<Buffer | undefined> {
    await this.#travel();
    return await super.get(path);
  }

  override async *list(folder: string, after?: string): AsyncGenerator<Listed> {
    await this.#travel();
    const listed: Listed[] = [];
    for await (const each of super.list(folder, after)) listed.push(each);
    await this.#travel();
    yield* this.random.shuffled(listed);
  }

  override async delete(paths: readonly string[]): Promise<void> {
    await this.#travel();
    for (const path of this.random.shuffled(paths)) {
      if (this.random.chance(0.1)) await this.#travel();
      if (!this.objects.has(path)) continue;
      this.onDelete(path, () => {
        this.objects.delete(path);
        this.storage.deleted(path);
      });
    }
    await this.#travel();
  }

  async #travel(delayMsMax = this.random.chance(0.03) ? 800 : 30): Promise<void> {
    await sleep(this.clock, this.random.between(1, delayMsMax));
    if (this.random.chance(FAILURE_RATE)) throw new Error('the connection to the target broke');
  }
}
