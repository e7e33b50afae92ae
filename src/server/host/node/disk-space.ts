/**
 * Polls the free space on the data directory's disk. Below `lowDiskBytes`, `node-ticker.ts` transfers the node's leaderships
 * to nodes that have more.
 */

import { describe } from '../../../env/describe.js';
import type { NodeStore } from '../../../store/node-store.js';
import type { NodeView } from '../node-view.js';

const POLL_MS = 5_000;

export class DiskSpace {
  #nextPollMs = 0;
  #low = false;
  #freeBytes: number | undefined;
  #totalBytes: number | undefined;

  constructor(
    private readonly node: Pick<NodeView, 'config' | 'env'>,
    private readonly store: Pick<NodeStore, 'freeBytes' | 'totalBytes'>,
  ) {}

  get low(): boolean {
    return this.#low;
  }

  /** The result of the last poll. */
  get freeBytes(): number | undefined {
    return this.#freeBytes;
  }

  get totalBytes(): number | undefined {
    return this.#totalBytes;
  }

  /** Polls the disk if a poll is due. @param nowMs the monotonic time */
  sweep(nowMs: number): void {
    if (nowMs < this.#nextPollMs) return;
    this.#nextPollMs = nowMs + POLL_MS;
    Promise.all([this.store.freeBytes(), this.store.totalBytes()]).then(
      ([free, total]) => {
        this.#totalBytes = total;
        this.#note(free);
      },
      (error: unknown) =>
        this.node.env.log.warn({ error: describe(error) }, 'failed to read the free disk space'),
    );
  }

  #note(free: number | undefined): void {
    this.#freeBytes = free;
    if (free === undefined) return;
    const low = free < this.node.config.limits.lowDiskBytes;
    if (low !== this.#low) {
      if (low) this.node.env.log.warn({ free }, 'low on disk space: transferring leaderships away');
      else this.node.env.log.info({ free }, 'disk space is sufficient again');
    }
    this.#low = low;
  }
}
