/** Watches and the commands that use them, with the real SDK on a simulated cluster. */
import { appendFileSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { runWith } from '../../src/cli/testing/fakes.js';
import type { ChangedOrder, KvApi, KvWatchOptions, RailkvClient } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { plainKey } from '../../src/proto/keys.js';
import type { Cluster } from '../sim/cluster.js';
import { connect, runOf } from '../sim/split-world.js';
import { TimeDriver } from '../sim/time-driver.js';
import { trainOnSale } from '../sim/train-on-sale.js';

let cluster: Cluster;
let driver: TimeDriver;
let railkv: RailkvClient;
let kv: KvApi;
/** A second client, whose pending calls do not make time pass. */
let other: RailkvClient;
beforeEach(async () => {
  ({ cluster } = await trainOnSale({}, 5, [runOf('G1')]));
  driver = new TimeDriver(cluster.time);
  other = await connect(cluster, 'other');
  railkv = driver.client(await connect(cluster, 'app'));
  ({ kv } = railkv);
});

const split = (key: string) => railkv.cluster.changeGroup(1, { kind: 'split', key: plainKey(key) });
const scratchFile = (): string => join(temporaryFolder(), 'file');

describe('a watch', () => {
  async function read(options: KvWatchOptions) {
    const result = { changes: [] as string[], cursor: '' };
    for await (const { changes, cursor } of kv.watch({ ...options, follow: false })) {
      result.changes.push(
        ...changes.map(({ key, text, deleted }) => (deleted ? `-${key}` : `${key}=${text}`)),
      );
      result.cursor = cursor;
    }
    return result;
  }

  it('follows a prefix through a split, the loss of the leader and an expiry', async () => {
    await kv.put('p/a', '1');
    const copy = new Map<string, string>();
    const stop = new AbortController();
    const ended = (async () => {
      for await (const { changes } of other.kv.watch({ prefix: 'p/', signal: stop.signal }))
        for (const { key, text, deleted } of changes) copy.set(key, deleted ? 'deleted' : text);
    })().catch((error: unknown) => error);
    await kv.put('p/y', 'brief', { ttlMs: 5_000 });
    await driver.sleep(1_000);
    expect(Object.fromEntries(copy)).toEqual({ 'p/a': '1', 'p/y': 'brief' });
    await split('p/m');
    cluster.leaderOf(1)?.kill();
    for (const key of ['p/a', 'p/z', 'q']) await kv.put(key, '2');
    await driver.sleep(20_000);
    expect(Object.fromEntries(copy)).toEqual({ 'p/a': '2', 'p/y': 'deleted', 'p/z': '2' });
    stop.abort();
    expect(await driver.drive(ended)).toBe(stop.signal.reason);
  });

  it('resumes after a split with only the later changes, and only for the same keys', async () => {
    for (const key of ['p/a', 'p/b', 'p/y', 'p/z']) await kv.put(key, '1');
    const { cursor, changes } = await read({ prefix: 'p/', skipExisting: true });
    expect(changes).toEqual([]);
    await kv.delete('p/z');
    await split('p/m');
    await kv.add('p/a');
    expect((await read({ prefix: 'p/', cursor })).changes).toEqual(['p/a=2', '-p/z']);
    await expect(read({ prefix: 'q/', cursor })).rejects.toThrow('other keys');
  });

  it('that resumes between two pages also delivers the later changes of the earlier pages', async () => {
    for (const key of 'abcdefghij') await kv.put(key, 'x'.repeat(65_536));
    let cursor = '';
    for await (const batch of kv.watch({ follow: false })) {
      expect(batch.caughtUp).toBe(false);
      ({ cursor } = batch);
      break;
    }
    await kv.delete('a');
    await split('b');
    await kv.delete('b');
    const { changes } = await read({ cursor });
    expect(
      changes
        .map((each) => each.slice(0, 2))
        .sort()
        .join(' '),
    ).toBe('-a -b e= f= g= h= i= j=');
  });

  it('rejects the keys of the services, and so does a lock', async () => {
    await expect(read({ prefix: 'railkv/' })).rejects.toThrow('cannot be watched');
    await expect(kv.lock('railkv/x')).rejects.toThrow('or locked');
  });
});

it('railkv export orders continues from its cursor, repairs a torn line and masks passengers', async () => {
  const [out, cursor] = [scratchFile(), scratchFile()];
  const run = () => runWith(['export', 'orders', '--out', out, '--cursor', cursor], { staff: railkv.staff });
  const offer = { run: runOf('G1'), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
  const first = await railkv.tickets.buy({ offer, class: 'second', passengers: ['passport-1'] });
  await railkv.tickets.buy({ offer, class: 'second', passengers: ['passport-2'] });
  expect(await run()).toMatchObject({ code: 0, stderr: 'exported 2 orders\n' });
  // An intact file is not truncated, because another export may have appended to it.
  utimesSync(out, 1, 1);
  await run();
  expect(statSync(out).mtimeMs).toBe(1000);
  appendFileSync(out, '{"revision":17');
  await railkv.tickets.refund(first.reference);
  expect(await run()).toMatchObject({ code: 0, stderr: 'exported 1 order\n' });
  const lines = readFileSync(out, 'utf8').trimEnd().split('\n');
  const states = lines.map((line) => (JSON.parse(line) as ChangedOrder).order.tickets[0]?.state);
  expect(states).toEqual(['sold', 'sold', 'refunded']);
  expect(lines.join()).not.toContain('passport');
  writeFileSync(cursor, 'nonsense');
  expect(await run()).toMatchObject({ code: 2, stderr: expect.stringContaining('export all orders again') });
  writeFileSync(out, 'a secret\n');
  expect(await run()).toMatchObject({ code: 2, stderr: expect.stringContaining('give --out a new file') });
});
