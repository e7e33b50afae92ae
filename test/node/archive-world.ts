/** The simulated cluster, the order services and the archive folder that the tests of archiving use. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach } from 'vitest';
import type { RailkvClient, RunKey } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import type { ArchiveWriter } from '../../src/ops/backup/archive-files.js';
import { type ArchiveClient, archiveRuns, departedRuns } from '../../src/ops/backup/archiver.js';
import { addDays, DAY_MS } from '../../src/rules/dates.js';
import { Cluster } from '../sim/cluster.js';
import { dial, processEnv } from '../sim/connect-over.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { LINE, lineEntry } from '../sim/sample-commands.js';
import { runOn } from '../sim/site/cli.js';
import { EPOCH_MS, NodeClock } from '../sim/virtual-clock.js';

export const KEEP_DAYS = 35;
export const STATIONS = ['VNP', 'JNK', 'NKH', 'AOH'];
export const dateOf = (day: number): string => addDays('2026-12-01', day);
export const runOf = (day: number, train = 'G1'): RunKey => ({ line: LINE, train, date: dateOf(day) });

export let cluster: Cluster;
export let group: number;
export let clock: NodeClock;
export let railkv: RailkvClient;
export let shop: OrderServices;
export let folder: string;

export async function start(): Promise<void> {
  cluster = await Cluster.start({ seed: 1, nodes: 1, ackQuorum: 1 });
  [group = 0] = await cluster.registerLines([lineEntry()]);
  clock = new NodeClock(cluster.time);
  railkv = await cluster.finish(dial(cluster, 'orders', { env: processEnv(cluster, clock) }));
  shop = await OrderServices.start(cluster, undefined, () => railkv);
}

/** Gives each test of the calling file a new cluster and an empty archive. */
export function useArchiveWorld(): void {
  beforeEach(async () => {
    folder = temporaryFolder();
    await start();
  });
}

export function goToDay(day: number): void {
  for (const each of [clock, shop.clock, cluster.node('n1').clock]) each.offsetMs = day * DAY_MS;
}

/** Runs the simulation in short steps until the work is done, because it waits for real files too. */
export async function finish<T>(work: Promise<T>): Promise<T> {
  const progress = { isDone: false };
  const done = (): boolean => (progress.isDone = true);
  work.then(done, done);
  while (!progress.isDone) await cluster.run(1);
  return await work;
}

export function publish(day: number, train = 'G1'): Promise<unknown> {
  const stops = STATIONS.map((station, at) => {
    const timeS = 36_000 + 3_600 * at;
    return { station, name: station, arrivalS: timeS, departureS: timeS };
  });
  const coaches = [{ number: 1, class: 'second', rows: 2, letters: 'AB', windows: 'A', aisles: 'B' }];
  const dayStartMs = EPOCH_MS + day * DAY_MS;
  return railkv.tickets.publish({ run: runOf(day, train), stops, coaches, dayStartMs, timezone: 'UTC' });
}

export async function sell(key: string, run: RunKey): Promise<string> {
  const reference = (await shop.place(key, { run })).order?.reference ?? '';
  await shop.pay(reference);
  // A run stays in the store until its buyers are notified.
  const buyer = { buyer: ALICE.id };
  const { changes = [] } = await railkv.tickets.order(reference, buyer);
  await railkv.ledger.recordNotification(reference, { revision: changes.length }, buyer);
  return reference;
}

/** Sells one order on each of two runs, and advances the time until both runs are old enough to be archived. */
export async function twoDeparted(): Promise<string[]> {
  await finish(Promise.all([publish(1), publish(1, 'G3'), publish(30)]));
  const references = [await finish(sell('a', runOf(1))), await finish(sell('b', runOf(1, 'G3')))];
  goToDay(KEEP_DAYS + 2);
  return references;
}

export async function archive(writer: ArchiveWriter, client: ArchiveClient = railkv) {
  const batches = await departedRuns(client, clock.wallMs() - KEEP_DAYS * DAY_MS, {});
  return await archiveRuns(client, writer, batches, { withPassengers: false, call: {} });
}

/** The client, with some calls replaced. */
export function clientWith(replaced: Partial<ArchiveClient['tickets']> = {}) {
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

export async function command(...args: string[]): Promise<{ code: number; stdout: string; stderr: string }> {
  const { code, out, err } = await runOn(cluster, args, { clock, client: railkv, caller: 'tester' });
  return { code, stdout: out, stderr: err };
}

export const files = (): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.includes('.'))
    .map((name) => join(folder, name));
export const inStore = (reference: string): Promise<string> =>
  finish(
    railkv.tickets.order(reference, { buyer: ALICE.id }).then(
      ({ state }) => state,
      ({ reason }: { reason: string }) => reason,
    ),
  );
export const inArchive = async (reference: string): Promise<boolean> =>
  (await command('order', reference, '--archive', folder)).code === 0;
