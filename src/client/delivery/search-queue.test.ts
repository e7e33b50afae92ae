import { expect, test } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { PLACEMENT, TICKETS } from '../../proto/services.js';
import { Lifetime } from '../lifetime.js';
import { Deadline } from '../retry/deadline.js';
import { testClient } from '../testing/test-client.js';
import { VirtualClock } from '../testing/virtual-clock.js';
import { Backlog } from './backlog.js';
import { SEARCHES_FLOOR, searchQueue } from './search-queue.js';

/** A queue in front of a cluster that serves one search after another, each in `costMs`. */
function queued(costMs: number) {
  const clock = new VirtualClock();
  const lifetime = new Lifetime();
  const queue = searchQueue(clock, { areAllUnavailable: () => false }, new Backlog());
  const served = { count: 0, untilMs: 0 };
  const search = (timeoutMs: number, signal?: AbortSignal): Promise<number | RailkvError> => {
    const deadline = new Deadline(clock, lifetime, timeoutMs, signal);
    const serve = async (): Promise<number> => {
      served.count += 1;
      served.untilMs = Math.max(served.untilMs, clock.monotonicMs()) + costMs;
      await deadline.sleep(served.untilMs - clock.monotonicMs());
      return timeoutMs - deadline.remainingMs;
    };
    return queue.run(0, { deadline, begin: serve }).catch((error: RailkvError) => error);
  };
  return { clock, lifetime, served, search };
}

const times = <T>(length: number, make: () => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length }, make));
const errors = (results: readonly unknown[]): unknown[] => results.filter((each) => each instanceof Error);

test('a flood is refused before it begins, the rest is fast, and a long timeout succeeds', async () => {
  const { clock, served, search } = queued(20);
  const searches: Promise<number | RailkvError>[] = [];
  for (let at = 0; at < 2_000; at += 1) {
    searches.push(search(at === 600 ? 6_000 : 2_000));
    await clock.advance(5);
  }
  const results = await clock.run(Promise.all(searches));
  expect(errors(results)).toHaveLength(2_000 - served.count);
  expect(errors(results)[0]).toMatchObject({ reason: 'SERVER_BUSY', retryAfterMs: 1_000 });
  expect(results.filter((each) => Number(each) < 1_000).length).toBeGreaterThan(400);
  expect(results[600]).toBeTypeOf('number');
});

test('a large batch keeps the cluster busy, and none of it is refused', async () => {
  const { clock, search } = queued(4);
  expect(errors(await clock.run(times(1_000, () => search(5_000))))).toEqual([]);
  expect([clock.monotonicMs(), clock.timers]).toEqual([4_000, 0]);
});

test('no worker of a pool starves', async () => {
  const { clock, search } = queued(10);
  const worker = async (): Promise<void> => {
    for (let turn = 0; turn < 6; turn += 1) expect(await search(2_000)).toBeLessThanOrEqual(1_000);
  };
  await clock.run(times(100, worker));
});

test('a waiting search ends when it is aborted or the client closes', async () => {
  const { clock, lifetime, search } = queued(10);
  const running = times(SEARCHES_FLOOR, () => search(2_000));
  const abort = new AbortController();
  const [aborted, closed] = [search(2_000, abort.signal), search(2_000)];
  abort.abort(new Error('enough'));
  expect(await aborted).toMatchObject({ message: 'enough' });
  lifetime.close();
  expect(await closed).toMatchObject({ reason: 'SHUTTING_DOWN' });
  await running;
  expect(clock.timers).toBe(0);
});

/** Starts 300 searches of two lines. `second` produces the responses of the second line. */
async function searchTwoLines(second: () => object) {
  const { cluster, railkv, run } = await testClient();
  cluster.addLine('first', 2);
  cluster.addLine('second', 3);
  cluster.answer(PLACEMENT.findStations, ({ stations }) => ({
    revision: 1,
    stations: stations.map((asked) => ({ asked, station: { code: asked }, lines: ['first', 'second'] })),
  }));
  cluster.answer(TICKETS.queryLine, ({ line, date }) =>
    line === 'first' ? { offers: [{ run: { line, train: 'G1', date }, from: {}, to: {} }] } : second(),
  );
  return await run(times(300, () => railkv.tickets.search({ from: 'A', to: 'B', date: '2026-12-01' })));
}

test('a line that does not respond is listed as unanswered, and blocks no other search', async () => {
  for (const result of await searchTwoLines(() => 'silence' as never))
    expect(result).toMatchObject({ offers: [{}], unanswered: [{ line: 'second' }] });
});

test('a begun search is finished although its retries exceed the budget', async () => {
  let reads = 0;
  const results = await searchTwoLines(() => {
    reads += 1;
    if (reads < 700 && reads % 3 !== 0) throw new RailkvError('SERVER_BUSY', 'too many');
    return {};
  });
  expect(results.flatMap(({ unanswered }) => unanswered)).toEqual([]);
});

test('waiting searches fail with UNREACHABLE while every node is down', async () => {
  const { cluster, railkv, run } = await testClient();
  for (const { clientAddress } of await run(railkv.cluster.nodes())) cluster.down.add(clientAddress);
  const search = (): Promise<unknown> =>
    railkv.tickets
      .search({ from: 'A', to: 'B', date: '2026-12-01', timeoutMs: 1_000 })
      .catch((error: RailkvError) => error.reason);
  expect(new Set(await run(times(300, search)))).toEqual(new Set(['UNREACHABLE']));
});
