/** Tests that a recovery continues from a discarded replica if the replica that the last one has chosen is lost too. */

import { expect, it, vi } from 'vitest';
import { recoveryToWire } from '../../src/client/admin/cluster.js';
import { ordersOf } from '../../src/ops/recovery/carry-out.js';
import { pb } from '../../src/proto/index.js';
import type { SimNode } from '../sim/cluster.js';
import { OPERATOR } from '../sim/operators.js';
import { planned, recoverDirectories } from '../sim/recover.js';
import { at, connect } from '../sim/split-world.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';
import { SplitDisaster } from './split-disaster.js';

let disaster: SplitDisaster;
let sold: string[];

const lostIds = (): string[] => disaster.cluster.nodes.flatMap(({ id, lost }) => (lost ? id : []));

async function lose(...nodes: SimNode[]): Promise<void> {
  for (const node of nodes) {
    node.kill();
    node.lost = true;
  }
  await disaster.cluster.run(15_000);
}

/** Five nodes with five replicas sell two tickets. */
async function selling(): Promise<void> {
  disaster = await SplitDisaster.start({ replicas: 5, ackQuorum: 3 });
  sold = [(await disaster.buy('G1')).reference, (await disaster.buy('G7')).reference];
  await disaster.cluster.run(2_000);
}

/** Sends the first plan's discards and, if asked, its takeovers. @returns the line's chosen node and the other survivor */
async function firstRecovery(takesOver: boolean): Promise<[SimNode, SimNode]> {
  const { cluster, parent } = disaster;
  const plan = await planned(cluster, lostIds());
  const { giveUp, takeOver } = ordersOf(plan);
  for (const { node, request } of takesOver ? [...giveUp, ...takeOver] : giveUp)
    await cluster.finish(
      cluster
        .node(node)
        .services.admin.recover(OPERATOR, new pb.RecoverRequest(recoveryToWire(request)), Infinity),
    );
  const chosen = cluster.node(plan.groups.find(({ group }) => group === parent)!.survivor.node);
  return [chosen, cluster.live().find((node) => node !== chosen)!];
}

async function expectSales(): Promise<void> {
  const { cluster } = disaster;
  const client = await connect(cluster, 'app');
  for (const reference of sold)
    expect(await cluster.finish(client.tickets.order(reference))).toMatchObject({ state: 'sold' });
}

it.each([false, true])(
  'the status leads to a plan that warns and keeps the sales (restart: %s)',
  async (restarts) => {
    await selling();
    await lose(...disaster.cluster.nodes.slice(0, 3));
    const [chosen, other] = await firstRecovery(false);
    await lose(chosen);
    if (restarts) {
      other.kill();
      await disaster.cluster.finish(other.start());
      await disaster.cluster.run(10_000);
    }
    expect((await disaster.problems()).map(({ next }) => next).join()).toContain('railkv recover plan');
    const plan = await disaster.cli(`recover plan --lost ${lostIds()} --out ${disaster.file}`);
    expect(plan.out.replaceAll(/\s+/g, ' ')).toContain('all sales since may be lost');
    expect((await disaster.cli(`recover apply ${disaster.file} --yes`)).code).toBe(0);
    const late = await connect(disaster.cluster, 'late');
    await expect(disaster.buy('G1', late)).rejects.toMatchObject({ reason: 'SALE_CLOSED' });
    other.kill();
    await disaster.cluster.finish(other.start());
    await disaster.resumeSales();
    await expectSales();
    expect((await disaster.buy('G1', late)).seat).toBe('1-1B');
  },
);

it('a discarded replica outlasts a snapshot transfer that the loss of its sender ends', async () => {
  await selling();
  const { cluster, parent } = disaster;
  await lose(...cluster.nodes.slice(0, 3));
  const [chosen, other] = await firstRecovery(true);
  const { installs } = other.running.core;
  const serve = chosen.running.core.exports.serve.bind(chosen.running.core.exports);
  vi.spyOn(chosen.running.core.exports, 'serve').mockImplementation(async function* (request) {
    if (request.group === parent) await new Promise(() => {});
    yield* serve(request);
  });
  await cluster.until(() => installs.isInstalling(parent), 'the transfer begins', 120_000);
  await lose(chosen);
  await cluster.run(30_000);
  await disaster.recover(` --lost ${lostIds()}`);
  await expectSales();
});

it('a discarded replica with a split that it has not applied keeps both halves', async () => {
  await selling();
  const { cluster, parent } = disaster;
  const leader = await cluster.waitForLeader(parent);
  const [follower, ...doomed] = cluster.nodes.filter((node) => node !== leader);
  const last = leader.replica(parent)!.raft.lastIndex;
  leader.services.admin
    .changeGroup(
      OPERATOR,
      new pb.ChangeGroupRequest({ group: parent, splitGroup: { key: at('G5') } }),
      Infinity,
    )
    .catch(() => {});
  await cluster.until(() => leader.replica(parent)!.raft.lastIndex > last, 'the split is proposed');
  await lose(...doomed);
  expect(follower!.replica(parent)).toMatchObject({
    raft: { lastIndex: last + 1 },
    applied: { index: last },
  });
  const [chosen] = await firstRecovery(false);
  await lose(chosen);
  await disaster.recover(` --lost ${lostIds()}`);
  await expectSales();
});

it('a recovery from directories uses a discarded replica', async () => {
  await selling();
  const { cluster } = disaster;
  await lose(...cluster.nodes.slice(0, 3));
  const [chosen] = await firstRecovery(false);
  await lose(chosen);
  await recoverDirectories(cluster, lostIds(), { takenMs: EPOCH_MS, allowGone: false, clusterId: 'new' });
  await expectSales();
});
