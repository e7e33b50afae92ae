/** Every group ends with the ack quorum of the last command, and none falls without a command that allowed it. */
import { describe, expect, it, vi } from 'vitest';
import { replicationOf } from '../../src/health/groups/replication.js';
import { apply, planned } from '../sim/recover.js';
import { Administered } from './administered.js';
import { lose } from './answered-sales.js';

let admin: Administered;

const ackQuorum = (): number | undefined => admin.meta()?.configuration.ackQuorum;

const setAll = (replicas: number, ackQuorum: number) =>
  admin.cluster.finish(admin.client.operations.setReplication({ replicas, ackQuorum, all: true }));

async function shape() {
  const replication = replicationOf(await admin.cluster.finish(admin.client.operations.nodes()));
  return replication?.shapes.find(({ groups }) => groups.includes(admin.group));
}

/** Keeps the driver's orders from the group's leader until `raise` has caused one. @returns a function that delivers that order */
async function delayOrder(raise: () => Promise<unknown>): Promise<() => void> {
  const { orders } = admin.cluster.node(admin.leader()).running.core;
  const delayed = vi.spyOn(orders, 'take').mockImplementation(() => {});
  const first = () => delayed.mock.calls.flat(2).find(({ group }) => group === admin.group);
  await raise();
  await admin.cluster.until(() => first() !== undefined, 'the raise is ordered');
  return () => {
    const order = first()!;
    delayed.mockRestore();
    orders.take([order]);
  };
}

describe('a raise of the ack quorum that was taken back', () => {
  it('loses its operator, and is undone after a third command if its order still arrives', async () => {
    admin = await Administered.start({ nodes: 4, replicas: 3, withoutPlacement: 1 });
    const deliver = await delayOrder(() => setAll(3, 3));
    await setAll(3, 2);
    await admin.cluster.run(2_000);
    expect(
      admin.cluster.leaderOf(0)?.running.core.placement?.machine.operators.ofGroup(admin.group),
    ).toBeUndefined();
    await setAll(4, 2);
    deliver();
    await admin.cluster.run(30_000);
    expect([admin.voters().length, ackQuorum()]).toEqual([4, 2]);
  });

  it('is undone after a further request for the ack quorum that the group has', async () => {
    admin = await Administered.start({ nodes: 3, replicas: 3 });
    const deliver = await delayOrder(() => setAll(3, 3));
    await setAll(3, 1);
    await admin.cluster.run(1_000);
    await admin.change({ kind: 'setAckQuorum', ackQuorum: 2 });
    deliver();
    await admin.cluster.run(20_000);
    expect(ackQuorum()).toBe(2);
  });

  it('is undone by a command for all groups that seemed to change nothing', async () => {
    admin = await Administered.start({ nodes: 3, replicas: 3 });
    const deliver = await delayOrder(() =>
      admin.change({ kind: 'setAckQuorum', ackQuorum: 3 }, { wait: false }),
    );
    expect(await shape()).toMatchObject({ now: { ackQuorum: 2 }, wanted: { ackQuorum: 3 } });
    await admin.cluster.finish(
      admin.client.operations.cancelOperator(admin.intent()!.requests[0]!.operatorId),
    );
    expect(await setAll(3, 2)).toMatchObject({ changed: false });
    deliver();
    await admin.cluster.run(20_000);
    expect(ackQuorum()).toBe(2);
  });
});

it('a group keeps a raise that the survivor of group 0 has missed, until a command lowers it', async () => {
  admin = await Administered.start({ nodes: 6, replicas: 3, withoutPlacement: 3 });
  const { cluster } = admin;
  const placement = admin.voters(0);
  for (const from of admin.voters().filter((node) => placement.includes(node)))
    await admin.change({
      kind: 'moveReplica',
      from,
      to: admin.spares().find((id) => !placement.includes(id))!,
    });
  for (const wanted of [3, 2]) {
    await setAll(3, wanted);
    await cluster.until(() => ackQuorum() === wanted, 'the ack quorum has changed');
    await cluster.run(3_000);
  }
  const [survivor = '', ...others] = placement;
  cluster.node(survivor).kill();
  await cluster.run(5_000);
  await admin.change({ kind: 'setAckQuorum', ackQuorum: 3 });
  const lost = lose(...others.map((id) => cluster.node(id)));
  await admin.start(survivor);
  await cluster.run(5_000);
  await apply(cluster, await planned(cluster, lost));
  await cluster.run(40_000);

  expect(ackQuorum()).toBe(3);
  expect(await shape()).toMatchObject({
    now: { ackQuorum: 3 },
    wanted: { ackQuorum: 2 },
    keepsAckQuorum: true,
  });
  const { checkers } = await cluster.finish(admin.client.operations.explainGroup(admin.group));
  expect(checkers.find(({ checker }) => checker === 'ack-quorum')?.text).toContain(
    `railkv group set-ack-quorum ${admin.group} 2`,
  );
  await setAll(3, 2);
  await cluster.until(() => ackQuorum() === 2, 'the ack quorum is lowered');
});
