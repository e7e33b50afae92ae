/**
 * Decides from the calls of this process whether the waiting rooms admit buyers too fast. It watches the orders of admitted buyers
 * (the store), the creation of payments (the provider), and the orders that the process itself refuses as busy.
 */
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import { CALM_MS, type Overload } from './queue-state.js';

/** There is an overload if at least this share of the calls, and at least this many, are slow or fail. */
const BAD_SHARE = 0.1;
const BAD_MIN = 3;
const ORDER_SLOW_MS = 1_000;
const PAYMENT_SLOW_MS = 2_000;

const isTooMany = (bad: number, all: number): boolean => bad >= BAD_MIN && bad >= all * BAD_SHARE;

interface Sample {
  readonly startedMs: number;
  endedMs?: number;
  failed?: boolean;
}

/** The latest call of each buyer in the last seconds. A buyer counts once, so that a script cannot slow the queue down. */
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

  /** A call counts as slow before it has ended, because a dependency that hangs would otherwise be noticed last. */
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

  constructor(clock: Clock) {
    // A timeout is not a failure of the store, because the buyer chooses it. If the store caused it, the call was slow.
    this.orders = new RecentCalls(clock, ORDER_SLOW_MS, ({ reason }) => reason === 'SERVER_BUSY');
    this.payments = new RecentCalls(clock, PAYMENT_SLOW_MS, ({ retry }) => retry !== 'never');
  }

  /** Counts one call of Orders.Place, including those that admission control refused. @param result `OK` or an error reason. */
  placeEnded(result: string): void {
    this.#arrived += 1;
    if (result === 'SERVER_BUSY') this.#refused += 1;
  }

  /** Returns the present overload, if any. Call it once a second, because it also discards old samples. */
  check(): Overload | undefined {
    const [store, provider] = [this.orders.areOverloaded(), this.payments.areOverloaded()];
    const service = isTooMany(this.#refused, this.#arrived);
    [this.#arrived, this.#refused] = [0, 0];
    if (store) return 'store';
    if (provider) return 'provider';
    return service ? 'service' : undefined;
  }
}
