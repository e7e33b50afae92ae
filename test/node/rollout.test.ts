/** Tests the check behind /rolloutz, which says when a rolling restart may stop the next node. */
import { expect, it } from 'vitest';
import { Cluster } from '../sim/cluster.js';
import { LINE, lineEntry } from '../sim/sample-commands.js';
import { Crowd, connect, onSale } from '../sim/split-world.js';

let cluster: Cluster;

const blockerOf = (id: string): string | undefined => cluster.node(id).running.rolloutBlocker();
const passes = (id: string) => cluster.until(() => blockerOf(id) === undefined, `${id} passes`);

async function start(nodes: number): Promise<void> {
  cluster = await Cluster.start({ seed: 7, nodes, replicas: nodes, ackQuorum: Math.min(nodes, 2) });
  await cluster.registerLines([lineEntry(LINE)]);
  for (const { id } of cluster.nodes) await passes(id);
}

/** Expects that exactly these of the running nodes pass, during all of the next 20 s. */
async function expectPassing(...ids: string[]): Promise<void> {
  for (let round = 0; round < 40; round++) {
    await cluster.run(500);
    expect(cluster.live().flatMap(({ id }) => (blockerOf(id) === undefined ? id : []))).toEqual(ids);
  }
}

it('passes on a single node', async () => {
  await start(1);
  await expectPassing('n1');
});

it('fails on a restarted node until every running peer reaches it, and passes on the others', async () => {
  await start(3);
  await cluster.finish(cluster.node('n3').stop());
  await expectPassing('n1', 'n2');
  for (const id of ['n1', 'n2']) cluster.network.silence(id, 'n3');
  await cluster.finish(cluster.node('n3').start());
  await expectPassing('n1', 'n2');
  expect(cluster.node('n3').running.notReady()).toBeUndefined();
  cluster.network.unsilence('n1', 'n3');
  await cluster.run(10_000);
  expect(blockerOf('n3')).toBe('this node has no contact with n2 yet');
  cluster.network.unsilence('n2', 'n3');
  await passes('n3');
});

it('passes on a restarted node while a peer is down', async () => {
  await start(3);
  for (const id of ['n3', 'n2']) await cluster.finish(cluster.node(id).stop());
  await cluster.finish(cluster.node('n2').start());
  for (const id of ['n2', 'n1']) await passes(id);
});

it('fails on a node that gets no entries', async () => {
  await start(3);
  await cluster.finish(cluster.node('n3').stop());
  await cluster.registerLines([lineEntry(`${LINE}-2`)]);
  for (const id of ['n1', 'n2']) cluster.network.filter(id, 'n3', 'app');
  await cluster.finish(cluster.node('n3').start());
  await expectPassing('n1', 'n2');
  expect(blockerOf('n3')).toMatch(/has not caught up/);
});

it('fails again on a node that is cut off', async () => {
  await start(3);
  cluster.network.isolate('n3', ['n1', 'n2']);
  await cluster.until(() => blockerOf('n3') !== undefined, 'n3 fails');
  await expectPassing('n1', 'n2');
  cluster.network.heal();
  await passes('n3');
});

it('keeps passing during a sale, also when a peer stops', async () => {
  cluster = (await onSale({})).cluster;
  for (const { id } of cluster.nodes) await passes(id);
  const crowd = new Crowd(cluster, [await connect(cluster, 'c0')], 100);
  await expectPassing('n1', 'n2', 'n3');
  await cluster.finish(cluster.node('n1').stop());
  await expectPassing('n2', 'n3');
  await crowd.end();
  expect(crowd.count).toBeGreaterThan(50);
});
