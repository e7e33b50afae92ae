/**
 * Retries the payments whose webhooks the store could not record. The provider repeats such a webhook too, but its backoff grows to
 * minutes or hours, for which a paid order would stay held after an outage. The queue is only in memory, because the provider's
 * retries, reconciliation and the payment deadline remain.
 */
import type { Clock, Timer } from '../../../env/env.js';
import { keyOfOrder } from './differences.js';
import { isTransient } from './payment-store.js';
import type { PaidOrder } from './provider.js';

const QUEUED_MAX = 10_000;
const CONCURRENCY = 16;
const PAUSE_MS = 1_000;

export class WebhookRetries {
  readonly #queue = new Map<string, PaidOrder>();
  /** Set from the scheduling of a round until its end. */
  #timer: Timer | undefined;
  #isStopped = false;

  /** @param look Reads the order before it fetches the payment, so that an outage of the store costs no calls to the provider. */
  constructor(
    private readonly look: (order: PaidOrder) => Promise<unknown>,
    private readonly clock: Clock,
  ) {}

  /** Queues the order, unless a retry cannot fix the error. */
  failed(order: PaidOrder, error: unknown): void {
    if (!isTransient(error) || this.#isStopped || this.#queue.size >= QUEUED_MAX) return;
    this.#queue.set(keyOfOrder(order), order);
    this.#timer ??= this.clock.after(PAUSE_MS, () => void this.#round());
  }

  stop(): void {
    this.#isStopped = true;
    this.#queue.clear();
    this.#timer?.cancel();
  }

  async #round(): Promise<void> {
    const results = await Promise.all(
      [...this.#queue.values()].slice(0, CONCURRENCY).map((order) => this.#retry(order)),
    );
    const pauseMs = results.includes(true) ? 0 : PAUSE_MS;
    this.#timer = this.#queue.size > 0 ? this.clock.after(pauseMs, () => void this.#round()) : undefined;
  }

  /** An order that fails again goes to the end of the queue, so that one unavailable group does not block the others. */
  async #retry(order: PaidOrder): Promise<boolean> {
    this.#queue.delete(keyOfOrder(order));
    try {
      await this.look(order);
      return true;
    } catch (error) {
      this.failed(order, error);
      return false;
    }
  }
}
