/**
 * Slows a node's background work while it would delay requests. Each kind of work keeps a share, so that it always finishes.
 *
 * The node is busy if its ticks are late while commands or queries use its rows. Late ticks alone are not enough, because background
 * work on an idle node causes them too.
 */

import type { Clock } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import type { pb } from '../../../proto/index.js';
import type { RowCache } from '../../../store/state/row-cache.js';

/** The weight of one tick in the moving share of late ticks. */
const TICK_WEIGHT = 0.05;
const LATE_MS = 5;
const BUSY_SHARE = 0.3;
/** The pause of a busy node for each MiB of rows. A snapshot for a replica pauses least, because a repair may be waiting for it. */
const PAUSE_MS_PER_MIB = { replica: 40, bulk: 400 } as const;
/** A shorter pause is added to the next one, because timers are not precise enough for it. */
const PAUSE_MS_MIN = 5;
/** A busy node does one in this many steps of periodic work. */
export const BUSY_SLOWDOWN = 5;

export class BackgroundPace {
  #lateShare = 0;
  #hits = 0;
  #owedMs = 0;

  constructor(
    private readonly clock: Pick<Clock, 'after'>,
    private readonly cache: Pick<RowCache, 'hits'>,
  ) {}

  get isBusy(): boolean {
    return this.#lateShare > BUSY_SHARE;
  }

  tick(lateMs: number): void {
    const isLate = lateMs > LATE_MS && this.cache.hits > this.#hits;
    this.#hits = this.cache.hits;
    this.#lateShare += TICK_WEIGHT * (Number(isLate) - this.#lateShare);
  }

  /** Returns the pause that follows a chunk of rows, or undefined if the work may continue immediately. */
  pauseAfter(
    { rows }: pb.SnapshotChunk.$Properties,
    work: keyof typeof PAUSE_MS_PER_MIB,
  ): Promise<void> | undefined {
    if (!this.isBusy) return undefined;
    for (const { key, value } of rows ?? [])
      this.#owedMs += (PAUSE_MS_PER_MIB[work] * ((key?.length ?? 0) + (value?.length ?? 0))) / 2 ** 20;
    const pauseMs = this.#owedMs;
    if (pauseMs < PAUSE_MS_MIN) return undefined;
    this.#owedMs = 0;
    return sleep(this.clock, pauseMs);
  }
}
