/** An administrator's requests for one group: they are recorded, survive failures, and are carried out or visibly superseded. */
import { describe, expect, it, vi } from 'vitest';
import { trainKey } from '../../src/proto/keys.js';
import { PINNED_MS } from '../../src/shard/intent.js';
import { Administered } from './administered.js';

let current: Administered;

async function start(nodes: number, more = {}, lines = 1): Promise<Administered> {
  current = await Administered.start({ nodes, replicas: 3, withoutPlacement: nodes - 3, ...more }, lines);
  return current;
}

describe('a recorded request', () => {
  it("moves the leader's replica although its caller leaves and both leaders restart", async () => {
    const admin = await start(4);
    const [from, to = ''] = [admin.leader(), admin.spares()[0]];
    const placement = admin.leader(0);
    const { request } = await admin.change({ kind: 'moveReplica', from, to }, { wait: false });
    expect(request).toMatchObject({ kind: 'other', direct: false, wanted: { voters: 3 } });
    for (const id of new Set([from, placement])) await admin.restart(id);
    await admin.cluster.until(() => admin.results().join() === 'done', 'it is done');
    expect(admin.voters()).toContain(to);
    expect(admin.voters()).not.toContain(from);
    const operator = await admin.cluster.finish(admin.client.operations.operator(request!.operatorId));
    expect(operator).toMatchObject({ caller: 'admin', reason: `move the replica on ${from} to ${to}` });
  });

  it('keeps an added voter although the leader restarts', async () => {
    const admin = await start(4);
    const { request } = await admin.change({ kind: 'addReplica', node: admin.spares()[0]! });
    expect(request).toMatchObject({ kind: 'resize', wanted: { voters: 4 } });
    await admin.restart(admin.leader());
    await admin.cluster.run(20_000);
    expect(admin.voters()).toHaveLength(4);
  });

  it('leaves no trace in the wanted state when it is cancelled, and its caller learns that', async () => {
    const admin = await start(4);
    const { cluster, client, group } = admin;
    const node = admin.spares()[0]!;
    await cluster.node(node).running.core.installs.stop(); // so the new replica never catches up
    const waiting = client.cluster.changeGroup(group, { kind: 'addReplica', node }).catch((error) => error);
    await cluster.until(() => admin.learners().includes(node), 'the learner exists');
    expect(admin.intent()?.wanted.voters).toBe(4);
    await cluster.finish(client.operations.cancelOperator(admin.intent()!.requests[0]!.operatorId));
    expect(await cluster.finish(waiting)).toMatchObject({ reason: 'CHANGE_SUPERSEDED' });
    expect(admin.intent()?.wanted.voters).toBe(3);
    await cluster.until(() => admin.learners().length === 0, 'the learner is removed');
  });

  it('is not overtaken by a later request that it would undo', async () => {
    const admin = await start(4);
    await admin.change({ kind: 'setAckQuorum', ackQuorum: 3 }, { wait: false });
    await admin.change({ kind: 'setAckQuorum', ackQuorum: 2 });
    await admin.cluster.run(5_000);
    expect(admin.meta()?.configuration.ackQuorum).toBe(2);

    const [from = '', other = ''] = admin.followers();
    const to = admin.spares()[0]!;
    await admin.cluster.node(to).running.core.installs.stop();
    await admin.change({ kind: 'moveReplica', from, to }, { wait: false });
    await expect(admin.change({ kind: 'addReplica', node: from })).rejects.toMatchObject({
      reason: 'CHANGE_PENDING',
    });
    expect(await admin.change({ kind: 'addReplica', node: other })).toMatchObject({ done: true });
    expect(await admin.change({ kind: 'setAckQuorum', ackQuorum: 2 })).toMatchObject({ done: true });
  });

  it.each([1, 2])('keeps its ack quorum against a late order to raise it (sent: %i)', async (times) => {
    const admin = await start(3);
    const { cluster, client } = admin;
    const { orders } = cluster.node(admin.leader()).running.core;
    const delayed = vi.spyOn(orders, 'take').mockImplementation(() => {});
    const raise = () => delayed.mock.calls.flat(2).find(({ group }) => group === admin.group);
    await cluster.finish(client.operations.setReplication({ replicas: 3, ackQuorum: 3, all: true }));
    await cluster.until(() => raise() !== undefined, 'the raise is ordered');
    const order = raise()!;
    for (let sent = 0; sent < times; sent += 1) await admin.change({ kind: 'setAckQuorum', ackQuorum: 2 });
    delayed.mockRestore();
    orders.take([order]);
    await cluster.run(20_000);
    expect(admin.meta()?.configuration.ackQuorum).toBe(2);
  });

  it('cannot take back, by being cancelled, the same numbers that were set for all groups', async () => {
    const admin = await start(4);
    const { cluster, client } = admin;
    const node = admin.spares()[0]!;
    await cluster.node(node).running.core.installs.stop();
    const { request } = await admin.change({ kind: 'addReplica', node }, { wait: false });
    await cluster.finish(client.operations.setReplication({ replicas: 4, ackQuorum: 2, all: true }));
    await cluster.finish(client.operations.cancelOperator(request!.operatorId));
    expect(admin.intent()?.wanted.voters).toBe(4);
  });

  it('is superseded by a repair while it waits for a dead node', async () => {
    const admin = await start(5);
    const { cluster, client } = admin;
    await cluster.finish(client.operations.setSettings({ disconnectedAfterMs: 2_000 }));
    await cluster.finish(client.operations.setMaintenance({ on: true, repairs: true }));
    const [target = '', spare = ''] = admin.spares();
    await cluster.node(target).running.core.installs.stop();
    await admin.change({ kind: 'addReplica', node: target }, { wait: false });
    await cluster.until(() => admin.learners().includes(target), 'the learner exists');
    cluster.node(target).kill();
    await cluster.run(5_000);
    expect(admin.results()).toEqual(['running']);
    const [corrupt = ''] = admin.followers();
    cluster.node(corrupt).replica(admin.group)!.halt('a test says so');
    await cluster.until(
      () => admin.voters().includes(spare) && !admin.voters().includes(corrupt),
      'it is repaired',
    );
    expect(admin.results()).toEqual(['replaced']);
    expect(admin.intent()?.wanted.voters).toBe(3);
  });

  it('applies an ack quorum together with a learner, and the learner is rebuilt if it is corrupt', async () => {
    const admin = await start(4);
    const node = admin.spares()[0]!;
    await admin.change({ kind: 'addReplica', node, learner: true, ackQuorum: 3 });
    expect(admin.meta()?.configuration.ackQuorum).toBe(3);
    expect(admin.intent()?.wanted).toMatchObject({ voters: 3, ackQuorum: 3, learners: [node] });
    const replica = () => admin.cluster.node(node).replica(admin.group);
    await admin.cluster.until(() => replica() !== undefined, 'the learner runs');
    const { id } = replica()!;
    replica()!.halt('a test says so');
    await admin.cluster.until(() => (replica()?.id ?? 0) > id, 'a new learner runs');
  });

  it('does not promote a learner while its clock is wrong, and says so', async () => {
    const admin = await start(4);
    const { cluster, client, group } = admin;
    const node = admin.spares()[0]!;
    cluster.node(node).clock.offsetMs += 60_000;
    await cluster.run(5_000);
    await admin.change({ kind: 'addReplica', node }, { wait: false });
    await cluster.run(15_000);
    expect(admin.learners()).toEqual([node]);
    const { operator } = await cluster.finish(client.operations.explainGroup(group));
    expect(operator?.doing).toContain(`${node} is not promoted while it has a wrong clock`);
    cluster.node(node).clock.offsetMs -= 60_000;
    await cluster.until(() => admin.voters().includes(node), 'it is promoted');
  });

  it('is inherited by the child of a split', async () => {
    const admin = await start(4);
    await admin.change({ kind: 'addReplica', node: admin.spares()[0]!, ackQuorum: 3 });
    const { child } = await admin.change({ kind: 'split', key: trainKey('line0', 'G5') });
    await admin.cluster.run(10_000);
    expect(admin.intent(child!.group)).toMatchObject({ wanted: { voters: 4, ackQuorum: 3 }, requests: [] });
    expect(admin.voters(child!.group)).toHaveLength(4);
  });

  it('is not undone by the balancer for an hour', async () => {
    const admin = await start(3, {}, 4);
    const { cluster, client } = admin;
    const groups = [1, 2, 3, 4, 5];
    for (const group of groups)
      await cluster.finish(client.cluster.changeGroup(group, { kind: 'transferLeader', node: 'n1' }));
    await cluster.run(40_000);
    expect(groups.map((group) => admin.leader(group))).toEqual(groups.map(() => 'n1'));
    const { pinnedUntilMs, requests } = admin.intent(5)!;
    expect(pinnedUntilMs).toBeGreaterThanOrEqual(requests[0]!.timeMs + PINNED_MS);
  });
});

describe('the wanted number of voters', () => {
  it('stays when an unreachable voter is removed, so another node gets a replica', async () => {
    const admin = await start(4);
    const [node = ''] = admin.followers().filter((id) => id !== admin.leader(0));
    admin.cluster.node(node).kill();
    await admin.cluster.run(3_000);
    expect((await admin.change({ kind: 'removeReplica', node })).request).toMatchObject({ kind: 'repair' });
    await admin.cluster.until(
      () => admin.voters().length === 3 && !admin.voters().includes(node),
      'it has three voters',
    );
  });

  it('stays when a voter is added beside an unreachable one, which is then removed', async () => {
    const admin = await start(4);
    const [dead = ''] = admin.followers().filter((id) => id !== admin.leader(0));
    const node = admin.spares()[0]!;
    const expected = [...admin.voters().filter((id) => id !== dead), node].sort();
    admin.cluster.node(dead).kill();
    await admin.cluster.run(3_000);
    expect((await admin.change({ kind: 'addReplica', node })).request).toMatchObject({ kind: 'repair' });
    await admin.cluster.until(() => admin.voters().join() === expected.join(), 'the dead voter is gone');
  });

  it('falls when a working voter is removed, but not when a learner is', async () => {
    const admin = await start(4);
    const node = admin.spares()[0]!;
    await admin.change({ kind: 'addReplica', node, learner: true });
    await admin.change({ kind: 'removeReplica', node });
    expect(admin.intent()?.wanted).toMatchObject({ voters: 3, learners: [] });
    await admin.change({ kind: 'removeReplica', node: admin.followers()[0]! });
    await admin.cluster.run(10_000);
    expect(admin.voters()).toHaveLength(2);
  });

  it('can be stated, and the replacement then avoids the node that was left', async () => {
    const admin = await start(4);
    const [node = '', spare = ''] = [admin.followers()[0], admin.spares()[0]];
    await admin.change({ kind: 'removeReplica', node, voters: 3 });
    await admin.cluster.until(() => admin.voters().length === 3, 'it has three voters');
    expect(admin.voters()).toContain(spare);
    await expect(admin.change({ kind: 'removeReplica', node: spare, voters: 1 })).rejects.toMatchObject({
      reason: 'ACK_QUORUM_INVALID',
    });
    await expect(admin.change({ kind: 'addReplica', node, voters: 8 })).rejects.toMatchObject({
      reason: 'INVALID_REQUEST',
    });
  });
});

describe('while group 0 has no leader', () => {
  /** Group 0 is on n1 alone, and the line is on three of the other four nodes. */
  async function withLonePlacement(): Promise<Administered> {
    const admin = await start(5, { withoutPlacement: 4 });
    await admin.cluster.finish(admin.client.operations.setMaintenance({ on: true }));
    if (admin.voters().includes('n1'))
      await admin.change({ kind: 'moveReplica', from: 'n1', to: admin.spares()[0]! });
    return admin;
  }
  const spareOf = (admin: Administered): string => admin.spares().find((id) => id !== 'n1')!;

  it("requests are recorded in the group's log, survive its leader, and are adopted later", async () => {
    const admin = await withLonePlacement();
    const { cluster } = admin;
    cluster.node('n1').kill();
    const node = spareOf(admin);
    const { request } = await admin.change({ kind: 'addReplica', node }, { wait: false });
    expect(request).toMatchObject({ direct: true, kind: 'resize' });
    await admin.restart(admin.leader());
    await cluster.until(() => admin.voters().length === 4, 'the next leader adds the voter');
    await cluster.run(1_000); // the group leaves its joint configuration
    await admin.change({ kind: 'setAckQuorum', ackQuorum: 3 });
    const [next = ''] = admin.followers();
    await admin.change({ kind: 'transferLeader', node: next });
    await cluster.run(40_000);
    expect(admin.leader()).toBe(next);

    await admin.start('n1');
    await cluster.finish(admin.client.operations.setMaintenance({ on: false }));
    await cluster.run(40_000);
    expect(admin.intent()?.wanted).toMatchObject({ voters: 4, ackQuorum: 3 });
    expect(admin.intent()?.requests.slice(-3)).toMatchObject(
      [0, 1, 2].map(() => ({ direct: true, result: 'done' })),
    );
    expect([admin.voters().length, admin.leader()]).toEqual([4, next]);
  });

  it('the progress of a request names no operator', async () => {
    const admin = await withLonePlacement();
    admin.cluster.node('n1').kill();
    const { doing } = await admin.change({ kind: 'setAckQuorum', ackQuorum: 3 }, { wait: false });
    expect(doing).toBe('the ack quorum becomes 3');
  });

  it('a transfer stays the preference after a later request', async () => {
    const admin = await withLonePlacement();
    admin.cluster.node('n1').kill();
    const [next = ''] = admin.followers();
    await admin.change({ kind: 'transferLeader', node: next });
    await admin.change({ kind: 'setAckQuorum', ackQuorum: 3 });
    await admin.start('n1');
    await admin.cluster.run(40_000);
    expect(admin.leader()).toBe(next);
  });

  it('a request that group 0 had accepted is finished by the direct path', async () => {
    const admin = await withLonePlacement();
    const { cluster, client, group } = admin;
    const node = spareOf(admin);
    const waiting = client.cluster.changeGroup(group, { kind: 'addReplica', node });
    await cluster.until(() => admin.results().includes('running'), 'it is recorded');
    cluster.node('n1').kill();
    expect(await cluster.finish(waiting)).toMatchObject({ done: true, now: { voters: 4 } });
    await admin.start('n1');
    await cluster.until(
      () => admin.intent()?.requests.at(-1)?.direct === true && admin.results().at(-1) === 'done',
      'it is adopted',
    );
    expect(admin.results()).not.toContain('replaced');
  });

  /** Makes changes while group 0 is cut off from the group, and waits until the cluster has settled afterwards. */
  async function whileCutOff(changes: (admin: Administered) => Promise<unknown>): Promise<Administered> {
    const admin = await withLonePlacement();
    admin.cluster.network.isolate('n1', ['n2', 'n3', 'n4', 'n5']);
    await admin.cluster.run(4_000);
    await changes(admin);
    admin.cluster.network.heal();
    await admin.cluster.finish(admin.client.operations.setMaintenance({ on: false }));
    await admin.cluster.run(30_000);
    return admin;
  }
  const setAll = ({ cluster, client }: Administered, ackQuorum: number) =>
    cluster.finish(client.operations.setReplication({ replicas: 3, ackQuorum, all: true }));

  // Group 0 believes that the group has an ack quorum of 2 already.
  it.each([1, 2])('a later change of all groups to an ack quorum of %i wins', async (ackQuorum) => {
    const admin = await whileCutOff(async (cutOff) => {
      await cutOff.change({ kind: 'addReplica', node: spareOf(cutOff), ackQuorum: 3 });
      await setAll(cutOff, ackQuorum);
    });
    expect([admin.voters().length, admin.meta()?.configuration.ackQuorum]).toEqual([3, ackQuorum]);
    expect(admin.intent()?.requests.at(-1)).toMatchObject({ direct: true, result: 'replaced' });
  });

  it('the learner of an abandoned request is removed although later requests have displaced its record', async () => {
    const admin = await whileCutOff(async (cutOff) => {
      const node = spareOf(cutOff);
      await cutOff.cluster.node(node).running.core.installs.stop();
      await cutOff.change({ kind: 'addReplica', node }, { wait: false });
      await cutOff.cluster.until(() => cutOff.learners().includes(node), 'the learner exists');
      cutOff.cluster.node(node).kill();
      await cutOff.cluster.run(4_000);
      for (const ackQuorum of [3, 2, 3, 2]) await cutOff.change({ kind: 'setAckQuorum', ackQuorum });
      await cutOff.start(node);
    });
    expect([admin.voters().length, admin.learners()]).toEqual([3, []]);
  });

  it('a transfer of the leadership does not undo a change of all groups', async () => {
    let next = '';
    const admin = await whileCutOff(async (cutOff) => {
      await setAll(cutOff, 3);
      next = cutOff.followers()[0]!;
      await cutOff.change({ kind: 'transferLeader', node: next });
    });
    expect([admin.leader(), admin.meta()?.configuration.ackQuorum]).toEqual([next, 3]);
    expect(admin.results()).not.toContain('replaced');
  });

  it('a change of the group wins over an earlier change of all groups', async () => {
    const admin = await whileCutOff(async (cutOff) => {
      await setAll(cutOff, 1);
      await cutOff.change({ kind: 'setAckQuorum', ackQuorum: 3 });
    });
    expect(admin.meta()?.configuration.ackQuorum).toBe(3);
    expect(admin.intent()?.requests.slice(-2)).toMatchObject([
      { result: 'replaced', message: expect.stringContaining('set the ack quorum to 3') },
      { result: 'done', direct: true },
    ]);
    expect(admin.meta(1)?.configuration.ackQuorum).toBe(1);
  });
});
