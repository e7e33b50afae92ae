import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { silentLogger } from '../../../env/env.js';
import { seededRandom } from '../../../env/seeded-random.js';
import type { Channel, Failure } from './channel.js';
import { Delivery } from './delivery.js';
import { eventSchema } from './event.js';
import { Notifier } from './notifier.js';
import { QueuedOrders } from './queued-orders.js';
import { FakeLedger, orderOf, shortId } from './testing/fake-ledger.js';
import { MemoryQueue } from './testing/memory-queue.js';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const REFERENCE = 'jinghu/G105/2026-12-22/o1';

function world() {
  const clock = new VirtualClock();
  const ledger = new FakeLedger(clock);
  const queue = new MemoryQueue(clock);
  const sent: string[] = [];
  const webhook: { answer: () => Promise<Failure | undefined> } = { answer: async () => undefined };
  const way: Channel = {
    name: 'webhook',
    receiver: () => 'https://alice.example',
    send: async ({ id }) => {
      sent.push(shortId(id));
      return await webhook.answer();
    },
  };
  const order = async (reference: string) => {
    const found = ledger.orders.get(reference);
    if (found === undefined) throw new Error('ORDER_NOT_FOUND');
    return found.order;
  };
  const env = { clock, random: seededRandom(1), log: silentLogger };
  const startTeller = () => {
    const queued = new QueuedOrders({
      queue,
      railkv: { tickets: { order }, ledger },
      clusterId: 'main-1',
      env,
    });
    const contacts = { get: async () => ({ language: 'en' as const }) };
    const notifier = new Notifier({
      ledger: queued,
      contacts,
      delivery: new Delivery([way], clock, env.log),
      env,
    });
    notifier.start();
    return notifier;
  };
  const change = (kind: string) => ({ kind, atMs: clock.wallMs() });
  return { clock, ledger, queue, sent, webhook, startTeller, change };
}

describe('an order whose messages go through a queue', () => {
  it('is notified once, through an event with the same body as a webhook', async () => {
    const { clock, ledger, queue, sent, startTeller, change } = world();
    startTeller();
    ledger.sell('alice', orderOf('o1', [change('held'), change('sold'), change('owed back')], { told: 1 }));
    await clock.advance(5 * MINUTE);
    expect(sent).toEqual([`${REFERENCE}#2`, `${REFERENCE}#3`]);
    expect(queue.events.map(({ id, line, kind }) => [shortId(id), line, kind])).toEqual([
      [`${REFERENCE}#2`, 'jinghu', 'sold'],
      [`${REFERENCE}#3`, 'jinghu', 'owed_back'],
    ]);
    const events = queue.events.map(({ body }) => eventSchema.parse(JSON.parse(body)));
    expect(events.map(({ source, type }) => [source, type])).toEqual([
      ['//main-1/orders', 'railkv.order.sold'],
      ['//main-1/orders', 'railkv.order.owed_back'],
    ]);
    expect(ledger.said.map(([, { revision }]) => revision)).toEqual([2, 3]);
  });

  it('is notified under the same id even if the queue loses its data', async () => {
    const { clock, ledger, queue, sent, startTeller, change } = world();
    queue.holdsBack = true;
    startTeller();
    ledger.sell('alice', orderOf('o1', [change('sold')]));
    await clock.advance(SECOND);
    expect([queue.events.length, ledger.said.length]).toEqual([1, 0]);
    queue.lose();
    queue.holdsBack = false;
    await clock.advance(2 * MINUTE);
    expect(queue.events.map(({ id }) => shortId(id))).toEqual([`${REFERENCE}#1`, `${REFERENCE}#1`]);
    expect(sent).toEqual([`${REFERENCE}#1`]);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1 }]]);
  });

  it('waits for an unavailable queue for any length of time', async () => {
    const { clock, ledger, queue, startTeller, change } = world();
    queue.isAway = true;
    startTeller();
    ledger.sell('alice', orderOf('o1', [change('sold')]));
    await clock.advance(10 * SECOND);
    queue.isAway = false;
    await clock.advance(SECOND);
    expect(ledger.said).toHaveLength(1);
    queue.isAway = true;
    ledger.sell('alice', orderOf('o2', [change('sold')]));
    await clock.advance(10 * MINUTE);
    queue.isAway = false;
    await clock.advance(2 * MINUTE);
    expect(ledger.said).toHaveLength(2);
  });

  it('is retried as promptly as without a queue', async () => {
    const { clock, ledger, sent, webhook, startTeller, change } = world();
    webhook.answer = async () => (sent.length < 3 ? { why: 'it answered 503' } : undefined);
    startTeller();
    ledger.sell('alice', orderOf('o1', [change('sold')]));
    await clock.advance(8 * MINUTE); // immediately, after 5 seconds, after 5 minutes
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1 }]]);
  });

  it('is republished every ten minutes while its buyer is unreachable', async () => {
    const { clock, ledger, queue, webhook, startTeller, change } = world();
    webhook.answer = async () => ({ why: 'it answered 500' });
    startTeller();
    ledger.sell('alice', orderOf('o1', [change('sold')]));
    await clock.advance(25 * MINUTE);
    expect(queue.events.map(({ id }) => shortId(id))).toEqual(Array(3).fill(`${REFERENCE}#1`));
    webhook.answer = async () => undefined;
    await clock.advance(60 * MINUTE);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1 }]]);
  });

  it('is notified in order and once per change, even by several processes', async () => {
    const { clock, ledger, sent, webhook, startTeller, change } = world();
    webhook.answer = () => new Promise((resolve) => clock.after(3 * SECOND, () => resolve(undefined)));
    startTeller();
    startTeller();
    const changes = [change('sold')];
    ledger.sell('alice', orderOf('o1', changes));
    await clock.advance(SECOND);
    ledger.sell('alice', orderOf('o1', [...changes, change('refunded'), change('money back')]));
    await clock.advance(MINUTE);
    expect(sent).toEqual([1, 2, 3].map((revision) => `${REFERENCE}#${revision}`));
  });

  it('is not blocked by foreign messages in the queue', async () => {
    const { clock, ledger, queue, sent, startTeller, change } = world();
    startTeller();
    queue.put('no JSON');
    queue.put('{"subject":"jinghu/G105/2026-12-22/o1"}');
    queue.put(JSON.stringify({ subject: 'jinghu/G1/2026-12-22/none', data: { buyer: 'eve', revision: 1 } }));
    ledger.sell('alice', orderOf('o1', [change('sold')]));
    await clock.advance(SECOND);
    expect(sent).toEqual([`${REFERENCE}#1`]);
  });
});
