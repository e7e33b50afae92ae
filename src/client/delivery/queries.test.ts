import { expect, test } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { KV, TICKETS } from '../../proto/services.js';
import { addressOf, FakeCluster } from '../testing/fake-cluster.js';
import { VirtualClock } from '../testing/virtual-clock.js';
import { Queries, UNARY_CALLS_MAX } from './queries.js';

function withStreams(clock: VirtualClock): FakeCluster {
  const cluster = new FakeCluster(clock);
  cluster.lackingStreams.clear();
  return cluster;
}

const ADDRESS = addressOf('n1');

function askedInSilence() {
  const clock = new VirtualClock();
  const cluster = withStreams(clock);
  const metadata = { caller: 'alice' };
  const queries = new Queries(cluster, clock, () => metadata);
  queries.useStream(ADDRESS);
  const ask = () => queries.ask(ADDRESS, KV.get, { key: 'k' }, { metadata, timeoutMs: 500 });
  const asked = ask();
  asked.catch(() => {});
  return { clock, cluster, asked, ask };
}

test('a streamed query times out with the same error as a unary call', async () => {
  const { clock, asked } = askedInSilence();
  await clock.advance(500);
  await expect(asked).rejects.toMatchObject({ reason: 'DEADLINE_EXCEEDED' });
});

test('a query whose stream is lost goes elsewhere', async () => {
  const { clock, cluster, asked } = askedInSilence();
  await clock.advance(10);
  cluster.breakStreams(ADDRESS);
  await expect(asked).rejects.toMatchObject({ reason: 'UNREACHABLE' });
});

test('a query whose stream outlived its token is asked once more, with a new one', async () => {
  const { clock, cluster, asked } = askedInSilence();
  cluster.answer(KV.get, () => ({ found: true }));
  await clock.advance(10);
  cluster.breakStreams(ADDRESS, new RailkvError('TOKEN_EXPIRED', 'the token has expired'));
  expect(await clock.run(asked)).toMatchObject({ found: true });
});

test('an idle stream closes, and the next query opens a new one', async () => {
  const { clock, cluster, asked, ask } = askedInSilence();
  expect(cluster.openStreams).toBe(0);
  await clock.advance(10);
  expect(cluster.openStreams).toBe(1);
  await clock.advance(490);
  await expect(asked).rejects.toThrow();
  expect(cluster.openStreams).toBe(0);
  ask().catch(() => {});
  await clock.advance(10);
  expect(cluster.openStreams).toBe(1);
});

test('caller-specific queries do not use the stream if the token may change', async () => {
  const clock = new VirtualClock();
  const cluster = Object.assign(withStreams(clock), { callersVary: true });
  const metadata = { caller: 'alice' };
  const queries = new Queries(cluster, clock, () => metadata);
  queries.useStream(ADDRESS);
  const attempt = { metadata, timeoutMs: 500 };
  queries.ask(ADDRESS, TICKETS.getOrder, {}, attempt).catch(() => {});
  queries.ask(ADDRESS, KV.get, {}, attempt).catch(() => {});
  queries.ask(ADDRESS, TICKETS.getRun, {}, attempt).catch(() => {});
  await clock.advance(10);
  expect(cluster.calls.map(({ path }) => path)).toEqual([
    TICKETS.getOrder.path,
    KV.get.path,
    TICKETS.queryStream.path,
  ]);
});

test('many concurrent queries share a stream before the first response', async () => {
  const clock = new VirtualClock();
  const cluster = withStreams(clock);
  const metadata = { caller: 'alice' };
  const queries = new Queries(cluster, clock, () => metadata);
  for (let n = 0; n < 500; n += 1)
    queries.ask(ADDRESS, KV.get, { key: 'k' }, { metadata, timeoutMs: 500 }).catch(() => {});
  await clock.advance(10);
  expect(cluster.calls.filter(({ path }) => path === KV.get.path)).toHaveLength(UNARY_CALLS_MAX);
  expect(cluster.openStreams).toBe(1);
});
