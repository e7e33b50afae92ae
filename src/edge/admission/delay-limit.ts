/**
 * A concurrency limit that follows the measured delay. It is the number of requests that were completed within the allowed time.
 * By Little's law, a request that begins now then takes about that time, however fast the machine is.
 *
 * The allowed time is a target plus twice the base latency, which is that of a request that waits in no queue. A long round trip
 * therefore raises the limit, and the limit can double with each round trip. The base latency rises only under a light load, because
 * it would otherwise follow the delay that it is meant to bound. The limit is never lowered to measure it.
 *
 * If the policy gives a range of targets, `DelaySearch` finds the one that completes the most requests in a flood.
 */
import { DelaySearch } from './delay-search.js';

/** Under a light load, the base latency is the shortest latency in the current and the previous period of this length. */
const BASE_PERIOD_MS = 2_000;
/** A longer latency is taken for an outage, and not for a round trip. */
const BASE_MS_MAX = 2_000;
/** In a flood the base latency rises at most to this, because even the floor may then saturate a slow machine. */
const FLOODED_BASE_MS_MAX = 300;
/** A request is overdue once it has run this much longer than twice the mean latency. */
const OVERDUE_MS = 1_000;
/** The weight of one request in the mean latency. */
const MEAN_WEIGHT = 0.25;

export interface DelayPolicy {
  /** The lowest limit. A load of at most this many concurrent requests is light. */
  readonly floor: number;
  /** The time that a request may spend in the queues of other processes, once it has begun. */
  readonly targetMs: number;
  /** The longest such time, which is allowed only as far as it raises the rate of completions. The default is `targetMs`. */
  readonly targetMsMax?: number;
}

export class DelayLimit {
  /** The times of the completions, oldest first. The recent ones begin at the index `#oldest`. */
  readonly #completedMs: number[] = [];
  #oldest = 0;
  #baseMs = BASE_MS_MAX;
  #meanMs = 0;
  #shortestMs = BASE_MS_MAX;
  #periodEndMs = Number.NEGATIVE_INFINITY;

  readonly #search: DelaySearch | undefined;

  constructor(private readonly policy: DelayPolicy) {
    this.#search = policy.targetMsMax ? new DelaySearch(policy.targetMs, policy.targetMsMax) : undefined;
  }

  /** A request that runs longer than this has stalled by itself, because the other requests are much faster. */
  get overdueMs(): number {
    return 2 * this.#meanMs + OVERDUE_MS;
  }

  current(nowMs: number): number {
    const sinceMs = nowMs - (this.#search?.delayMs ?? this.policy.targetMs) - 2 * this.#baseMs;
    while ((this.#completedMs[this.#oldest] ?? nowMs) < sinceMs) this.#oldest += 1;
    if (2 * this.#oldest > this.#completedMs.length) {
      this.#completedMs.splice(0, this.#oldest);
      this.#oldest = 0;
    }
    return Math.max(this.policy.floor, this.#completedMs.length - this.#oldest);
  }

  /**
   * Counts a refusal that has taken about as long as a success, because the limit would otherwise shrink with the share of refusals.
   * A quick one has used little capacity, and would raise the limit too far.
   */
  refused(beganMs: number, nowMs: number): void {
    if (2 * (nowMs - beganMs) >= this.#meanMs) this.#completedMs.push(nowMs);
  }

  /**
   * @param wasLight Whether the load or the limit was at most the floor when the request began.
   * @param isFlooded Whether the queue in front of the limit is congested.
   */
  completed(beganMs: number, nowMs: number, wasLight: boolean, isFlooded: boolean): void {
    this.#completedMs.push(nowMs);
    this.#meanMs += MEAN_WEIGHT * (nowMs - beganMs - this.#meanMs);
    this.#search?.completed(nowMs, isFlooded, this.#meanMs);
    if (wasLight && nowMs >= this.#periodEndMs) {
      this.#baseMs = Math.min(
        this.#shortestMs,
        isFlooded ? Math.max(this.#baseMs, FLOODED_BASE_MS_MAX) : BASE_MS_MAX,
      );
      this.#shortestMs = BASE_MS_MAX;
      this.#periodEndMs = nowMs + BASE_PERIOD_MS;
    }
    this.#shortestMs = Math.min(this.#shortestMs, nowMs - beganMs);
    this.#baseMs = Math.min(this.#baseMs, this.#shortestMs);
  }
}
