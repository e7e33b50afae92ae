import { expect, test } from 'vitest';
import { TICKETS } from '../../proto/services.js';
import type { CallMetadata, Credentials } from '../client-transport.js';
import { PURCHASE, testClient } from '../testing/test-client.js';
import { StreamPool } from './stream-pool.js';

test('the call after a change of the token opens a stream with the new one, and earlier calls keep theirs', async () => {
  const { cluster, railkv, run, clock } = await testClient();
  cluster.addLine('jinghu', 2, 'n1');
  let credentials: Credentials = { token: 'alice' };
  const opened: (string | undefined)[] = [];
  const stream = cluster.stream.bind(cluster) as (...args: unknown[]) => never;
  Object.assign(cluster, {
    credentials: () => credentials,
    stream: (address: string, method: { path: string }, events: unknown, metadata: CallMetadata) => {
      if (method.path === TICKETS.executeStream.path) opened.push(metadata.credentials?.token);
      return stream(address, method, events, metadata);
    },
  });
  await run(railkv.tickets.buy(PURCHASE));
  const earlier = railkv.tickets.buy(PURCHASE);
  await clock.advance(0);
  credentials = { token: 'bob' };
  await run(Promise.all([earlier, railkv.tickets.buy(PURCHASE), railkv.tickets.buy(PURCHASE)]));
  expect(opened).toEqual(['alice', 'bob']);
  expect(cluster.commands).toHaveLength(4);
});

test('a full stream gets a neighbour, and is used again once it has a free place', async () => {
  const { cluster } = await testClient();
  const create = () => ({ requests: 0, retire: () => {}, close: () => {} });
  const pool = new StreamPool(cluster, () => ({ caller: 'alice' }), create, 2);
  const first = pool.to('n1:1');
  first.requests = 2;
  expect(pool.to('n1:1')).not.toBe(first);
  first.requests = 1;
  expect(pool.to('n1:1')).toBe(first);
});
