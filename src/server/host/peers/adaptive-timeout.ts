/**
 * An adaptive timeout: the factor by which to stretch the configured timeouts for a peer or a disk that has recently been slow.
 *
 * If responses take longer than the election timeout, every leader is deposed and every election fails. The elections then slow
 * the responses further, so a cluster with fixed timeouts would not recover by itself.
 */

/** The timeout is stretched until this many round trips fit into it. */
const ROUND_TRIPS_PER_TIMEOUT = 4;
const FACTOR_MAX = 6;
/** The factor decays slowly, because slowness comes in bursts and the timeout should still be long at the next one. */
const HALF_LIFE_MS = 10_000;
/** A delay of more than this many election timeouts was an outage. It is ignored, because it does not indicate the normal speed. */
const OUTAGE_TIMEOUTS = 10;

/** Returns the factor that one delay calls for. */
export function factorFor(delayMs: number, timeoutMs: number): number {
  const timeouts = delayMs / timeoutMs;
  return timeouts > OUTAGE_TIMEOUTS
    ? 1
    : Math.min(FACTOR_MAX, Math.max(1, ROUND_TRIPS_PER_TIMEOUT * timeouts));
}

export class AdaptiveTimeout {
  /**
   * The factor by which timeouts are stretched, at least 1. It changes only when a delay is recorded, so it does not decay while
   * the peer is silent.
   */
  factor = 1;
  #seenMs = 0;

  /** @param timeoutMs the configured election timeout */
  constructor(private readonly timeoutMs: number) {}

  /** Records an observed delay. @param nowMs the monotonic time */
  recordDelay(delayMs: number, nowMs: number): void {
    const remembered = this.factor * 0.5 ** ((nowMs - this.#seenMs) / HALF_LIFE_MS);
    this.factor = Math.max(remembered, factorFor(delayMs, this.timeoutMs));
    this.#seenMs = nowMs;
  }
}
