import { describe, expect, it } from 'vitest';
import type { LedgerApi, Order, RailkvClient, TicketsApi } from '../../../client/index.js';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { silentLogger } from '../../../env/env.js';
import { seededRandom } from '../../../env/seeded-random.js';
import { pb } from '../../../proto/index.js';
import type { Caller } from '../../../proto/principal.js';
import type { Channel, Failure } from './channel.js';
import { Notifications } from './notifications.js';
import { FakeLedger, orderOf } from './testing/fake-ledger.js';

const ALICE: Caller = { id: 'alice', role: 'buyer' };
const OPERATOR: Caller = { id: 'root', role: 'operator' };
const REFERENCE = 'jinghu/G105/2026-12-22/o1';

function service(order: Order, pauseMsMax?: number, others: Channel[] = []) {
  const clock = new VirtualClock();
  const ledger = new FakeLedger(clock);
  ledger.sell('alice', order);
  const sent: string[] = [];
  const world: { failure: Failure | undefined } = { failure: undefined };
  const way: Channel & { blocker?: string } = {
    name: 'webhook',
    receiver: (contact) => contact?.webhook,
    send: async ({ id }) => {
      sent.push(id);
      return world.failure;
    },
    close: () => sent.push('closed'),
  };
  const channels = [way, ...others];
  const kept = (reference: string) => ledger.orders.get(reference);
  const railkv = {
    tickets: {
      order: async (reference: string, { buyer }: { buyer: string }) => {
        const found = kept(reference);
        if (found?.buyer !== buyer) throw new Error(`ORDER_NOT_FOUND for ${buyer}`);
        return found.order;
      },
    } as unknown as TicketsApi,
    ledger: {
      subscribe: ledger.subscribe.bind(ledger),
      recordNotification: ledger.recordNotification.bind(ledger),
      listOutbox: async () => ({
        orders: [{ kind: 'messages', buyer: 'alice', order, sinceMs: 0 }],
        waiting: 0,
        givenUp: 1,
      }),
    } as unknown as LedgerApi,
  } satisfies Partial<RailkvClient>;
  const contacts = { get: async () => ({ webhook: 'https://alice.example/', language: 'en' as const }) };
  const env = { clock, random: seededRandom(1), log: silentLogger };
  const deadlineMs = clock.wallMs() + 5_000;
  return {
    notifications: new Notifications({ railkv, contacts, channels, pauseMsMax, env }),
    clock,
    ledger,
    sent,
    way,
    world,
    deadlineMs,
  };
}

const change = (kind: string) => ({ kind, atMs: 1 });
const HALF_TOLD = orderOf('o1', ['held', 'sold', 'refunded', 'owed back', 'money back'].map(change), {
  told: 4,
  untold: [
    { revision: 3, failure: 'webhook: it answered 500' },
    { revision: 4, failure: 'nobody to tell' },
  ],
});

describe('messages', () => {
  it('that fail are retried within the configured maximum backoff', async () => {
    const { notifications, clock, sent, world } = service(orderOf('o1', [change('sold')]), 2_000);
    world.failure = { why: 'it answered 500' };
    notifications.start();
    await clock.advance(4_500);
    expect(sent).toHaveLength(3);
  });

  it('of an order are listed with their states, only for its buyer', async () => {
    const { notifications, deadlineMs } = service(HALF_TOLD);
    const { messages } = await notifications.listMessages(
      ALICE,
      new pb.ListMessagesRequest({ reference: REFERENCE }),
      deadlineMs,
    );
    expect(messages?.map(({ id, state }) => [id, state])).toEqual([
      [`${REFERENCE}#2/alice/1`, 'told'],
      [`${REFERENCE}#3/alice/1`, 'given up'],
      [`${REFERENCE}#4/alice/1`, 'nobody to tell'],
      [`${REFERENCE}#5/alice/1`, 'waiting'],
    ]);
    const bob: Caller = { id: 'bob', role: 'buyer' };
    const asked = new pb.ListMessagesRequest({ reference: REFERENCE, buyer: 'alice' });
    await expect(notifications.listMessages(bob, asked, deadlineMs)).rejects.toThrow(
      'may not act for others',
    );
  });

  it('that are blocked by a missing mail server are listed for operators', async () => {
    const { notifications, way, deadlineMs } = service(HALF_TOLD);
    way.blocker = 'the services have no mail server';
    const { messages } = await notifications.listMessages(OPERATOR, new pb.ListMessagesRequest(), deadlineMs);
    expect(messages?.map(({ revision, state, failure }) => [revision, state, failure])).toEqual([
      [3, 'given up', 'webhook: it answered 500'],
      [5, 'waiting', 'the services have no mail server'],
    ]);
  });

  it('that were given up are listed only for operators and services', async () => {
    const { notifications, deadlineMs } = service(HALF_TOLD);
    const { messages } = await notifications.listMessages(OPERATOR, new pb.ListMessagesRequest(), deadlineMs);
    expect(messages).toMatchObject([
      { id: `${REFERENCE}#3/alice/1`, buyer: 'alice', failure: 'webhook: it answered 500' },
    ]);
    await expect(notifications.listMessages(ALICE, new pb.ListMessagesRequest(), deadlineMs)).rejects.toThrow(
      'one of your orders',
    );
    await expect(
      notifications.listMessages(OPERATOR, new pb.ListMessagesRequest({ limit: 5_000 }), deadlineMs),
    ).rejects.toThrow('at most 1000');
  });
});

describe('a manually resent message', () => {
  it('keeps its id, and no longer counts as given up once delivered', async () => {
    const { notifications, sent, deadlineMs } = service(HALF_TOLD);
    const again = new pb.ResendRequest({ id: `${REFERENCE}#3/alice/1` });
    expect(await notifications.resend(OPERATOR, again, deadlineMs)).toMatchObject({
      state: 'told',
      failure: '',
    });
    expect(sent).toEqual([`${REFERENCE}#3/alice/1`]);
  });

  it('with only_failed is sent once, and only on a channel that failed', async () => {
    const again = new pb.ResendRequest({ id: `${REFERENCE}#3/alice/1`, onlyFailed: true });
    const { notifications, sent, deadlineMs } = service(HALF_TOLD);
    for (const _ of [1, 2])
      expect(await notifications.resend(OPERATOR, again, deadlineMs)).toMatchObject({
        state: 'told',
      });
    expect(sent).toHaveLength(1);

    const byMail = service({ ...HALF_TOLD, untold: [{ revision: 3, failure: 'e-mail: 550 5.1.1 unknown' }] });
    expect(await byMail.notifications.resend(OPERATOR, again, deadlineMs)).toMatchObject({
      state: 'given up',
    });
    expect(byMail.sent).toEqual([]);
  });

  it('joins an attempt that a slow receiver has not finished', async () => {
    const { notifications, clock, way, sent, deadlineMs } = service(HALF_TOLD);
    way.send = ({ id }) => {
      sent.push(id);
      return new Promise((resolve) => clock.after(90_000, () => resolve(undefined)));
    };
    const resend = () =>
      notifications.resend(OPERATOR, new pb.ResendRequest({ id: `${REFERENCE}#3/alice/1` }), deadlineMs);
    expect(await clock.run(Promise.all([resend(), resend()]))).toMatchObject([
      { state: 'told' },
      { state: 'told' },
    ]);
    expect(sent).toHaveLength(1);
  });

  it('leaves no connection open when the service stops', async () => {
    const { notifications, sent } = service(HALF_TOLD);
    await notifications.stop();
    expect(sent).toEqual(['closed']);
  });

  it('says why it did not arrive, and stays given up', async () => {
    const { notifications, ledger, world, deadlineMs } = service(HALF_TOLD);
    world.failure = { why: 'nobody listens there' };
    const again = new pb.ResendRequest({ id: `${REFERENCE}#3`, buyer: 'alice' });
    expect(await notifications.resend(OPERATOR, again, deadlineMs)).toMatchObject({
      state: 'given up',
      failure: 'webhook: nobody listens there',
    });
    expect(ledger.orders.get(REFERENCE)?.order.untold).toContainEqual(
      expect.objectContaining({ revision: 3 }),
    );
  });

  it('records only the channels that still fail', async () => {
    const untold = [{ revision: 3, failure: 'webhook: it answered 500; e-mail: the mailbox is full' }];
    const mail: Channel = {
      name: 'e-mail',
      receiver: () => 'mail.example',
      send: async () => ({ why: 'the mailbox is still full' }),
    };
    const { notifications, ledger, sent, deadlineMs } = service({ ...HALF_TOLD, untold }, undefined, [mail]);
    await notifications.resend(
      OPERATOR,
      new pb.ResendRequest({ id: `${REFERENCE}#3/alice/1`, onlyFailed: true }),
      deadlineMs,
    );
    expect(sent).toHaveLength(1);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 3, failure: 'e-mail: the mailbox is still full' }]]);
  });

  it('does not mark earlier pending messages as delivered', async () => {
    const { notifications, ledger, deadlineMs } = service(orderOf('o1', ['sold', 'refunded'].map(change)));
    const again = new pb.ResendRequest({ id: `${REFERENCE}#2`, buyer: 'alice' });
    expect(await notifications.resend(OPERATOR, again, deadlineMs)).toMatchObject({
      state: 'told',
    });
    expect(ledger.said).toEqual([]);
  });

  it.each([
    ['o1#2', 'is not a valid message id'],
    [`${REFERENCE}#1`, 'has no message #1'],
    [`${REFERENCE}#9`, 'has no message #9'],
    [`${REFERENCE}#3/alice/2`, 'has no message #3'],
  ])('is refused where there is none: %s', async (id, why) => {
    const { notifications, deadlineMs } = service(HALF_TOLD);
    await expect(
      notifications.resend(OPERATOR, new pb.ResendRequest({ id, buyer: 'alice' }), deadlineMs),
    ).rejects.toThrow(why);
  });
});
