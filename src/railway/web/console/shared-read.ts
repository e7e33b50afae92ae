/** A read from the cluster whose result all viewers share, so that the load on the nodes does not grow with their number. */

import { RailkvError } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { SingleFlight } from '../../../env/single-flight.js';
import { within } from '../../../env/within.js';

/** The latest result of a read. It stays available while later attempts fail. */
export interface Reading<T> {
  /** Undefined until an attempt has succeeded. */
  readonly value: T | undefined;
  /** The time since the attempt that read `value` began, or since the read was created if there is no value. */
  readonly ageMs: number;
  /** The error of the latest attempt, if it failed. */
  readonly failure: RailkvError | undefined;
}

export class SharedRead<T> {
  #value: T | undefined;
  #failure: RailkvError | undefined;
  #readAtMs: number;
  #triedAtMs = Number.NEGATIVE_INFINITY;
  readonly #attempts = new SingleFlight<'read', void>();

  constructor(
    private readonly clock: Clock,
    private readonly read: () => Promise<T>,
  ) {
    this.#readAtMs = clock.monotonicMs();
  }

  get latest(): Reading<T> {
    return { value: this.#value, ageMs: this.clock.monotonicMs() - this.#readAtMs, failure: this.#failure };
  }

  get isRunning(): boolean {
    return this.#attempts.has('read');
  }

  /** Reads again unless an attempt ended less than `pauseMs` ago. Callers that arrive during an attempt wait for that attempt. */
  async refresh(pauseMs: number): Promise<Reading<T>> {
    if (this.clock.monotonicMs() - this.#triedAtMs >= pauseMs)
      await this.#attempts.run('read', () => this.#attempt());
    else await this.#attempts.get('read');
    return this.latest;
  }

  /**
   * Reads again like `refresh`, but returns the previous result if the attempt is slow, so that a page does not wait for an
   * unresponsive cluster.
   */
  async refreshBriefly(pauseMs: number): Promise<Reading<T>> {
    const refreshed = this.refresh(pauseMs);
    if (!this.isRunning) return refreshed;
    return within(this.clock, PAGE_WAIT_MS, refreshed, () => this.latest);
  }

  async #attempt(): Promise<void> {
    const beganMs = this.clock.monotonicMs();
    try {
      this.#value = await this.read();
      this.#readAtMs = beganMs;
      this.#failure = undefined;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      this.#failure = error;
    } finally {
      this.#triedAtMs = this.clock.monotonicMs();
    }
  }
}

const PAGE_WAIT_MS = 1_000;
