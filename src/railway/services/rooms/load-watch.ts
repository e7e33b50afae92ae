/**
 * Detects from the calls of this process whether the waiting rooms admit buyers too fast. It watches four kinds of overload:
 * slow or failing orders of admitted buyers (the store is overloaded), slow or failing creation of payments (the provider is
 * overloaded), a gateway's report that it is overloaded, and orders that this process rejects as busy (the service is overloaded).
 */
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import { CALM_MS, type Overload } from './queue-state.js';

/** There is an overload if the slow or failed calls reach both this fraction of all calls and the minimum number below. */
const BAD_SHARE = 0.1;
const BAD_MIN = 3;
const ORDER_SLOW_MS = 1_000;
const PAYMENT_SLOW_MS = 2_000;

const isTooMany = (bad: number, all: number): boolean => bad >= BAD_MIN && bad >= all * BAD_SHARE;

/**
 * A timeout does not count as a failure of the store, because the buyer chooses the timeout. If the store did cause it, the call
 * already counts as slow. The cause is checked too, because `orUnavailable` reports a timeout as SERVER_BUSY.
 */
function isStoreBusy({ reason, cause }: RailkvError): boolean {
  const isTimeout =
    cause instanceof RailkvError && (cause.reason === 'DEADLINE_EXCEEDED' || cause.reason === 'UNKNOWN');
  return reason === 'SERVER_BUSY' && !isTimeout;
}

interface Sample {
  readonly startedMs: number;
  endedMs?: number;
  failed?: boolean;
}

/** The latest call of each buyer in the last few seconds. Each buyer counts once, so that one bot cannot lower the admission rate. */
class RecentCalls {
  readonly #samples = new Map<string, Sample>();

  constructor(
    private readonly clock: Clock,
    private readonly slowMs: number,
    private readonly isFailure: (error: RailkvError) => boolean,
  ) {}

  async watch<T>(buyer: string, call: () => Promise<T>): Promise<T> {
    const sample: Sample = { startedMs: this.clock.monotonicMs() };
    this.#samples.set(buyer, sample);
    try {
      return await call();
    } catch (error) {
      sample.failed = error instanceof RailkvError && this.isFailure(error);
      throw error;
    } finally {
      sample.endedMs = this.clock.monotonicMs();
    }
  }

  /** Whether too many calls are slow or failed. Calls in progress count too, so that a dependency that hangs is noticed early. */
  areOverloaded(): boolean {
    const nowMs = this.clock.monotonicMs();
    let bad = 0;
    for (const [buyer, { startedMs, endedMs = nowMs, failed }] of this.#samples) {
      if (nowMs - endedMs >= CALM_MS) this.#samples.delete(buyer);
      else if (failed || endedMs - startedMs > this.slowMs) bad += 1;
    }
    return isTooMany(bad, this.#samples.size);
  }
}

export class LoadWatch {
  readonly orders: RecentCalls;
  readonly payments: RecentCalls;
  #arrived = 0;
  #refused = 0;
  /** When a gateway last reported its overload, on the monotonic clock. */
  #gatewayMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly clock: Clock) {
    this.orders = new RecentCalls(clock, ORDER_SLOW_MS, isStoreBusy);
    this.payments = new RecentCalls(clock, PAYMENT_SLOW_MS, ({ retry }) => retry !== 'never');
  }

  /** Counts one call of Orders.Place, including those that admission control refused. @param result `OK` or an error reason. */
  placeEnded(result: string): void {
    this.#arrived += 1;
    if (result === 'SERVER_BUSY') this.#refused += 1;
  }

  gatewayOverloaded(): void {
    this.#gatewayMs = this.clock.monotonicMs();
  }

  /** Returns the present overload, if any. Call it once a second, because it also discards old samples. */
  check(): Overload | undefined {
    const [store, provider] = [this.orders.areOverloaded(), this.payments.areOverloaded()];
    const service = isTooMany(this.#refused, this.#arrived);
    [this.#arrived, this.#refused] = [0, 0];
    if (store) return 'store';
    if (provider) return 'provider';
    if (this.clock.monotonicMs() - this.#gatewayMs < CALM_MS) return 'gateway';
    return service ? 'service' : undefined;
  }
}
