/** Tests when a typed call needs a client, and how the client takes over from the attempt that the node makes without one. */
import { expect, it, vi } from 'vitest';
import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import { plainKey } from '../../src/proto/keys.js';
import { KEYS } from '../../src/proto/services.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import { changeGroup } from '../sim/change-group.js';
import type { Cluster } from '../sim/cluster.js';
import { onSale } from '../sim/split-world.js';
import { FROM, OPERATOR, typedCaller } from './typed-caller.js';

let cluster: Cluster;
const call = typedCaller(() => cluster);

/** Returns the leader of the keys, and a follower that knows their route. */
async function start() {
  ({ cluster } = await onSale({}));
  await cluster.run(5_000);
  const leader = await cluster.waitForLeader(PLAIN_GROUP);
  const node = cluster.nodes.find((each) => each !== leader)!;
  await call(node, KEYS.put, { key: 'first' });
  return { leader, node };
}

/** Begins a Put that runs, but whose response is lost. */
async function unansweredPut(requestId: string) {
  const { leader, node } = await start();
  const { transport } = leader.running.core;
  const send = transport.send.bind(transport);
  const loss = vi
    .spyOn(transport, 'send')
    .mockImplementation((to, frame) => Boolean(frame.forwardedResults?.length) || send(to, frame));
  const stop = new AbortController();
  const request = new pb.PutKeyRequest({ key: 'k', text: 'once', requestId });
  const put = node.services.typed.call(KEYS.put.path, OPERATOR, FROM, request, Infinity, stop.signal);
  await cluster.run(500);
  loss.mockRestore();
  return { leader, put, stop };
}

it.each(['given', ''])('an unanswered Put with the id "%s" runs once, and is no replay', async (id) => {
  const { leader, put } = await unansweredPut(id);
  const { revision } = await call(leader, KEYS.get, { key: 'k' });
  await call(leader, KEYS.put, { key: 'k', text: 'later' });
  expect(await cluster.finish(put)).toMatchObject({ revision });
  expect(await put).not.toHaveProperty('replayed', true);
  expect(String((await call(leader, KEYS.get, { key: 'k' })).value)).toBe('later');
});

it('an unanswered Put that is cancelled has an unknown outcome', async () => {
  const { put, stop } = await unansweredPut('given');
  stop.abort();
  await expect(cluster.finish(put)).rejects.toMatchObject({
    reason: 'UNKNOWN',
    metadata: { requestId: 'given' },
  });
});

it.each([
  [{}, ['a b', 'c d', 'e first']],
  [{ end: 'd' }, ['a b', 'c']],
  [{ prefix: 'd' }, ['d']],
  [{ start: 'e', end: 'a' }, ['']],
])('a Scan of %j has full pages across groups', async (range, expected) => {
  const { node } = await start();
  for (const key of 'abcde') await call(node, KEYS.put, { key });
  await changeGroup(cluster, PLAIN_GROUP, { splitGroup: { key: plainKey('d') } });
  // The first pass learns the routes, and the second reads without a client where it can.
  for (let pass = 0; pass < 2; pass += 1) {
    await cluster.run(2_000);
    const pages: string[] = [];
    for (let next = {}; ;) {
      const { pairs, nextStart } = await call(node, KEYS.scan, { ...range, ...next, limit: 2 });
      pages.push(pairs.map(({ key }) => key).join(' '));
      if (nextStart === '') break;
      next = { start: nextStart };
    }
    expect(pages).toEqual(expected);
  }
});

it('a page of a Scan can have more than a thousand keys, with and without a client', async () => {
  const { node } = await start();
  const keys = Array.from({ length: 1_010 }, (_, n) => `{t}${String(n).padStart(4, '0')}`);
  for (let at = 0; at < keys.length; at += 10)
    await call(node, KEYS.txn, { success: keys.slice(at, at + 10).map((key) => ({ key, put: {} })) });
  const request = { prefix: '{t}', limit: 1_005 };
  const direct = await call(node, KEYS.scan, request);
  vi.spyOn(node.services.kv, 'scan').mockRejectedValueOnce(new RailkvError('SERVER_BUSY', 'busy'));
  for (const { pairs, nextStart } of [direct, await call(node, KEYS.scan, request)])
    expect([pairs.map(({ key }) => key), nextStart]).toEqual([keys.slice(0, 1_005), keys[1_005]]);
});

it('a Get, Scan or Put needs no client, and other calls that follow each other share one', async () => {
  const { node } = await start();
  const caller = { ...OPERATOR, id: 'new' };
  const described = vi.spyOn(node.services.placement, 'getCluster');
  const clients = (): number => described.mock.calls.filter(([{ id }]) => id === caller.id).length;
  const request = { key: 'k', text: 'value', requestId: 'put' };
  const { revision } = await call(node, KEYS.put, request, caller);
  expect(await call(node, KEYS.put, request, caller)).toMatchObject({ revision, replayed: true });
  await expect(call(node, KEYS.put, { ...request, text: 'other' }, caller)).rejects.toMatchObject({
    reason: 'REQUEST_ID_REUSED',
  });
  expect(await call(node, KEYS.get, { key: 'k' }, caller)).toMatchObject({ found: true, revision });
  expect((await call(node, KEYS.scan, {}, caller)).pairs).toHaveLength(2);
  expect(clients()).toBe(0);
  for (const key of 'abc') await call(node, KEYS.delete, { key }, caller);
  expect(clients()).toBe(1);
});
