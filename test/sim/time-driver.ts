/**
 * Runs virtual time while a call is pending, and stops it otherwise. A test can then simply await SDK calls, and real work between
 * them, such as reading a file, takes no virtual time and cannot change the order of events.
 */
import type { RailkvClient } from '../../src/client/index.js';
import type { VirtualTime } from './virtual-clock.js';

/** A call that is pending for this long in virtual time counts as hanging. */
const CALL_MS_MAX = 120_000;

export class TimeDriver {
  /** The function that rejects each pending call. */
  readonly #pending = new Set<(error: unknown) => void>();
  #isRunning = false;

  constructor(private readonly time: VirtualTime) {}

  /** Returns a client whose calls are driven. */
  client(client: RailkvClient): RailkvClient {
    const parts = Object.entries(client).map(([name, part]: [string, object]) => [name, this.#driven(part)]);
    return { ...Object.fromEntries(parts), close: () => this.drive(client.close()) };
  }

  /** Runs virtual time until the call settles. It rejects if the call hangs, or if a simulated process throws meanwhile. */
  drive<Value>(call: Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        timer.cancel();
        this.#pending.delete(fail);
      };
      const fail = (error: unknown): void => {
        end();
        reject(error instanceof Error ? error : new Error(String(error)));
      };
      const timer = this.time.at(this.time.nowMs + CALL_MS_MAX, () => fail('a call never ends'));
      this.#pending.add(fail);
      call.then((value) => {
        end();
        resolve(value);
      }, fail);
      if (!this.#isRunning) void this.#run();
    });
  }

  /** Lets less than two minutes pass. */
  sleep(ms: number): Promise<void> {
    return this.drive(this.time.sleep(ms));
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    const isIdle = (): boolean => this.#pending.size === 0;
    while (!isIdle())
      await this.time.runUntil(this.time.nowMs + CALL_MS_MAX, isIdle).catch((error: unknown) => {
        for (const fail of this.#pending) fail(error);
      });
    this.#isRunning = false;
  }

  /** Drives the promises that an object's methods return, including those of an iterator such as `tickets.runs`. */
  #driven<Part extends object>(part: Part): Part {
    return new Proxy(part, {
      get: (target, name) => {
        const member: unknown = Reflect.get(target, name);
        if (typeof member !== 'function') return member;
        return (...parameters: unknown[]) => {
          const result: unknown = Reflect.apply(member, part, parameters);
          if (result instanceof Promise) return this.drive(result);
          const isIterator = typeof result === 'object' && result !== null && Symbol.asyncIterator in result;
          return isIterator ? this.#driven(result) : result;
        };
      },
    });
  }
}
