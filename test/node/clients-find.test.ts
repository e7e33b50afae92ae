/**
 * Tests clients that were idle while every node that they knew was replaced. They find the cluster through the SDK's refresh or,
 * if that was too slow, through a DNS name that resolves to the live nodes.
 */

import { afterEach, expect, it } from 'vitest';
import type { RailkvClient } from '../../src/client/api.js';
import { changeGroup } from '../sim/change-group.js';
import { CLUSTER_NAME } from '../sim/client-transport.js';
import type { Cluster } from '../sim/cluster.js';
import { dial } from '../sim/connect-over.js';
import { pauseScheduling } from '../sim/operators.js';
import { connect, onSale, runOf } from '../sim/split-world.js';

let cluster: Cluster;
let client: RailkvClient;
let group: number;
let passengers = 0;

afterEach(() => client.close());

/** Starts three nodes, and a client that has made a purchase and so knows the nodes and the route. */
async function start(seed: number, name: readonly string[]): Promise<void> {
  ({ cluster, group } = await onSale({ seed, nodes: 3 }));
  const seeds = [...cluster.nodes.map(({ address }) => address), ...name];
  client = await cluster.finish(dial(cluster, 'kiosk', { seeds }));
  await cluster.finish(buy());
}

function buy(): Promise<unknown> {
  passengers += 1;
  return client.tickets.buy({
    offer: {
      run: runOf('G1'),
      from: { station: 'VNP', stop: 0 },
      to: { station: 'AOH', stop: 3 },
    },
    class: 'second',
    passengers: [`p${passengers}`],
  });
}

async function joinAll(): Promise<void> {
  for (const id of ['n4', 'n5', 'n6']) await cluster.join(id);
  await cluster.hearEachOther();
}

/** Moves the placement group and the railway line's group from n1, n2 and n3 to the new nodes n4, n5 and n6. */
async function replaceAll(): Promise<void> {
  const PAIRS = [
    ['n1', 'n4'],
    ['n2', 'n5'],
    ['n3', 'n6'],
  ] as const;
  await pauseScheduling(cluster);
  await joinAll();
  for (const [fromNodeId, toNodeId] of PAIRS)
    for (const each of [0, group])
      await changeGroup(cluster, each, { moveReplica: { fromNodeId, toNodeId } });
  await cluster.waitForLeader(group);
}

const FIRST = ['n1', 'n2', 'n3'];

const loseTheFirst = (): void => {
  for (const id of FIRST) cluster.node(id).kill();
};

it('reaches the cluster after a refresh, given only its original seed addresses', async () => {
  await start(1, []);
  await joinAll();
  await cluster.run(40_000); // longer than the SDK's longest refresh interval
  const operator = await connect(cluster, 'operator');
  for (const id of FIRST) await cluster.finish(operator.operations.decommission(id));
  await cluster.until(() => FIRST.every((id) => !cluster.node(id).up), 'they are removed', 120_000);
  await cluster.finish(buy());
});

it('reaches the cluster by its DNS name, although every node that it knew is gone', async () => {
  await start(2, [CLUSTER_NAME]);
  const begunMs = cluster.time.nowMs;
  await replaceAll();
  loseTheFirst();
  expect(cluster.time.nowMs - begunMs).toBeLessThan(22_000);
  await cluster.finish(buy());
});

it('stays disconnected and reports it if it has neither a refresh nor a DNS name', async () => {
  await start(2, []);
  await replaceAll();
  loseTheFirst();
  await cluster.run(60_000);
  await expect(cluster.finish(buy())).rejects.toMatchObject({ reason: 'UNREACHABLE' });
});
