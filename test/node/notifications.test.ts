/**
 * Tests that buyers on a 3-node cluster are notified, even if the service crashes between sending a message and recording that.
 */

import { beforeEach, expect, it } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { silentLogger } from '../../src/env/env.js';
import { pb } from '../../src/proto/index.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { Contacts } from '../../src/railway/services/contacts.js';
import type { Channel } from '../../src/railway/services/notifications/channel.js';
import { MESSAGE_KINDS } from '../../src/railway/services/notifications/message.js';
import { Notifications } from '../../src/railway/services/notifications/notifications.js';
import { shortId } from '../../src/railway/services/notifications/testing/fake-ledger.js';
import { WebhookAddresses } from '../../src/railway/services/webhook-addresses.js';
import { CHANGES } from '../../src/store/tickets/orders/order-history.js';
import type { Cluster } from '../sim/cluster.js';
import { connect, onSale, runOf } from '../sim/split-world.js';
import { NodeClock } from '../sim/virtual-clock.js';

let cluster: Cluster;
let buyer: RailkvClient;
/** The ids of the messages that were sent, including duplicates. */
let sent: string[];

beforeEach(async () => {
  sent = [];
  ({ cluster } = await onSale());
  buyer = await connect(cluster, 'alice');
  await cluster.finish(buyer.operations.setSettings({ sales: salesToWire('notify') }));
  await cluster.until(
    () => cluster.live().every((node) => node.running.core.view.sales === 'notify'),
    'every node hears of it',
  );
});

/**
 * Starts a notification service.
 * @param heard awaited after each message is sent, so that a test can delay or fail the send
 */
async function service(name: string, heard: () => Promise<void> = async () => {}) {
  const railkv = await connect(cluster, name);
  const env = { clock: new NodeClock(cluster.time), random: cluster.random.fork(), log: silentLogger };
  const contacts = new Contacts(railkv.kv, env, new WebhookAddresses());
  const way: Channel = {
    name: 'webhook',
    receiver: (contact) => contact?.webhook,
    send: async ({ id }) => {
      sent.push(id);
      await heard();
      return undefined;
    },
  };
  const notifications = new Notifications({ railkv, contacts, channels: [way], env });
  notifications.start();
  return { railkv, contacts, notifications, byMs: () => env.clock.wallMs() + 10_000 };
}

async function buy(): Promise<string> {
  const offer = { run: runOf('G1'), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
  const order = buyer.tickets.buy({ offer, class: 'second', passengers: ['p1'] });
  return (await cluster.finish(order)).reference;
}

it('every order change that needs a notification has a message', () => {
  const told = Object.values(CHANGES).filter(({ notifies: tells }) => tells);
  expect(told.map(({ word }) => word)).toEqual([...MESSAGE_KINDS]);
});

it('a buyer is notified of sales and refunds, and a buyer without a contact leaves no pending task', async () => {
  const { contacts, notifications, byMs } = await service('t1');
  const toldOf = async (reference: string): Promise<unknown> => {
    const caller = { id: 'alice', role: 'buyer' } as const;
    const { messages } = await cluster.finish(
      notifications.listMessages(caller, new pb.ListMessagesRequest({ reference }), byMs()),
    );
    return messages?.map(({ revision, state }) => [revision, state]);
  };
  const first = await buy();
  await cluster.run(1_000);
  expect([await toldOf(first), sent]).toEqual([[[1, 'nobody to tell']], []]);
  await cluster.finish(contacts.set('alice', { webhook: 'https://alice.example/' }));
  await cluster.finish(buyer.tickets.refund(first));
  const second = await buy();
  await cluster.run(1_000);
  expect(sent.map(shortId).sort()).toEqual([`${first}#2`, `${second}#1`].sort());
  expect(await toldOf(second)).toEqual([[1, 'told']]);
});

it('a message is resent with the same id if a service crashes before it records the delivery', async () => {
  const dying = await service('t1', () => new Promise(() => {}));
  await cluster.finish(dying.contacts.set('alice', { webhook: 'https://alice.example/' }));
  const reference = await buy();
  await cluster.until(() => sent.length === 1, 'the first service sends it');
  const other = await service('t2');
  await cluster.run(1_000);
  await cluster.finish(dying.railkv.close());
  await cluster.until(() => sent.length === 2, 'the second service sends it');
  await cluster.run(1_000);
  expect([sent.map(shortId), new Set(sent).size]).toEqual([[`${reference}#1`, `${reference}#1`], 1]);
  expect((await cluster.finish(buyer.tickets.order(reference))).told).toBe(1);
  expect(other.notifications.metrics()).toContainEqual(
    expect.objectContaining({ name: 'railkv_messages_maybe_repeated_total', value: 1 }),
  );
});

it('given-up messages can be listed in pages', async () => {
  const railkv = await connect(cluster, 'services');
  const references: string[] = [];
  for (const _ of [1, 2, 3]) {
    const reference = await buy();
    await cluster.finish(
      railkv.ledger.recordNotification(
        reference,
        { revision: 1, failure: 'e-mail: 554' },
        { buyer: 'alice' },
      ),
    );
    await cluster.finish(buyer.tickets.refund(reference));
    await cluster.run(1_000);
    references.push(reference);
  }
  const page = async (fromMs = 0) =>
    (await cluster.finish(railkv.ledger.listOutbox({ kinds: ['messages'], givenUp: true, limit: 2, fromMs })))
      .orders;
  const first = await page();
  const pages = [first, await page(first.at(-1)?.sinceMs)];
  expect(pages.map((tasks) => tasks.map(({ order }) => order.reference))).toEqual([
    references.slice(0, 2),
    references.slice(1),
  ]);
});
