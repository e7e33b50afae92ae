/** Tests recoveries whose survivor is older than what other groups, group 0 and clients know. */

import { describe, expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { changeGroup, move } from '../sim/change-group.js';
import type { ClusterOptions, SimNode } from '../sim/cluster.js';
import { importRuns, offerOf } from '../sim/disasters/timetable.js';
import { OPERATOR } from '../sim/operators.js';
import { apply, planned } from '../sim/recover.js';
import { lineEntry } from '../sim/sample-commands.js';
import { at, connect, runOf } from '../sim/split-world.js';
import { SplitDisaster } from './split-disaster.js';

let current: SplitDisaster | undefined;

async function start(options: Partial<ClusterOptions> = {}): Promise<SplitDisaster> {
  current = await SplitDisaster.start(options);
  return current;
}

/** Loses the other disks while a split is in the leader's log, and returns that leader. */
async function loseDuringSplit({ cluster, parent }: SplitDisaster, key: string) {
  const leader = await cluster.waitForLeader(parent);
  const last = leader.replica(parent)?.raft.lastIndex ?? 0;
  leader.services.admin
    .changeGroup(
      OPERATOR,
      new pb.ChangeGroupRequest({ group: parent, splitGroup: { key: at(key) } }),
      Infinity,
    )
    .catch(() => {});
  await cluster.until(() => (leader.replica(parent)?.raft.lastIndex ?? 0) > last, 'the split is proposed');
  const others = cluster.live().filter((node) => node !== leader && node.replica(parent));
  for (const node of others) node.kill();
  await cluster.run(5_000);
  return { leader, lost: others.map(({ id }) => id) };
}

describe('a survivor with a split that it has not applied', () => {
  it('keeps the sales of both halves, and one plan recovers both', async () => {
    const disaster = await start({ nodes: 3, ackQuorum: 3 });
    const { cluster, app, parent } = disaster;
    const sold = [await disaster.buy('G1'), await disaster.buy('G7')];
    const { leader, lost } = await loseDuringSplit(disaster, 'G5');
    expect(leader.replica(parent)?.meta.epoch.rangeVersion).toBe(1);
    const { plan } = await disaster.recover(` --lost ${lost.join(',')}`);
    expect(plan).toMatch(/jinghu from G5 .* no acknowledged sale can be lost/);
    for (const { reference } of sold)
      expect(await cluster.finish(app.tickets.order(reference))).toMatchObject({ state: 'sold' });
    expect([(await disaster.buy('G1')).seat, (await disaster.buy('G7')).seat]).toEqual(['1-1B', '1-1B']);
  });
});

describe('a survivor from before a split', () => {
  it('gives up the keys of the child that has survived', async () => {
    const disaster = await start();
    await disaster.buy('G7');
    const early = await connect(disaster.cluster, 'early');
    await disaster.buy('G1', early);
    await disaster.stopSurvivor();
    const child = await disaster.split('G5', true);
    expect((await disaster.buy('G7')).seat).toBe('1-1B');
    await disaster.loseDisks();
    const { plan } = await disaster.recover();
    expect(plan).toContain(`group ${disaster.parent} gives up jinghu from G5, which group ${child} has`);
    expect((await disaster.buy('G7', early)).seat).toBe('1-1C');
    expect((await disaster.buy('G1')).seat).toBe('1-1B');
    await disaster.decommission();
    await disaster.expectWhole();
  });

  it('keeps the keys of a child that is gone, and the plan names the lost sales', async () => {
    const disaster = await start({ withoutPlacement: 2 });
    await disaster.buy('G7');
    await disaster.stopSurvivor();
    const child = await disaster.split('G5', false);
    await disaster.buy('G7');
    await disaster.loseDisks();
    const steps = (await disaster.problems()).filter(({ kind }) => kind === 'group-without-leader');
    expect(steps.filter(({ next }) => !next.includes('railkv recover plan'))).toEqual([]);
    expect((await disaster.recover()).plan).toContain(
      `lost: the sales of group ${child} (jinghu from G5) since its split`,
    );
    expect((await disaster.buy('G7')).seat).toBe('1-1B');
    await disaster.decommission();
    await disaster.expectWhole();
    expect(await disaster.split('G3', false)).toBeGreaterThan(child);
  });

  it('removes a corrupt replica of the child whose keys it keeps', async () => {
    const disaster = await start();
    await disaster.stopSurvivor();
    const child = await disaster.split('G5', true);
    await disaster.loseDisks();
    const holder = disaster.cluster.live().find((node) => node.replica(child));
    holder?.replica(child)?.halt('a row is corrupt');
    expect(holder?.running.core.damaged.has(child)).toBe(true);
    await disaster.recover();
    await disaster.decommission();
    await disaster.expectWhole();
  });

  it('makes a new group of the keys that lie beyond a surviving child', async () => {
    const disaster = await start();
    for (const train of ['G1', 'G3', 'G7']) await disaster.buy(train);
    await disaster.stopSurvivor();
    await disaster.split('G5', false);
    await disaster.split('G3', true);
    await disaster.buy('G3');
    await disaster.loseDisks();
    expect((await disaster.recover()).plan).toMatch(/for jinghu from G5 become the new group \d+/);
    const seats = [];
    for (const train of ['G1', 'G3', 'G7']) seats.push((await disaster.buy(train)).seat);
    expect(seats).toEqual(['1-1B', '1-1C', '1-1B']);
    await disaster.decommission();
    await disaster.expectWhole();
  });

  it('is not taken over by a plan of release 0.8', async () => {
    const disaster = await start();
    await disaster.stopSurvivor();
    await disaster.split('G5', true);
    await disaster.loseDisks();
    const { format: _new, ...plan } = await planned(disaster.cluster, disaster.lost.split(','));
    await expect(apply(disaster.cluster, plan)).rejects.toMatchObject({ reason: 'VERSION_TOO_OLD' });
    await disaster.recover();
  });
});

describe('the status', () => {
  it('advises a recovery if the survivor counts on a voter that has moved to a lost node', async () => {
    const disaster = await start();
    const { cluster, parent, doomed } = disaster;
    const spare = cluster.live().find((node) => !node.replica(parent))!;
    await disaster.stopSurvivor();
    await changeGroup(cluster, parent, move(doomed[1].id, spare.id));
    await cluster.run(3_000);
    for (const node of [doomed[0], spare]) node.kill();
    await cluster.finish(disaster.survivor.start());
    await cluster.run(5_000);
    const problem = (await disaster.problems()).find(({ subject }) => subject === `group ${parent}`);
    expect(problem?.next).toContain(`--lost ${[doomed[0].id, spare.id].sort().join(',')}`);
  });
});

describe('a recovered group', () => {
  it('serves the session reads of a client that has seen lost entries', async () => {
    const disaster = await start({ nodes: 3 });
    await disaster.stopSurvivor();
    for (let sale = 0; sale < 30; sale += 1) await disaster.buy('G1');
    await disaster.loseDisks();
    await disaster.recover();
    const { reference } = await disaster.buy('G1');
    expect(await disaster.cluster.finish(disaster.app.tickets.order(reference))).toMatchObject({
      state: 'sold',
    });
  });

  it('regains its replicas although group 0 has recorded later terms', async () => {
    const disaster = await start();
    const [first, second] = disaster.doomed;
    await disaster.stopSurvivor();
    for (const { id } of [second, first, second]) {
      await changeGroup(disaster.cluster, disaster.parent, { transferLeader: { nodeId: id } });
      await disaster.cluster.run(2_000);
    }
    await disaster.loseDisks();
    await disaster.recover();
    await disaster.decommission();
    await disaster.expectWhole();
  });

  it('stops the purchases of a paid cluster through a restart and a split', async () => {
    const disaster = await start({ nodes: 3, ackQuorum: 3, sales: 'paid' });
    const { cluster, app, survivor, parent } = disaster;
    await disaster.loseDisks();
    await apply(cluster, await planned(cluster, disaster.lost.split(',')));
    await cluster.run(3_000);
    const child = await disaster.split('G5', false);
    survivor.kill();
    await cluster.finish(survivor.start());
    await cluster.run(5_000);
    const stopped = async (): Promise<number[]> => {
      const { losses = [] } = await cluster.finish(app.cluster.nodeStatus(survivor.id));
      return losses.flatMap(({ group, resumed }) => (resumed || group < parent ? [] : group));
    };
    expect(await stopped()).toEqual([parent, child]);
    await cluster.finish(
      app.cluster.endLoss(survivor.id, { group: child, recoveryEpoch: 0, reconciled: true }),
    );
    await cluster.finish(
      app.cluster.endLoss(survivor.id, {
        group: parent,
        recoveryEpoch: 1,
        reconciled: false,
        singleCopy: true,
      }),
    );
    expect(await stopped()).toEqual([child]);
  });
});

describe('a recovered group 0', () => {
  it('refuses a new line that could only be placed on the lost nodes, until they are replaced', async () => {
    const disaster = await start({ nodes: 3 });
    const { cluster } = disaster;
    await disaster.loseDisks();
    await disaster.recover();
    await cluster.run(2_000);
    await expect(cluster.registerLines([lineEntry('new')])).rejects.toThrow('railkv node decommission');
    await disaster.decommission();
    await cluster.join('n4');
    await cluster.run(3_000);
    const [group] = await cluster.registerLines([lineEntry('new')]);
    expect((await cluster.waitForLeader(group!)).replica(group!)?.meta.configuration.ackQuorum).toBe(2);
  });

  it('serves session reads of a forgotten line that is imported again', async () => {
    const disaster = await start({ nodes: 3 });
    const { cluster, app } = disaster;
    const run = { ...runOf('D1'), line: 'forgotten' };
    await disaster.stopSurvivor();
    await cluster.finish(importRuns(app, [run]));
    for (let sale = 0; sale < 10; sale += 1)
      await cluster.finish(
        app.tickets.buy({ offer: offerOf(run), class: 'second', passengers: [`p${sale}`] }),
      );
    await disaster.loseDisks();
    await disaster.recover();
    for (const id of ['n4', 'n5']) await cluster.join(id);
    await disaster.decommission();
    await cluster.finish(importRuns(await connect(cluster, 'importer'), [run]));
    await cluster.run(15 * 60_000); // The client's route expires.
    await cluster.finish(app.tickets.buy({ offer: offerOf(run), class: 'second', passengers: ['later'] }));
    expect(await cluster.finish(app.tickets.run(run, { read: 'session' }))).toMatchObject({ run });
  });

  it('places no new line on the lost nodes', async () => {
    const disaster = await start({ withoutPlacement: 2 });
    const { cluster } = disaster;
    const lost = cluster.nodes.slice(0, 2);
    for (const node of lost) node.kill();
    await cluster.run(3_000);
    await disaster.recover(` --lost ${lost.map(({ id }) => id).join(',')}`);
    await cluster.run(2_000);
    const [group] = await cluster.registerLines([lineEntry('new')]);
    const { members = [] } = (await cluster.waitForLeader(group!)).replica(group!)?.meta ?? {};
    expect(members.map(({ node }) => node).sort()).toEqual(['n3', 'n4', 'n5']);
  });

  it('admits a forgotten node that an earlier recovery has declared lost', async () => {
    const disaster = await start({ withoutPlacement: 2 });
    const { cluster, parent } = disaster;
    const [survivor, ...doomed] = cluster.nodes.slice(0, 3) as [SimNode, SimNode, SimNode];
    await disaster.cli('maintenance on');
    await cluster.run(1_000);
    survivor.kill();
    const joined = await cluster.join('n6');
    await cluster.run(3_000);
    await changeGroup(cluster, parent, { addReplica: { nodeId: joined.id, learner: true } });
    for (const node of [...doomed, joined]) node.kill();
    await cluster.finish(survivor.start());
    await cluster.run(5_000);
    const lost = [...doomed, joined].map(({ id }) => id);
    const plan = await planned(cluster, lost);
    await apply(cluster, { ...plan, groups: plan.groups.filter(({ group }) => group === 0) });
    await cluster.run(5_000);
    expect((await disaster.problems())[0]).toMatchObject({ kind: 'node-forgotten', subject: 'n6' });
    await disaster.recover('');
    await cluster.run(2_000);
    expect((await disaster.problems()).map(({ kind }) => kind)).not.toContain('node-forgotten');
  });

  it('admits the nodes that it has forgotten, and replaces the replicas on those that are lost', async () => {
    const disaster = await start({ nodes: 3 });
    const { cluster, parent, doomed, survivor } = disaster;
    await disaster.stopSurvivor();
    const [kept, alsoKept, third] = [
      await cluster.join('n4'),
      await cluster.join('n5'),
      await cluster.join('n6'),
    ];
    await cluster.run(2_000); // The group's leader must hear from the new nodes.
    for (const [from, to] of [
      [survivor, kept],
      [doomed[0], alsoKept],
      [doomed[1], third],
    ] as const)
      await changeGroup(cluster, parent, move(from.id, to.id));
    await disaster.buy('G1');
    third.kill();
    await disaster.loseDisks();
    const refused = await disaster.cli(`recover plan --lost ${disaster.lost} --out ${disaster.file}`);
    expect(refused.err).toContain('node n6 neither answers nor is declared lost');
    await disaster.recover(` --lost ${disaster.lost},n6`);
    expect((await disaster.buy('G1')).seat).toBe('1-1B');
    await disaster.decommission();
    await disaster.cli('node decommission n6 --lost --yes --no-wait');
    await disaster.expectWhole();
  });
});
