/** Decides when a process rehearses a sale: once after its start, and shortly before an opening. Real load always comes first. */
import { describe } from '../../env/describe.js';
import type { Env, Timer } from '../../env/env.js';
import type { Pacing } from './rehearsal.js';

/** The first check comes this long after the start, so that elections and recovery go first. */
const CHECK_MS = 8_000;
/**
 * A rehearsal begins between `earliest` and `latest` before an opening, and is aborted at `end`. Its bursts are spread until `done`,
 * because V8 shrinks the heap of an idle process, and then discards the compiled code that refers to collected objects.
 */
const AHEAD_MS = { earliest: 70_000, latest: 10_000, done: 4_000, end: 3_000 } as const;
/** The time limit of the rehearsal after a start, unless an opening is near. */
const REHEARSAL_MS_MAX = 45_000;
/** The least time between the starts of two rehearsals for openings. */
const INTERVAL_MS_MIN = 5 * 60_000;
/**
 * A rehearsal begins, and continues after each burst, only if other work keeps the thread busy for less than `busyMs` of `withinMs`.
 * Beginning is stricter, because a rehearsal that waits still holds its memory.
 */
const QUIET = { begin: { withinMs: 2_000, busyMs: 600 }, continue: { withinMs: 100, busyMs: 50 } } as const;
/** A process with less spare memory does not rehearse. */
const SPARE_BYTES_MIN = 256 * 2 ** 20;

export interface ScheduleParts {
  readonly env: Pick<Env, 'clock' | 'log'>;
  /** Returns when the next sale opens, in milliseconds since the epoch. */
  nextOpeningMs(): Promise<number | undefined>;
  /** @returns The number of scratch sales. */
  rehearse(pacing: Pacing): Promise<number>;
  /** Returns how long this thread's event loop has been busy in total. */
  busyMs(): number;
  spareBytes(): number;
}

export class WarmUpSchedule {
  #timer: Timer | undefined;
  #running: AbortController | undefined;
  #hasRehearsed = false;
  /** When the last rehearsal for an opening began. */
  #lastMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor(private readonly parts: ScheduleParts) {}

  start(): void {
    if (this.#isStopped) return;
    this.#timer = this.parts.env.clock.after(CHECK_MS, () => void this.#check().then(() => this.start()));
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#running?.abort();
  }

  async #check(): Promise<void> {
    const { clock } = this.parts.env;
    if (clock.monotonicMs() - this.#lastMs < INTERVAL_MS_MIN) return;
    const opensMs = await this.parts.nextOpeningMs().catch(() => undefined); // a lost cluster is reported elsewhere
    const aheadMs = (): number => (opensMs ?? Infinity) - clock.wallMs();
    const isDue = !this.#hasRehearsed || aheadMs() <= AHEAD_MS.earliest;
    if (!isDue || this.#isStopped || (await this.#isBusy('begin')) || aheadMs() < AHEAD_MS.latest) return;
    this.#hasRehearsed = true;
    if (aheadMs() > AHEAD_MS.earliest) return await this.#rehearse(REHEARSAL_MS_MAX, 0);
    this.#lastMs = clock.monotonicMs();
    await this.#rehearse(aheadMs() - AHEAD_MS.end, aheadMs() - AHEAD_MS.done);
  }

  /** @param spreadMs The time over which the bursts are spread. */
  async #rehearse(limitMs: number, spreadMs: number): Promise<void> {
    const { clock, log } = this.parts.env;
    const spareBytes = this.parts.spareBytes();
    if (spareBytes < SPARE_BYTES_MIN) return log.info({ spareBytes }, 'warm-up skipped: too little memory');
    const running = new AbortController();
    this.#running = running;
    const { signal } = running;
    const limit = clock.after(limitMs, () => running.abort());
    signal.addEventListener('abort', () => limit.cancel());
    const beganMs = clock.monotonicMs();
    const rest = async (progress: number): Promise<void> => {
      const nextMs = beganMs + progress * spreadMs;
      while (!signal.aborted) if (!(await this.#isBusy('continue')) && clock.monotonicMs() >= nextMs) return;
    };
    try {
      const sales = await this.parts.rehearse({ signal, rest });
      const elapsedMs = Math.round(clock.monotonicMs() - beganMs);
      log.info({ sales, elapsedMs, complete: !signal.aborted }, 'warm-up finished');
    } catch (error) {
      log.warn({ error: describe(error) }, 'warm-up failed: the first seconds of a sale may be slower');
    } finally {
      running.abort();
      this.#running = undefined;
    }
  }

  async #isBusy(to: keyof typeof QUIET): Promise<boolean> {
    const { withinMs, busyMs } = QUIET[to];
    const beforeMs = this.parts.busyMs();
    await new Promise<void>((resolve) => {
      this.#timer = this.parts.env.clock.after(withinMs, resolve);
    });
    return this.parts.busyMs() - beforeMs >= busyMs;
  }
}
