/** A client must keep using both halves of a split that the placement driver has not recorded, as a new client would. */

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { silentLogger } from '../../src/env/env.js';
import { pb } from '../../src/proto/index.js';
import { changeGroup } from '../sim/change-group.js';
import { SimClientTransport } from '../sim/client-transport.js';
import type { Cluster } from '../sim/cluster.js';
import { connectOver } from '../sim/connect-over.js';
import { at, onSale, runOf, soldOf } from '../sim/split-world.js';
import { NodeClock } from '../sim/virtual-clock.js';

/** One train of each half. */
const TRAINS = ['G1', 'G5'];

let cluster: Cluster;
let clock: NodeClock;
let client: RailkvClient;

function buy(train: string, passenger: string): Promise<unknown> {
  const offer = { run: runOf(train), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
  return cluster.finish(client.tickets.buy({ offer, class: 'second', passengers: [passenger] }));
}

beforeEach(async () => {
  const made = await onSale();
  cluster = made.cluster;
  clock = new NodeClock(cluster.time);
  const env = { clock, random: cluster.random.fork(), log: silentLogger };
  const options = { seeds: cluster.nodes.map(({ address }) => address), caller: 'alice' };
  client = await cluster.finish(connectOver(new SimClientTransport(cluster), env, options));
  await cluster.run(500);
  const { view } = cluster.nodes[0]!.running.core;
  const before = view.routes(new pb.GetRoutesRequest(), () => 0);
  vi.spyOn(Object.getPrototypeOf(view), 'routes').mockReturnValue(before);
  await changeGroup(cluster, made.group, { splitGroup: { key: at('G5') } });
  for (const train of TRAINS) await buy(train, 'first');
});

afterEach(() => {
  vi.restoreAllMocks();
});

async function expectBothToSell(): Promise<void> {
  for (const train of TRAINS) {
    await buy(train, 'second');
    expect(await soldOf(cluster, client, runOf(train))).toBe(2);
    const { inventory } = await cluster.finish(client.tickets.run(runOf(train), { read: 'session' }));
    expect(inventory[0]?.sold[0]).toBe(2);
  }
}

it('both halves sell after the routes of the client have expired', async () => {
  const monotonicMs = clock.monotonicMs.bind(clock);
  vi.spyOn(clock, 'monotonicMs').mockImplementation(() => monotonicMs() + 12 * 60_000);
  await expectBothToSell();
});

it.each(TRAINS)('both halves sell after an outage during which the client called %s', async (train) => {
  cluster.shutDown();
  await expect(soldOf(cluster, client, runOf(train))).rejects.toThrow();
  await cluster.finish(Promise.all(cluster.nodes.map((node) => node.start())));
  await cluster.run(5_000);
  await expectBothToSell();
});
