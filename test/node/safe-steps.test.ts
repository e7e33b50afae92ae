/** No removal, transfer, drain or shutdown makes a group tolerate fewer failures than it has to, and no urgent step waits for a lesser one. */
import { describe, expect, it } from 'vitest';
import type { ClusterOptions } from '../sim/cluster.js';
import { lineEntry } from '../sim/sample-commands.js';
import { Administered } from './administered.js';

let current: Administered;

async function start(options: Partial<ClusterOptions>, lines = 1): Promise<Administered> {
  current = await Administered.start(options, lines);
  return current;
}

describe('a leadership', () => {
  it('is not transferred if the working voters could not elect a leader', async () => {
    const admin = await start({ nodes: 3, ackQuorum: 1 });
    const leader = admin.leader();
    const [dead = '', node = ''] = admin.followers();
    admin.cluster.node(dead).kill();
    await admin.cluster.run(40_000);
    await expect(admin.change({ kind: 'transferLeader', node })).rejects.toMatchObject({
      reason: 'NODE_AWAY',
    });
    admin.fillDisk(leader);
    await admin.cluster.run(15_000);
    expect(admin.leader()).toBe(leader);
  });

  it('goes to the one node with disk space, and stays when that is low too', async () => {
    const admin = await start({ nodes: 3 }, 3);
    const groups = [0, 1, 2, 3, 4];
    for (const id of ['n1', 'n2']) admin.fillDisk(id);
    await admin.cluster.until(() => groups.every((group) => admin.leader(group) === 'n3'), 'n3 leads');
    admin.fillDisk('n3');
    const terms = () => groups.map((group) => admin.cluster.node('n3').replica(group)?.term);
    const before = terms();
    await admin.cluster.run(40_000);
    expect(terms()).toEqual(before);
  });

  it('goes to a node that is low on disk rather than to a drained one when its node stops', async () => {
    const admin = await start({ nodes: 3 });
    const { cluster, client } = admin;
    const leader = admin.leader();
    const [drained = '', low = ''] = admin.followers();
    await cluster.finish(client.operations.drain(drained));
    admin.fillDisk(low);
    await cluster.run(8_000);
    await cluster.finish(cluster.node(leader).stop());
    expect((await cluster.waitForLeader(admin.group)).id).toBe(low);
  });
});

describe('a drain', () => {
  it('is refused while another voter is down, unless the outage is allowed', async () => {
    const { cluster, client } = await start({ nodes: 3 });
    cluster.node('n3').kill();
    await cluster.run(6_000);
    await expect(cluster.finish(client.operations.drain('n1'))).rejects.toMatchObject({
      reason: 'WOULD_STOP_SALES',
      message: expect.stringContaining('n3 is unavailable'),
    });
    expect((await cluster.finish(client.operations.drain('n3'))).changed).toBe(true);
    expect((await cluster.finish(client.operations.drain('n1', { allowOutage: true }))).changed).toBe(true);
  });

  it('sees a drain or an undrain that was acknowledged just before it', async () => {
    const { cluster, client } = await start({ nodes: 3 });
    const inTurn = async () => {
      await client.operations.drain('n1');
      await client.operations.undrain('n1');
      await client.operations.drain('n2');
      return client.operations.drain('n3').catch((error) => error);
    };
    expect(await cluster.finish(inTurn())).toMatchObject({ reason: 'WOULD_STOP_SALES' });
  });

  it('of two of three nodes at the same time succeeds only for one', async () => {
    const { cluster, client } = await start({ nodes: 3 });
    const results = await cluster.finish(
      Promise.allSettled(['n1', 'n2'].map((id) => client.operations.drain(id))),
    );
    expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });
});

describe('a decommission', () => {
  it('shrinks group 0 to its working voters, although the dead one is not disconnected yet', async () => {
    const admin = await start({ nodes: 5, replicas: 3 });
    const dead = ['n1', 'n2'].find((id) => id !== admin.leader(0))!;
    admin.cluster.node(dead).kill();
    await admin.cluster.run(1_500);
    await admin.cluster.finish(admin.client.operations.decommission('n5'));
    const working = ['n1', 'n2', 'n3', 'n4'].filter((id) => id !== dead);
    await admin.cluster.until(() => admin.voters(0).join() === working.join(), 'three working voters remain');
  });

  it('moves the replicas of an unreachable node, which takes no new one', async () => {
    const admin = await start({ nodes: 4, replicas: 3, withoutPlacement: 1 });
    const { cluster, client } = admin;
    const [dead = ''] = admin.followers();
    cluster.node(dead).kill();
    await cluster.run(25_000);
    await cluster.finish(client.operations.decommission(dead));
    await cluster.until(() => admin.voters().length === 3 && !admin.voters().includes(dead), 'it has moved');
    await expect(admin.change({ kind: 'addReplica', node: dead })).rejects.toMatchObject({
      reason: 'NODE_STATE_CONFLICT',
    });
  });

  it('of a lost node cannot be cancelled when the node returns, and is reported as stalled', async () => {
    const { cluster, client } = await start({ nodes: 3 });
    cluster.node('n3').kill();
    await cluster.run(25_000);
    await cluster.finish(client.operations.decommission('n3', { lost: true }));
    await current.start('n3');
    await cluster.run(10_000);
    await expect(cluster.finish(client.operations.recommission('n3'))).rejects.toMatchObject({
      reason: 'NODE_STATE_CONFLICT',
    });
    const { replication } = await cluster.finish(client.operations.nodes());
    expect(replication?.stalled).toContainEqual(
      expect.objectContaining({ group: 2, text: expect.stringContaining('add a node') }),
    );
  });
});

describe('the default replication', () => {
  it('takes a cluster from one node to five and back to three, without a step that needs every voter of three or more', async () => {
    const admin = await start({ nodes: 1, ackQuorum: 1 });
    const { cluster, client } = admin;
    const seen = new Set<string>();
    const shape = (group: number) =>
      `${admin.voters(group).length}/${admin.meta(group)?.configuration.ackQuorum}`;
    const set = async (replicas: number, wanted: string): Promise<void> => {
      await cluster.finish(client.operations.setReplication({ replicas, all: true }));
      await cluster.until(
        () => seen.add(shape(2)) && [1, 2].every((group) => shape(group) === wanted),
        wanted,
        60_000,
      );
    };
    await expect(set(3, '3/2')).rejects.toMatchObject({ reason: 'NOT_ENOUGH_NODES' });
    for (const id of ['n2', 'n3']) await cluster.join(id, { zone: id });
    await set(3, '3/2');
    for (const id of ['n4', 'n5']) await cluster.join(id, { zone: id });
    await set(5, '5/3');
    await cluster.until(() => admin.voters(0).length === 5, 'group 0 has grown');
    const [later = 0] = await cluster.registerLines([{ ...lineEntry(), line: 'later' }]);
    await cluster.waitForLeader(later);
    expect(shape(later)).toBe('5/3');
    await set(3, '3/2');
    expect([...seen].filter((each) => ['3/3', '3/1', '5/2'].includes(each))).toEqual([]);
  });

  it('leaves existing groups alone unless it is set for all', async () => {
    const admin = await start({ nodes: 3 });
    const { cluster, client } = admin;
    expect(await cluster.finish(client.operations.setReplication({ replicas: 1 }))).toMatchObject({
      ackQuorum: 1,
      changed: true,
      groups: 0,
    });
    const [later = 0] = await cluster.registerLines([{ ...lineEntry(), line: 'later' }]);
    await cluster.run(10_000);
    expect([admin.voters().length, admin.voters(later).length]).toEqual([3, 1]);
  });
});
