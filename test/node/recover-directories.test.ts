/** Tests the recovery of a cluster from images of its disks. `test/sim/reverts/all-disks.ts` takes such images at random moments. */
import { describe, expect, it } from 'vitest';
import { askStatus } from '../../src/health/status.js';
import { VERSIONS } from '../../src/proto/versions.js';
import { LEVEL_HOLD_KEY } from '../../src/rules/cluster/level-hold.js';
import type { MemoryDiskImage } from '../../src/store/memory/memory-disk.js';
import { BUCKET_PLACEMENT } from '../../src/store/state/key-bytes.js';
import { TABLE_ROWS } from '../../src/store/state/physical-key.js';
import { changeGroup } from '../sim/change-group.js';
import type { Cluster, ClusterOptions } from '../sim/cluster.js';
import { recoverDirectories, resumeSales } from '../sim/recover.js';
import { LINE, lineEntry, purchase } from '../sim/sample-commands.js';
import { at, connect, onSale, runOf, soldOf } from '../sim/split-world.js';

let cluster: Cluster;
let group: number;
let images: Map<string, MemoryDiskImage>;
let orders = 0;

async function begin(options: Partial<ClusterOptions>): Promise<void> {
  ({ cluster, group } = await onSale(options));
  images = new Map();
}

async function buy(train = 'G1', inGroup = group): Promise<string | undefined> {
  const command = purchase(cluster.time.nowMs, `order-${orders++}`, { run: runOf(train) });
  const { answer, failure } = await cluster.execute(inGroup, command);
  return failure?.reason ?? answer?.order?.tickets?.[0]?.seat ?? undefined;
}

function takeImages(...ids: readonly string[]): void {
  for (const id of ids) images.set(id, cluster.node(id).disk.image());
}

/** Sells one seat before each image and one after the last, so that each image is a witness against the earlier ones. */
async function takeImagesInTurn(): Promise<void> {
  for (const { id } of cluster.nodes) {
    await buy();
    await cluster.run(3_000);
    takeImages(id);
  }
  await buy();
}

function putImagesBack(): void {
  cluster.shutDown();
  for (const [id, image] of images) cluster.node(id).disk.restore(image);
}

async function start(...ids: readonly string[]): Promise<void> {
  for (const id of ids) await cluster.finish(cluster.node(id).start());
  await cluster.run(10_000);
}

async function sold(train = 'G1'): Promise<number> {
  await cluster.run(3_000);
  return await soldOf(cluster, await connect(cluster, 'auditor'), runOf(train));
}

const membersOf = async (id: number): Promise<string[]> =>
  (await cluster.waitForLeader(id)).replica(id)?.meta.members.map(({ node }) => node) ?? [];

describe('a recovery from images of all disks', () => {
  it.each([1, 2, 3, 5])(
    'keeps the sales of the newest image of %i nodes, as the status advises',
    async (nodes) => {
      await begin({ nodes, replicas: nodes, ackQuorum: Math.floor(nodes / 2) + 1 });
      await takeImagesInTurn();
      putImagesBack();
      await start(...[...images.keys()].reverse());
      const { problems } = await cluster.finish(askStatus(await connect(cluster, 'operator'), {}));
      const refused = problems.filter(({ kind }) => kind === 'node-refused');
      expect(refused.map(({ subject }) => subject)).toEqual([...images.keys()].slice(0, -1));
      for (const { next } of refused) expect(next).toContain('railkv recover directories');
      await recoverDirectories(cluster, []);
      expect(await sold()).toBe(nodes);
      await resumeSales(cluster);
      expect(await buy()).toBe(['1B', '1C', '1D', '', '2A'][nodes - 1]);
    },
  );

  it('is refused unless every node is either given or lost', async () => {
    await begin({});
    cluster.shutDown();
    cluster.nodes.pop();
    await expect(recoverDirectories(cluster, ['n9'])).rejects.toThrow('no directory is given for n3');
  });

  it('stops paid sales until the reconciliation, and keeps a held level', async () => {
    await begin({ sales: 'paid', versions: { ...VERSIONS, level: 32 } });
    await cluster.finish((await connect(cluster, 'operator')).kv.put(LEVEL_HOLD_KEY, 'held'));
    await cluster.run(1_000);
    for (const node of cluster.nodes) node.install(VERSIONS);
    await recoverDirectories(cluster, []);
    await cluster.run(10_000);
    const views = cluster.nodes.map(({ running }) => running.core.view);
    expect(views).toMatchObject(views.map(() => ({ level: 32, salesStopped: true })));
    const command = purchase(cluster.time.nowMs, 'early');
    const outcome = await cluster.execute(group, command, { role: 'service' });
    expect(JSON.stringify(outcome)).toContain('the cluster was restored and may have lost sales');
  });

  it('refuses the two sides of a fork, and continues from either alone', async () => {
    await begin({});
    await cluster.finish(cluster.node('n3').stop());
    takeImages('n2');
    await buy();
    await buy();
    await cluster.run(3_000);
    putImagesBack();
    await start('n2', 'n3');
    expect(await buy()).toBe('1A');
    await cluster.run(1_000);
    await expect(recoverDirectories(cluster, [])).rejects.toThrow(
      'n1 and n2 have worked with different copies of n2',
    );
    await expect(recoverDirectories(cluster, ['n2'])).rejects.toThrow('n1 and n3 have worked');
    takeImages('n1', 'n2', 'n3');
    await recoverDirectories(cluster, ['n1']);
    expect(await sold()).toBe(1);
    putImagesBack();
    await recoverDirectories(cluster, ['n2', 'n3']);
    expect(await sold()).toBe(2);
  });

  it('ends a group that lacks a split where its child begins, and keeps the sales of both', async () => {
    await begin({ nodes: 2, replicas: 1, ackQuorum: 1 });
    const [early = ''] = await membersOf(group);
    const late = early === 'n1' ? 'n2' : 'n1';
    await buy('G1');
    await buy('G7');
    takeImages(early);
    const child = (await changeGroup(cluster, group, { splitGroup: { key: at('G5') } })).child?.group ?? 0;
    await changeGroup(cluster, child, { moveReplica: { fromNodeId: early, toNodeId: late } });
    await buy('G7', child);
    takeImages(late);
    putImagesBack();
    await recoverDirectories(cluster, []);
    expect([await sold('G1'), await sold('G7')]).toEqual([1, 2]);
    await resumeSales(cluster);
    expect([await buy('G1'), await buy('G7', child)]).toEqual(['1B', '1C']);
  });

  it('takes the rows of a child that no directory has from its parent', async () => {
    await begin({ nodes: 2, replicas: 1, ackQuorum: 1 });
    const [early = ''] = await membersOf(group);
    await buy('G7');
    takeImages(early);
    const child = (await changeGroup(cluster, group, { splitGroup: { key: at('G5') } })).child?.group ?? 0;
    await cluster.run(3_000);
    putImagesBack();
    await recoverDirectories(cluster, []);
    expect(await sold('G7')).toBe(1);
    await resumeSales(cluster);
    expect(await buy('G7', child)).toBe('1B');
  });

  it('takes those rows from an older replica of the parent if the newest has split', async () => {
    await begin({ nodes: 3, replicas: 2 });
    const [early = '', late = ''] = (await membersOf(group)).sort();
    const other = cluster.nodes.find(({ id }) => id !== early && id !== late)?.id ?? '';
    await buy('G7');
    takeImages(early, other);
    const child = (await changeGroup(cluster, group, { splitGroup: { key: at('G5') } })).child?.group ?? 0;
    await changeGroup(cluster, child, { moveReplica: { fromNodeId: late, toNodeId: other } });
    await buy('G1');
    await cluster.run(5_000);
    putImagesBack();
    await recoverDirectories(cluster, []);
    expect([await sold('G1'), await sold('G7')]).toEqual([1, 1]);
  });

  it('adds the groups that the newest directory of group 0 does not know', async () => {
    await begin({ nodes: 2, replicas: 2, withoutPlacement: 1 });
    takeImages('n1');
    const child = (await changeGroup(cluster, group, { splitGroup: { key: at('G5') } })).child?.group ?? 0;
    const [added] = await cluster.registerLines([lineEntry('later')]);
    await cluster.run(1_000);
    await buy('G7', child);
    putImagesBack();
    await recoverDirectories(cluster, []);
    expect(await sold('G7')).toBe(1);
    expect(await cluster.registerLines([lineEntry('later')])).toEqual([added]);
  });

  it('continues from the next log if the newest replica is corrupt, and reports that', async () => {
    await begin({ nodes: 2, replicas: 2 });
    await buy();
    takeImages('n1');
    await buy();
    await cluster.run(3_000);
    const { disk } = cluster.node('n2');
    await cluster.finish(cluster.node('n2').stop());
    putImagesBack();
    const isOfLine = (key: Uint8Array): boolean =>
      key[0] === TABLE_ROWS && key[1] !== BUCKET_PLACEMENT && Buffer.from(key).includes(LINE);
    expect(disk.flipBit('state', disk.keys('state').findLast(isOfLine)!, 3)).toBe(true);
    expect((await recoverDirectories(cluster, [])).corrupt).toEqual([{ group, node: 'n2' }]);
    expect(await sold()).toBe(1);
  });

  it('replaces a group that is gone only if that is allowed', async () => {
    await begin({ nodes: 2, replicas: 1, ackQuorum: 1 });
    await cluster.run(1_000);
    const lost = await membersOf(group);
    await expect(recoverDirectories(cluster, lost)).rejects.toThrow(
      `group ${group}, or a part of it, is gone`,
    );
    const { groups } = await recoverDirectories(cluster, lost, { allowGone: true });
    expect(groups.find(({ saved }) => saved.group === group)).toMatchObject({ node: undefined });
    await expect(sold()).rejects.toMatchObject({ reason: 'RUN_NOT_FOUND' });
  });
});
