import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, test } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { Lifetime } from '../lifetime.js';
import { Deadline } from '../retry/deadline.js';
import type { FakeCluster } from '../testing/fake-cluster.js';
import { PURCHASE, testClient } from '../testing/test-client.js';
import { VirtualClock } from '../testing/virtual-clock.js';
import { Backlog, WAITING_BYTES_MAX, WAITING_CALLS_MAX } from './backlog.js';
import { CALLS_FLOOR, CallQueue, callPolicy, LANE_FLOOR } from './call-queue.js';

const NOT_SENT = { reason: 'SERVER_BUSY', metadata: { sent: 'false' } };

const times = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));

/** A queue whose calls end only when the test ends them. */
function queued() {
  const clock = new VirtualClock();
  const lifetime = new Lifetime();
  const queue = new CallQueue(clock, new Backlog(), callPolicy(['SERVER_BUSY']));
  const begun: { readonly name: unknown; readonly end: () => void }[] = [];
  const call = (
    name: unknown,
    { lane = 1, timeoutMs = 10_000, bytes = 0, signal = undefined as AbortSignal | undefined } = {},
  ): Promise<unknown> =>
    queue
      .run(lane, {
        deadline: new Deadline(clock, lifetime, timeoutMs, signal),
        bytes,
        begin: () => new Promise((resolve) => begun.push({ name, end: () => resolve(name) })),
      })
      .catch((error: unknown) => error);
  const fill = (): unknown => times(CALLS_FLOOR, call);
  return { clock, lifetime, queue, begun, call, fill };
}

describe('a queue', () => {
  test('begins the first calls immediately, and each later one in order when another ends, with one timer', async () => {
    const { clock, begun, call } = queued();
    const calls = times(5_000, call);
    expect([begun.length, clock.timers]).toEqual([CALLS_FLOOR, 1]);
    for (let at = 0; at < calls.length; at += 1) {
      begun[at]?.end();
      await calls[at];
    }
    expect(begun.map(({ name }) => name)).toEqual(times(5_000, (at) => at));
    expect(clock.timers).toBe(0);
  });

  test('lets more calls run while they finish quickly, so that a long round trip does not limit the rate', async () => {
    const { clock, begun, call } = queued();
    void times(20_000, call);
    let ended = 0;
    for (let trip = 0; trip < 6; trip += 1) {
      await clock.advance(80);
      const running = begun.slice(ended);
      ended = begun.length;
      for (const { end } of running) end();
    }
    await clock.advance(1);
    expect(begun.length - ended).toBeGreaterThan(4 * CALLS_FLOOR);
  });

  test('serves another lane while one has stalled', () => {
    const { begun, call } = queued();
    void times(2 * CALLS_FLOOR, call);
    void times(CALLS_FLOOR, () => call('other', { lane: 2 }));
    expect(begun.filter(({ name }) => name === 'other')).toHaveLength(CALLS_FLOOR / 2);
    for (let lane = 3; lane < 100; lane += 1) void times(LANE_FLOOR, () => call('few', { lane }));
    expect(begun.filter(({ name }) => name === 'few')).toHaveLength(97 * LANE_FLOOR);
  });

  test('never begins a call that has waited too long, was aborted, or whose client was closed', async () => {
    const { clock, lifetime, begun, call, fill } = queued();
    fill();
    const abort = new AbortController();
    const [closed, late, aborted] = [
      call('closed', { timeoutMs: 60_000 }),
      call('late', { timeoutMs: 1_000 }),
      call('aborted', { signal: abort.signal }),
    ];
    abort.abort(new Error('left'));
    expect(await aborted).toMatchObject({ message: 'left' });
    expect(await clock.run(late)).toMatchObject(NOT_SENT);
    lifetime.close();
    expect(await closed).toMatchObject({ reason: 'SHUTTING_DOWN' });
    begun[0]?.end();
    await clock.advance(1);
    expect([begun.length, clock.timers]).toEqual([CALLS_FLOOR, 0]);
  });

  test('refuses a call at once if the waiting commands are too large, and accepts it once they have begun', async () => {
    const { clock, begun, call, fill } = queued();
    fill();
    void call('large', { bytes: WAITING_BYTES_MAX });
    expect(await call('refused', { bytes: 1 })).toMatchObject(NOT_SENT);
    for (const { end } of begun.splice(0)) end();
    await clock.advance(1);
    fill();
    void call('accepted', { bytes: WAITING_BYTES_MAX });
    begun[0]?.end();
    begun[1]?.end();
    await clock.advance(1);
    expect(begun.at(-1)?.name).toBe('accepted');
  });

  test('begins a call in its own async context, from which a token function may take the caller', async () => {
    const { clock, lifetime, queue } = queued();
    const callers = new AsyncLocalStorage<number>();
    const calls = times(2 * CALLS_FLOOR, (at) =>
      callers.run(at, () =>
        queue.run(1, {
          deadline: new Deadline(clock, lifetime, 1_000),
          begin: async () => callers.getStore(),
        }),
      ),
    );
    expect(await Promise.all(calls)).toEqual(times(2 * CALLS_FLOOR, (at) => at));
  });

  test('covers the retry after a refusal only during a burst', async () => {
    const { clock, queue, call, fill } = queued();
    const covers = (reason: 'SERVER_BUSY' | 'NO_LEADER'): boolean =>
      queue.coversRetry(new RailkvError(reason, ''));
    fill();
    expect(covers('SERVER_BUSY')).toBe(false);
    void call('waits');
    expect([covers('SERVER_BUSY'), covers('NO_LEADER')]).toEqual([true, false]);
    await clock.advance(20_000);
    expect(covers('SERVER_BUSY')).toBe(false);
  });
});

test('the backlog of a client holds at least 200,000 calls', () => {
  const backlog = new Backlog();
  for (let calls = 0; calls < Math.max(200_000, WAITING_CALLS_MAX); calls += 1) backlog.add(1_000);
  expect(() => backlog.add(0)).toThrow('the call was not sent');
  backlog.remove(1_000);
  backlog.add(0);
});

describe('a burst of purchases on a new client', () => {
  async function burst(count: number, intercept: Parameters<FakeCluster['intercept']>[0]) {
    const { cluster, railkv, run } = await testClient();
    cluster.addLine('jinghu', 2);
    cluster.intercept(intercept);
    const outcomes = await run(
      Promise.all(
        times(count, (at) =>
          railkv.tickets.buy({ ...PURCHASE, requestId: `r${at}` }).catch((error: RailkvError) => error),
        ),
      ),
    );
    const sent = new Set(cluster.commands.map(({ command }) => command.requestId));
    return { outcomes, sent };
  }

  test('succeeds although the node refuses more attempts than the retry budget covers', async () => {
    const busy = new RailkvError('SERVER_BUSY', 'busy', { retryAfterMs: 50 });
    const refused = new Set<string>();
    const { outcomes } = await burst(3_000, ({ command: { requestId } }) =>
      refused.size < refused.add(requestId).size ? busy : 'execute',
    );
    expect(outcomes.filter((outcome) => outcome instanceof RailkvError)).toEqual([]);
  });

  test('has an unknown outcome only for the calls that were sent', async () => {
    const { outcomes, sent } = await burst(2_000, () => 'silence');
    const unsent = outcomes.filter((_, at) => !sent.has(`r${at}`));
    expect(unsent).toHaveLength(2_000 - CALLS_FLOOR);
    for (const outcome of new Set(unsent)) expect(outcome).toMatchObject(NOT_SENT);
  });
});
