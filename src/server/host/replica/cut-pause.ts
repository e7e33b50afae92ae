/**
 * Queues the proposals of a node's ticket groups between the two passes of a cut (backup/log/cut.ts), so that no group commits beyond
 * its mark. Reads, replication and responses continue. The node limits the pauses itself, because the caller may crash. A pause that
 * is declined or ends early can only fail the cut.
 */
import type { Clock, Timer } from '../../../env/env.js';

export const CUT_PAUSE_MS_MAX = 100;
/** The least time between the starts of two pauses. */
export const CUT_PAUSE_INTERVAL_MS = 500;

export class CutPause<Replica> {
  readonly #waiting = new Set<Replica>();
  #timer: Timer | undefined;
  #beganMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs' | 'after'>,
    private readonly wake: (replica: Replica) => void,
  ) {}

  get isOn(): boolean {
    return this.#timer !== undefined;
  }

  begin(): void {
    const nowMs = this.clock.monotonicMs();
    if (this.isOn || nowMs - this.#beganMs < CUT_PAUSE_INTERVAL_MS) return;
    this.#beganMs = nowMs;
    this.#timer = this.clock.after(CUT_PAUSE_MS_MAX, () => this.end());
  }

  end(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const replica of this.#waiting) this.wake(replica);
    this.#waiting.clear();
  }

  /** Whether the replica must wait. If so, it is woken when the pause ends. */
  holds(replica: Replica): boolean {
    if (this.isOn) this.#waiting.add(replica);
    return this.isOn;
  }
}
