/** Tests archiving on a whole node with its order service: interruptions, a full disk, lookups in the files, and 400 days of operation. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
// The CLI loads these on demand, and simulated time would run on meanwhile.
import '../../src/cli/commands/archive/archive.js';
import '../../src/cli/commands/archive/archived-order.js';
import '../../src/cli/commands/order.js';
import '../../src/cli/commands/run/run.js';
import '../../src/cli/commands/seats.js';
import '../../src/cli/commands/staff/passengers.js';
import '../../src/cli/commands/staff/report.js';
import { ArchiveFolder, type ArchiveWriter } from '../../src/cli/commands/archive/archive-files.js';
import { type ArchiveClient, archiveRuns, departedRuns } from '../../src/cli/commands/archive/archiver.js';
import { each, FakeTerminal, runWith } from '../../src/cli/testing/fakes.js';
import { connectOver } from '../../src/client/connect.js';
import type { RailkvClient, RunKey } from '../../src/client/index.js';
import { ManyRuns } from '../../src/client/staff/many-runs.js';
import { silentLogger } from '../../src/env/env.js';
import { addDays, DAY_MS } from '../../src/proto/dates.js';
import { pruneBuyerLists } from '../../src/services/orders/list-pruning.js';
import { runBucket } from '../../src/store/tickets/buckets.js';
import type { TicketMachine } from '../../src/store/tickets/ticket-machine.js';
import { SimClientTransport } from '../sim/client-transport.js';
import { Cluster } from '../sim/cluster.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { LINE, lineEntry } from '../sim/sample-commands.js';
import { EPOCH_MS, NodeClock } from '../sim/virtual-clock.js';

const KEEP_DAYS = 35;
const dateOf = (day: number): string => addDays('2026-12-01', day);
const runOf = (day: number, train = 'G1'): RunKey => ({ line: LINE, train, date: dateOf(day) });

let cluster: Cluster;
let group: number;
let clock: NodeClock;
let railkv: RailkvClient;
let shop: OrderServices;
let folder: string;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'railkv-archive-'));
  cluster = await Cluster.start({ seed: 1, nodes: 1, ackQuorum: 1 });
  [group = 0] = await cluster.registerLines([lineEntry()]);
  clock = new NodeClock(cluster.time);
  const env = { clock, random: cluster.random.fork(), log: silentLogger };
  const options = { seeds: [cluster.node('n1').address], caller: 'orders' };
  railkv = await cluster.finish(connectOver(new SimClientTransport(cluster), env, options));
  shop = await OrderServices.start(cluster, undefined, () => railkv);
});
afterEach(() => {
  cluster.shutDown();
  rmSync(folder, { recursive: true });
});

function goToDay(day: number): void {
  for (const each of [clock, shop.clock, cluster.node('n1').clock]) each.offsetMs = day * DAY_MS;
}

/** Runs the simulation in short steps until the work is done, because it waits for real files too. */
async function finish<T>(work: Promise<T>): Promise<T> {
  const progress = { isDone: false };
  const done = (): boolean => (progress.isDone = true);
  work.then(done, done);
  while (!progress.isDone) await cluster.run(1);
  return await work;
}

function publish(day: number, train = 'G1'): Promise<void> {
  // The times change every ten days, so that old stop patterns fall out of use.
  const stops = ['VNP', 'JNK', 'NKH', 'AOH'].map((station, at) => {
    const timeS = 36_000 + 3_600 * at + Math.floor(day / 10);
    return { station, name: station, arrivalS: timeS, departureS: timeS };
  });
  const coaches = [{ number: 1, class: 'second', rows: 2, letters: 'AB', windows: 'A', aisles: 'B' }];
  const dayStartMs = EPOCH_MS + day * DAY_MS;
  return railkv.tickets.publish({ run: runOf(day, train), stops, coaches, dayStartMs, timezone: 'UTC' });
}

async function sell(key: string, run: RunKey): Promise<string> {
  const reference = (await shop.place(key, { run })).order?.reference ?? '';
  await shop.pay(reference);
  return reference;
}

/** Sells one order on each of two runs, and moves on until both are old enough. */
async function twoDeparted(): Promise<string[]> {
  await finish(Promise.all([publish(1), publish(1, 'G3'), publish(30)]));
  const references = [await finish(sell('a', runOf(1))), await finish(sell('b', runOf(1, 'G3')))];
  goToDay(KEEP_DAYS + 2);
  return references;
}

async function archive(writer: ArchiveWriter, client: ArchiveClient = railkv) {
  const batches = await departedRuns(client, clock.wallMs() - KEEP_DAYS * DAY_MS, {});
  return await archiveRuns(client, writer, batches, { withPassengers: false, call: {} });
}

/** The client, with some calls replaced. */
function clientWith(replaced: Partial<ArchiveClient['tickets']> = {}) {
  const { tickets, staff, kv, cluster: nodes } = railkv;
  const bound = <T extends object>(api: T): T =>
    new Proxy({} as T, {
      get: (_, name) =>
        (Reflect.get(replaced, name) as unknown) ??
        (Reflect.get(api, name) as (() => unknown) | undefined)?.bind(api),
    });
  const { lines, runs, run, search, seal, retire } = bound(tickets);
  return {
    tickets: { lines, runs, run, search, seal, retire },
    staff: bound(staff),
    kv: bound(kv),
    cluster: bound(nodes),
  };
}

function command(...args: string[]) {
  const terminal = new FakeTerminal();
  terminal.time = clock.wallMs();
  return finish(runWith(args, clientWith(), terminal));
}

const files = (): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.includes('.'))
    .map((name) => join(folder, name));
const inStore = (reference: string): Promise<string> =>
  finish(
    railkv.tickets.order(reference, { buyer: ALICE.id }).then(
      ({ state }) => state,
      ({ reason }: { reason: string }) => reason,
    ),
  );
const inArchive = async (reference: string): Promise<boolean> =>
  (await command('order', reference, '--archive', folder)).code === 0;

describe('railkv archive', () => {
  it('moves departed runs to files in which their orders are found, without passenger ids', async () => {
    const [reference = ''] = await twoDeparted();
    expect((await command('archive', folder, '--dry-run')).stdout).toContain('would archive 2 runs');
    expect([await inStore(reference), files()]).toEqual(['sold', []]);
    const { stdout } = await command('archive', folder, '-o', 'json');
    expect(JSON.parse(stdout)).toMatchObject({
      runs: 2,
      orders: 2,
      files: 1,
      kept: [],
      lists: { dropped: 2, deleted: 1 },
    });
    expect(await inStore(reference)).toBe('RUN_RETIRED');
    await expect(finish(railkv.tickets.settle(reference, { buyer: ALICE.id }))).rejects.toMatchObject({
      reason: 'RUN_RETIRED',
    });
    expect((await command('order', reference, '--archive', folder)).stdout).toMatch(
      /sold {2}CNY 553.00[\s\S]*#1[\s\S]*buyer alice/,
    );
    expect(gunzipSync(readFileSync(files()[0]!)).toString()).not.toContain('p-a');
    expect((await command('order', reference, '--archive', folder, '--buyer', 'bob')).stderr).toContain(
      'ORDER_NOT_FOUND',
    );
    expect((await command('archive', folder)).stdout).toContain('no run was archived');
    writeFileSync(files()[0]!, 'rotten');
    expect((await command('order', reference, '--archive', folder)).stderr).toContain('ARCHIVE_CORRUPT');
  });

  it('says that a run is archived wherever it would be missing', async () => {
    await twoDeparted();
    const warnings = async (): Promise<boolean[]> => {
      const found: boolean[] = [];
      for (const [by, day] of [
        ['travel', 1],
        ['sale', 0],
        ['cash', 0],
        ['travel', 30],
      ] as const)
        found.push(
          (await command('report', '--by', by, '--date', dateOf(day))).stderr.includes(
            `archived runs of ${LINE}`,
          ),
        );
      return found;
    };
    expect(await warnings()).toEqual([false, false, false, false]);
    await command('archive', folder);
    expect(await warnings()).toEqual([true, true, true, false]);
    const G1 = ['--train', 'G1', '--date', dateOf(1)];
    for (const args of [
      ['passengers'],
      ['run', 'cancel', '--reason', 'x', '--yes'],
      ['seats', '--from', 'VNP', '--to', 'AOH'],
    ])
      expect((await command(...args, ...G1)).stderr).toContain('RUN_RETIRED');
    expect((await command('passengers', '--train', 'G1', '--date', dateOf(2))).stderr).toContain(
      'RUN_NOT_FOUND',
    );
    expect((await command('passengers', '--passenger', 'p-a', '--date', dateOf(1))).stderr).toContain(
      'have been archived',
    );
  });

  it('does not fail a report whose runs it retires meanwhile', async () => {
    await twoDeparted();
    const { tickets, staff } = railkv;
    let archiving: Promise<unknown> | undefined;
    const late = {
      async *orders(run: RunKey) {
        archiving ??= archive(new ArchiveFolder(folder, 'sim'));
        await archiving;
        yield* staff.orders(run);
      },
    };
    expect(await finish(new ManyRuns(tickets, late).report({ date: dateOf(1) }))).toMatchObject({
      runs: [],
      archivedLines: [LINE],
    });
  });

  it('does not report an order as missing if a folder of the archive cannot be read', async () => {
    symlinkSync('loop', join(folder, 'loop'));
    const { stderr } = await command('order', `${LINE}/G1/${dateOf(1)}/a`, '--archive', folder);
    expect(stderr).toContain('may contain the order');
  });

  it('keeps a run that owes a refund, and says why', async () => {
    const [owing = '', other = ''] = await twoDeparted();
    await finish(railkv.ledger.refund(owing, { owed: 100 }, { buyer: ALICE.id }));
    expect((await command('archive', folder, '--with-passengers')).stdout).toMatch(
      /archived 1 run[\s\S]*kept jinghu\/G1\/.*refunds to issue/,
    );
    expect([await inStore(owing), await inStore(other)]).toEqual(['refunded', 'RUN_RETIRED']);
    expect((await command('order', other, '--archive', folder)).stdout).toContain('p-b');
  });

  it('refuses bad arguments and a full disk, and seals nothing', async () => {
    const [reference = ''] = await twoDeparted();
    for (const keep of ['1d', '35', '99999999d'])
      expect((await command('archive', folder, '--keep', keep)).code).toBe(2);
    expect((await command('order', reference, '--archive', join(folder, 'none'))).code).toBe(2);
    writeFileSync(join(folder, 'file'), '');
    expect((await command('archive', join(folder, 'file'))).stderr).toContain('ARCHIVE_UNWRITABLE');
    const full = new ArchiveFolder(folder, 'sim', Number.MAX_SAFE_INTEGER);
    await expect(finish(archive(full))).rejects.toMatchObject({ reason: 'ARCHIVE_UNWRITABLE' });
    expect(await finish(railkv.ledger.refund(reference, { owed: 0 }, { buyer: ALICE.id }))).toMatchObject({
      state: 'refunded',
    });
  });

  it('retires nothing if the list of orders is incomplete', async () => {
    const [reference = ''] = await twoDeparted();
    const client = { ...clientWith(), staff: { orders: () => each([]) } };
    await expect(finish(archive(new ArchiveFolder(folder, 'sim'), client))).rejects.toMatchObject({
      reason: 'ARCHIVE_INCOMPLETE',
    });
    expect([await inStore(reference), files()]).toEqual(['sold', []]);
  });

  it.each(['seal', 'run', 'retire'] as const)(
    'loses no order and overwrites no file when it is interrupted at %s',
    async (step) => {
      const references = await twoDeparted();
      const { tickets } = clientWith();
      const dying = clientWith({
        [step]: async (run: RunKey) => {
          if (run.train === 'G3') throw new Error('killed');
          return await tickets[step](run);
        },
      });
      await expect(finish(archive(new ArchiveFolder(folder, 'sim'), dying))).rejects.toThrow('killed');
      await cluster.run(500);
      for (const reference of references)
        expect((await inStore(reference)) === 'sold' || (await inArchive(reference))).toBe(true);
      const before = files();
      expect(before).toHaveLength(step === 'retire' ? 1 : 0);
      await finish(archive(new ArchiveFolder(folder, 'sim')));
      expect(files()).toEqual(expect.arrayContaining(before));
      for (const reference of references) {
        expect(await inStore(reference)).toBe('RUN_RETIRED');
        const { stdout } = await command('order', reference, '--archive', folder, '-o', 'json');
        expect(JSON.parse(stdout)).toMatchObject({ archived: [{ buyer: ALICE.id }] });
      }
    },
  );
});

describe('400 days with a rolling window and archiving', () => {
  const WINDOW_DAYS = 15;

  /** Restarts the node, which writes a checkpoint. @returns the size of its state in memory and on disk */
  async function measure(today: number) {
    const node = cluster.node('n1');
    await cluster.run(1_000);
    const { state } = node.replica(group)!.machine as TicketMachine;
    const { trains, due } = state.line(LINE);
    const days = Array.from({ length: today + WINDOW_DAYS + 1 }, (_, day) => day);
    const counts = {
      openRuns: days.filter((day) => state.runs.peek(runBucket(LINE, trainOf(day), dateOf(day)))).length,
      trains: trains.size,
      patterns: [...trains.values()].reduce((sum, { patterns }) => sum + patterns.length, 0),
      due: due.size,
    };
    await cluster.finish(node.stop());
    const keys = node.disk.keys('state');
    const bytes = keys.reduce((sum, key) => sum + key.length + node.disk.bitsOf('state', key) / 8, 0);
    await cluster.finish(node.start());
    return { ...counts, rows: keys.length, bytes };
  }

  /** Train numbers change too, so that old ones have to leave the index. */
  const trainOf = (day: number): string => `G${100 + Math.floor(day / 25)}`;

  it('always has tomorrow on sale, while rows, indexes, lists and memory stop growing', async () => {
    let archived = 0;
    const writer: ArchiveWriter = {
      prepare: () => Promise.resolve(),
      async write(_, records) {
        for await (const record of records) if ('order' in record) archived += 1;
        return 0;
      },
    };
    const operate = async (day: number): Promise<void> => {
      await publish(day + WINDOW_DAYS, trainOf(day + WINDOW_DAYS));
      await sell(`o${1000 + day}`, runOf(day + 1, trainOf(day + 1)));
      await archive(writer);
      await pruneBuyerLists(railkv, { before: dateOf(day - KEEP_DAYS), nowMs: clock.wallMs() });
    };
    for (let day = 1; day <= WINDOW_DAYS; day += 1) await cluster.finish(publish(day, trainOf(day)));
    const sizes = [];
    for (let day = 1; day <= 400; day += 1) {
      goToDay(day);
      await cluster.finish(operate(day));
      if (day % 100 === 0) sizes.push(await measure(day));
    }
    expect(archived).toBe(400 - KEEP_DAYS - 2);
    const { bytes, ...counts } = sizes[0]!;
    for (const size of sizes) {
      expect(size).toMatchObject(counts);
      expect(size.bytes).toBeLessThan(1.03 * bytes);
    }
  }, 240_000);
});
