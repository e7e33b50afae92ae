/** Notifications with the ways that the configuration names. */
import type { RailkvClient } from '../../client/index.js';
import type { Env } from '../../env/env.js';
import { Contacts } from '../contacts.js';
import { webhookSend } from '../http/webhook-client.js';
import { ConsoleWay } from '../notifications/console-way.js';
import { MailWay } from '../notifications/mail-way.js';
import { Notifications } from '../notifications/notifications.js';
import { QueuedOrders } from '../notifications/queued-orders.js';
import type { Templates } from '../notifications/templates.js';
import { WebhookWay } from '../notifications/webhook-way.js';
import { MailClient, type MailServer } from '../smtp/mail-client.js';
import { WebhookAddresses } from '../webhook-addresses.js';
import { ServicesStartError } from './enter-cluster.js';

export interface NotificationsOptions {
  /** Absent: buyers who ask for mail wait until there is one. */
  readonly mail?: MailServer;
  /** Networks in which webhooks may be although they are not public: `10.1.0.0/16`. */
  readonly webhookNetworks?: readonly string[];
  /** The longest pause between two tries of a message. */
  readonly pauseMsMax?: number | undefined;
  readonly templates: Templates;
  /** Takes a line for each message, where they are to be shown. */
  readonly show?: (line: string) => void;
  /** A NATS server that order events go through: `nats://127.0.0.1:4222`. Absent: there is no queue. */
  readonly queue?: string | undefined;
}

interface NotificationsSurroundings {
  readonly railkv: RailkvClient;
  readonly clusterId: string;
  readonly env: Env;
}

/** @throws ServicesStartError when the queue is another's */
export async function makeNotifications(
  surroundings: NotificationsSurroundings,
  { mail, webhookNetworks, pauseMsMax, templates, show, queue }: NotificationsOptions,
): Promise<Notifications> {
  const { railkv, clusterId, env } = surroundings;
  const addresses = new WebhookAddresses(webhookNetworks);
  const contacts = new Contacts(railkv.kv, env.random, addresses);
  const ways = [
    new WebhookWay(webhookSend(addresses), contacts, env.clock, clusterId),
    new MailWay(mail && new MailClient(mail), templates),
    ...(show ? [new ConsoleWay(show, templates)] : []),
  ];
  const queued = queue === undefined ? undefined : await queuedOrders(surroundings, queue);
  return new Notifications({ ...surroundings, contacts, ways, queued, pauseMsMax });
}

/** A queue that is away keeps nobody from ordering: it is waited for, once the services run. Its client is loaded only here, since
 *  every command of railkv would start later by that. */
async function queuedOrders(surroundings: NotificationsSurroundings, address: string): Promise<QueuedOrders> {
  const { clusterId, env } = surroundings;
  const [{ NatsQueue }, { QueueRefused }] = await Promise.all([
    import('../nats/nats-queue.js'),
    import('../nats/nats-link.js'),
  ]);
  const queue = new NatsQueue({ address, clusterId }, env);
  try {
    await queue.check();
  } catch (error) {
    if (!(error instanceof QueueRefused)) throw error;
    throw new ServicesStartError('QUEUE_REFUSED', error.message, error.next);
  }
  return new QueuedOrders({ ...surroundings, queue });
}
