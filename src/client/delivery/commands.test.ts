import { getEventListeners } from 'node:events';
import { describe, expect, test } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { PLACEMENT } from '../../proto/services.js';
import { formatOrderReference } from '../../rules/orders/order-reference.js';
import { addressOf, type FakeCluster } from '../testing/fake-cluster.js';
import { PURCHASE, type TestClient, testClient } from '../testing/test-client.js';

async function onLine(leader: string | null = 'n1'): Promise<TestClient> {
  const client = await testClient();
  client.cluster.addLine('jinghu', 2, leader);
  return client;
}

async function failureOf(promise: Promise<unknown>): Promise<RailkvError> {
  const error = await promise.then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  if (error instanceof RailkvError) return error;
  throw new Error(`expected a RailkvError, got ${String(error)}`);
}

/** Nodes, in the order in which commands came to them. */
const askedFor = ({ commands }: FakeCluster): string[] =>
  commands.map(({ address }) => address.split('.')[0] ?? '');

describe('a command', () => {
  test('is answered with the order, whose id is the request id', async () => {
    const { cluster, railkv, run } = await onLine();
    const order = await run(railkv.tickets.buy({ ...PURCHASE, requestId: 'r1' }));
    expect(order).toMatchObject({ reference: 'jinghu/G1/2026-12-01/r1', state: 'sold', orderId: 'r1' });
    expect(cluster.commands).toHaveLength(1);
  });

  test.each([
    ['in Chinese', '王伟', '二等座', '京沪高铁'],
    ['with an emoji', 'anna-🚄', 'éclair', 'línea-ñ'],
    ['with a NUL', 'a\0b', 'second', 'jing\0hu'],
  ])('goes with names %s as they are, for a party and a hold too', async (_, name, className, line) => {
    const { cluster, railkv, run } = await testClient();
    cluster.addLine(line, 2);
    const offer = { ...PURCHASE.offer, run: { ...PURCHASE.offer.run, line } };
    const passengers = [{ id: name, preference: 'window' }, `${name}-2`] as const;
    const order = await run(
      railkv.tickets.hold({ offer, class: className, passengers, holdMs: 60_000, requestId: 'r1' }),
    );
    expect(order).toMatchObject({ run: { line }, class: className, state: 'held' });
    expect(order.tickets.map(({ passengerId }) => passengerId)).toEqual([name, `${name}-2`]);
    expect(cluster.commands[0]?.command.purchase).toMatchObject({
      holdMs: 60_000,
      passengers: [{ passengerId: name, preference: 'window' }, { passengerId: `${name}-2` }],
    });
  });

  test('with a lone surrogate in a name is rejected before anything is sent', async () => {
    const { cluster, railkv, run } = await onLine();
    const bought = railkv.tickets.buy({ ...PURCHASE, passengers: ['anna\ud83d'] });
    expect(await failureOf(run(bought))).toMatchObject({
      reason: 'INVALID_REQUEST',
      message: expect.stringContaining('lone surrogate') as string,
    });
    expect(cluster.commands).toHaveLength(0);
  });

  test('carries the caller and the cluster of the first answer', async () => {
    const { cluster, railkv, run } = await onLine();
    await run(railkv.tickets.buy(PURCHASE));
    expect(cluster.calls.at(-1)?.metadata).toEqual({ caller: 'alice', cluster: 'test' });
  });

  test('that was refused throws the reason and is not sent again', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.group(2).answers.set('r1', { requestId: 'r1', refusal: { reason: 'SOLD_OUT', message: 'gone' } });
    const error = await failureOf(run(railkv.tickets.buy({ ...PURCHASE, requestId: 'r1' })));
    expect(error).toMatchObject({ reason: 'SOLD_OUT', message: 'gone', metadata: { requestId: 'r1' } });
    expect(cluster.commands).toHaveLength(1);
  });

  test('that was rejected has a stack trace that includes the application’s call', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.group(2).answers.set('r1', { requestId: 'r1', refusal: { reason: 'SOLD_OUT' } });
    const sellATicket = async () => await railkv.tickets.buy({ ...PURCHASE, requestId: 'r1' });
    for (const attempt of ['looks for the leader', 'knows the leader'])
      expect((await failureOf(run(sellATicket()))).stack, attempt).toContain('sellATicket');
  });

  test('is resent with a later notAfter if the group’s time was set back, unless the application chose its id', async () => {
    const { clock, cluster, railkv, run } = await onLine();
    const forgottenMs = clock.wallMs() + 10 * 60_000;
    cluster.group(2).forgottenMs = forgottenMs;
    expect(await run(railkv.tickets.buy(PURCHASE))).toMatchObject({ state: 'sold' });
    expect(cluster.commands.map(({ command }) => command.notAfterMs > forgottenMs)).toEqual([false, true]);
    const own = await failureOf(run(railkv.tickets.buy({ ...PURCHASE, requestId: 'r1' })));
    expect(own).toMatchObject({ reason: 'REQUEST_EXPIRED', metadata: { laterThanMs: String(forgottenMs) } });
  });

  test('succeeds although the client’s clock is behind, up to the maximum expiry', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.aheadMs = 5 * 60_000;
    expect(await run(railkv.tickets.buy(PURCHASE))).toMatchObject({ state: 'sold' });
    cluster.aheadMs = 60 * 60_000;
    expect(await failureOf(run(railkv.tickets.buy(PURCHASE)))).toMatchObject({
      reason: 'REQUEST_EXPIRED',
      message: expect.stringContaining('14 minutes ahead of this machine') as string,
    });
  });

  test('follows the hint of a former leader to the next, and remembers it', async () => {
    const { cluster, railkv, run } = await onLine('n3');
    await run(railkv.tickets.buy(PURCHASE));
    cluster.group(2).leader = 'n2';
    cluster.commands.length = 0;
    await run(railkv.tickets.buy(PURCHASE));
    await run(railkv.tickets.buy(PURCHASE));
    expect(askedFor(cluster)).toEqual(['n3', 'n2', 'n2']);
  });

  test('is routed again, with the same bytes, when the range was split', async () => {
    const { cluster, railkv, run } = await onLine();
    await run(railkv.tickets.buy(PURCHASE));
    const { route } = cluster.group(2);
    cluster.groups.delete(2);
    const range = {
      start: route.range?.start ?? new Uint8Array(0),
      end: route.range?.end ?? new Uint8Array(0),
    };
    cluster.addGroup(3, range.start, range.end, 'n2');
    cluster.group(3).route.epoch = { confVersion: 1, rangeVersion: 2 };
    cluster.addGroup(2, Uint8Array.of(0xf0), Uint8Array.of(0xf1), 'n1');
    cluster.group(2).route.epoch = { confVersion: 1, rangeVersion: 2 };
    const order = await run(railkv.tickets.buy({ ...PURCHASE, requestId: 'r2' }));
    expect(order.orderId).toBe('r2');
    const sent = cluster.commands.filter(({ command }) => command.requestId === 'r2');
    expect(sent.map(({ routed }) => routed.group)).toEqual(expect.arrayContaining([2, 3]));
    expect(new Set(sent.map(({ bytes }) => Buffer.from(bytes).toString('hex'))).size).toBe(1);
  });

  test('is looked up again when no node has the group any more', async () => {
    const { cluster, railkv, run } = await onLine();
    await run(railkv.tickets.buy(PURCHASE));
    cluster.groups.delete(2);
    cluster.addLine('jinghu', 7, 'n2');
    await run(railkv.tickets.buy(PURCHASE));
    expect(cluster.group(7).answers.size).toBe(1);
  });

  test('waits for an election and then goes through', async () => {
    const { clock, cluster, railkv, run } = await onLine(null);
    clock.after(1_200, () => {
      cluster.group(2).leader = 'n2';
    });
    const order = await run(railkv.tickets.buy(PURCHASE));
    expect(order.state).toBe('sold');
    expect(clock.monotonicMs()).toBeLessThan(3_500);
  });

  test('that no leader accepts fails as not executed', async () => {
    const { cluster, railkv, run } = await onLine(null);
    const error = await failureOf(run(railkv.tickets.buy(PURCHASE)));
    expect(error.reason).toBe('NO_LEADER');
    expect(cluster.commands.some(({ command }) => command.getOutcome)).toBe(false);
  });

  test('to an unregistered line fails with LINE_NOT_FOUND', async () => {
    const { railkv, run } = await testClient();
    const error = await failureOf(run(railkv.tickets.buy(PURCHASE)));
    expect(error).toMatchObject({ reason: 'LINE_NOT_FOUND', metadata: { line: 'jinghu' } });
  });

  test('to a cluster that is down was certainly not done', async () => {
    const { cluster, railkv, run } = await onLine();
    await run(railkv.kv.put('k', 'v'));
    for (const node of ['n1', 'n2', 'n3']) {
      cluster.down.add(addressOf(node));
      cluster.breakStreams(addressOf(node));
    }
    const error = await failureOf(run(railkv.kv.put('k', 'w')));
    expect(error.reason).toBe('UNREACHABLE');
  });
});

/** It leads by its own account, and they may have elected another. */
describe('a leader that cannot reach its ack quorum', () => {
  const away = new RailkvError('ACK_QUORUM_AWAY', '1 of 3 replicas respond', { retryAfterMs: 1_000 });

  async function cutOff(): Promise<TestClient> {
    const client = await onLine();
    await client.run(client.railkv.tickets.buy(PURCHASE));
    client.cluster.intercept(({ address }) => (address === addressOf('n1') ? away : 'execute'));
    client.cluster.commands.length = 0;
    client.cluster.calls.length = 0;
    return client;
  }

  test('is abandoned immediately if another node knows a new leader', async () => {
    const { clock, cluster, railkv, run } = await cutOff();
    cluster.group(2).leader = 'n2';
    const beganMs = clock.monotonicMs();
    await run(railkv.tickets.buy(PURCHASE));
    expect(clock.monotonicMs() - beganMs).toBeLessThan(away.retryAfterMs);
    await run(railkv.tickets.buy(PURCHASE));
    expect(askedFor(cluster)).toEqual(['n1', 'n2', 'n2']);
  });

  test('is retried after a delay if the others know no new leader', async () => {
    const { clock, cluster, railkv, run } = await cutOff();
    clock.after(1_500, () => cluster.intercept(() => 'execute'));
    await run(railkv.tickets.buy(PURCHASE));
    expect(askedFor(cluster)).toEqual(['n1', 'n1', 'n1']);
  });

  test('yields a certain failure even if the others do not respond, because only it got the command', async () => {
    const { cluster, railkv, run } = await cutOff();
    cluster.answer(PLACEMENT.getRoutes, () => 'silence' as never);
    const error = await failureOf(run(railkv.tickets.buy({ ...PURCHASE, timeoutMs: 6_000 })));
    expect(error.reason).toBe('ACK_QUORUM_AWAY');
    expect(new Set(askedFor(cluster))).toEqual(new Set(['n1']));
  });

  test('causes one leader check, however many commands it rejects', async () => {
    const { cluster, railkv, run } = await cutOff();
    cluster.group(2).leader = 'n2';
    await run(Promise.all(Array.from({ length: 50 }, () => railkv.tickets.buy(PURCHASE))));
    const questions = cluster.calls.filter(({ path }) => path === PLACEMENT.getRoutes.path);
    expect(questions).toHaveLength(1);
    expect(questions[0]?.address).not.toBe(addressOf('n1'));
  });
});

describe('a command that may have been done', () => {
  test('is sent again with the same id and the same bytes, and done once', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.intercept((_record, attempt) => (attempt === 0 ? 'executeAndLose' : 'execute'));
    const order = await run(railkv.tickets.buy(PURCHASE));
    const sent = cluster.commands.map(({ bytes }) => Buffer.from(bytes).toString('hex'));
    expect(sent.length).toBeGreaterThan(1);
    expect(new Set(sent).size).toBe(1);
    expect([...cluster.group(2).answers.keys()]).toEqual([order.orderId]);
  });

  test('is resent with the rest of a half-executed batch, and each command runs once', async () => {
    const { cluster, railkv, run } = await onLine();
    await run(railkv.tickets.buy(PURCHASE));
    cluster.commands.length = 0;
    cluster.intercept((_record, attempt) =>
      attempt === 0 && cluster.commands.length === 5 ? 'executeAndLose' : 'execute',
    );
    const ids = Array.from({ length: 10 }, (_, at) => `r${at}`);
    const orders = await run(
      Promise.all(ids.map((requestId) => railkv.tickets.buy({ ...PURCHASE, requestId }))),
    );
    expect(orders.map(({ orderId }) => orderId)).toEqual(ids);
    expect(cluster.group(2).answers.size).toBe(11);
  });

  test('is flagged from its second attempt, and always if the application chose its id', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.intercept((_record, attempt) => (attempt === 0 ? 'lose' : 'execute'));
    await run(railkv.tickets.buy(PURCHASE));
    const [first, ...others] = cluster.commands.map(({ routed }) => routed.maybeDone);
    expect(first).toBe(false);
    expect(new Set(others)).toEqual(new Set([true]));
    cluster.commands.length = 0;
    await run(railkv.tickets.buy({ ...PURCHASE, requestId: 'r1' }));
    expect(cluster.commands.map(({ routed }) => routed.maybeDone)).toContain(true);
    expect(cluster.commands.map(({ routed }) => routed.maybeDone)).not.toContain(false);
  });

  test('is sent elsewhere when its node stops responding', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.intercept(({ address }) => {
      if (address !== addressOf('n1')) return 'execute';
      cluster.group(2).leader = 'n2'; // n1 was cut off, and the others elect
      return 'silence';
    });
    const order = await run(railkv.tickets.buy(PURCHASE));
    expect(order.state).toBe('sold');
    expect(cluster.commands.at(-1)?.address).toBe(addressOf('n2'));
  });

  test('is settled by asking for its outcome before the deadline: it was done', async () => {
    const { clock, cluster, railkv, run } = await onLine();
    cluster.intercept(({ command }) => (command.getOutcome ? 'execute' : 'executeInSilence'));
    const order = await run(railkv.tickets.buy({ ...PURCHASE, requestId: 'r1' }));
    expect(order).toMatchObject({ orderId: 'r1', state: 'sold' });
    expect(clock.monotonicMs()).toBeLessThanOrEqual(10_000);
  });

  test('is settled by asking for its outcome before the deadline: it never was, and never will be', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.intercept(({ command }) => (command.getOutcome ? 'execute' : 'silence'));
    const error = await failureOf(run(railkv.tickets.buy({ ...PURCHASE, requestId: 'r1' })));
    expect(error).toMatchObject({ reason: 'ABANDONED', metadata: { requestId: 'r1' } });
  });

  test('fails with UNKNOWN and the arguments for settle if no node responds', async () => {
    const { clock, cluster, railkv, run } = await onLine();
    cluster.intercept(() => 'executeInSilence');
    const error = await failureOf(run(railkv.tickets.buy({ ...PURCHASE, requestId: 'r1' })));
    const reference = formatOrderReference({
      line: 'jinghu',
      train: 'G1',
      date: '2026-12-01',
      orderId: 'r1',
    });
    expect(error).toMatchObject({ reason: 'UNKNOWN', metadata: { requestId: 'r1', reference } });
    expect(clock.monotonicMs()).toBeLessThanOrEqual(10_500);

    cluster.intercept(() => 'execute');
    const settlement = await run(railkv.tickets.settle(error.metadata.reference ?? ''));
    expect(settlement).toMatchObject({ outcome: 'done', order: { reference, state: 'sold' } });
  });

  test('remains unknown if a later attempt is rejected before it is read', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.intercept(({ command }, attempt) => {
      if (command.getOutcome) return new RailkvError('PERMISSION_DENIED', 'not any more');
      return attempt === 0 ? 'executeAndLose' : new RailkvError('PERMISSION_DENIED', 'not any more');
    });
    const error = await failureOf(run(railkv.tickets.buy(PURCHASE)));
    expect(error.reason).toBe('UNKNOWN');
  });

  test('settles as never done when it did not arrive', async () => {
    const { railkv, run } = await onLine();
    const settlement = await run(railkv.tickets.settle('jinghu/G1/2026-12-01/never-sent'));
    expect(settlement).toEqual({ outcome: 'never' });
  });

  test('is not called "never" when its answer is not kept any longer', async () => {
    const { clock, cluster, railkv, run } = await testClient();
    cluster.intercept(() => 'executeInSilence');
    const error = await failureOf(run(railkv.kv.put('k', 'v')));
    const { key = '', requestId = '' } = error.metadata;
    cluster.group(1).answers.clear();
    cluster.intercept(() => 'execute');
    await clock.advance(15 * 60_000);
    expect((await failureOf(run(railkv.kv.settle(key, requestId)))).reason).toBe('REQUEST_EXPIRED');
  });

  test('is not called "refused" either when it is an order whose answer is not kept any longer', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.intercept(() => 'executeInSilence');
    const error = await failureOf(run(railkv.tickets.buy(PURCHASE)));
    const { reference = '', requestId = '' } = error.metadata;
    // A node answers this once the order id is so old that its record may have been swept.
    cluster.group(2).answers.set(requestId, { requestId, refusal: { reason: 'REQUEST_EXPIRED' } });
    cluster.intercept(() => 'execute');
    const settled = railkv.tickets.settle(reference);
    expect(await failureOf(run(settled))).toMatchObject({
      reason: 'REQUEST_EXPIRED',
      message: expect.stringContaining(`${reference} has expired`) as string,
    });
  });

  test('about a plain key is settled by key and request id', async () => {
    const { cluster, railkv, run } = await testClient();
    cluster.intercept(() => 'executeInSilence');
    const error = await failureOf(run(railkv.kv.put('k', 'v', { requestId: 'r1' })));
    expect(error).toMatchObject({ reason: 'UNKNOWN', metadata: { requestId: 'r1', key: 'k' } });
    cluster.intercept(() => 'execute');
    const settlement = await run(railkv.kv.settle('k', 'r1'));
    expect(settlement).toEqual({ outcome: 'done', value: Uint8Array.from(Buffer.from('v')) });
  });
});

describe('aborting a command', () => {
  test('before it was sent throws the reason of the signal', async () => {
    const { cluster, railkv, run } = await onLine();
    const reason = new Error('the user left');
    const bought = railkv.tickets.buy({ ...PURCHASE, signal: AbortSignal.abort(reason) });
    await expect(run(bought)).rejects.toBe(reason);
    expect(cluster.commands).toHaveLength(0);
  });

  test('after it was sent says UNKNOWN, since it may be done', async () => {
    const { clock, cluster, railkv, run } = await onLine();
    const controller = new AbortController();
    const reason = new Error('the user left');
    cluster.intercept(() => {
      clock.soon(() => controller.abort(reason));
      return 'silence';
    });
    const error = await failureOf(run(railkv.tickets.buy({ ...PURCHASE, signal: controller.signal })));
    expect(error.reason).toBe('UNKNOWN');
    expect(error.cause).toBe(reason);
  });

  test('of one purchase leaves the others of its message alone', async () => {
    const { clock, cluster, railkv, run } = await onLine();
    await run(railkv.tickets.buy(PURCHASE));
    cluster.batches.length = 0;
    const [before, after] = [new AbortController(), new AbortController()];
    const buy = (requestId: string, signal?: AbortSignal) =>
      railkv.tickets.buy({ ...PURCHASE, requestId, ...(signal && { signal }) });
    const unsent = buy('r1', before.signal).catch((error: unknown) => error);
    const sent = failureOf(buy('r2', after.signal));
    const others = [buy('r3'), buy('r4')];
    const reason = new Error('the user left');
    before.abort(reason);
    cluster.intercept(({ command }) => {
      if (command.requestId === 'r2') clock.soon(() => after.abort(reason));
      return 'execute';
    });
    expect(await run(unsent)).toBe(reason);
    expect(await run(sent)).toMatchObject({ reason: 'UNKNOWN', cause: reason });
    const orders = await run(Promise.all(others));
    expect(orders.map(({ orderId }) => orderId)).toEqual(['r3', 'r4']);
    expect(cluster.batches).toEqual([3]);
  });

  test('during a wait throws the reason of the signal, and leaves no timer', async () => {
    const { clock, railkv, run } = await onLine(null);
    const before = clock.timers; // of the client itself
    const controller = new AbortController();
    const reason = new Error('the user left');
    clock.after(700, () => controller.abort(reason));
    await expect(run(railkv.tickets.buy({ ...PURCHASE, signal: controller.signal }))).rejects.toBe(reason);
    await clock.advance(60_000);
    expect(clock.timers).toBe(before);
  });

  test('by closing the client fails sent commands as UNKNOWN, and the rest as not done', async () => {
    const { clock, cluster, railkv, run } = await onLine();
    cluster.intercept(() => 'silence');
    const sent = failureOf(railkv.tickets.buy(PURCHASE));
    await clock.advance(100);
    await railkv.close();
    expect((await run(sent)).reason).toBe('UNKNOWN');
    expect((await failureOf(run(railkv.tickets.buy(PURCHASE)))).reason).toBe('SHUTTING_DOWN');
    expect(cluster.closed).toBe(true);
    await clock.advance(60_000);
    expect(clock.timers).toBe(0);
  });
});

describe('overload', () => {
  test('waits as long as the node asks', async () => {
    const { clock, cluster, railkv, run } = await onLine();
    cluster.intercept((_record, attempt) =>
      attempt === 0 ? new RailkvError('SERVER_BUSY', 'too many', { retryAfterMs: 1_500 }) : 'execute',
    );
    await run(railkv.tickets.buy(PURCHASE));
    expect(clock.monotonicMs()).toBeGreaterThanOrEqual(1_500);
  });

  test('fails calls once the retry budget is spent, so that retries do not amplify it', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.intercept(() => new RailkvError('SERVER_BUSY', 'too many'));
    const calls = Array.from({ length: 400 }, () => failureOf(railkv.tickets.buy(PURCHASE)));
    const errors = await run(Promise.all(calls));
    expect(new Set(errors.map(({ reason }) => reason))).toEqual(new Set(['SERVER_BUSY']));
    // 400 first attempts, 200 tokens in the bucket, 100 earned by the calls, 20 for each second that passes.
    expect(cluster.commands.length).toBeLessThan(400 + 200 + 100 + 200);
  });

  test('does not fail calls that wait for an election, even without budget', async () => {
    const { clock, cluster, railkv, run } = await onLine(null);
    clock.after(2_000, () => {
      cluster.group(2).leader = 'n1';
    });
    const calls = Array.from({ length: 400 }, () => railkv.tickets.buy(PURCHASE));
    const orders = await run(Promise.all(calls));
    expect(orders).toHaveLength(400);
  });
});

describe('a seller', () => {
  test('names the buyer in every attempt and in GetOutcome', async () => {
    const { cluster, railkv, run } = await onLine();
    cluster.intercept((_record, attempt) => (attempt === 0 ? 'lose' : 'execute'));
    await run(railkv.tickets.buy({ ...PURCHASE, buyer: 'bob' }));
    expect(cluster.commands.length).toBeGreaterThan(1);
    expect(new Set(cluster.commands.map(({ routed }) => routed.buyer))).toEqual(new Set(['bob']));
  });
});

test('one signal for many calls has one listener while they run, and none afterwards', async () => {
  const { cluster, railkv, run } = await onLine();
  const { signal } = new AbortController();
  const seen = new Set<number>();
  cluster.intercept(() => {
    seen.add(getEventListeners(signal, 'abort').length);
    return 'execute';
  });
  await run(Promise.all(Array.from({ length: 20 }, () => railkv.tickets.buy({ ...PURCHASE, signal }))));
  expect([...seen]).toEqual([1]);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});
