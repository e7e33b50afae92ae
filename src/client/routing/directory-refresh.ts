/**
 * Periodically refreshes the list of nodes while the client is open. An application that was idle for an hour therefore still
 * knows a live node, even if all the nodes that it first knew have been replaced. Only one refresh runs at a time, and the timer
 * does not keep the process alive.
 */
import { backoffMs } from '../../env/backoff.js';
import type { ClientContext } from '../context.js';
import type { Placement } from './placement.js';

/** The delay after a failed refresh. It doubles with each failure, up to the normal interval. */
const RETRY_MS = 1_000;

export class DirectoryRefresh {
  #failures = 0;

  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
    /** The average interval in milliseconds. */
    private readonly intervalMs: number,
  ) {}

  /** Schedules the next refresh. Refreshes continue until the client is closed. */
  begin(): void {
    const { clock, random } = this.context.env;
    const { lifetime } = this.context;
    const retryMs =
      this.#failures === 0 ? this.intervalMs : backoffMs(RETRY_MS, this.intervalMs, this.#failures - 1);
    // Jitter keeps clients that started together from refreshing together.
    const waitMs = retryMs * (0.75 + random.next() / 2);
    const timer = clock.after(waitMs, () => {
      stopListening();
      void this.#refresh();
    });
    timer.unref?.();
    const stopListening = lifetime.onClose(() => timer.cancel());
  }

  async #refresh(): Promise<void> {
    try {
      await this.placement.cluster(this.context.readDeadline({}));
      this.#failures = 0;
    } catch (error) {
      this.#failures += 1;
      // The failure is only logged, because the application's calls report their own errors.
      this.context.env.log.debug(
        { error, unanswered: this.#failures },
        'refreshing the list of nodes failed',
      );
    }
    if (!this.context.lifetime.closed) this.begin();
  }
}
