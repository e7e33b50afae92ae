/** Tests nodes that respond but cannot work as they should. `test/sim/lasting/` combines such faults at random. */
import { expect, it } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { needsAttention } from '../../src/health/problems.js';
import { askStatus } from '../../src/health/status.js';
import type { Cluster, SimNode } from '../sim/cluster.js';
import { setSyncMs } from '../sim/lasting/lasting-faults.js';
import { purchase } from '../sim/sample-commands.js';
import { PROMPT_DISK } from '../sim/sim-disk.js';
import { connect } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';

let cluster: Cluster;
let group: number;
let client: RailkvClient;

async function begin(ackQuorum = 2): Promise<SimNode> {
  ({ cluster, group } = await trainOnSale({ ackQuorum }));
  client = await connect(cluster, 'tests');
  return await cluster.waitForLeader(group);
}

async function status() {
  const { problems, availability } = await cluster.finish(askStatus(client, {}));
  return {
    ...availability,
    found: problems.filter(needsAttention).map(({ kind, subject }) => `${kind} ${subject}`),
  };
}

const terms = (): unknown[] => [0, 1, group].map((each) => cluster.leaderOf(each)?.replica(each)?.term);
const outageOf = async (node: string): Promise<unknown> =>
  (await cluster.finish(client.operations.drain(node, { dryRun: true }))).arithmetic?.outage;

it('an idle node whose disk hangs is named, counts for no quorum, and blocks the drain of another node', async () => {
  await begin();
  setSyncMs(cluster.node('n3'), 1e9);
  await cluster.run(15_000);
  expect(await status()).toMatchObject({
    canBuy: 'yes',
    singlePointsOfFailure: ['n1', 'n2'],
    found: ['disk-hung n3'],
  });
  expect(cluster.node('n3').running.stats()).toMatchObject({
    canAcknowledge: 0,
    shouldLead: 0,
    groupsLed: 0,
  });
  expect(cluster.nodes.map(({ running }) => running.isCutOff())).toEqual([false, false, true]);
  expect(await outageOf('n1')).toContain('n3 has a disk that does not complete its writes');
  expect(await outageOf('n3')).toBe('');
});

it('a leader refuses a sale that needs a hung disk, instead of leaving its outcome unknown', async () => {
  const leader = await begin(3);
  setSyncMs(cluster.nodes.find((node) => node !== leader)!, 1e9);
  await cluster.run(15_000);
  const { failure } = await cluster.execute(group, purchase(cluster.time.nowMs, 'late'));
  expect(failure?.reason).toBe('ACK_QUORUM_AWAY');
  expect(await status()).toMatchObject({
    canBuy: 'no',
    found: expect.arrayContaining([`sales-refused group ${group}`]),
  });
});

it('a wrong clock makes the other two nodes essential', async () => {
  await begin();
  cluster.node('n3').clock.offsetMs = 8_000;
  await cluster.run(5_000);
  expect(await status()).toMatchObject({ singlePointsOfFailure: ['n1', 'n2'], found: ['clock n3'] });
  expect(await outageOf('n1')).toContain('n3 has a wrong clock');
  const { arithmetic } = await cluster.finish(client.operations.drain('n1', { dryRun: true }));
  expect(arithmetic?.groups[0]?.text).toMatch(/2 of 3 .* selling stops .*, because too few of them are fit$/);
  cluster.node('n1').kill();
  await cluster.run(5_000);
  expect(await status()).toMatchObject({
    canBuy: 'no',
    found: expect.arrayContaining(['clock n2', 'clock n3']),
  });
});

it('leaders leave a slow disk, stay away while it comes and goes, and return once it has recovered', async () => {
  const slow = await begin();
  setSyncMs(slow, 2_000);
  await cluster.run(25_000);
  expect(slow.running.stats().groupsLed).toBe(0);
  expect(await status()).toMatchObject({ singlePointsOfFailure: [], found: [`disk-slow ${slow.id}`] });
  const before = terms();
  for (let round = 0; round < 3; round += 1) {
    slow.store.weather = PROMPT_DISK;
    await cluster.run(4_000);
    setSyncMs(slow, 2_000);
    await cluster.run(20_000);
  }
  expect(terms()).toEqual(before);
  slow.store.weather = PROMPT_DISK;
  await cluster.until(() => cluster.leaderOf(group) === slow, 'it leads again', 120_000);
});

it('equally slow disks are reported, but move no leader and take no node out of service', async () => {
  await begin();
  const before = terms();
  for (const node of cluster.nodes) setSyncMs(node, 2_000);
  await cluster.run(40_000);
  expect(terms()).toEqual(before);
  expect(cluster.nodes.map(({ running }) => running.isCutOff())).toEqual([false, false, false]);
  expect((await status()).found).toEqual(cluster.nodes.map(({ id }) => `disk-slow ${id}`));
});

it('a stall of all disks at once moves no leader and blames no disk', async () => {
  await begin();
  const before = terms();
  for (let round = 0; round < 4; round += 1) {
    for (const { store } of cluster.nodes) store.stalledUntilMs = cluster.time.nowMs + 4_500;
    await cluster.execute(group, purchase(cluster.time.nowMs, `stalled-${round}`));
    await cluster.run(2_700);
    expect((await status()).found).toEqual([]);
  }
  expect(terms()).toEqual(before);
});

it('a machine that was paused during a write does not blame its disk', async () => {
  const leader = await begin();
  const follower = cluster.nodes.find((node) => node !== leader)!;
  follower.store.stalledUntilMs = cluster.time.nowMs + 5_500;
  await cluster.execute(group, purchase(cluster.time.nowMs, 'paused'));
  follower.clock.runQueue.pause();
  await cluster.run(5_000);
  follower.clock.runQueue.resume();
  await cluster.run(5_000);
  expect((await status()).found).toEqual([]);
  expect(follower.running.isCutOff()).toBe(false);
});

it.each([1, 3])(
  'with an ack quorum of %i, no leadership goes to a node that cannot reach a needed voter',
  async (ackQuorum) => {
    const leader = await begin(ackQuorum);
    const [target, other] = cluster.nodes.filter((node) => node !== leader);
    cluster.network.cut(target!.id, other!.id);
    await cluster.run(10_000);
    const { term } = leader.replica(group)!;
    const change = { kind: 'transferLeader', node: target!.id } as const;
    void client.cluster.changeGroup(group, change).catch(() => undefined);
    await cluster.run(15_000);
    expect(leader.replica(group)).toMatchObject({ isLeader: true, term });
  },
);

it('a leader that reaches too few voters for a sale hands over to a voter that reaches enough', async () => {
  const leader = await begin(3);
  const [bridge, other] = cluster.nodes.filter((node) => node !== leader);
  cluster.network.cut(leader.id, other!.id);
  await cluster.run(15_000);
  expect(cluster.leaderOf(group)?.id).toBe(bridge!.id);
  const { answer } = await cluster.execute(group, purchase(cluster.time.nowMs, 'bridged'));
  expect(answer?.order).toBeTruthy();
  const { term } = bridge!.replica(group)!;
  await cluster.run(90_000);
  expect(bridge!.replica(group)).toMatchObject({ isLeader: true, term });
});

it('a leader stays if the voter that a sale needs is lost to all nodes', async () => {
  const leader = await begin(3);
  const [later, lost] = cluster.nodes.filter((node) => node !== leader);
  const { term } = leader.replica(group)!;
  cluster.network.cut(leader.id, lost!.id);
  await cluster.run(2_000);
  cluster.network.cut(later!.id, lost!.id);
  await cluster.run(30_000);
  expect(leader.replica(group)).toMatchObject({ isLeader: true, term });
});

it('a leader that needs a full disk for a sale hands over to a voter that does not', async () => {
  const options = { nodes: 5, replicas: 5, ackQuorum: 4, storeLimits: { spaceScale: 1 / 64 } };
  ({ cluster, group } = await trainOnSale({ ...options, limits: { lowDiskBytes: 0 } }));
  const leader = await cluster.waitForLeader(group);
  const [full, other] = cluster.nodes.filter((node) => node !== leader);
  full!.disk.capacityBytes = full!.disk.usedBytes + 700 * 1_024;
  cluster.network.cut(leader.id, other!.id);
  await cluster.run(15_000);
  const { answer } = await cluster.execute(group, purchase(cluster.time.nowMs, 'bridged'));
  expect(answer?.order).toBeTruthy();
  const before = terms().at(-1);
  await cluster.run(90_000);
  expect(terms().at(-1)).toBe(before);
});
