/**
 * Times a small sync outside the log every two seconds, so that a node knows the state of its disk even while it is idle, and so that
 * all nodes compare the same operation whatever their load.
 *
 * Waits are counted in ticks and not read from the clock, and so is the wait for a write of the log. A busy or paused process skips
 * ticks, so it does not blame its disk for a result that it could not collect.
 */
import { endProcess } from '../../../env/end-process.js';
import type { Env } from '../../../env/env.js';
import type { DiskProbe } from '../../../store/engine.js';

const PAUSE_MS = 2_000;
/** The fastest of this many syncs counts, so that a single slow one means nothing. */
const SAMPLES = 3;
/** A single write of the log that takes longer than this is a stall. */
export const STALL_MS = 3_000;
/** A wait in progress is stated from this length on, so that the peers know of it before they judge a stall that they share. */
const STATED_WAIT_MS = 1_000;
/** A client has given up by this time, so the disk is of no use for a sale. */
const HUNG_MS = 10_000;

export class SyncProbe {
  readonly #samples: number[] = Array.from({ length: SAMPLES }, () => 0);
  /** The ticks since the sync in progress began, or undefined during the pause. */
  #ticks: number | undefined;
  #nextMs = 0;
  #logWaitedMs = 0;

  constructor(
    private readonly env: Env,
    private readonly tickMs: number,
    private readonly probe: DiskProbe | undefined,
  ) {}

  get syncMs(): number {
    const waitedMs = Math.max(this.#waitedMs, this.#logWaitedMs);
    return Math.max(Math.min(...this.#samples), waitedMs >= STATED_WAIT_MS ? waitedMs : 0);
  }

  get isLogStalled(): boolean {
    return this.#logWaitedMs > STALL_MS;
  }

  get hangs(): boolean {
    return Math.max(this.#waitedMs, this.#samples.at(-1) ?? 0) >= HUNG_MS;
  }

  /** The first tick is not counted, because it may come right after the start. */
  get #waitedMs(): number {
    return Math.max(0, (this.#ticks ?? 0) - 1) * this.tickMs;
  }

  /** @param logWriteMs the time since the log began its write in progress, or 0 if there is none */
  tick(nowMs: number, logWriteMs: number): void {
    this.#logWaitedMs = Math.min(Math.round(logWriteMs), this.#logWaitedMs + this.tickMs);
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
