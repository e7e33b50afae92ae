/** Default reads, the delay of a watch, the TTL of a swap and the deletion of a prefix, with the real SDK on a simulated cluster. */
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runWith } from '../../src/cli/testing/fakes.js';
import { CommandDelivery } from '../../src/client/delivery/command-delivery.js';
import type { KvApi, KvPair, RailkvClient, ReadCallOptions, TicketsApi } from '../../src/client/index.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { plainKey } from '../../src/proto/keys.js';
import type { Cluster } from '../sim/cluster.js';
import { connect, runOf } from '../sim/split-world.js';
import { TimeDriver } from '../sim/time-driver.js';
import { trainOnSale } from '../sim/train-on-sale.js';

let cluster: Cluster;
let driver: TimeDriver;
let railkv: RailkvClient;
let kv: KvApi;
beforeEach(async () => {
  ({ cluster } = await trainOnSale({}, 5, [runOf('G1')]));
  driver = new TimeDriver(cluster.time);
  railkv = driver.client(await connect(cluster, 'app'));
  ({ kv } = railkv);
});

async function scan(prefix: string, options: ReadCallOptions = {}): Promise<KvPair[]> {
  return await Array.fromAsync(kv.scan({ prefix, ...options }));
}

const followers = () => cluster.nodes.filter((node) => node !== cluster.leaderOf(1));

describe('a read without a level', () => {
  it("includes another client's write, although one follower is cut off", async () => {
    const writer = driver.client(await connect(cluster, 'writer'));
    const alone = followers()[0]!.id;
    cluster.network.isolate(
      alone,
      cluster.nodes.map(({ id }) => id).filter((id) => id !== alone),
    );
    for (let n = 0; n < 6; n += 1) {
      await writer.kv.put('k', String(n));
      const found = await kv.get('k');
      expect(found?.text).toBe(String(n));
      expect((await scan('k'))[0]?.text).toBe(String(n));
    }
  });

  it('fails without a quorum, and names the weaker read, which works', async () => {
    await kv.put('k', 'mine');
    const offer = { run: runOf('G1'), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
    const { reference } = await railkv.tickets.buy({ offer, class: 'second', passengers: ['p'] });
    await driver.sleep(1_000);
    const stopped = followers();
    for (const node of stopped) node.kill();
    const reads = [
      (options: ReadCallOptions) => kv.get('k', options),
      (options: ReadCallOptions) => kv.getMany(['k'], options),
      (options: ReadCallOptions) => scan('k', options),
      (options: ReadCallOptions) => railkv.tickets.order(reference, options),
    ];
    for (const read of reads) {
      await expect(read({})).rejects.toMatchObject({
        reason: expect.stringMatching(/NO_LEADER|UNREACHABLE|DEADLINE/),
        message: expect.stringContaining('set the option read to stale'),
      });
      expect(JSON.stringify(await read({ read: 'stale' }))).toMatch(/mine|sold/);
    }
    for (const args of [
      ['kv', 'get', 'k'],
      ['kv', 'scan', 'k'],
      ['order', reference],
    ]) {
      const apis = {
        kv,
        tickets: { order: (...call: Parameters<TicketsApi['order']>) => railkv.tickets.order(...call) },
        orders: { available: async () => false },
      };
      expect(await runWith(args, apis)).toMatchObject({
        code: EXIT.unavailable,
        stdout: '',
        stderr: expect.stringContaining('--read stale'),
      });
      expect(await runWith([...args, '--read', 'stale'], apis)).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/mine|sold/),
      });
    }
    for (const node of stopped) await driver.drive(node.start());
    await driver.sleep(10_000);
    expect((await kv.get('k'))?.text).toBe('mine');
  });
});

it('a write reaches its watcher at any replica before the next poll, and wakes no other watcher', async () => {
  const watcher = await connect(cluster, 'watcher');
  const batches = new Map<string, number[]>();
  const keys = Array.from({ length: 12 }, (_, n) => `w/${n}`);
  for (const key of keys) {
    batches.set(key, []);
    void (async () => {
      for await (const _ of watcher.kv.watch({ key })) batches.get(key)?.push(cluster.time.nowMs);
    })().catch(() => {});
  }
  await driver.sleep(1_000);
  for (const key of keys) {
    await kv.put(key, '1');
    const acknowledgedMs = cluster.time.nowMs;
    await driver.sleep(107);
    expect(batches.get(key)).toHaveLength(2);
    expect(batches.get(key)![1]! - acknowledgedMs).toBeLessThan(10); // Virtual time, so this is exact.
  }
});

describe('a compare-and-set', () => {
  const expiry = async () => (await kv.get('k'))?.expiresMs;
  const cas = (...args: string[]) => runWith(['kv', 'cas', 'k', ...args], { kv });

  it('sets a TTL and keeps it, and the key then expires', async () => {
    expect(await cas('a', '--absent', '--ttl', '20s')).toMatchObject({ code: 0 });
    const first = await expiry();
    expect(first).toBeGreaterThan(0);
    await driver.sleep(10_000);
    expect(await cas('b', '--expect', 'a', '--keep-ttl')).toMatchObject({ code: 0 });
    expect(await cas('c', '--expect', 'a', '--ttl', '1h')).toMatchObject({ code: 1 });
    expect(await kv.get('k')).toMatchObject({ text: 'b', expiresMs: first });
    await driver.sleep(12_000);
    expect(await kv.get('k')).toBeUndefined();
  });

  it('makes the key permanent by default, and changes nothing if its TTL is invalid', async () => {
    await kv.put('k', 'a', { ttlMs: 60_000 });
    for (const ttl of [{ ttlMs: 0 }, { ttlMs: 4_999 }, { ttlMs: 5_000, keepTtl: true }])
      await expect(kv.compareAndSet('k', { expected: 'a', value: 'x', ...ttl })).rejects.toMatchObject({
        reason: 'INVALID_REQUEST',
      });
    expect(await kv.compareAndSet('k', { expected: 'a', value: 'b' })).toMatchObject({ swapped: true });
    expect(await expiry()).toBeUndefined();
  });
});

describe('watches of one key', () => {
  it('wait with one request, and get values of their own, also after the first has left', async () => {
    const client = await connect(cluster, 'watcher');
    const stops = [1, 2, 3].map(() => new AbortController());
    const watches = stops.map(({ signal }) => client.kv.watch({ key: 'k', signal })[Symbol.asyncIterator]());
    const next = () => Promise.allSettled(watches.map((each) => each.next()));
    await driver.drive(next());
    const batches = next();
    await driver.sleep(100);
    expect(cluster.nodes.reduce((sum, { running }) => sum + running.stats().waitingReads, 0)).toBe(1);
    stops[0]!.abort();
    await kv.put('k', 'v');
    const [left, second, third] = (await driver.drive(batches)).map((each) =>
      each.status === 'fulfilled' ? each.value.value.changes[0] : each.reason.name,
    );
    second.value.fill(0);
    expect([left, third.text]).toEqual(['AbortError', 'v']);
  });
});

describe('deleting a prefix', () => {
  it('covers several groups and batches, and leaves the other keys', async () => {
    const doomed = Array.from({ length: 1_100 }, (_, n) => `p/${n}`);
    await Promise.all([...doomed, 'p', 'p0'].map((key) => kv.put(key, '1')));
    await railkv.cluster.changeGroup(1, { kind: 'split', key: plainKey('p/5') });
    const progress: number[] = [];
    expect(await kv.deletePrefix('p/', { onProgress: (n) => progress.push(n) })).toEqual({ deleted: 1_100 });
    expect(progress).toEqual([doomed.filter((key) => key < 'p/5').length, 1_100]);
    expect((await scan('p')).map(({ key }) => key)).toEqual(['p', 'p0']);
  });

  it('divides a page of long keys, and follows a split that happens after the page was listed', async () => {
    const doomed = Array.from({ length: 500 }, (_, n) => `p/${1_000 + n}`.padEnd(256, '.'));
    await Promise.all(doomed.map((key) => kv.put(key, '1')));
    const { deliver } = CommandDelivery.prototype;
    const delivering = vi.spyOn(CommandDelivery.prototype, 'deliver');
    onTestFinished(() => delivering.mockRestore());
    delivering.mockImplementationOnce(async function (this: CommandDelivery, ...call) {
      await railkv.cluster.changeGroup(1, { kind: 'split', key: plainKey('p/11') });
      return await deliver.apply(this, call);
    });
    const progress: number[] = [];
    await kv.deletePrefix('p/', { onProgress: (n) => progress.push(n) });
    expect(progress).toEqual([100, 340, 500]);
    expect(await scan('p')).toEqual([]);
  });

  it("never deletes the services' keys, and refuses an empty prefix", async () => {
    for (const key of ['rail', 'railkv', 'railkv/contact/ada', 'railkv0']) await kv.put(key, '1');
    const del = (...args: string[]) => runWith(['kv', 'del', ...args, '--prefix'], { kv });
    for (const prefix of ['', 'railkv/', 'railkv/contact/'])
      expect(await del(prefix)).toMatchObject({ code: 1, stderr: expect.stringContaining('prefix') });
    expect(await del('rail', '--request-id', 'x')).toMatchObject({ code: 2 });
    const { stdout } = await del('rail', '-o', 'json');
    expect(JSON.parse(stdout)).toEqual({ prefix: 'rail', deleted: 3 });
    expect((await scan('rail')).map(({ key }) => key)).toEqual(['railkv/contact/ada']);
  });
});
