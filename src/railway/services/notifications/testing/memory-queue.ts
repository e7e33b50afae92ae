/** An in-memory event queue for tests. It can be unavailable, withhold its events, or lose them all. */
import type { Subscription } from '../../../../client/ledger/ledger-api.js';
import type { Clock } from '../../../../env/env.js';
import {
  DELIVERIES_MAX,
  DUPLICATE_WINDOW_MS,
  type EventQueue,
  type QueuedEvent,
  REDELIVERY_MS,
  type TakenEvent,
} from '../event-queue.js';

type Take = (event: TakenEvent) => Promise<void>;

export class MemoryQueue implements EventQueue {
  /** Every event that was ever accepted, including lost ones. */
  readonly events: QueuedEvent[] = [];
  isAway = false;
  /** While true, no events are delivered. */
  holdsBack = false;
  #waiting: { readonly body: string; readonly times: number }[] = [];
  /** The time at which each event id was last accepted, for deduplication. */
  #known = new Map<string, number>();
  /** The consumers, which are served round-robin. */
  readonly #consumers: Take[] = [];

  constructor(private readonly clock: Clock) {}

  async publish(event: QueuedEvent): Promise<boolean> {
    if (this.isAway) throw new Error('the queue is unavailable');
    const nowMs = this.clock.monotonicMs();
    const knownMs = this.#known.get(event.id);
    if (knownMs !== undefined && nowMs - knownMs < DUPLICATE_WINDOW_MS) return false;
    this.#known.set(event.id, nowMs);
    this.events.push(event);
    this.put(event.body);
    return true;
  }

  put(body: string): void {
    this.#waiting.push({ body, times: 1 });
    this.giveOut();
  }

  lose(): void {
    this.#waiting = [];
    this.#known.clear();
  }

  giveOut(): void {
    if (this.holdsBack || this.#consumers.length === 0) return;
    for (const { body, times } of this.#waiting.splice(0)) {
      const [take] = this.#consumers;
      if (take === undefined) return;
      this.#consumers.push(...this.#consumers.splice(0, 1));
      take({ body, again: times > 1 }).catch(() => {
        if (times === DELIVERIES_MAX) return;
        this.clock.after(REDELIVERY_MS, () => {
          this.#waiting.push({ body, times: times + 1 });
          this.giveOut();
        });
      });
    }
  }

  consume(_: number, take: Take): Subscription {
    this.#consumers.push(take);
    this.giveOut();
    return { stop: async () => void this.#consumers.splice(this.#consumers.indexOf(take), 1) };
  }

  async close(): Promise<void> {}
}
