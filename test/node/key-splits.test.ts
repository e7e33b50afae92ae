/** Tests splitting the plain keys across several groups while they are written, read and scanned. */

import { describe, expect, it } from 'vitest';
import type { KvScanOptions, RailkvClient } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import { plainKey } from '../../src/proto/keys.js';
import { describeRange } from '../../src/rules/cluster/boundary.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import { changeGroup, move } from '../sim/change-group.js';
import { Cluster, type ClusterOptions } from '../sim/cluster.js';
import { apply, planned } from '../sim/recover.js';
import { connect } from '../sim/split-world.js';
import { lose } from './answered-sales.js';

let cluster: Cluster;
let client: RailkvClient;

const KEYS = [...'abcdefghijklmnopqrstuvwxyz'];

/** Each key is put with itself as its value. */
async function withKeys(options: Partial<ClusterOptions> = {}, keys = KEYS): Promise<void> {
  cluster = await Cluster.start({ seed: 1, ...options });
  client = await connect(cluster, 'writer');
  await cluster.finish(Promise.all(keys.map((key) => client.kv.put(key, key))));
}

const splitAt = async (group: number, key: string): Promise<number> =>
  (await changeGroup(cluster, group, { splitGroup: { key: plainKey(key) } })).child?.group ?? 0;

async function scan(by: RailkvClient, options: KvScanOptions = {}): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of by.kv.scan({ read: 'linearizable', ...options })) keys.push(key);
  return keys;
}

const textOf = async (key: string): Promise<string> =>
  Buffer.from((await cluster.finish(client.kv.get(key)))?.value ?? []).toString();

/** Returns the key range of each group except the placement group, according to the placement driver. */
async function held(): Promise<(string | undefined)[]> {
  const routes = await cluster.finish(client.cluster.routes());
  return routes.filter(({ group }) => group !== 0).map(({ range }) => describeRange(range));
}

/**
 * Repeats `work` every 10 ms.
 * @returns a function that stops the loop, and rejects if any call of `work` did
 */
function repeat(work: (turn: number) => Promise<unknown>): () => Promise<void> {
  let stopped = false;
  const loop = async (): Promise<void> => {
    for (let turn = 0; !stopped; turn += 1) {
      await work(turn);
      await cluster.time.sleep(10);
    }
  };
  const ended = loop();
  ended.catch(() => undefined); // reported by the returned function
  return () => {
    stopped = true;
    return cluster.finish(ended);
  };
}

describe('a split of plain keys', () => {
  it('loses no write and repeats none, and a session reads its own writes throughout', async () => {
    await withKeys();
    await cluster.finish(Promise.all(KEYS.map((key) => client.kv.put(key, '1000'))));
    const left = new Map(KEYS.map((key) => [key, 1_000]));
    const stop = repeat(async (turn) => {
      const key = KEYS[(7 * turn) % KEYS.length] ?? '';
      const expected = (left.get(key) ?? 0) - 1;
      left.set(key, expected);
      expect((await client.kv.decrement(key)).value).toBe(expected);
      expect(Buffer.from((await client.kv.get(key))?.value ?? []).toString()).toBe(String(expected));
    });
    await splitAt(await splitAt(PLAIN_GROUP, 'h'), 'p');
    await cluster.run(2_000);
    await stop();
    expect(await held()).toEqual([
      'plain keys before "h"',
      'plain keys from "h" before "p"',
      'plain keys from "p"',
    ]);
    for (const [key, value] of left) expect(await textOf(key)).toBe(String(value));
  });

  it('takes the request ids along with their keys', async () => {
    await withKeys();
    const change = { expected: 'x', value: 'first' };
    const swap = () => cluster.finish(client.kv.compareAndSet('x', change, { requestId: 'once' }));
    const first = await swap();
    await splitAt(PLAIN_GROUP, 'm');
    await cluster.finish(client.kv.put('x', 'second'));
    expect(await swap()).toEqual({ ...first, replayed: true });
    expect(await cluster.finish(client.kv.settle('x', 'once'))).toMatchObject({ outcome: 'done' });
    expect(await textOf('x')).toBe('second');
  });

  it('leaves groups that move independently, and that restart with their keys', async () => {
    await withKeys({ nodes: 4 });
    const child = await splitAt(PLAIN_GROUP, 'm');
    const from = cluster.nodes.find((node) => node.replica(child) !== undefined)?.id ?? '';
    const to = cluster.nodes.find((node) => node.replica(child) === undefined)?.id ?? '';
    await changeGroup(cluster, child, move(from, to));
    await changeGroup(cluster, child, { transferLeader: { nodeId: to } });
    cluster.shutDown();
    await cluster.finish(Promise.all(cluster.nodes.map((node) => node.start())));
    for (const group of [PLAIN_GROUP, child]) await cluster.waitForLeader(group);
    expect(await cluster.finish(scan(client))).toEqual(KEYS);
    expect(cluster.nodes.flatMap((node) => [...node.damaged()])).toEqual([]);
  });

  it('leaves a group that can be recovered from lost quorum', async () => {
    await withKeys({ nodes: 5, replicas: 3, ackQuorum: 3 });
    const child = await splitAt(PLAIN_GROUP, 'm');
    await cluster.run(2_000);
    const lost = lose(...cluster.nodes.filter((node) => node.replica(child) !== undefined).slice(1));
    await cluster.run(5_000);
    const plan = await planned(cluster, lost);
    expect(plan.groups.map(({ group }) => group)).toContain(child);
    await apply(cluster, plan);
    for (const group of [PLAIN_GROUP, child]) await cluster.waitForLeader(group);
    expect(await cluster.finish(scan(await connect(cluster, 'auditor')))).toEqual(KEYS);
  });
});

describe('a scan', () => {
  it('crosses groups in key order, empty ones too, by routes from before the splits', async () => {
    await withKeys();
    await splitAt(await splitAt(await splitAt(PLAIN_GROUP, 'h'), 'h0'), 'h1');
    for (const read of ['stale', 'session', 'linearizable'] as const)
      expect(await cluster.finish(scan(client, { read }))).toEqual(KEYS);
    expect(await cluster.finish(scan(client, { from: 'f', to: 'k' }))).toEqual([...'fghij']);
    expect(await cluster.finish(scan(client, { from: 'f', to: 'h' }))).toEqual([...'fg']);
    expect(await cluster.finish(scan(client, { from: 'g', limit: 3 }))).toEqual([...'ghi']);
  });

  it('returns a key that begins with a byte order mark as it was written', async () => {
    const keys = ['a', 'n\0l', '\uFEFFa', '\uFEFFb'];
    await withKeys({}, keys);
    expect(await cluster.finish(scan(client))).toEqual(keys);
  });

  it('skips no key while a replica is writing the split to its disk', async () => {
    await withKeys();
    await cluster.run(1_000);
    for (const { store } of cluster.nodes) store.weather = { syncMsMin: 100, syncMsMax: 200, readMsMax: 0 };
    const stop = repeat(async () => expect(await scan(client, { read: 'stale' })).toEqual(KEYS));
    await splitAt(PLAIN_GROUP, 'm');
    await stop();
  });

  it('leaves out the keys of the services for other roles, also in a group that begins among them', async () => {
    await withKeys({}, ['a', 'railkv/contact/alice', 'railkv/orders/bob/0', 'z']);
    const child = await splitAt(PLAIN_GROUP, 'railkv/o');
    const page = async (group: number, from: string) => {
      const { kv } = (await cluster.waitForLeader(group)).services;
      const { pairs, more } = await cluster.finish(
        kv.scan(
          { id: 'reader', role: 'reader' },
          new pb.KvScanRequest({ routed: { group }, from }),
          Number.POSITIVE_INFINITY,
        ),
      );
      return { keys: pairs?.map(({ key }) => key), more };
    };
    expect(await page(PLAIN_GROUP, '')).toEqual({ keys: ['a'], more: false });
    expect(await page(child, 'railkv/o')).toEqual({ keys: ['z'], more: false });
  });
});

describe('placement', () => {
  const BUYERS = ['alice', 'bertram', 'carla', 'dorothea', 'emil', 'frieda', 'gustav', 'hanna'];
  const CONTACTS = BUYERS.map((buyer) => `railkv/contact/${buyer}`);

  /** Sends more than 300 requests a second for 12 s, with the threshold for a split set to 200. */
  async function load(request: (key: string) => Promise<unknown>): Promise<void> {
    await cluster.finish(client.operations.setSettings({ splitCommandsPerSecond: 200, splitAfterMs: 2_000 }));
    const stops = CONTACTS.map((key) => repeat(() => request(key)));
    await cluster.run(12_000);
    for (const stop of stops) await stop();
  }

  it.each([
    ['writes', (key: string) => client.kv.put(key, 'v')],
    ['linearizable reads', (key: string) => client.kv.get(key, { read: 'linearizable' })],
  ])('splits plain keys that get many %s, at a prefix that names no buyer', async (_name, request) => {
    await withKeys({}, CONTACTS);
    await load(request);
    const [first, second] = await held();
    expect(first).toMatch(/^plain keys before "railkv\/contact\/[a-h]"$/);
    expect(second).toMatch(/^plain keys from "railkv\/contact\/[a-h]"/);
    expect(await cluster.finish(scan(client))).toEqual(CONTACTS);
  });
});
