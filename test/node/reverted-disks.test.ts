/** Tests a node that is reverted to an image of its running disk. `test/sim/reverts/` tries such reverts at random moments. */
import { describe, expect, it } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { askStatus } from '../../src/health/status.js';
import { PEERS_FILE } from '../../src/store/directory/peer-boot-ids.js';
import { dumpOrders } from '../../src/store/dump-orders.js';
import { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import type { Cluster, ClusterOptions, SimNode } from '../sim/cluster.js';
import { purchase, RUN } from '../sim/sample-commands.js';
import { connect } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';

let cluster: Cluster;
let group: number;
let client: RailkvClient;

async function begin(options: Partial<ClusterOptions> = {}): Promise<void> {
  ({ cluster, group } = await trainOnSale(options, 40));
  client = await connect(cluster, 'tests');
}

async function buy(id: string): Promise<string> {
  const { answer, failure } = await cluster.execute(group, purchase(cluster.time.nowMs, id));
  expect(answer?.order?.reference, JSON.stringify(failure)).toBeTruthy();
  return answer?.order?.tickets?.[0]?.seat ?? '';
}

const start = async (...ids: string[]): Promise<void> => {
  for (const id of ids) await cluster.finish(cluster.node(id).start());
};

/** Stops the nodes `asleep`, takes an image of n2, sells a seat, cuts the power of all nodes, and reverts n2. */
async function revertAfterSale(...asleep: string[]): Promise<SimNode> {
  for (const id of asleep) await cluster.finish(cluster.node(id).stop());
  await buy('before');
  const node = cluster.node('n2');
  const image = node.disk.image();
  await buy('lost');
  await buy('last');
  await cluster.run(2_000);
  cluster.shutDown();
  node.disk.restore(image);
  return node;
}

async function standingAside(): Promise<string[]> {
  const { problems } = await cluster.finish(askStatus(client, {}));
  return problems
    .map(({ kind, subject }) => `${kind} ${subject}`)
    .filter((text) => !text.includes('nothing-on-sale'));
}

async function ordersOn({ disk }: SimNode): Promise<string[]> {
  const copy = new MemoryDisk();
  copy.restore(disk.image());
  const lines: string[] = [];
  for await (const { key, value } of dumpOrders(copy)) lines.push(`${key} ${value}`);
  return lines;
}

describe('an image of a running node', () => {
  it('is refused by a witness after 100 starts, and stays refused while that witness is down', async () => {
    await begin();
    const node = await revertAfterSale('n3');
    for (let starts = 0; starts < 100; starts += 1) {
      await start('n2');
      node.kill();
    }
    await start('n1', 'n2');
    await cluster.until(() => !node.up, 'the old copy stops');
    expect(node.exitReason).toContain('node n1 refuses this node');
    cluster.shutDown();
    await start('n3', 'n2');
    expect(node.up).toBe(false);
    expect(node.exitReason).toContain('at an earlier start');
    await start('n1');
    expect(await buy('after')).toBe('1D');
  });

  it('is named by the status also after its witnesses have restarted, with the advice to replace it', async () => {
    await begin();
    const node = await revertAfterSale();
    await start('n1', 'n2');
    await cluster.until(() => !node.up, 'the old copy stops');
    cluster.shutDown();
    await start('n1', 'n3', 'n2');
    await cluster.run(10_000);
    const { problems } = await cluster.finish(askStatus(client, {}));
    expect(problems.find(({ subject }) => subject === 'n2')).toMatchObject({
      kind: 'node-refused',
      next: expect.stringContaining('railkv node decommission n2 --lost') as string,
    });
  });
});

describe('a witness that returns after the others have sold with a reverted node', () => {
  it('stands aside with its orders, serves no reads, and stops no sales, also after restarts', async () => {
    await begin();
    await revertAfterSale('n3');
    await start('n2', 'n3');
    expect(await buy('second')).toBe('1B');
    for (let round = 0; round < 2; round += 1) {
      await start('n1');
      await cluster.run(10_000);
      await buy(`later-${round}`);
      expect(await standingAside()).toContain('node-stands-aside n1');
      expect((await standingAside()).join()).not.toMatch(/aside n[23]|isolated|partition/);
      await expect(
        cluster.readRun(cluster.node('n1'), { routed: { group }, run: RUN }),
      ).rejects.toMatchObject({
        reason: 'REPLICA_DAMAGED',
      });
      for (const node of cluster.nodes) await cluster.finish(node.stop());
      await start('n2', 'n3');
    }
    const kept = await ordersOn(cluster.node('n3'));
    expect((await ordersOn(cluster.node('n1'))).filter((line) => !kept.includes(line))).toEqual([
      'jinghu/G1/2026-12-02/lost buyer "tests", stops 0 to 3, 1-1B sold',
      'jinghu/G1/2026-12-02/last buyer "tests", stops 0 to 3, not applied, so its outcome is unknown',
    ]);
  });

  it('does not stand aside if the witnesses are a majority', async () => {
    await begin({ nodes: 5, replicas: 5, ackQuorum: 3 });
    const node = await revertAfterSale('n5');
    await start('n2', 'n5');
    await cluster.run(3_000);
    await start('n1', 'n3', 'n4');
    await cluster.until(() => !node.up, 'the old copy stops');
    expect(await buy('after')).toBe('1D');
    expect((await standingAside()).join()).not.toContain('aside');
  });
});

it('an idle cluster writes nothing about the progress of its nodes', async () => {
  await begin();
  await buy('last');
  await cluster.run(120_000);
  const fileOf = ({ disk }: SimNode) => disk.image().files.find(([name]) => name === PEERS_FILE)?.[1];
  const before = cluster.nodes.map(fileOf);
  await cluster.run(20_000);
  expect(cluster.nodes.map((node, at) => Buffer.compare(fileOf(node)!, before[at]!))).toEqual([0, 0, 0]);
});
