/** Tests on whole nodes that a line with fares sells nothing for free, also after a crash and on a node without a replica of group 0. */
import { expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { VERSIONS } from '../../src/proto/versions.js';
import { VIEW_AGE_MS_MAX } from '../../src/server/host/commands/payment-checks.js';
import { ENDED_ORDER_KEPT_MS } from '../../src/store/tickets/limits.js';
import type { Cluster, ClusterOptions } from '../sim/cluster.js';
import { LINE, purchase } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const OPERATOR = { id: 'olga', role: 'operator' } as const;

let cluster: Cluster;
let group: number;

async function onSale(options: Partial<ClusterOptions> = {}): Promise<void> {
  ({ cluster, group } = await trainOnSale(options));
}

async function recordFares(change: pb.RecordFaresRequest.$Properties, waitMs = 2_000): Promise<void> {
  const { services } = await cluster.waitForLeader(0);
  await cluster.finish(services.placement.recordFares(OPERATOR, new pb.RecordFaresRequest(change), Infinity));
  await cluster.run(waitMs);
}
const WITH_FARES = { report: { withFares: [LINE] } };

/** Sends one attempt to the leader. */
async function sell(command: pb.Command.$Properties, role: CallerRole, noPrice = false): Promise<string> {
  const { services } = await cluster.waitForLeader(group);
  const routed = { group, noPrice, ...(role === 'agency' && { buyer: '1001' }) };
  const request = new pb.ExecuteRequest({ routed, command: pb.Command.encode(command).finish() });
  const { answer, failure } = await cluster.finish(
    services.tickets.execute({ id: 'north', role }, request, Infinity),
  );
  return failure?.reason ?? answer?.refusal?.reason ?? 'done';
}
const ticket = (id: string) => purchase(cluster.time.nowMs, id);

/** Makes n3, which has no replica of group 0, the leader of the line. */
async function leadWithoutPlacement(options: Partial<ClusterOptions> = {}): Promise<void> {
  await onSale({ withoutPlacement: 2, ...options });
  const n3 = cluster.node('n3');
  const leader = await cluster.waitForLeader(group);
  if (leader !== n3) leader.replica(group)!.transferLeader(n3.replica(group)!.id);
  await cluster.until(() => cluster.leaderOf(group) === n3, 'n3 leads the line');
  expect(n3.replica(0)).toBeUndefined();
}

it.each([VERSIONS.level - 1, VERSIONS.level])(
  'at level %i, a leader without a replica of group 0 follows the record of fares',
  async (level) => {
    await leadWithoutPlacement({ versions: { ...VERSIONS, level } });
    const earlier = ticket('earlier');
    expect(await sell(earlier, 'buyer')).toBe('done');
    await recordFares(WITH_FARES);
    expect(await sell(ticket('a'), 'buyer')).toBe('PAYMENT_REQUIRED');
    expect(await sell(ticket('b'), 'seller')).toBe('PAYMENT_REQUIRED');
    expect(await sell(ticket('b'), 'seller', true)).toBe('done');
    // The caller of a retry would otherwise conclude that it has no order.
    expect(await sell(earlier, 'buyer')).toBe('done');
    await recordFares({ forget: [LINE] });
    expect(await sell(ticket('a'), 'buyer')).toBe('done');
  },
);

it('the id of an order that is about to be deleted gets no free ticket', async () => {
  await onSale();
  expect(await sell(purchase(cluster.time.nowMs, 'old', { holdMs: 60_000 }), 'buyer')).toBe('done');
  await recordFares(WITH_FARES, 120_000);
  cluster.time.skipTo(cluster.time.nowMs + ENDED_ORDER_KEPT_MS);
  await cluster.run(10_000);
  expect(await sell(ticket('old'), 'buyer')).toBe('PAYMENT_REQUIRED');
});

it('nodes that restart while group 0 is down remember that the cluster has fares', async () => {
  await leadWithoutPlacement();
  await recordFares(WITH_FARES);
  for (const node of cluster.nodes) node.kill();
  await cluster.finish(Promise.all(['n2', 'n3'].map((id) => cluster.node(id).start())));
  expect(await sell(ticket('a'), 'buyer')).toBe('NO_LEADER');
});

it('a crash right after the fares were recorded gives no ticket away', async () => {
  await onSale();
  await cluster.run(120_000); // the checkpoint of group 0 has no fares
  await recordFares(WITH_FARES, 200);
  const nodes = cluster.live();
  for (const node of nodes) node.kill();
  await cluster.finish(Promise.all(nodes.map((node) => node.start())));
  await cluster.until(() => nodes.every((node) => node.replica(group) !== undefined), 'the replicas run');
  nodes[0]!.replica(group)!.campaign();
  expect(await sell(ticket('a'), 'buyer')).toBe('PAYMENT_REQUIRED');
});

it('a leader that is cut off from group 0 stops trusting an agency, and sells again afterwards', async () => {
  await leadWithoutPlacement({ sales: 'paid' });
  const { services } = await cluster.waitForLeader(0);
  const settings = { trustedAgencies: { names: ['north'] } };
  await cluster.finish(
    services.operations.setSettings(OPERATOR, new pb.SetSettingsRequest({ settings }), Infinity),
  );
  await cluster.run(3 * VIEW_AGE_MS_MAX); // group 0 is idle, which must not make the view old
  expect(await sell(ticket('a'), 'agency', true)).toBe('done');
  cluster.network.isolate('n1', ['n2', 'n3']);
  await cluster.run(VIEW_AGE_MS_MAX + 1_000);
  expect(await sell(ticket('b'), 'agency', true)).toBe('NO_LEADER');
  cluster.network.heal();
  await cluster.run(5_000);
  expect(await sell(ticket('b'), 'agency', true)).toBe('done');
});

it('one node alone is never cut off from group 0', async () => {
  await onSale({ nodes: 1, replicas: 1, ackQuorum: 1, sales: 'paid' });
  await cluster.run(3 * VIEW_AGE_MS_MAX);
  expect(await sell(ticket('a'), 'seller', true)).toBe('done');
});
