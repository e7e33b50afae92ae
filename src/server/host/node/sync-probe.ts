/**
 * Times a small sync outside the log every two seconds, so that a node knows the state of its disk even while it is idle, and so that
 * all nodes compare the same operation whatever their load.
 *
 * The wait is counted in ticks and not read from the clock. A busy process skips ticks, so it does not blame its disk for a result
 * that it was too busy to collect.
 */
import { endProcess } from '../../../env/end-process.js';
import type { Env } from '../../../env/env.js';
import type { DiskProbe } from '../../../store/engine.js';

const PAUSE_MS = 2_000;
/** The fastest of this many syncs counts, so that a single slow one means nothing. */
const SAMPLES = 3;
/** A single sync counts as soon as it has taken this long. */
export const STALL_MS = 3_000;
/** A client has given up by this time, so the disk is of no use for a sale. */
const HUNG_MS = 10_000;

export class SyncProbe {
  readonly #samples: number[] = Array.from({ length: SAMPLES }, () => 0);
  /** The ticks since the sync in progress began, or undefined during the pause. */
  #ticks: number | undefined;
  #nextMs = 0;

  constructor(
    private readonly env: Env,
    private readonly tickMs: number,
    private readonly probe: DiskProbe | undefined,
  ) {}

  get syncMs(): number {
    return Math.max(Math.min(...this.#samples), this.#waitedMs >= STALL_MS ? this.#waitedMs : 0);
  }

  get hangs(): boolean {
    return Math.max(this.#waitedMs, this.#samples.at(-1) ?? 0) >= HUNG_MS;
  }

  /** The first tick is not counted, because it may come right after the start. */
  get #waitedMs(): number {
    return Math.max(0, (this.#ticks ?? 0) - 1) * this.tickMs;
  }

  tick(nowMs: number): void {
    if (this.#ticks !== undefined) this.#ticks += 1;
    if (this.#ticks !== undefined || this.probe === undefined || nowMs < this.#nextMs) return;
    this.#ticks = 0;
    this.probe.sync().then(
      () => {
        this.#samples.shift();
        this.#samples.push(this.#waitedMs);
        this.#ticks = undefined;
        this.#nextMs = this.env.clock.monotonicMs() + PAUSE_MS;
      },
      (error: unknown) => endProcess(this.env, 'a test write to the data directory failed', error),
    );
  }
}
