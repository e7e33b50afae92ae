/** Decides when a node rehearses a sale: shortly before an opening, if it is cold. Real load always comes first. */
import { describe } from '../../../env/describe.js';
import type { Env, Timer } from '../../../env/env.js';
import type { Pacing } from './rehearsal.js';

/** The first check comes this long after the start, so that elections and recovery go first. */
const CHECK_MS = 8_000;
/**
 * A rehearsal begins between `earliest` and `latest` before an opening, and is aborted at `end`. Its bursts are spread until `done`,
 * because V8 shrinks the heap of an idle process, and then discards the compiled code that refers to collected objects.
 */
const AHEAD_MS = { earliest: 70_000, latest: 10_000, done: 4_000, end: 3_000 } as const;
/** A node is warm if it has sold this many tickets, or ended a rehearsal, within this time. */
const WARM = { tickets: 5_000, withinMs: 2 * 60_000 } as const;
/**
 * A rehearsal begins, and continues after each burst, only if other work keeps the thread busy for less than `busyMs` of `withinMs`.
 * Beginning is stricter, because a rehearsal that waits still holds its memory.
 */
const QUIET = { begin: { withinMs: 2_000, busyMs: 600 }, continue: { withinMs: 100, busyMs: 50 } } as const;
/** While real commands arrive, a burst is followed by a rest that is this many times as long, so that most of them meet no burst. */
const REST_FACTOR = 2;
/** A rehearsal stops if the mean latency of at least `commands` real commands exceeds `factor` times the earlier mean, plus `marginMs`. */
const SLOW = { commands: 10, factor: 2, marginMs: 10 } as const;
/** A process with less spare memory does not rehearse. */
const SPARE_BYTES_MIN = 256 * 2 ** 20;

/** The real work of the node since its start. */
export interface RealWork {
  readonly ticketsSold: number;
  readonly commands: number;
  /** The sum of the commands' latencies. */
  readonly latencyMs: number;
}

export interface ScheduleParts {
  readonly env: Pick<Env, 'clock' | 'log'>;
  /** Returns when the next sale opens, in milliseconds since the epoch. */
  nextOpeningMs(): number | undefined;
  /** @returns The number of scratch sales. */
  rehearse(pacing: Pacing): Promise<number>;
  realWork(): RealWork;
  /** Returns how long this thread's event loop has been busy in total. */
  busyMs(): number;
  spareBytes(): number;
}

const meanLatencyMs = (from: RealWork, to: RealWork): number =>
  (to.latencyMs - from.latencyMs) / Math.max(1, to.commands - from.commands);

export class WarmUpSchedule {
  #timer: Timer | undefined;
  #running: AbortController | undefined;
  /** The real work at each check within `WARM.withinMs`, oldest first. */
  #recent: (RealWork & { readonly atMs: number })[] = [];
  /** When the last rehearsal ended. One that failed or was stopped counts too, so that it is not repeated immediately. */
  #endedMs = Number.NEGATIVE_INFINITY;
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
    const now = { ...this.parts.realWork(), atMs: clock.monotonicMs() };
    const sinceMs = now.atMs - WARM.withinMs;
    this.#recent = [...this.#recent.filter(({ atMs }) => atMs >= sinceMs), now];
    const [oldest = now] = this.#recent;
    if (this.#endedMs > sinceMs || now.ticketsSold - oldest.ticketsSold >= WARM.tickets) return;
    const opensMs = this.parts.nextOpeningMs() ?? Infinity;
    const aheadMs = (): number => opensMs - clock.wallMs();
    if (aheadMs() > AHEAD_MS.earliest || (await this.#isBusy('begin')) || aheadMs() < AHEAD_MS.latest) return;
    await this.#rehearse(aheadMs(), meanLatencyMs(oldest, this.parts.realWork()));
    this.#endedMs = clock.monotonicMs();
  }

  /** @param usualMs The mean latency of real commands before the rehearsal. */
  async #rehearse(aheadMs: number, usualMs: number): Promise<void> {
    const { clock, log } = this.parts.env;
    const spareBytes = this.parts.spareBytes();
    if (spareBytes < SPARE_BYTES_MIN) return log.info({ spareBytes }, 'warm-up skipped: too little memory');
    const running = new AbortController();
    this.#running = running;
    const { signal } = running;
    const limit = clock.after(aheadMs - AHEAD_MS.end, () => running.abort());
    signal.addEventListener('abort', () => limit.cancel());
    const beganMs = clock.monotonicMs();
    try {
      const sales = await this.parts.rehearse(this.#pacing(running, aheadMs - AHEAD_MS.done, usualMs));
      const elapsedMs = Math.round(clock.monotonicMs() - beganMs);
      log.info({ sales, elapsedMs, complete: !signal.aborted }, 'warm-up finished');
    } catch (error) {
      log.warn(
        { error: `in the scratch cluster, which has no real orders: ${describe(error)}` },
        'warm-up failed: the first seconds of a sale may be slower',
      );
    } finally {
      running.abort();
      this.#running = undefined;
    }
  }

  /** @param spreadMs The time over which the bursts are spread. */
  #pacing(running: AbortController, spreadMs: number, usualMs: number): Pacing {
    const { clock, log } = this.parts.env;
    const { signal } = running;
    const beganMs = clock.monotonicMs();
    let burstBeganMs = beganMs;
    let beforeBurst = this.parts.realWork();
    let judged = beforeBurst;
    const rest = async (progress: number): Promise<void> => {
      const nowMs = clock.monotonicMs();
      const isServing = this.parts.realWork().commands > beforeBurst.commands;
      const restMs = isServing ? REST_FACTOR * (nowMs - burstBeganMs) : 0;
      const nextMs = Math.max(beganMs + progress * spreadMs, nowMs + restMs);
      while (!signal.aborted) if (!(await this.#isBusy('continue')) && clock.monotonicMs() >= nextMs) break;
      burstBeganMs = clock.monotonicMs();
      beforeBurst = this.parts.realWork();
      if (signal.aborted || beforeBurst.commands - judged.commands < SLOW.commands) return;
      const latencyMs = meanLatencyMs(judged, beforeBurst);
      judged = beforeBurst;
      if (latencyMs <= SLOW.factor * usualMs + SLOW.marginMs) return;
      log.info({ latencyMs, usualMs }, 'warm-up stopped: real commands slowed down');
      running.abort();
    };
    return { signal, rest };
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
