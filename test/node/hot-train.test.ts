/** Tests notifications for a hot train, with two notification services and a leader that dies during the sale. */
import { expect, it } from 'vitest';
import { silentLogger } from '../../src/env/env.js';
import { Contacts } from '../../src/railway/services/contacts.js';
import type { Channel } from '../../src/railway/services/notifications/channel.js';
import type { Message } from '../../src/railway/services/notifications/message.js';
import { Notifications } from '../../src/railway/services/notifications/notifications.js';
import { WebhookAddresses } from '../../src/railway/services/webhook-addresses.js';
import { connect, onSale, runOf } from '../sim/split-world.js';
import { NodeClock } from '../sim/virtual-clock.js';

const SALES = 30;
const POISONOUS = 3;

it('buyers are notified once or the duplicate is counted, and an order whose message cannot be rendered blocks no other', async () => {
  const { cluster, group } = await onSale({ sales: 'notify' });
  /** The message ids that were received for each order, including duplicates. */
  const heard = new Map<string, string[]>();
  let poisonous = '';
  const way: Channel = {
    name: 'webhook',
    receiver: (contact) => contact?.webhook,
    send: async ({ id, order: { reference } }: Message) => {
      if (reference === poisonous) throw new Error('it has no words');
      heard.set(reference, [...(heard.get(reference) ?? []), id]);
      return undefined;
    },
  };
  const services: Notifications[] = [];
  for (const name of ['t1', 't2']) {
    const railkv = await connect(cluster, name);
    const env = { clock: new NodeClock(cluster.time), random: cluster.random.fork(), log: silentLogger };
    const contacts = new Contacts(railkv.kv, env, new WebhookAddresses());
    await cluster.finish(contacts.set('alice', { webhook: 'https://alice.example/' }));
    const notifications = new Notifications({ railkv, contacts, channels: [way], env });
    notifications.start();
    services.push(notifications);
  }

  const buyer = await connect(cluster, 'alice');
  const sold: string[] = [];
  for (let at = 0; at < SALES; at += 1) {
    const offer = { run: runOf('G1'), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
    const requestId = `order-${at}`;
    if (at === POISONOUS) poisonous = `jinghu/G1/${offer.run.date}/${requestId}`;
    const buying = buyer.tickets.buy({ offer, class: 'second', passengers: [`p${at}`], requestId });
    if (at === SALES / 2) (await cluster.waitForLeader(group)).kill();
    sold.push((await cluster.finish(buying)).reference);
  }
  const others = sold.filter((reference) => reference !== poisonous);
  expect(others).toHaveLength(SALES - 1);
  await cluster.until(() => heard.size === others.length, 'all others are told', 10_000);
  await cluster.run(5_000);

  expect([...heard.keys()].sort()).toEqual(others.sort());
  const ids = [...heard.values()];
  expect(ids.every((each) => new Set(each).size === 1)).toBe(true);
  const again = ids.reduce((sum, each) => sum + each.length - 1, 0);
  const counted = services
    .flatMap((service) => service.metrics())
    .filter(({ name }) => name === 'railkv_messages_maybe_repeated_total')
    .reduce((sum, { value }) => sum + value, 0);
  expect(again).toBeLessThanOrEqual(counted);
  cluster.shutDown();
});
