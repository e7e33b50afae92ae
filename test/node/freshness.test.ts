/** Tests the age that a stale read reports. */
import { expect, it } from 'vitest';
import type { Message } from '../../src/raft/message.js';
import { AGE_UNKNOWN_MS } from '../../src/server/api/reads.js';
import { Cluster } from '../sim/cluster.js';
import { lineEntry, publish, purchase, RUN } from '../sim/sample-commands.js';

let cluster: Cluster;

it('a replica that gets heartbeats but misses entries reports its true age', async () => {
  cluster = await Cluster.start({ seed: 1 });
  const [group] = await cluster.registerLines([lineEntry()]);
  await cluster.execute(group!, publish(cluster.time.nowMs, RUN, 5));
  const behind = cluster.live().find((node) => node !== cluster.leaderOf(group!))!;
  const replica = behind.running.core.host.get(group!)!;
  const receive = replica.receive.bind(replica);
  replica.receive = (message: Message, sentMs: number) => {
    if (message.type !== 'app') receive(message, sentMs);
  };
  for (let order = 0; order < 20; order += 1) {
    await cluster.execute(group!, purchase(cluster.time.nowMs, `order-${order}`));
    await cluster.run(200);
  }
  const { applied } = cluster.leaderOf(group!)!.running.core.host.get(group!)!;
  expect(replica.applied.index).toBeLessThan(applied.index);
  const run = await cluster.readRun(behind, { routed: { group: group! }, run: RUN });
  expect(run.asOf?.ageMs).toBeGreaterThan(3_000);
});

it('a replica that replays its log after a restart and reaches no peer does not claim to be fresh', async () => {
  cluster = await Cluster.start({ seed: 1 });
  const [group] = await cluster.registerLines([lineEntry()]);
  await cluster.execute(group!, publish(cluster.time.nowMs, RUN, 5));
  await cluster.execute(group!, purchase(cluster.time.nowMs, 'order-1'));
  await cluster.execute(group!, purchase(cluster.time.nowMs, 'order-2'));
  const old = cluster.live().find((node) => node !== cluster.leaderOf(group!))!;
  old.kill();
  await cluster.execute(group!, purchase(cluster.time.nowMs, 'order-3'));
  await cluster.run(600_000);
  cluster.network.isolate(
    old.id,
    cluster.nodes.map(({ id }) => id),
  );
  await cluster.finish(old.start());
  await cluster.run(100);
  const run = await cluster.readRun(old, { routed: { group: group! }, run: RUN });
  expect(run.asOf?.ageMs).toBe(AGE_UNKNOWN_MS);
});

it.each([
  ['alone', false],
  ['beside the word of another', true],
])('a delayed message does not make a replica look fresher than it is, %s', async (_, isBeside) => {
  cluster = await Cluster.start({ seed: 1 });
  const [group] = await cluster.registerLines([lineEntry()]);
  await cluster.execute(group!, publish(cluster.time.nowMs, RUN, 5));
  await cluster.run(1_000);
  const leader = cluster.leaderOf(group!)!;
  const behind = cluster.live().find((node) => node !== leader)!;
  const replica = behind.running.core.host.get(group!)!;
  const other = [...replica.members].find(([id]) => id !== replica.id && id !== replica.leader)![0];
  const receive = replica.receive.bind(replica);
  if (isBeside)
    replica.receive = (message: Message, sentMs: number) => {
      receive(
        { ...message, type: 'preVoteResp', from: other, reject: true, entries: [] },
        behind.clock.monotonicMs(),
      );
      receive(message, sentMs);
    };
  cluster.network.clog(leader.id, behind.id);
  const sold: { readonly index: number; readonly atMs: number }[] = [];
  for (let order = 0; order < 8; order += 1) {
    const { answer } = await cluster.execute(group!, purchase(cluster.time.nowMs, `order-${order}`));
    sold.push({ index: answer?.position?.index ?? 0, atMs: cluster.time.nowMs });
    await cluster.run(100);
  }
  cluster.network.unclog(leader.id, behind.id);
  behind.clock.runQueue.slow(5);
  let old = 0;
  for (let look = 0; look < 200; look += 1) {
    const { asOf } = await cluster.readRun(behind, { routed: { group: group! }, run: RUN });
    const missing = sold.find(({ index }) => index > (asOf?.position?.index ?? 0));
    if (missing !== undefined) {
      expect(asOf?.ageMs).toBeGreaterThanOrEqual(Math.floor(cluster.time.nowMs - missing.atMs));
      old += 1;
    }
    await cluster.run(1);
  }
  expect(old).toBeGreaterThan(3);
});

it('a replica that was quiesced during a leader change does not claim to be fresh because of the old leader', async () => {
  cluster = await Cluster.start({ seed: 1 });
  const [group] = await cluster.registerLines([lineEntry()]);
  await cluster.execute(group!, publish(cluster.time.nowMs, RUN, 5));
  await cluster.run(20_000);
  const last = cluster.leaderOf(group!)!;
  const [next, behind] = cluster.live().filter((node) => node !== last);
  expect(behind!.replica(group!)!.asleep).toBe(true);
  cluster.network.cut(next!.id, behind!.id);
  const leading = last.replica(group!)!;
  expect(leading.raft.transferLeader(next!.replica(group!)!.id)).toBe('ok');
  leading.activate();
  await cluster.until(() => next!.replica(group!)!.isLeader, 'the next one leads');
  await cluster.execute(group!, purchase(cluster.time.nowMs, 'order-1'));
  await cluster.run(5_000);
  const { asOf } = await cluster.readRun(behind!, { routed: { group: group! }, run: RUN });
  expect(asOf?.ageMs).toBeGreaterThanOrEqual(5_000);
});

it.each(['leads', 'follows'])(
  'a replica that %s is as old as the entry that waits for its rows',
  async (role) => {
    cluster = await Cluster.start({ seed: 1 });
    const [group] = await cluster.registerLines([lineEntry()]);
    await cluster.execute(group!, publish(cluster.time.nowMs, RUN, 5));
    await cluster.run(20_000);
    const leader = cluster.leaderOf(group!)!;
    const slow = role === 'leads' ? leader : cluster.live().find((node) => node !== leader)!;
    slow.replica(group!)!.state.load = () => new Promise(() => {});
    const sinceMs = cluster.time.nowMs;
    await cluster.execute(group!, publish(sinceMs, { ...RUN, train: 'G99' }, 5));
    await cluster.run(20_000);
    const { asOf } = await cluster.readRun(slow, { routed: { group: group! }, run: RUN });
    expect(asOf?.ageMs).toBeGreaterThanOrEqual(20_000);
    expect(asOf?.ageMs).toBeLessThan(AGE_UNKNOWN_MS);
  },
);
