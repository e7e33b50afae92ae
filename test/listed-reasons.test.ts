/** Tests the check that compares the SDK's errors with its reference. check-reasons.ts applies that check to every other test. */
import { expect, it } from 'vitest';
import { testClient } from '../src/client/testing/test-client.js';
import { RailkvError } from '../src/proto/errors.js';
import { readPage } from './markdown.js';
import { noteError, parseListedReasons, takeUnlistedReasons, watchingReasons } from './sim/listed-reasons.js';

const listed = parseListedReasons(readPage('docs/reference/sdk.md'));

it('finds the calls of every part of the client', async () => {
  const { railkv } = await testClient();
  const areas = Object.keys(railkv).filter((name) => name !== 'close');
  expect(new Set([...listed.keys()].map((call) => call.split('.')[0]))).toEqual(new Set(areas));
});

it.each([
  ['kv.get', 'NO_LEADER', true],
  ['kv.get', 'REQUEST_ID_REUSED', false],
  ['kv.put', 'REQUEST_ID_REUSED', true],
  ['kv.put', 'SERVICES_AWAY', false],
  ['tickets.seal', 'ABANDONED', true],
  ['tickets.retire', 'ABANDONED', true],
  ['kv.lock', 'ABANDONED', true],
  ['kv.deletePrefix', 'ABANDONED', true],
  ['kv.get', 'ABANDONED', false],
  ['orders.checkout', 'SERVICES_AWAY', true],
  ['orders.checkout', 'SOLD_OUT', true],
  ['tickets.confirm', 'SOLD_OUT', false],
])('%s lists %s: %s', (call, reason, isListed) => {
  expect(listed.get(call)?.has(reason)).toBe(isListed);
});

it('reports an unlisted reason of a call and of an iteration', async () => {
  const error = new RailkvError('SOLD_OUT', 'no seats');
  const kv = {
    get: () => Promise.reject(error),
    async *scan() {
      yield await Promise.reject(error);
    },
  };
  const client = watchingReasons({ kv } as never);
  await client.kv.get('a').catch(() => {});
  await client.kv
    .scan()
    [Symbol.asyncIterator]()
    .next()
    .catch(() => {});
  noteError('tickets.buy', error);
  expect(takeUnlistedReasons().map((line) => line.split(',')[0])).toEqual([
    'kv.get threw SOLD_OUT',
    'kv.scan threw SOLD_OUT',
  ]);
});
