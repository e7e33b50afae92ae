/** Tests a graceful stop: the node transfers its leaderships first, so that no election is needed. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { until } from '../until.js';
import { TicketCluster } from './faults/ticket-cluster.js';

let cluster: TicketCluster;
beforeEach(async () => {
  cluster = await TicketCluster.start();
});
afterEach(() => cluster.end());

/** A node that leads a line at the moment. */
async function leader(): Promise<string> {
  let found = '';
  await until(async () => {
    for (const node of ['n1', 'n2', 'n3']) {
      const status = await cluster.status(node);
      if (status?.groups.some(({ group, role }) => group > 1 && role === 'leader')) found = node;
    }
    return found !== '';
  });
  return found;
}

it('SIGTERM transfers leadership, flushes pending writes, and exits with 0', async () => {
  await cluster.buyEverywhere();
  const node = await leader();
  const led = new Set(
    (await cluster.status(node))?.groups.filter(({ role }) => role === 'leader').map(({ group }) => group),
  );
  const child = cluster.nodes.running.get(node)!;
  child.kill('SIGTERM');
  await cluster.buyEverywhere();
  expect(await child.ended()).toBe(0);
  expect(cluster.lastLine(node)).toMatchObject({ msg: 'the node has stopped' });
  expect(cluster.nodes.logTail(node, 50)).not.toMatch(/leadership transfer timed out/);
  const others = ['n1', 'n2', 'n3'].filter((other) => other !== node);
  await until(async () => {
    const statuses = await Promise.all(others.map((other) => cluster.status(other)));
    const roles = statuses.flatMap((status) => status?.groups ?? []).filter(({ role }) => role === 'leader');
    return [...led].every((group) => roles.some((each) => each.group === group));
  });
  // The node's checkpoints include all entries, so nothing is left to replay.
  const audit = await cluster.cli(['store', 'audit', cluster.nodes.dataDirectory(node)]);
  expect(audit.out).toContain('no corruption found');
});

it('a node without its peers counts two simultaneous signals as one, exits with 0, and loses nothing', async () => {
  const orders = await cluster.buyEverywhere();
  const others = ['n2', 'n3'];
  for (const node of others) await cluster.nodes.end(node, 'SIGKILL');
  const child = cluster.nodes.running.get('n1')!;
  child.kill('SIGTERM');
  child.kill('SIGINT');
  expect(await child.ended()).toBe(0);
  cluster.nodes.startAll();
  await cluster.nodes.ready();
  for (const { reference } of orders) {
    const order = await cluster.client.tickets.order(reference, { read: 'linearizable', timeoutMs: 60_000 });
    expect(order.state).toBe('sold');
  }
});
