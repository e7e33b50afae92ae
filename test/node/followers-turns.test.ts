/**
 * During a sale, a Raft follower defers committed entries and applies them in periodic batches, called turns. These tests check
 * that reads, and anything else that needs the entries, do not see that delay.
 */

import { describe, expect, it, vi } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { DEFERRED_MAX, TURN_TICKS } from '../../src/server/host/replica/apply-turn.js';
import { changeGroup } from '../sim/change-group.js';
import type { ClusterOptions } from '../sim/cluster.js';
import { OPERATOR } from '../sim/operators.js';
import { publish, purchase, RUN } from '../sim/sample-commands.js';
import { at } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const FOREVER = Number.POSITIVE_INFINITY;
const TURN_MS = TURN_TICKS * 100;
/** The time that a follower needs to learn of a commit. */
const HEARD_MS = 30;

/** Sets up a follower that has just applied a batch, and has deferred one purchase since. */
async function inSale(options: Partial<ClusterOptions> = {}) {
  const { cluster, group } = await trainOnSale(options, 50);
  const leader = await cluster.waitForLeader(group);
  const node = cluster.live().find((each) => each !== leader)!;
  const follower = node.replica(group)!;
  const behind = (): number => follower.raft.commit - follower.applied.index;
  let orders = 0;
  const sell = async (): Promise<void> => {
    orders += 1;
    await cluster.execute(group, purchase(cluster.time.nowMs, `order-${orders}`));
  };
  const putOff = async (): Promise<void> => {
    do {
      await sell();
      await cluster.run(HEARD_MS);
    } while (behind() === 0);
  };
  await putOff();
  await cluster.until(() => behind() === 0, 'its turn has come');
  await putOff();
  return { cluster, group, leader, node, follower, behind, sell, putOff };
}

describe('a follower that gets no reads', () => {
  it('applies entries at its next turn, and immediately after an idle period', async () => {
    const { cluster, behind, sell } = await inSale();
    await sell();
    await cluster.run(HEARD_MS);
    expect(behind()).toBe(2);
    await cluster.run(TURN_MS);
    expect(behind()).toBe(0);
    await cluster.run(TURN_MS);
    await sell();
    await cluster.run(HEARD_MS);
    expect(behind()).toBe(0);
  });

  it('defers a bounded number of entries', async () => {
    const { follower, behind, sell } = await inSale();
    vi.spyOn(follower, 'tick').mockImplementation(() => {});
    let most = 0;
    for (let sales = 0; sales < 3 * DEFERRED_MAX.entries; sales += 1) {
      await sell();
      most = Math.max(most, behind());
    }
    expect(most).toBe(DEFERRED_MAX.entries - 1);
  });

  it('does not quiesce while it has deferred entries', async () => {
    const { cluster, follower, behind } = await inSale({ limits: { quiesceAfterTicks: 1 } });
    await cluster.until(() => follower.asleep, 'it sleeps');
    expect(behind()).toBe(0);
  });

  it('carries out a change of members without waiting for its turn', async () => {
    const { cluster, group, follower } = await inSale();
    vi.spyOn(follower, 'tick').mockImplementation(() => {});
    await changeGroup(cluster, group, { setAckQuorum: { ackQuorum: 3 } });
    await cluster.run(HEARD_MS);
    expect(follower.meta.configuration.ackQuorum).toBe(3);
  });

  it('splits without waiting for its turn', async () => {
    const { cluster, group, follower } = await inSale();
    const { rangeVersion } = follower.meta.epoch;
    vi.spyOn(follower, 'tick').mockImplementation(() => {});
    await changeGroup(cluster, group, { splitGroup: { key: at('G5') } });
    await cluster.run(200);
    expect(follower.meta.epoch.rangeVersion).toBeGreaterThan(rangeVersion);
  });

  it('has applied every deferred entry once its node has stopped', async () => {
    const { cluster, node, follower } = await inSale();
    const { commit } = follower.raft;
    await cluster.finish(node.running.stop());
    expect(follower.meta.applied.index).toBeGreaterThanOrEqual(commit);
  });
});

describe('a follower that gets a read', () => {
  it.each(['STALE', 'SESSION', 'LINEARIZABLE'] as const)(
    'answers a %s read with all it has put off',
    async (name) => {
      const { cluster, group, node, follower } = await inSale();
      const { commit } = follower.raft;
      const read = { level: pb.ReadLevel[`READ_LEVEL_${name}`] };
      const bytes = await cluster.finish(
        node.services.tickets.getRun(
          OPERATOR,
          new pb.GetRunRequest({ routed: { group }, run: RUN, read }),
          FOREVER,
        ),
      );
      expect(pb.GetRunResponse.decode(bytes).asOf?.position?.index).toBe(commit);
    },
  );

  it('finds a train that was published meanwhile, although it must read its disk first', async () => {
    const { cluster, group, node, behind } = await inSale();
    const run = { ...RUN, train: 'G9' };
    await cluster.execute(group, publish(cluster.time.nowMs, run, 5));
    await cluster.run(HEARD_MS);
    expect(behind()).toBe(2);
    const ask = () =>
      node.services.tickets.getRun(OPERATOR, new pb.GetRunRequest({ routed: { group }, run }), FOREVER);
    const answers = await cluster.finish(Promise.all([ask(), ask()]));
    expect(answers.map((bytes) => pb.GetRunResponse.decode(bytes).run?.train)).toEqual(['G9', 'G9']);
  });

  it('waits briefly for rows that do not load, then responds with its current state', async () => {
    const { cluster, group, node, follower } = await inSale();
    await cluster.execute(group, publish(cluster.time.nowMs, { ...RUN, train: 'G9' }, 5));
    await cluster.run(HEARD_MS);
    const never = { taken: new Promise<void>(() => undefined), raisePriority() {}, leave() {} };
    vi.spyOn(node.running.core.host.loads, 'enter').mockReturnValue(never);
    const bytes = await cluster.finish(
      node.services.tickets.getRun(OPERATOR, new pb.GetRunRequest({ routed: { group }, run: RUN }), FOREVER),
      200,
    );
    expect(pb.GetRunResponse.decode(bytes).asOf?.position?.index).toBe(follower.raft.commit - 1);
  });

  it('applies all deferred entries before an audit', async () => {
    const { cluster, group, node, follower } = await inSale();
    const { commit } = follower.raft;
    const chunks = node.services.admin
      .scanReplica(new pb.ScanReplicaRequest({ group }))
      [Symbol.asyncIterator]();
    const first = await cluster.finish(chunks.next());
    await chunks.return?.();
    expect(first.value?.header?.metadata?.index).toBe(commit);
  });

  it('applies all deferred entries first, even if its turn is due and has not run yet', async () => {
    const { cluster, group, node, follower } = await inSale();
    const { commit } = follower.raft;
    for (let tick = 0; tick < TURN_TICKS; tick += 1) follower.tick({ election: 0, heartbeat: 0 }, 0);
    const { asOf } = await cluster.readRun(node, { routed: { group }, run: RUN });
    expect(asOf?.position?.index).toBe(commit);
  });

  it('dates its response by the latest message of its leader, not by the first deferred one', async () => {
    const { cluster, group, node, follower, sell } = await inSale();
    vi.spyOn(follower, 'tick').mockImplementation(() => {});
    for (let sales = 0; sales < 10; sales += 1) {
      await sell();
      await cluster.run(200);
    }
    const { asOf } = await cluster.readRun(node, { routed: { group }, run: RUN });
    expect(asOf?.ageMs).toBeLessThan(1_000);
  });

  it('defers nothing while a read waits for a future entry', async () => {
    const { cluster, group, node, follower, sell } = await inSale();
    vi.spyOn(follower, 'tick').mockImplementation(() => {});
    const minPosition = { group, index: follower.raft.commit + 2 };
    const read = { level: pb.ReadLevel.READ_LEVEL_SESSION, minPosition };
    const waiting = node.services.tickets.getRun(
      OPERATOR,
      new pb.GetRunRequest({ routed: { group }, run: RUN, read }),
      FOREVER,
    );
    await sell();
    await sell();
    const { asOf } = pb.GetRunResponse.decode(await cluster.finish(waiting));
    expect(asOf?.position?.index).toBe(minPosition.index);
  });

  it('is not reported as lagging', async () => {
    const { cluster, group, node, putOff } = await inSale();
    const { groups } = await cluster.finish(
      node.services.admin.nodeStatus(
        OPERATOR,
        new pb.NodeStatusRequest({ groups: true }),
        Number.POSITIVE_INFINITY,
      ),
    );
    const status = groups?.find((each) => each.group === group);
    expect(status?.applied).toBe(status?.commit);
    await putOff();
    expect(
      (await cluster.finish(node.services.admin.nodeTraffic(OPERATOR, {}, Number.POSITIVE_INFINITY)))
        .behindMost,
    ).toBe(0);
  });
});
