import { describe, expect, test } from 'vitest';
import type { pb } from '../../proto/index.js';
import { PURCHASE, type TestClient, testClient } from '../testing/test-client.js';
import type { Order } from '../types/ticket-types.js';

const REFERENCE = 'jinghu/G1/2026-12-01/r1';
const PRICED = { ...PURCHASE, holdMs: 60_000, fares: [55_300], currency: 'CNY' };

async function onLine(): Promise<TestClient> {
  const client = await testClient();
  client.cluster.addLine('jinghu', 2);
  return client;
}

/** What has no id of its own, or the id `asked`, is answered with this order. */
function answerWith({ cluster }: TestClient, order: pb.Order.$Properties): void {
  for (const requestId of ['', 'asked'])
    cluster.group(2).answers.set(requestId, {
      requestId,
      order: { reference: REFERENCE, state: 'sold', ...order },
    });
}

const ASKED = { requestId: 'asked', buyer: 'bob' };

describe('the ledger', () => {
  test('holds seats at a price', async () => {
    const { cluster, railkv, run } = await onLine();
    const order = await run(railkv.ledger.hold({ ...PRICED, buyer: 'bob' }));
    expect(order.state).toBe('held');
    const [sent] = cluster.commands;
    expect(sent?.routed.buyer).toBe('bob');
    expect(sent?.command.purchase).toMatchObject({ fares: [55_300], currency: 'CNY', holdMs: 60_000 });
  });

  test.each<[string, (ledger: TestClient['railkv']['ledger']) => Promise<Order>, pb.Command.$Properties]>([
    [
      'that a payment was opened',
      (ledger) => ledger.openPayment(REFERENCE, 'p1', ASKED),
      { openPayment: { payment: 'p1' } },
    ],
    [
      'that money came in',
      (ledger) => ledger.paid(REFERENCE, { payment: 'p1', amount: 55_300, currency: 'CNY' }, ASKED),
      { paid: { payment: 'p1', amount: 55_300, currency: 'CNY' } },
    ],
    [
      'that a payment was closed unpaid',
      (ledger) => ledger.unpaid(REFERENCE, 'p1', ASKED),
      { unpaid: { payment: 'p1' } },
    ],
    [
      'the amount to refund for cancelled tickets, even 0',
      (ledger) => ledger.refund(REFERENCE, { owed: 0, passengers: ['alice'] }, ASKED),
      { refund: { owed: 0, passengerIds: ['alice'] } },
    ],
    [
      'a completed refund',
      (ledger) => ledger.recordRefund(REFERENCE, { debt: 1, refund: 're1' }, ASKED),
      { moneyBack: { debt: 1, refund: 're1' } },
    ],
    [
      'a failed notification',
      (ledger) => ledger.recordNotification(REFERENCE, { revision: 2, failure: 'no such mailbox' }, ASKED),
      { told: { revision: 2, failure: 'no such mailbox' } },
    ],
  ])('records %s', async (_, say, body) => {
    const client = await onLine();
    answerWith(client, {});
    await client.run(say(client.railkv.ledger));
    const [sent] = client.cluster.commands;
    expect(sent?.command).toMatchObject(body);
    expect(sent?.routed.buyer).toBe('bob');
  });

  test.each([553.5, -1, Number.NaN, 2 ** 53])('rejects the amount %s without sending it', async (amount) => {
    const { cluster, railkv, run } = await onLine();
    const { ledger } = railkv;
    const refused = {
      reason: 'INVALID_REQUEST',
      message: expect.stringContaining('smallest unit') as string,
    };
    await expect(run(ledger.hold({ ...PRICED, fares: [amount] }))).rejects.toMatchObject(refused);
    await expect(
      run(ledger.paid(REFERENCE, { payment: 'p1', amount, currency: 'CNY' })),
    ).rejects.toMatchObject(refused);
    await expect(run(ledger.refund(REFERENCE, { owed: amount }))).rejects.toMatchObject(refused);
    expect(cluster.commands).toEqual([]);
  });

  test('requires a fare for each passenger', async () => {
    const { railkv, run } = await onLine();
    await expect(run(railkv.ledger.hold({ ...PRICED, fares: [1, 2] }))).rejects.toMatchObject({
      reason: 'INVALID_REQUEST',
    });
  });
});

describe('an idempotent ledger command', () => {
  test('is retried until it gets a response, without GetOutcome', async () => {
    const client = await onLine();
    answerWith(client, {});
    client.cluster.intercept((_, attempt) => (attempt < 4 ? 'executeAndLose' : 'execute'));
    await client.run(client.railkv.ledger.recordNotification(REFERENCE, { revision: 1 }));
    expect(client.cluster.commands.every(({ command }) => command.told)).toBe(true);
    expect(client.cluster.commands.length).toBeGreaterThanOrEqual(5);
  });

  test('fails with UNKNOWN if it never gets a response', async () => {
    const client = await onLine();
    client.cluster.intercept(() => 'silence');
    const telling = client.railkv.ledger.recordNotification(REFERENCE, { revision: 1 });
    await expect(client.run(telling)).rejects.toMatchObject({
      reason: 'UNKNOWN',
      message: expect.stringContaining('repeat the call') as string,
    });
    expect(client.cluster.commands.some(({ command }) => command.getOutcome)).toBe(false);
  });
});

describe('an order', () => {
  test('includes its payment, change history and notification state', async () => {
    const client = await onLine();
    answerWith(client, {
      money: {
        currency: 'CNY',
        fares: [55_300],
        payment: 'p1',
        state: 'paid',
        paid: 55_300,
        debts: [
          { number: 1, payment: 'p1', amount: 52_535, state: 'owed', currency: 'CNY' },
          { number: 2, payment: 'p2', amount: 9_900, state: 'owed', currency: 'EUR' },
        ],
      },
      changes: [
        { kind: 'held', atMs: 5 },
        { kind: 'refunded', atMs: 9, amount: 52_535, passengerIds: ['alice'] },
      ],
      told: 1,
      untold: [{ revision: 1, failure: 'no such mailbox' }],
    });
    const order = await client.run(client.railkv.ledger.unpaid(REFERENCE, 'p1', ASKED));
    expect(order.money).toEqual({
      currency: 'CNY',
      fares: [55_300],
      payment: 'p1',
      state: 'paid',
      paid: 55_300,
      debts: [
        { number: 1, payment: 'p1', amount: 52_535, state: 'owed' },
        { number: 2, payment: 'p2', amount: 9_900, state: 'owed', currency: 'EUR' },
      ],
    });
    expect(order.changes).toEqual([
      { kind: 'held', atMs: 5 },
      { kind: 'refunded', atMs: 9, amount: 52_535, passengers: ['alice'] },
    ]);
    expect(order).toMatchObject({ told: 1, untold: [{ revision: 1, failure: 'no such mailbox' }] });
  });

  test('omits those fields if it has no price and no notifications', async () => {
    const client = await onLine();
    answerWith(client, {});
    const order = await client.run(client.railkv.tickets.confirm(REFERENCE, ASKED));
    expect(Object.keys(order)).not.toEqual(expect.arrayContaining(['money']));
    expect(order).not.toHaveProperty('told');
  });
});
