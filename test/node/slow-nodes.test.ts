/** Tests that slow nodes are not treated as dead, because elections would only add to the delay. */
import { afterEach, expect, it } from 'vitest';
import { type Logger, silentLogger } from '../../src/env/env.js';
import { Cluster, type SimNode } from '../sim/cluster.js';
import { CALM } from '../sim/network.js';
import { lineEntry } from '../sim/sample-commands.js';

const LINES = 12;
const GROUPS = Array.from({ length: LINES }, (_, at) => at + 1);

let cluster: Cluster;
let isOver = false;

afterEach(() => {
  isOver = true;
  return cluster.shutDown();
});

const allLed = (): boolean => GROUPS.every((group) => cluster.leaderOf(group) !== undefined);
const ledBy = (node: SimNode): number[] => GROUPS.filter((group) => node.replica(group)?.isLeader === true);
const terms = (): unknown[] => GROUPS.map((group) => cluster.leaderOf(group)?.replica(group)?.term);

/**
 * Starts a cluster in which no group quiesces, as during a sale.
 * @returns a node that leads at least one group
 */
async function start(): Promise<SimNode> {
  isOver = false;
  cluster = await Cluster.start({ seed: 11, limits: { quiesceAfterTicks: 1_000_000 } });
  await cluster.registerLines(GROUPS.map((at) => lineEntry(`line-${at}`)));
  await cluster.until(allLed, 'all are led');
  return await cluster.waitForLeader(LINES);
}

/** Starves the node of CPU: it repeatedly runs for a moment, and is then paused for `leastMs` to `mostMs`. */
function starve({ clock }: SimNode, leastMs: number, mostMs: number): void {
  const { time, random } = cluster;
  const stall = (): void => {
    if (isOver) return;
    clock.runQueue.pause();
    time.at(time.nowMs + random.between(leastMs, mostMs), () => {
      clock.runQueue.resume();
      time.at(time.nowMs + 150, stall);
    });
  };
  stall();
}

const SLOWNESS = {
  processors: () => {
    for (const node of cluster.nodes) starve(node, 100, 2_400);
  },
  links: () => {
    cluster.network.weather = { ...CALM, delayMsMin: 1_000, delayMsMax: 1_400 };
  },
  disks: () => {
    for (const { store } of cluster.nodes)
      store.weather = { syncMsMin: 1_500, syncMsMax: 2_000, readMsMax: 0 };
  },
};

it.each(Object.entries(SLOWNESS))(
  'slow %s elect leaders for those of a dead node, and keep them',
  async (_, slow) => {
    const node = await start();
    slow();
    await cluster.run(10_000);
    node.kill();
    await cluster.until(allLed, 'all are led again', 60_000);
    const before = terms();
    await cluster.run(60_000);
    expect(terms()).toEqual(before);
  },
);

it('two concurrent candidates do not split the vote when disks have just become slow', async () => {
  const node = await start();
  const others = cluster.nodes.filter((other) => other !== node);
  const led = ledBy(node);
  const next = led.map((group) => node.replica(group)!.term + 1);
  node.clock.runQueue.pause();
  for (const { store } of others) store.weather = { syncMsMin: 800, syncMsMax: 900, readMsMax: 0 };
  cluster.network.weather = { ...CALM, delayMsMin: 150, delayMsMax: 200 };
  const heirOf = (group: number) =>
    others.map((other) => other.replica(group)).find((each) => each?.isLeader);
  await cluster.until(() => led.every(heirOf), 'others lead', 60_000);
  expect(led.map((group) => heirOf(group)?.term)).toEqual(next);
});

it('the only slow node transfers its leaderships to the others, and gets them back once it is fast', async () => {
  const node = await start();
  const led = ledBy(node);
  starve(node, 1_500, 1_800);
  await cluster.until(() => ledBy(node).length === 0 && allLed(), 'others lead');
  const before = terms();
  await cluster.run(60_000);
  expect(terms()).toEqual(before);
  isOver = true;
  await cluster.until(() => ledBy(node).length >= led.length, 'it leads again', 120_000);
});

it.each([
  [5, ['n1']],
  // Two nodes cannot know which of them is the slow one.
  [3, []],
])('of %i nodes, a peer that receives nothing has no say in which one is slow', async (nodes, slow) => {
  isOver = false;
  cluster = await Cluster.start({ seed: 11, nodes });
  await cluster.run(5_000);
  for (const { id } of cluster.nodes) if (id !== 'n3') cluster.network.cutOneWay(id, 'n3');
  starve(cluster.node('n1'), 1_500, 1_800);
  await cluster.run(30_000);
  const found = cluster.nodes.filter(({ running }) => running.core.liveness.isSlowAlone());
  expect(found.map(({ id }) => id)).toEqual(slow);
});

it('two slow nodes of five both find that they are slow', async () => {
  isOver = false;
  cluster = await Cluster.start({ seed: 11, nodes: 5 });
  await cluster.run(5_000);
  for (const id of ['n2', 'n4']) starve(cluster.node(id), 1_500, 1_800);
  await cluster.run(30_000);
  const found = cluster.nodes.filter(({ running }) => running.core.liveness.isSlowAlone());
  expect(found.map(({ id }) => id)).toEqual(['n2', 'n4']);
});

it('a leader waits for a slow voter if the other voter receives nothing', async () => {
  await start();
  const [quick, deaf, slow] = cluster.nodes;
  for (const { id } of [quick!, slow!]) cluster.network.cutOneWay(id, deaf!.id);
  starve(slow!, 1_500, 1_800);
  await cluster.run(20_000);
  await cluster.until(allLed, 'all are led again', 60_000);
  const before = terms();
  await cluster.run(60_000);
  expect(terms()).toEqual(before);
});

it('leaderships that must move go to a fast node, not to a slow one', async () => {
  await start();
  const [slow, quick, leaving] = cluster.nodes;
  starve(slow!, 1_500, 1_800);
  await cluster.until(() => ledBy(slow!).length === 0 && allLed(), 'others lead');
  await cluster.run(10_000);
  void leaving!.running.handOver();
  await cluster.run(500);
  expect(ledBy(quick!)).toEqual(GROUPS);
});

it('failover from an unresponsive node is as fast as before once the slowness is over', async () => {
  const node = await start();
  SLOWNESS.links();
  await cluster.run(10_000);
  cluster.network.weather = CALM;
  await cluster.run(60_000);
  expect(ledBy(node)).not.toEqual([]);
  cluster.network.silentDeaths = 1;
  node.kill();
  await cluster.until(allLed, 'all are led again', 2_600);
});

it('a pause of all nodes is not logged as a fault of each, but a node that stays slow logs it', async () => {
  isOver = false;
  const logged: string[] = [];
  const record = (_: object, message: string): void => void logged.push(message);
  const log: Logger = { ...silentLogger, warn: record, info: record, child: () => log };
  cluster = await Cluster.start({ seed: 11, log });
  await cluster.run(5_000);
  for (const { clock } of cluster.nodes) clock.runQueue.pause();
  await cluster.run(30_000);
  for (const { clock } of cluster.nodes) clock.runQueue.resume();
  await cluster.run(10_000);
  expect(logged.filter((message) => /unfit to lead|fault of this node/.test(message))).toEqual([]);
  starve(cluster.node('n1'), 1_500, 2_400);
  await cluster.until(() => logged.includes('this node is unfit to lead'), 'the slow node has logged it');
});
