/** Tests how soon, in virtual time, the lines of a dead node get new leaders, and that live nodes are not taken for dead. */
import { expect, it } from 'vitest';
import { Cluster, type SimNode } from '../sim/cluster.js';
import { lineEntry } from '../sim/sample-commands.js';

const LINES = 60;

const REST = [
  ['awake', 0],
  ['asleep', 20_000],
] as const;

let cluster: Cluster;

const groups = (): readonly number[] =>
  cluster
    .live()[0]!
    .replicas()
    .map(({ group }) => group);

const ledBy = (node: SimNode): readonly number[] =>
  groups().filter((group) => node.replica(group)?.isLeader === true);

async function spread(seed = 7): Promise<SimNode> {
  cluster = await Cluster.start({ seed });
  await cluster.registerLines(Array.from({ length: LINES }, (_, at) => lineEntry(`line-${at}`)));
  const allLed = (): boolean =>
    groups().length > LINES && groups().every((group) => cluster.leaderOf(group) !== undefined);
  await cluster.until(allLed, 'all are led');
  return [...cluster.live()].sort((a, b) => ledBy(b).length - ledBy(a).length)[0]!;
}

/** @returns the time in ms until each of these groups has a leader that can sell */
async function pauseOf(lost: readonly number[]): Promise<number> {
  const fromMs = cluster.time.nowMs;
  await cluster.until(
    () => lost.every((group) => cluster.leaderOf(group) !== undefined),
    'all are led again',
  );
  return cluster.time.nowMs - fromMs;
}

// The survivors learn of the exit at different times. In about one schedule of eight one of them is so late that the other wins every
// election, and placement has to balance the leaders afterwards. The spread is therefore checked over several schedules.
it.each(REST)(
  'a process that exits is replaced before any election timeout, groups %s',
  async (_, restMs) => {
    const differences: number[] = [];
    for (const seed of [5, 6, 7]) {
      if (differences.length > 0) cluster.shutDown();
      const node = await spread(seed);
      await cluster.run(restMs);
      const lost = ledBy(node);
      expect(lost.length).toBeGreaterThan(LINES / 4);
      node.kill();
      expect(await pauseOf(lost)).toBeLessThan(600);
      const [most, fewest] = cluster.live().map((other) => ledBy(other).length);
      differences.push(Math.abs(most! - fewest!));
    }
    expect(differences.sort((a, b) => a - b)[1]).toBeLessThan(LINES / 10);
  },
);

it('a node that restarts before its absence is noticed leads none of the groups of its previous process', async () => {
  const node = await spread();
  cluster.network.silentDeaths = 1;
  const lost = ledBy(node);
  node.kill();
  await cluster.finish(node.start());
  expect(await pauseOf(lost)).toBeLessThan(900);
});

it('a machine that disappears silently is replaced only after a timeout', async () => {
  const node = await spread();
  cluster.network.silentDeaths = 1;
  const lost = ledBy(node);
  node.kill();
  expect(await pauseOf(lost)).toBeGreaterThan(1_000);
});

it('a silent leader is replaced by elapsed time, however late the ticks of the election timeout come', async () => {
  const node = await spread();
  await cluster.run(20_000);
  cluster.network.silentDeaths = 1;
  const lost = ledBy(node);
  node.kill();
  let stalls = true;
  for (const { clock } of cluster.live()) {
    const stall = (): void => {
      clock.runQueue.pause();
      cluster.time.at(cluster.time.nowMs + 350, () => {
        clock.runQueue.resume();
        if (stalls) cluster.time.at(cluster.time.nowMs + 10, stall);
      });
    };
    stall();
  }
  const pauseMs = await pauseOf(lost);
  stalls = false;
  expect(pauseMs).toBeLessThan(5_000);
});

it('a process that pauses briefly keeps all its leaderships', async () => {
  const node = await spread();
  const led = ledBy(node);
  const terms = led.map((group) => node.replica(group)?.term);
  node.clock.runQueue.pause();
  await cluster.run(800);
  node.clock.runQueue.resume();
  await cluster.run(3_000);
  expect(led.map((group) => node.replica(group)?.isLeader)).not.toContain(false);
  expect(led.map((group) => node.replica(group)?.term)).toEqual(terms);
});
