/**
 * The unsynced writes that outlive a process whose machine stays up. The next process reads them, but a power cut may still take
 * them away until their database or file is synced. Opening a database syncs it, because LevelDB writes its recovered log to a table.
 */
import type { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import type { SeededRandom } from './seeded-random.js';

const DATABASES = ['log', 'state'] as const;

export class PageCache {
  /** For each database, the number of unsynced writes of earlier processes. */
  readonly #writes = new Map<string, number>();
  /** The durable contents of each file that has an unsynced write of an earlier process. */
  readonly #files = new Map<string, Uint8Array>();

  constructor(
    private readonly memory: MemoryDisk,
    private readonly random: SeededRandom,
  ) {}

  has(database: (typeof DATABASES)[number]): boolean {
    return this.#writes.has(database);
  }

  synced(target: string): void {
    this.#writes.delete(target);
    this.#files.delete(target);
  }

  /** Ends the process, and keeps all of its writes. */
  crashProcess(): void {
    const before = new Map(this.memory.image().files);
    this.#crash({
      survivingWrites: (name, count) => {
        this.#writes.set(name, (this.#writes.get(name) ?? 0) + count);
        return count;
      },
      survivingBytes: (name, bytes) => {
        if (!this.#files.has(name)) this.#files.set(name, before.get(name) ?? new Uint8Array(0));
        return bytes;
      },
    });
  }

  cutPower(): void {
    const { memory, random } = this;
    for (const [name, durable] of this.#files) if (random.chance(0.7)) this.#revert(name, durable);
    const lost = new Map([...this.#writes].map(([name, count]) => [name, random.between(0, count)]));
    // A database keeps a prefix of its writes, so those of the last process go first.
    this.#crash({ survivingWrites: (name, count) => (lost.get(name) ? 0 : random.between(0, count)) });
    for (const name of DATABASES) memory.loseTail(name, lost.get(name) ?? 0);
    this.#writes.clear();
    this.#files.clear();
  }

  #crash(survival: Partial<MemoryDisk['hooks']>): void {
    const { hooks } = this.memory;
    this.memory.hooks = { ...hooks, ...survival };
    this.memory.crash();
    this.memory.hooks = hooks;
  }

  /** Gives a file its durable contents back. If it has grown, the rest becomes zeros. */
  #revert(name: string, durable: Uint8Array): void {
    const cached = new Map(this.memory.image().files).get(name) ?? [];
    for (const [at, byte] of cached.entries())
      for (let bit = 0; bit < 8; bit += 1)
        if ((byte ^ (durable[at] ?? 0)) & (1 << bit)) this.memory.flipFileBit(name, 8 * at + bit);
  }
}
