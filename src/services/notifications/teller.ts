/** Sees to it that whoever buys is told. Nodes hand over each order with changes that its buyer does not know of, again and again until
 *  the order says that he does; so nothing is kept here but what saves a second try.
 *
 *  The messages of an order go out in its order, on each way by itself: a dead webhook holds up no mail. */
import type { Following, LedgerApi, OwedOrder, ToldResult } from '../../client/ledger-api.js';
import type { Env } from '../../env/env.js';
import { NOBODY_TO_TELL } from '../../proto/order-reports.js';
import { type Contact, type Contacts, UnreadableContact } from '../contacts.js';
import type { Figure, HasFigures, Worker } from '../services.js';
import { Attempts } from './attempts.js';
import { BatchGate } from './batch-gate.js';
import type { Delivery } from './delivery.js';
import { type Message, messagesOf } from './message.js';
import type { Way } from './way.js';

/** Each is about two kilobytes. Nearly all of them wait, for a receiver or for an answer. */
const ORDERS_AT_ONCE = 10_000;
/** No try begins later, counted from when the order came: after a minute the node gives it to somebody else. */
const TRIES_MS_MAX = 20_000;
/** Under load, deliveries are recorded in one batch in each interval, because a log entry costs as much as dozens of commands and no
 *  buyer waits for the record. The price is that a crash repeats the messages of the last interval. */
const TOLD_INTERVAL_MS = 500;

export interface TellerParts {
  readonly ledger: Pick<LedgerApi, 'follow' | 'told'>;
  readonly contacts: Pick<Contacts, 'get'>;
  readonly delivery: Delivery;
  /** The longest pause between two tries of a message. Absent: as the schedule has it. */
  readonly pauseMsMax?: number | undefined;
  readonly env: Pick<Env, 'clock' | 'random' | 'log'>;
}

export class Teller implements Worker, HasFigures {
  readonly #attempts: Attempts;
  readonly #toldGate: BatchGate;
  #following: Following | undefined;
  #stopping = false;
  readonly #pausing = new Set<() => void>();
  #maybeRepeated = 0;
  #givenUp = 0;
  #nobody = 0;

  constructor(private readonly parts: TellerParts) {
    const { clock, random } = parts.env;
    this.#attempts = new Attempts(clock, random, parts.pauseMsMax);
    this.#toldGate = new BatchGate(clock, TOLD_INTERVAL_MS);
  }

  start(): void {
    const { ledger, env } = this.parts;
    this.#following = ledger.follow(
      {
        kinds: ['messages'],
        atOnce: ORDERS_AT_ONCE,
        trouble: (peer, { reason, message }) =>
          env.log.warn({ peer, reason, error: message }, 'a node does not say whom to tell'),
      },
      (owed) => this.#tell(owed),
    );
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    this.parts.delivery.close();
    this.#toldGate.open();
    for (const goOn of [...this.#pausing]) goOn();
    await this.#following?.stop();
  }

  async #tell({ order, buyer, again }: OwedOrder): Promise<void> {
    const latestMs = this.parts.env.clock.monotonicMs() + TRIES_MS_MAX;
    const revision = (order.told ?? 0) + 1;
    const messages = messagesOf(order, buyer).filter((message) => message.revision >= revision);
    const [first] = messages;
    if (first?.revision !== revision) {
      const kind = order.changes?.[revision - 1]?.kind;
      return await this.#giveUp(order.reference, buyer, revision, `this version knows no message "${kind}"`);
    }
    let contact: Contact | undefined;
    try {
      contact = await this.parts.contacts.get(buyer);
    } catch (error) {
      if (!(error instanceof UnreadableContact)) throw error;
      return await this.#giveUp(order.reference, buyer, revision, error.message);
    }
    const ways = this.parts.delivery.waysTo(contact);
    if (ways.length === 0) {
      await this.#record(order.reference, buyer, { revision, failure: NOBODY_TO_TELL });
      this.#nobody += 1;
      return;
    }
    const arrived = new Set<string>();
    await Promise.all(ways.map((way) => this.#along(way, messages, contact, latestMs, arrived)));
    if (again === true) this.#maybeRepeated += arrived.size;
    await this.#say(messages, ways, contact);
  }

  /** Sends messages in their order, until one has to wait. @param arrived adds the ids of those that did */
  async #along(
    way: Way,
    messages: readonly Message[],
    contact: Contact | undefined,
    latestMs: number,
    arrived: Set<string>,
  ): Promise<void> {
    let sinceMs = 0;
    for (const message of messages) {
      const key = keyOf(way, contact, message);
      while (this.#attempts.outcome(key) === undefined) {
        if (!(await this.#pause(this.#attempts.waitMs(key), latestMs))) return;
        const tried = await this.parts.delivery.send(way, message, contact);
        if (tried === undefined) return;
        if (tried.failure === undefined) arrived.add(message.id);
        // It could not be tried before the one ahead of it had arrived: one failure after that is no reason to wait for hours.
        this.#attempts.note(key, Math.max(message.change.atMs, sinceMs), tried.failure);
        if (tried.failure === undefined) sinceMs = this.parts.env.clock.wallMs();
      }
    }
  }

  /** Tells the store what has become of messages on all their ways. */
  async #say(
    messages: readonly Message[],
    ways: readonly Way[],
    contact: Contact | undefined,
  ): Promise<void> {
    for (const message of messages) {
      const failures: string[] = [];
      for (const way of ways) {
        const outcome = this.#attempts.outcome(keyOf(way, contact, message));
        if (outcome === undefined) return;
        if (outcome !== 'arrived') failures.push(`${way.name}: ${outcome.givenUp}`);
      }
      const { order, buyer, revision } = message;
      if (failures.length > 0) await this.#giveUp(order.reference, buyer, revision, failures.join('; '));
      else await this.#record(order.reference, buyer, { revision });
      for (const way of ways) this.#attempts.forget(keyOf(way, contact, message));
    }
  }

  async #record(reference: string, buyer: string, result: ToldResult): Promise<void> {
    await this.#toldGate.pass();
    await this.parts.ledger.told(reference, result, { buyer });
  }

  async #giveUp(reference: string, buyer: string, revision: number, failure: string): Promise<void> {
    await this.parts.ledger.told(reference, { revision, failure }, { buyer });
    this.#givenUp += 1;
    this.parts.env.log.warn({ reference, revision, failure }, 'a buyer was not told');
  }

  figures(): readonly Figure[] {
    return [
      {
        name: 'railkv_messages_maybe_repeated_total',
        help: 'Messages that arrived, and that a service which is gone may have sent before under the same id',
        value: this.#maybeRepeated,
      },
      {
        name: 'railkv_messages_given_up_total',
        help: 'Messages that nobody tries to send any more: railkv messages lists them',
        value: this.#givenUp,
      },
      {
        name: 'railkv_messages_without_contact_total',
        help: 'Messages to buyers who have not said where to tell them',
        value: this.#nobody,
      },
    ];
  }

  /** @returns false: it would be too late */
  async #pause(ms: number, latestMs: number): Promise<boolean> {
    const { clock } = this.parts.env;
    if (this.#stopping || clock.monotonicMs() + ms > latestMs) return false;
    if (ms === 0) return true;
    await new Promise<void>((resolve) => {
      const timer = clock.after(ms, () => goOn());
      const goOn = (): void => {
        timer.cancel();
        this.#pausing.delete(goOn);
        resolve();
      };
      this.#pausing.add(goOn);
    });
    return !this.#stopping;
  }
}

/** A buyer who has named another receiver does not wait for the pauses of the one before. */
const keyOf = (way: Way, contact: Contact | undefined, { id }: Message): string =>
  `${way.receiver(contact)} ${id}`;
