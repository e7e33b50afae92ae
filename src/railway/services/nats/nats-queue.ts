/** Implements `EventQueue`, the optional queue of order events, on NATS JetStream. */

import type { ConsumerMessages, JsMsg } from '@nats-io/jetstream';
import { JetStreamApiError } from '@nats-io/jetstream';
import { errors, headers } from '@nats-io/transport-node';
import type { Subscription } from '../../../client/ledger/ledger-api.js';
import { describe } from '../../../env/describe.js';
import type { Env, Timer } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import { EVENT_CONTENT_TYPE } from '../notifications/event.js';
import {
  type EventQueue,
  type QueuedEvent,
  REDELIVERY_MS,
  type TakenEvent,
} from '../notifications/event-queue.js';
import { percentEncode } from '../notifications/message.js';
import type { Fault } from '../services.js';
import { ACK_WAIT_MS, type NatsAddress, type NatsLink, openNatsLink, subjectOf } from './nats-link.js';
import { QueueRefused } from './nats-refusals.js';
import { QueueHealth } from './queue-health.js';

/** The delay between attempts to reach the server. */
const RETRY_MS = 1_000;
/** How long shutdown waits for an unresponsive server. */
const DRAIN_MS = 2_000;

export class NatsQueue implements EventQueue {
  #link: Promise<NatsLink> | undefined;
  #closed = false;
  readonly #health: QueueHealth;

  constructor(
    private readonly address: NatsAddress,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {
    this.#health = new QueueHealth(env.log);
  }

  /**
   * Checks the server at start-up, and creates the stream if it is missing. An unreachable server is tolerated, because it may
   * come up later.
   * @throws QueueRefused
   */
  async check(): Promise<void> {
    try {
      const { connection } = await openNatsLink(this.address);
      await connection.close();
    } catch (error) {
      if (error instanceof QueueRefused) throw error;
    }
  }

  async publish({ id, line, kind, body }: QueuedEvent): Promise<boolean> {
    const { connection, stream } = await this.linked();
    const subject = `${subjectOf(this.address.clusterId)}.${percentEncode(line)}.${kind}`;
    // Without this header, the NATS binding of CloudEvents expects the event's attributes in headers instead of in the body.
    const structured = headers();
    structured.set('Content-Type', EVENT_CONTENT_TYPE);
    try {
      const { duplicate } = await stream.publish(subject, body, { msgID: id, headers: structured });
      this.#health.succeeded('publishing');
      return !duplicate;
    } catch (error) {
      if (!connection.isClosed()) this.#health.failed('publishing', error);
      const isOfEvent = error instanceof JetStreamApiError || error instanceof errors.InvalidArgumentError;
      if (!isOfEvent) await connection.close(); // The stream may have been deleted. Reconnecting recreates it.
      throw error;
    }
  }

  consume(atOnce: number, take: (event: TakenEvent) => Promise<void>): Subscription {
    return new Consumption(this, this.#health, atOnce, take, this.env);
  }

  faults(): readonly Fault[] {
    return this.#health.faults();
  }

  async close(): Promise<void> {
    this.#closed = true;
    try {
      const connection = (await this.#link)?.connection;
      const isLate = sleep(this.env.clock, DRAIN_MS);
      await Promise.race([connection?.drain(), isLate]);
      await connection?.close();
    } catch {
      // The server is unreachable. It will redeliver the unacknowledged events to another process.
    }
  }

  /** Returns the shared connection, and opens it if necessary. */
  linked(): Promise<NatsLink> {
    this.#link ??= this.#open();
    return this.#link;
  }

  #open(): Promise<NatsLink> {
    const { clock, log } = this.env;
    const link = openNatsLink(this.address);
    const forget = (): void => {
      if (this.#link === link) this.#link = undefined;
    };
    link.then(
      async ({ connection }) => {
        this.#health.succeeded('connecting');
        log.info({ queue: connection.getServer() }, 'connected to the event queue');
        await connection.closed();
        forget();
        if (!this.#closed) log.warn({}, 'connection to the event queue lost');
      },
      (error: unknown) => {
        clock.after(RETRY_MS, forget);
        this.#health.failed('connecting', error);
      },
    );
    return link;
  }
}

/** Fetches events while fewer than `atOnce` are in progress, and sends heartbeats for each event until it has been processed. */
class Consumption implements Subscription {
  readonly #inProgress = new Set<JsMsg>();
  #batch: ConsumerMessages | undefined;
  #stopping = false;
  #freed: () => void = () => {};
  #heartbeat: Timer | undefined;
  readonly #ended: Promise<void>;

  constructor(
    private readonly queue: NatsQueue,
    private readonly health: QueueHealth,
    private readonly atOnce: number,
    private readonly take: (event: TakenEvent) => Promise<void>,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {
    this.#scheduleHeartbeat();
    this.#ended = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    this.#freed();
    await this.#batch?.close();
    await this.#ended;
  }

  async #run(): Promise<void> {
    while (!this.#stopping) {
      try {
        await this.#fetch();
      } catch {
        // The error has already been recorded, as a failure to connect or to fetch. Wait before the next attempt.
        await sleep(this.env.clock, RETRY_MS);
      }
    }
    while (this.#inProgress.size > 0) await this.#nextCompletion();
    this.#heartbeat?.cancel();
  }

  async #fetch(): Promise<void> {
    const { connection, consumer, fetchLimits } = await this.queue.linked();
    while (this.#inProgress.size >= this.atOnce) await this.#nextCompletion();
    if (this.#stopping) return;
    try {
      const credit = this.atOnce - this.#inProgress.size;
      const batch = await consumer.fetch({
        max_messages: Math.min(credit, fetchLimits.events),
        expires: fetchLimits.ms,
      });
      this.#batch = batch;
      if (this.#stopping) await batch.close();
      for await (const message of batch) {
        this.health.succeeded('fetching');
        void this.#work(message);
      }
      this.health.succeeded('fetching');
    } catch (error) {
      if (!connection.isClosed()) this.health.failed('fetching', error);
      await connection.close(); // The consumer may have been deleted. Reconnecting recreates it.
      throw error;
    }
  }

  async #work(message: JsMsg): Promise<void> {
    this.#inProgress.add(message);
    let end = (): void => message.ack();
    try {
      await this.take({ body: message.string(), again: message.redelivered });
    } catch (error) {
      this.env.log.debug(
        { subject: message.subject, error: describe(error) },
        'event processing failed: the event will be redelivered',
      );
      end = () => message.nak(REDELIVERY_MS);
    }
    this.#inProgress.delete(message);
    this.#signal(end);
    this.#freed();
  }

  #scheduleHeartbeat(): void {
    this.#heartbeat = this.env.clock.after(ACK_WAIT_MS / 3, () => {
      for (const message of this.#inProgress) this.#signal(() => message.working());
      this.#scheduleHeartbeat();
    });
  }

  /** Sends an acknowledgement or heartbeat. A closed connection is ignored, because the server then redelivers the event. */
  #signal(what: () => void): void {
    try {
      what();
    } catch (error) {
      if (!(error instanceof errors.ClosedConnectionError)) throw error;
    }
  }

  #nextCompletion(): Promise<void> {
    return new Promise((resolve) => {
      this.#freed = resolve;
    });
  }
}
