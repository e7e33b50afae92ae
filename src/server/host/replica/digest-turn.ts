/**
 * Decides when a leader should mark an entry as a digest point, at which all replicas compare digests (checksums) of their rows.
 * A digest point is due when `digestLogBytes` have been applied since the last one, or when the first change since then is
 * `digestAgeMs` old.
 */
import type { Clock } from '../../../env/env.js';
import type { HostLimits } from '../node-config.js';

const ENTRY_BYTES = 32;

export class DigestTurn {
  #bytes = 0;
  #sinceMs: number | undefined;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly limits: Pick<HostLimits, 'digestLogBytes' | 'digestAgeMs'>,
  ) {}

  /** Counts an applied entry that is not a digest point. An empty entry changes no rows and is ignored. */
  applied(bytes: number): void {
    if (bytes === 0) return;
    this.#sinceMs ??= this.clock.monotonicMs();
    this.#bytes += bytes + ENTRY_BYTES;
  }

  /** Resets the counters when a digest point has been proposed or applied. After a rejected proposal, a digest point stays due. */
  named(): void {
    this.#bytes = 0;
    this.#sinceMs = undefined;
  }

  get isDue(): boolean {
    if (this.#sinceMs === undefined) return false;
    const ageMs = this.clock.monotonicMs() - this.#sinceMs;
    return this.#bytes >= this.limits.digestLogBytes || ageMs >= this.limits.digestAgeMs;
  }
}
