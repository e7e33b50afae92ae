/** Crash injection for tests: a service crashes just before or after a chosen call, and restarts with empty memory. */

import type { PaymentStore } from '../payment-store.js';
import { Payments } from '../payments.js';
import type { PaymentProvider } from '../provider.js';

class Died extends Error {}

/** Counts crash points in the wrapped APIs, and throws at the chosen one. */
export class CrashInjector {
  /** The number of crash points passed so far. Each call has two: before and after. */
  points = 0;
  /** The point at which to crash, or 0 for none. */
  diesAt = 0;
  /** Where the crash happened, such as "after refund". */
  died: string | undefined;

  /** Runs `work`, and returns undefined if it reaches the chosen crash point. */
  async live<T>(work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof Died) return undefined;
      throw error;
    }
  }

  /**
   * Wraps an API so that each call has crash points. `verify` and `priceProblem` are exempt because they are local, and `list` is
   * exempt because it is a long stream.
   */
  of<T extends object>(api: T): T {
    return new Proxy(api, {
      get: (target, name) => {
        const member: unknown = Reflect.get(target, name);
        if (typeof member !== 'function' || name === 'verify' || name === 'priceProblem' || name === 'list')
          return typeof member === 'function' ? member.bind(target) : member;
        return async (...given: unknown[]) => {
          this.#pass(`before ${String(name)}`);
          const answer: unknown = await Reflect.apply(member, target, given);
          this.#pass(`after ${String(name)}`);
          return answer;
        };
      },
    });
  }

  #pass(where: string): void {
    this.points += 1;
    if (this.points !== this.diesAt) return;
    this.died = where;
    throw new Died(where);
  }
}

export class CrashingService extends CrashInjector {
  constructor(
    private readonly store: PaymentStore,
    private readonly provider: PaymentProvider,
  ) {
    super();
  }

  /** Runs `work` on a new `Payments` instance, and returns undefined if it crashes. */
  pay<T>(work: (payments: Payments) => Promise<T>): Promise<T | undefined> {
    const store: PaymentStore = { tickets: this.of(this.store.tickets), ledger: this.of(this.store.ledger) };
    return this.live(() => work(new Payments(store, this.of(this.provider), { own: 'main', formerly: [] })));
  }
}
