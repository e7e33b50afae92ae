/**
 * The notification service. It runs the background notifier, lists an order's messages or the undeliverable messages of all
 * orders, and resends a message at an operator's request.
 */

import { type Order, type RailkvClient, RailkvError } from '../../../client/index.js';
import type { StoredRecords } from '../../../client/kv/stored-records.js';
import { actingFor } from '../../../edge/identity/acting-for.js';
import type { Env } from '../../../env/env.js';
import type { pb } from '../../../proto/index.js';
import { NO_CONTACT } from '../../../proto/order-reports.js';
import type { Caller } from '../../../proto/principal.js';
import { SERVICES } from '../../../proto/roles.js';
import { waivedUntilMs } from '../../sales/rules/free-refund.js';
import { DEFAULT_RULES } from '../../sales/rules/rules.js';
import type { TransferRules } from '../../sales/rules/transfer-rules.js';
import type { Contact, Contacts } from '../contacts.js';
import type { LossNotice } from '../loss-notices.js';
import { bookingReader, shownBreaks } from '../orders/booking-reader.js';
import type {
  Fault,
  HasFaults,
  HasMetrics,
  MetricSample,
  NotificationsService,
  Worker,
} from '../services.js';
import type { Channel } from './channel.js';
import { type AttemptResult, Delivery } from './delivery.js';
import { LossNotifier } from './loss-notifier.js';
import { type Message, messagesOf, parseMessageId } from './message.js';
import { Notifier, type NotifierParts } from './notifier.js';
import type { QueuedOrders } from './queued-orders.js';
import { type ChannelFailure, hasFailed, storedFailure } from './stored-failure.js';

const LIST_DEFAULT = 100;
const LIST_MAX = 1_000;
/** The maximum number of times that a resend is queued again because the mail server has too many connections. */
const REQUEUES_MAX = 10;
/** The messages about changes that can break a connection. */
const DISRUPTIONS: readonly Message['kind'][] = [
  'connection broken',
  'delayed',
  'delay reduced',
  'retimed',
  'suspended',
  'withdrawn',
];

export interface NotificationsParts {
  readonly railkv: Pick<RailkvClient, 'tickets' | 'ledger'>;
  readonly contacts: Pick<Contacts, 'get'>;
  readonly channels: readonly Channel[];
  /** If absent, pending notifications come directly from the nodes instead of through a queue. */
  readonly queued?: QueuedOrders | undefined;
  /** The notices about lost orders. If it is absent, none is delivered. */
  readonly lossNotices?: StoredRecords<LossNotice>;
  /** Returns the rules by which a connection is broken. If it is absent, the default rules apply. */
  readonly rules?: (() => TransferRules) | undefined;
  readonly pauseMsMax?: NotifierParts['pauseMsMax'];
  readonly env: Pick<Env, 'clock' | 'random' | 'log'>;
}

export class Notifications implements NotificationsService, Worker, HasMetrics, HasFaults {
  readonly #delivery: Delivery;
  readonly #notifier: Notifier;
  readonly #losses: LossNotifier | undefined;

  constructor(private readonly parts: NotificationsParts) {
    const { railkv, contacts, channels, queued, pauseMsMax, env } = parts;
    this.#delivery = new Delivery(channels, env.clock, env.log);
    this.#losses = parts.lossNotices && new LossNotifier(parts.lossNotices, contacts, this.#delivery, env);
    this.#notifier = new Notifier({
      ledger: queued ?? railkv.ledger,
      contacts,
      delivery: this.#delivery,
      withLinks: (message) => this.#withFreeLegs(message),
      pauseMsMax,
      env,
    });
  }

  start(): void {
    this.#notifier.start();
    this.#losses?.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#notifier.stop(), this.#losses?.stop()]);
    for (const channel of this.parts.channels) channel.close?.();
  }

  metrics(): readonly MetricSample[] {
    const { queued } = this.parts;
    return [...this.#delivery.metrics(), ...this.#notifier.metrics(), ...(queued?.metrics() ?? [])];
  }

  faults(): readonly Fault[] {
    const { channels, queued } = this.parts;
    return [...channels, queued].flatMap((each) => each?.faults?.() ?? []);
  }

  async listMessages(
    caller: Caller,
    { reference, buyer, limit }: pb.ListMessagesRequest,
    deadlineMs: number,
  ): Promise<pb.ListMessagesResponse.$Properties> {
    const most = limit || LIST_DEFAULT;
    if (most > LIST_MAX)
      throw new RailkvError(
        'INVALID_REQUEST',
        `a page of ${most} messages is too large: ask for at most ${LIST_MAX}`,
      );
    if (reference) {
      const { order, buyer: whose } = await this.#order(caller, reference, buyer, deadlineMs);
      return { messages: messagesOf(order, whose).slice(0, most).map(shown) };
    }
    if (!SERVICES.includes(caller.role))
      throw new RailkvError(
        'PERMISSION_DENIED',
        `the role ${caller.role} may not see the messages of all orders: give the reference of one of your orders`,
        { metadata: { role: caller.role } },
      );
    const asked = { kinds: ['messages'], limit: most, timeoutMs: this.#leftMs(deadlineMs) } as const;
    const { orders } = await this.parts.railkv.ledger.listOutbox({ ...asked, givenUp: true });
    const messages = orders.flatMap(({ order, buyer: whose }) => messagesOf(order, whose).map(shown));
    const givenUp = messages.filter(({ state }) => state === 'given up');
    return { messages: [...givenUp, ...(await this.#blocked(asked))].slice(0, most) };
  }

  /** Lists the messages that have not been given up, but whose channel is blocked until an operator acts. */
  async #blocked(
    asked: Parameters<RailkvClient['ledger']['listOutbox']>[0],
  ): Promise<readonly pb.Message.$Properties[]> {
    if (this.parts.channels.every(({ blocker }) => blocker === undefined)) return [];
    const { orders } = await this.parts.railkv.ledger.listOutbox(asked);
    const found = await Promise.all(
      orders.map(async ({ order, buyer }) => {
        const contact = await this.parts.contacts.get(buyer).catch(() => undefined); // The notifier reports unreadable contacts.
        const failure = this.#delivery.blockerFor(contact);
        return failure === undefined
          ? []
          : messagesOf(order, buyer).map((each) => ({ ...shown(each), failure }));
      }),
    );
    return found.flat().filter(({ state }) => state === 'waiting');
  }

  async resend(
    caller: Caller,
    { id, buyer, onlyFailed }: pb.ResendRequest,
    deadlineMs: number,
  ): Promise<pb.Message.$Properties> {
    const asked = parseMessageId(id);
    if (asked === undefined)
      throw new RailkvError(
        'INVALID_REQUEST',
        `'${id}' is not a valid message id: copy it from railkv messages, or write REFERENCE#REVISION`,
      );
    const named = buyer || asked.buyer;
    const { order, buyer: whose } = await this.#order(caller, asked.reference, named, deadlineMs);
    const message = messagesOf(order, whose).find(({ revision }) => revision === asked.revision);
    if (message === undefined || (asked.buyer !== undefined && message.id !== id))
      throw new RailkvError(
        'INVALID_REQUEST',
        `the order has no message #${asked.revision}: list its messages with railkv messages REFERENCE`,
      );
    const before = shown(message);
    if (onlyFailed === true && before.state !== 'given up') return before;
    const stored = before.failure ?? '';
    const failures = await this.#sendNow(
      await this.#withFreeLegs(message),
      onlyFailed === true ? stored : '',
    );
    if (failures === undefined) return { ...before, state: NO_CONTACT, failure: NO_CONTACT };
    if (failures === 'unreached') return before;
    if (failures.length > 0) {
      // Record the channels that still fail, so that the next resend does not repeat the message on a repaired one.
      const left = failures.filter(({ channel }) => hasFailed(stored, channel));
      if (before.state === 'given up') {
        const result = { revision: asked.revision, failure: left.length > 0 ? storedFailure(left) : '' };
        await this.parts.railkv.ledger.recordNotification(order.reference, result, { buyer: whose });
      }
      const failure = failures.map(({ channel, why }) => `${channel}: ${why}`).join('; ');
      return { ...before, state: 'given up', failure };
    }
    // Do not record the delivery while earlier messages are pending, because that would mark them as delivered too.
    if (asked.revision > (order.told ?? 0) + 1) return { ...shown(message), state: 'told' };
    // A slow receiver may have used up the caller's deadline. The delivery is recorded anyway, so that it is not repeated.
    const now = await this.parts.railkv.ledger.recordNotification(
      order.reference,
      { revision: asked.revision },
      { buyer: whose },
    );
    return shown({ ...message, order: now });
  }

  /**
   * @param stored A stored failure, to send only on the channels that it names. If empty, all channels are used.
   * @returns The channels that failed, `unreached` if the contact has none of the named channels, or undefined if it has no channel.
   */
  async #sendNow(message: Message, stored: string): Promise<ChannelFailure[] | 'unreached' | undefined> {
    const contact = await this.parts.contacts.get(message.buyer);
    const reaching = this.#delivery.channelsTo(contact);
    if (reaching.length === 0) return undefined;
    const channels = reaching.filter(({ name }) => hasFailed(stored, name));
    if (channels.length === 0) return 'unreached';
    const failures = await Promise.all(
      channels.map(async (channel) => {
        const tried = await this.#attempt(channel, message, contact);
        const why =
          tried === undefined ? 'too many messages are queued for this receiver' : tried.failure?.why;
        return why === undefined ? [] : [{ channel: channel.name, why }];
      }),
    );
    return failures.flat();
  }

  /** A leg that cannot be read is left out, because the news of a disruption must not wait for another line. */
  async #withFreeLegs(message: Message): Promise<Message> {
    const { order, buyer, kind } = message;
    if (order.links === undefined || !DISRUPTIONS.includes(kind)) return message;
    const { railkv, rules, env } = this.parts;
    const reader = bookingReader(railkv.tickets, rules?.() ?? DEFAULT_RULES, env.clock.wallMs(), {
      buyer,
    });
    let freeLegs = (await shownBreaks(reader, order))?.free.map((leg) => leg.order);
    if (kind === 'connection broken' && !freeLegs?.length)
      freeLegs = (await reader.legs(order))?.legs
        .flatMap((leg) => leg.order ?? [])
        .filter((leg) => env.clock.wallMs() < waivedUntilMs(leg));
    return freeLegs?.length ? { ...message, freeLegs } : message;
  }

  async #attempt(
    channel: Channel,
    message: Message,
    contact: Contact | undefined,
  ): Promise<AttemptResult | undefined> {
    for (let requeues = 0; ; requeues += 1) {
      const tried = await this.#delivery.send(channel, message, contact);
      const isDueNow = tried?.failure?.deferred === true && tried.failure.pauseMs === undefined;
      if (!isDueNow || requeues === REQUEUES_MAX) return tried;
    }
  }

  async #order(
    caller: Caller,
    reference: string,
    buyer: string | null | undefined,
    deadlineMs: number,
  ): Promise<{ readonly order: Order; readonly buyer: string }> {
    const whose = actingFor(caller, buyer).caller;
    const order = await this.parts.railkv.tickets.order(reference, {
      buyer: whose,
      read: 'linearizable',
      timeoutMs: this.#leftMs(deadlineMs),
    });
    return { order, buyer: whose };
  }

  #leftMs(deadlineMs: number): number {
    return Math.max(1, deadlineMs - this.parts.env.clock.wallMs());
  }
}

function shown({ id, buyer, order, revision, kind, change }: Message): pb.Message.$Properties {
  const failure = order.untold?.find((each) => each.revision === revision)?.failure ?? '';
  return {
    id,
    buyer,
    reference: order.reference,
    revision,
    kind,
    state: stateOf(order, revision, failure),
    failure,
    atMs: change.atMs,
  };
}

function stateOf({ told = 0 }: Order, revision: number, failure: string): string {
  if (revision > told) return 'waiting';
  if (failure === '') return 'told';
  return failure === NO_CONTACT ? failure : 'given up';
}
