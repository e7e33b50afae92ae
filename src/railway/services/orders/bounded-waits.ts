/**
 * Waits a limited time for work that then continues in the background. While such work is overdue, no more is started for its key,
 * because polling callers would otherwise pile up work that admission control does not count.
 */

import type { Clock } from '../../../env/env.js';
import { within } from '../../../env/within.js';

export class BoundedWaits {
  readonly #overdue = new Set<string>();

  constructor(
    private readonly clock: Clock,
    private readonly waitMsMax: number,
  ) {}

  /** Resolves to undefined if this work, or earlier work for the key, is overdue. The result of overdue work is dropped. */
  async run<T>(key: string, work: () => Promise<T>): Promise<T | undefined> {
    if (this.#overdue.has(key)) return undefined;
    const running = work().finally(() => this.#overdue.delete(key));
    return await within<T | undefined>(
      this.clock,
      this.waitMsMax,
      running,
      () => void this.#overdue.add(key),
    );
  }
}
