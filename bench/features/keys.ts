/** The features of plain keys, through each interface and in etcd. A size of 1 has 1,000 keys, 10 watchers and 2 contenders for a lock. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Client, credentials } from '@grpc/grpc-js';
import type { pb } from '../../src/proto/index.js';
import { KEYS } from '../../src/proto/services.js';
import { GrpcConnection } from '../load/grpc-connection.js';
import { open as openEtcd } from '../peers/etcd-keys.js';
import { decode, encode, PATH } from '../peers/etcd-messages.js';
import { VALUE } from '../peers/key-loads.js';
import { type Meter, times, type Via } from './meter.js';
import type { Site } from './site.js';

const CALLS = 1_000;
const TURNS = 400;
const CHANGES = 20;
const PAGE = 5_000;
const PREFIX = 'bench/';
const END = 'bench0';

const keyOf = (n: number): string => `${PREFIX}${String(n).padStart(6, '0')}`;

/** The calls of one interface. Those that it lacks are absent. */
interface Keys {
  put?(key: string): Promise<unknown>;
  get?(key: string): Promise<unknown>;
  /** Writes two new keys, on the condition that the first is absent. */
  txn?(tag: string): Promise<unknown>;
  /** @returns the number of keys */
  scan?(): Promise<number>;
  lockTurn?(): Promise<unknown>;
}

async function measureCalls(meter: Meter, via: Via, size: number, keys: Keys): Promise<void> {
  const { put, get, txn, scan, lockTurn } = keys;
  const spread = (n: number): string => keyOf((n * 7_919) % (1_000 * size));
  if (put) await meter.measure('keys: 1,000 puts', via, () => times(CALLS, (n) => put(spread(n))));
  if (get) await meter.measure('keys: 1,000 gets', via, () => times(CALLS, (n) => get(spread(n))));
  if (txn)
    await meter.measure('keys: 1,000 transactions', via, () => times(CALLS, (n) => txn(`txn/{${via}${n}}`)));
  if (scan) await meter.measure('keys: scan all', via, async () => assert.equal(await scan(), 1_000 * size));
  if (lockTurn)
    await meter.measure('keys: 400 turns of a lock', via, async () => {
      let left = TURNS;
      const contend = async (): Promise<void> => {
        while (left-- > 0) await lockTurn();
      };
      await Promise.all(Array.from({ length: 2 * size }, contend));
    });
}

function sdkKeys({ client: { kv } }: Site): Keys {
  return {
    put: (key) => kv.put(key, VALUE),
    get: (key) => kv.get(key),
    txn: (tag) =>
      kv.txn({
        conditions: [{ key: `${tag}a`, revision: 0 }],
        success: ['a', 'b'].map((end) => ({ op: 'put', key: tag + end, value: VALUE })),
      }),
    scan: async () => (await Array.fromAsync(kv.scan({ prefix: PREFIX }))).length,
    lockTurn: async () => (await kv.lock('lock', { waitMs: 600_000 })).release(),
  };
}

/** Each change waits for its deliveries, because a watcher would otherwise skip to the latest value. */
async function deliverChanges({ client: { kv } }: Site, watchers: number): Promise<void> {
  const watches = Array.from({ length: watchers }, () =>
    kv.watch({ key: 'watched' })[Symbol.asyncIterator](),
  );
  const next = (): Promise<unknown> => Promise.all(watches.map((watch) => watch.next()));
  await next();
  for (let change = 0; change < CHANGES; change += 1) await Promise.all([next(), kv.put('watched', VALUE)]);
  await Promise.all(watches.map(async (watch) => watch.return?.()));
}

function grpcKeys(site: Site): Keys {
  return {
    put: (key) => site.grpc(KEYS.put, { key, value: VALUE }),
    get: (key) => site.grpc(KEYS.get, { key }),
    txn: (tag) =>
      site.grpc(KEYS.txn, {
        conditions: [{ key: `${tag}a`, revision: 0 }],
        success: ['a', 'b'].map((end) => ({ key: tag + end, put: { value: VALUE } })),
      }),
    async scan() {
      let count = 0;
      for (let start = PREFIX; start !== '';) {
        const { pairs, nextStart } = await site.grpc(KEYS.scan, { start, end: END, limit: PAGE });
        [count, start] = [count + pairs.length, nextStart];
      }
      return count;
    },
  };
}

async function deliverTypedChanges(site: Site, watchers: number): Promise<void> {
  const streams = Array.from({ length: watchers }, (_, n) =>
    site.grpcStream(KEYS.watch, { key: 'watched' }, n),
  );
  const watches = streams.map(
    (stream) => stream[Symbol.asyncIterator]() as AsyncIterator<pb.WatchKeysResponse, void>,
  );
  const nextChange = async (watch: (typeof watches)[number]): Promise<void> => {
    while ((await watch.next()).value?.changes.length === 0);
  };
  const next = (): Promise<unknown> => Promise.all(watches.map(nextChange));
  try {
    await site.client.kv.put('watched', VALUE);
    await next();
    for (let change = 0; change < CHANGES; change += 1)
      await Promise.all([next(), site.client.kv.put('watched', VALUE)]);
  } finally {
    for (const stream of streams) stream.on('error', () => {}).cancel();
  }
}

function httpKeys({ shop }: Site): Keys {
  const value = Buffer.from(VALUE).toString();
  const write = (keys: readonly string[], conditions: readonly object[]): Promise<unknown> =>
    shop.post(
      '/v1/transactions',
      {},
      { conditions, success: keys.map((key) => ({ op: 'put', key, value })) },
    );
  return {
    get: (key) => shop.get(`/v1/key?name=${key}`),
    txn: (tag) => write([`${tag}a`, `${tag}b`], [{ key: `${tag}a`, revision: 0 }]),
    async scan() {
      let [count, cursor] = [0, ''];
      for (;;) {
        type Page = { changes: unknown[]; cursor: string; caughtUp: boolean };
        const page = await shop.getJson<Page>(`/v1/keys?prefix=${PREFIX}${cursor}`);
        [count, cursor] = [count + page.changes.length, `&cursor=${page.cursor}`];
        if (page.caughtUp) return count;
      }
    },
  };
}

export async function measureKeys(meter: Meter, site: Site, size: number): Promise<void> {
  const { kv } = site.client;
  await meter.always('keys: fill', 'SDK', () => times(1_000 * size, (n) => kv.put(keyOf(n), VALUE)));
  await measureCalls(meter, 'SDK', size, sdkKeys(site));
  await meter.measure('keys: 20 changes to all watchers', 'SDK', () => deliverChanges(site, 10 * size));
  await measureCalls(meter, 'gRPC', size, grpcKeys(site));
  await meter.measure('keys: 20 changes to all watchers', 'gRPC', () => deliverTypedChanges(site, 10 * size));
  await measureCalls(meter, 'HTTP', size, httpKeys(site));
  await meter.measure('keys: one get', 'CLI', () => site.cli(`kv get ${keyOf(0)}`));
  await meter.measure('keys: scan all', 'CLI', () => site.cli(`kv scan ${PREFIX} --limit 1000000`));
  await meter.always('keys: export all', 'CLI', async () =>
    writeFile(join(site.directory, 'keys.jsonl'), await site.cli(`kv export ${PREFIX}`)),
  );
  await meter.always('keys: delete all by prefix', 'SDK', () => kv.deletePrefix(PREFIX));
  await meter.always('keys: import all', 'CLI', () => site.cli('kv import keys.jsonl'));
  await meter.measure('keys: delete all by prefix', 'CLI', () => site.cli(`kv del ${PREFIX} --prefix`));
}

/** @param address The leader. */
export async function measureEtcd(meter: Meter, address: string, size: number): Promise<void> {
  const open = (path: string): Promise<GrpcConnection> => GrpcConnection.open(address, path);
  const [puts, ranges, txns, deletes] = await Promise.all([
    open(PATH.put),
    open(PATH.range),
    open(PATH.txn),
    open(PATH.deleteRange),
  ]);
  const locks = await openEtcd({ address, kind: 'lock' }, 'bench');
  const client = new Client(address, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  const all = { key: Buffer.from(PREFIX), rangeEnd: Buffer.from(END) };
  const put = (key: string): Promise<unknown> =>
    puts.call(encode('PutRequest', { key: Buffer.from(key), value: VALUE }));
  await meter.always('keys: fill', 'etcd', () => times(1_000 * size, (n) => put(keyOf(n))));
  await measureCalls(meter, 'etcd', size, {
    put,
    get: (key) => ranges.call(encode('RangeRequest', { key: Buffer.from(key) })),
    txn(tag) {
      const keys = ['a', 'b'].map((end) => Buffer.from(tag + end));
      const success = keys.map((key) => ({ requestPut: { key, value: VALUE } }));
      return txns.call(encode('TxnRequest', { compare: [{ key: keys[0], version: 0 }], success }));
    },
    scan: async () =>
      Number(decode('RangeResponse', await ranges.call(encode('RangeRequest', all)))['count']),
    lockTurn: () => locks.send(0),
  });
  await meter.measure('keys: 20 changes to all watchers', 'etcd', async () => {
    const stream = client.makeBidiStreamRequest(
      PATH.watch,
      (request: object) => Buffer.from(encode('WatchRequest', request)),
      (bytes) => decode('WatchResponse', bytes) as { events: unknown[] },
    );
    const done = Promise.withResolvers<void>();
    let left = CHANGES * 10 * size;
    stream.on('error', done.reject).on('data', ({ events }: { events: unknown[] }) => {
      left -= events.length;
      if (left === 0) done.resolve();
    });
    for (let watcher = 0; watcher < 10 * size; watcher += 1) {
      stream.write({ createRequest: { key: Buffer.from('watched') } });
      await once(stream, 'data');
    }
    for (let change = 0; change < CHANGES; change += 1) await put('watched');
    await done.promise;
    stream.cancel();
  });
  await meter.measure('keys: delete all by prefix', 'etcd', () => deletes.call(encode('RangeRequest', all)));
  client.close();
  for (const each of [puts, ranges, txns, deletes, locks]) await each.close();
}
