/**
 * The interface of the optional queue of order events. The queue need not be durable, because the store records which messages
 * are undelivered, and their events are published again.
 */
import type { Subscription } from '../../../client/ledger/ledger-api.js';
import type { HasFaults } from '../services.js';

/** The deduplication window: the queue ignores an event whose id was already published within this time. */
export const DUPLICATE_WINDOW_MS = 10 * 60_000;
/**
 * The redelivery delay of an event whose processing failed. Redelivery stops after DELIVERIES_MAX attempts, which together take
 * as long as the deduplication window. Once that window has passed, the queue accepts the event if it is published again.
 */
export const REDELIVERY_MS = 60_000;
export const DELIVERIES_MAX = DUPLICATE_WINDOW_MS / REDELIVERY_MS;

export interface QueuedEvent {
  readonly id: string;
  readonly line: string;
  /** The last part of the event type, such as `owed_back`. */
  readonly kind: string;
  /** The event in JSON, identical to the body of a webhook. */
  readonly body: string;
}

export interface TakenEvent {
  readonly body: string;
  /** True if this is a redelivery: an earlier consumer disconnected or did not finish the event. */
  readonly again: boolean;
}

export interface EventQueue extends Partial<HasFaults> {
  /** Resolves once the queue has stored the event. The result is false if the event was a duplicate. */
  publish(event: QueuedEvent): Promise<boolean>;
  /**
   * Calls `take` for each event. Each event goes to one of the consuming processes, and is redelivered if `take` throws or that
   * process exits.
   * @param atOnce The maximum number of events that are processed concurrently.
   */
  consume(atOnce: number, take: (event: TakenEvent) => Promise<void>): Subscription;
  /** Closes the connection. Call it only after publishing and consuming have stopped. */
  close(): Promise<void>;
}
