/** Lets a simulated cluster call code that uses real sockets. Virtual time stands still while such a call is in progress. */
import type { Clock } from '../../src/env/env.js';
import type { VirtualTime } from './virtual-clock.js';

export class RealCalls {
  readonly #inProgress = new Set<Promise<unknown>>();

  constructor(time: VirtualTime) {
    const runUntil = time.runUntil.bind(time);
    time.runUntil = async (untilMs, ended) => {
      do {
        while (this.#inProgress.size > 0) await Promise.allSettled(this.#inProgress);
        await runUntil(untilMs, () => this.#inProgress.size > 0 || ended?.() === true);
      } while (this.#inProgress.size > 0);
    };
  }

  /** Wraps an object, so that each of its asynchronous calls stops virtual time. */
  of<T extends object>(api: T): T {
    return new Proxy(api, {
      get: (target, name) => {
        const member: unknown = Reflect.get(target, name);
        if (typeof member !== 'function') return member;
        return (...given: unknown[]) => {
          const result: unknown = Reflect.apply(member, target, given);
          if (!(result instanceof Promise)) return result;
          this.#inProgress.add(result);
          return result.finally(() => this.#inProgress.delete(result));
        };
      },
    });
  }

  /** Returns a clock for the wrapped code. Its timers fire immediately, because no virtual time passes during a call. */
  clockOf(clock: Clock): Clock {
    return {
      wallMs: () => clock.wallMs(),
      monotonicMs: () => clock.monotonicMs(),
      soon: (callback) => void setImmediate(callback),
      after: (_delayMs, callback) => {
        const immediate = setImmediate(callback);
        return { cancel: () => clearImmediate(immediate) };
      },
    };
  }
}
