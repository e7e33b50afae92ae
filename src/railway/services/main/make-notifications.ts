/** Builds the notification service with the configured delivery channels and the optional event queue. */

import type { RailkvClient } from '../../../client/index.js';
import type { Withdrawals } from '../../../edge/identity/withdrawals.js';
import type { Env } from '../../../env/env.js';
import { Contacts } from '../contacts.js';
import { webhookSend } from '../http/webhook-client.js';
import { lossNotices } from '../loss-notices.js';
import { BookingMail } from '../notifications/booking-mail.js';
import { ConsoleChannel } from '../notifications/console-channel.js';
import { MailChannel } from '../notifications/mail-channel.js';
import type { MailSender } from '../notifications/mail-content.js';
import { Notifications, type NotificationsParts } from '../notifications/notifications.js';
import { QueuedOrders } from '../notifications/queued-orders.js';
import type { Templates } from '../notifications/templates.js';
import { WebhookChannel } from '../notifications/webhook-channel.js';
import { MailClient, type MailServer } from '../smtp/mail-client.js';
import { WebhookAddresses } from '../webhook-addresses.js';
import { ServicesStartError } from './connect-cluster.js';

export interface NotificationsOptions {
  /** If absent, e-mail notifications stay pending until a mail server is configured. */
  readonly mail?: MailServer;
  /** Non-public networks to which webhooks may be sent, such as `10.1.0.0/16`. */
  readonly webhookNetworks?: readonly string[];
  /** The maximum backoff between two delivery attempts of a message. */
  readonly pauseMsMax?: number | undefined;
  readonly templates: Templates;
  readonly sender?: MailSender;
  /** If set, each message is also passed to this function as one line for the console. */
  readonly show?: (line: string) => void;
  /** The NATS server through which order events pass, such as `nats://127.0.0.1:4222`. If absent, no queue is used. */
  readonly queue?: string | undefined;
  /** The password of the user that `queue` names, or a token if it names none. */
  readonly queuePassword?: string | undefined;
}

interface NotificationsDependencies {
  readonly railkv: RailkvClient;
  readonly clusterId: string;
  readonly env: Env;
  readonly withdrawals?: (() => Withdrawals) | undefined;
}

/** @throws ServicesStartError if the NATS server rejects the connection, or its permissions or limits do not allow the stream. */
export async function makeNotifications(
  dependencies: NotificationsDependencies,
  { mail, webhookNetworks, pauseMsMax, templates, sender, show, queue, queuePassword }: NotificationsOptions,
  rules?: NotificationsParts['rules'],
): Promise<Notifications> {
  const { railkv, clusterId, env, withdrawals } = dependencies;
  const addresses = new WebhookAddresses(webhookNetworks);
  const contacts = new Contacts(railkv.kv, { ...env, withdrawals }, addresses);
  const channels = [
    new WebhookChannel(webhookSend(addresses), contacts, env.clock, clusterId),
    new MailChannel(
      mail && new MailClient(mail),
      templates,
      env.clock,
      {
        ...sender,
        from: mail?.from,
        tickets: railkv.tickets,
      },
      new BookingMail(railkv, env.clock),
    ),
    ...(show ? [new ConsoleChannel(show, templates)] : []),
  ];
  const queued = queue === undefined ? undefined : await queuedOrders(dependencies, queue, queuePassword);
  return new Notifications({
    ...dependencies,
    contacts,
    channels,
    queued,
    rules,
    pauseMsMax,
    lossNotices: lossNotices(railkv.kv),
  });
}

/**
 * Sets up the event queue. An unreachable queue does not prevent start-up, so buyers can still order. The NATS client is imported
 * lazily, because loading it would slow the start of every railkv command.
 */
async function queuedOrders(
  dependencies: NotificationsDependencies,
  address: string,
  password: string | undefined,
): Promise<QueuedOrders> {
  const { clusterId, env } = dependencies;
  const [{ NatsQueue }, { QueueRefused }] = await Promise.all([
    import('../nats/nats-queue.js'),
    import('../nats/nats-refusals.js'),
  ]);
  const queue = new NatsQueue({ address, password, clusterId }, env);
  try {
    await queue.check();
  } catch (error) {
    if (!(error instanceof QueueRefused)) throw error;
    throw new ServicesStartError('QUEUE_REFUSED', error.message, error.next);
  }
  return new QueuedOrders({ ...dependencies, queue });
}
