/**
 * Consumes the outbox (the pending payment, refund and notification tasks of orders) of every node, and passes the tasks to the
 * application's handler. The number of concurrent handler calls is limited, and no task is handled twice concurrently. Almost no
 * tasks are buffered here, because a task that stays on its node can still be dispatched to another consumer.
 */

import { describe } from '../../env/describe.js';
import type { Timer } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { VERSIONS } from '../../proto/versions.js';
import type { ClientContext } from '../context.js';
import { makeRandomId } from '../delivery/request-id.js';
import { closedError } from '../lifetime.js';
import type { OutboxTask, SubscribeOptions, Subscription } from './ledger-api.js';
import { OUTBOX_KINDS, outboxTaskFrom } from './outbox-results.js';
import { type Delivery, OutboxStream, type StreamConsumer } from './outbox-stream.js';

/** How often the open streams are compared with the list of known nodes. */
const NODE_CHECK_INTERVAL_MS = 1_000;
/** A task that has waited here this long is not started, because its node might redeliver it to another consumer while it runs. */
const WAIT_MS_MAX = 20_000;

interface LocalTask {
  readonly key: string;
  readonly owed: OutboxTask;
  readonly sinceMs: number;
  /** A task can have several deliveries, because two nodes may both send it just after a leader change. */
  readonly deliveries: Delivery[];
}

export class OutboxConsumer implements Subscription, StreamConsumer {
  readonly handshake: pb.FollowRequest.$Properties;
  readonly #streams = new Map<string, OutboxStream>();
  /** The waiting and running tasks, keyed by kind, buyer and order reference. */
  readonly #tasks = new Map<string, LocalTask>();
  #waiting: LocalTask[] = [];
  #running = 0;
  /** The reason of each node's last stream failure, so that a repeated failure is reported only once. */
  readonly #lastErrorReasons = new Map<string, string>();
  #nodeCheckTimer: Timer | undefined;
  #stopping = false;
  readonly #end = Promise.withResolvers<void>();
  readonly #stopListening: () => void;

  /** @throws RailkvError INVALID_REQUEST, SHUTTING_DOWN */
  constructor(
    private readonly context: ClientContext,
    private readonly options: SubscribeOptions,
    private readonly handler: (owed: OutboxTask) => Promise<void>,
  ) {
    const { concurrency, kinds, address = '' } = options;
    if (!(Number.isInteger(concurrency) && concurrency >= 1))
      throw new RailkvError(
        'INVALID_REQUEST',
        `concurrency (atOnce) is ${concurrency}: pass an integer of at least 1`,
      );
    if (kinds.length === 0 && address === '')
      throw new RailkvError(
        'INVALID_REQUEST',
        'the subscription has nothing to do: pass the kinds of outbox tasks to receive (kinds), or a service address to advertise (address)',
      );
    if (context.lifetime.closed) throw closedError();
    this.handshake = {
      level: VERSIONS.level,
      kinds: kinds.map((kind) => OUTBOX_KINDS[kind]),
      address,
      name: makeRandomId(context.env.random),
    };
    this.#stopListening = context.lifetime.onClose(() => void this.stop());
    this.#syncStreams();
  }

  /** Keeps one stream to each known node. Nodes join, leave and change their addresses. */
  #syncStreams(): void {
    const { directory, env } = this.context;
    for (const [node, stream] of this.#streams) {
      if (directory.addressOf(node) === stream.address) continue;
      stream.end();
      this.#streams.delete(node);
    }
    for (const [node, address] of directory.nodes)
      if (!this.#streams.has(node))
        this.#streams.set(node, new OutboxStream(this.context, node, address, this));
    this.#nodeCheckTimer = env.clock.after(NODE_CHECK_INTERVAL_MS, () => this.#syncStreams());
  }

  opened(): void {
    this.#grantCredit();
  }

  failed(node: string, error: RailkvError, wasAccepted: boolean): void {
    if (wasAccepted) this.#lastErrorReasons.delete(node);
    if (this.#lastErrorReasons.get(node) === error.reason) return;
    this.#lastErrorReasons.set(node, error.reason);
    this.options.onError?.(node, error);
  }

  received(order: pb.OwedOrder, delivery: Delivery): void {
    if (this.#stopping) return; // The node redelivers the task to another consumer when this stream ends.
    const key = `${order.kind} ${order.buyer} ${order.order?.reference}`;
    const known = this.#tasks.get(key);
    if (known !== undefined) {
      known.deliveries.push(delivery);
      return;
    }
    let owed: OutboxTask;
    try {
      owed = outboxTaskFrom(order);
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      this.failed(delivery.stream.node, error, false); // A newer node sent a state that this SDK cannot decode.
      delivery.stream.acknowledge(delivery);
      return;
    }
    const task = { key, owed, sinceMs: this.context.env.clock.monotonicMs(), deliveries: [delivery] };
    this.#tasks.set(key, task);
    this.#waiting.push(task);
    this.#startWaiting();
  }

  #startWaiting(): void {
    const oldestMs = this.context.env.clock.monotonicMs() - WAIT_MS_MAX;
    while (this.#running < this.options.concurrency) {
      const next = this.#waiting.shift();
      if (next === undefined) break;
      if (next.sinceMs >= oldestMs) void this.#run(next);
      else this.#acknowledge(next);
    }
    this.#grantCredit();
  }

  async #run(task: LocalTask): Promise<void> {
    this.#running += 1;
    try {
      await this.handler(task.owed);
    } catch (error) {
      const { reference } = task.owed.order;
      this.context.env.log.debug({ reference, error: describe(error) }, 'outbox task handler failed');
    }
    this.#running -= 1;
    this.#acknowledge(task);
    if (!this.#stopping) this.#startWaiting();
    else if (this.#running === 0) this.#finish();
  }

  #acknowledge({ key, deliveries }: LocalTask): void {
    this.#tasks.delete(key);
    for (const delivery of deliveries) delivery.stream.acknowledge(delivery);
  }

  /**
   * Grants flow-control credit, where one credit allows a node to send one task. While the handler has free capacity, each stream is
   * topped up to a small share of `concurrency`. An idle stream always gets at least one credit. Only a node that spends its credit
   * gets more, so the node that leads a single hot train can use nearly all the capacity.
   */
  #grantCredit(): void {
    if (this.#stopping) return;
    const open = [...this.#streams.values()].filter(({ isOpen }) => isOpen);
    const share = Math.max(1, Math.floor(this.options.concurrency / (2 * Math.max(1, this.#streams.size))));
    let free = this.options.concurrency - this.#running - this.#waiting.length;
    for (const { credit } of open) free -= credit;
    for (const stream of open) {
      const idle = stream.credit === 0 && stream.unacknowledged === 0;
      const more = Math.max(Math.min(share - stream.credit, free), idle ? 1 : 0);
      if (more <= 0) continue;
      stream.grantCredit(more);
      free -= more;
    }
  }

  stop(): Promise<void> {
    if (this.#stopping) return this.#end.promise;
    this.#stopping = true;
    this.#stopListening();
    this.#nodeCheckTimer?.cancel();
    this.#waiting = [];
    for (const stream of this.#streams.values()) stream.leave();
    if (this.#running === 0 || this.context.lifetime.closed) this.#finish();
    return this.#end.promise;
  }

  #finish(): void {
    for (const stream of this.#streams.values()) stream.end();
    this.#end.resolve();
  }
}
