import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '../../env/env.js';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { writeKnownCluster } from '../../server/main/known-cluster.js';
import { realEnv } from '../../server/main/real-env.js';
import { LevelDisk } from '../../store/level/level-disk.js';
import { NodeStore } from '../../store/node-store.js';
import { readClusterFile } from './cluster-file.js';
import { createNodes } from './create-nodes.js';
import { markInitialising, unfinishedIn } from './init-marker.js';

let folder: string;

beforeEach(() => {
  folder = temporaryFolder();
});

/** Clusters of one node each, which keep their data in the same place. */
function fileOf(node: string) {
  const path = join(folder, `${node}.yaml`);
  writeFileSync(
    path,
    `cluster: { name: ${node}, replicas: 1 }
insecure: true
dataDirectory: data
nodes:
  - { id: ${node}, peer: '127.0.0.1:0', client: '127.0.0.1:0', http: '127.0.0.1:0' }
`,
  );
  return readClusterFile(path);
}

const clusterOf = async (node: string): Promise<string> =>
  (await NodeStore.identityOf(new LevelDisk(join(folder, 'data', node)))).cluster;

const unfinished = async (node: string) => (await unfinishedIn(join(folder, 'data'))).get(node);

/** As each start of a node does. */
async function serveOnce(node: string): Promise<void> {
  const env = { ...realEnv('error', node), log: silentLogger };
  const disk = new LevelDisk(join(folder, 'data', node));
  await (await NodeStore.open(disk, { cluster: await clusterOf(node), node, env })).close();
}

async function leaveHalfMade(node: string, by: 'init' | 'restore'): Promise<void> {
  mkdirSync(join(folder, 'data', node), { recursive: true });
  await markInitialising(join(folder, 'data'), by, [node]);
  writeFileSync(join(folder, 'data', node, 'half'), 'made');
}

describe('incomplete node directories', () => {
  it("are recreated, and another cluster's directories beside them are left alone", async () => {
    const selling = await createNodes(fileOf('old'), '0.0.0');
    await leaveHalfMade('new', 'init');
    await expect(createNodes(fileOf('old'), '0.0.0')).rejects.toMatchObject({ reason: 'ALREADY_EXISTS' });
    expect(await clusterOf('old')).toBe(selling);
    const made = await createNodes(fileOf('new'), '0.0.0');
    expect([await clusterOf('old'), await clusterOf('new')]).toEqual([selling, made]);
    expect(existsSync(join(folder, 'data', 'new', 'half'))).toBe(false);
    expect(await unfinished('new')).toBeUndefined();
  });

  it('stay marked when other nodes are created in the same data directory', async () => {
    await leaveHalfMade('one', 'restore');
    await createNodes(fileOf('two'), '0.0.0');
    expect([await unfinished('one'), await unfinished('two')]).toEqual(['restore', undefined]);
  });

  it('from an interrupted restore are not replaced by an empty cluster', async () => {
    await leaveHalfMade('one', 'restore');
    await expect(createNodes(fileOf('one'), '0.0.0')).rejects.toMatchObject({ reason: 'RESTORE_UNFINISHED' });
    expect(existsSync(join(folder, 'data', 'one', 'half'))).toBe(true);
  });

  it('never include a directory that has served, even if it was moved to a marked path', async () => {
    const selling = await createNodes(fileOf('one'), '0.0.0');
    await serveOnce('one');
    await markInitialising(join(folder, 'data'), 'init', ['one']);
    await expect(createNodes(fileOf('one'), '0.0.0')).rejects.toMatchObject({ reason: 'ALREADY_EXISTS' });
    expect(await clusterOf('one')).toBe(selling);
  });
});

describe('the marker of an older version, which lists no nodes', () => {
  const leaveOldMark = (): void =>
    writeFileSync(join(folder, 'data', '.initialising'), 'init was not finished\n');

  it('covers stores that never served: they are recreated, and those of other nodes stay marked', async () => {
    const halfMade = [await createNodes(fileOf('one'), '0.0.0'), await createNodes(fileOf('two'), '0.0.0')];
    leaveOldMark();
    expect([await unfinished('one'), await unfinished('two')]).toEqual(['init', 'init']);
    const made = await createNodes(fileOf('one'), '0.0.0');
    expect([await clusterOf('one'), await clusterOf('two')]).toEqual([made, halfMade[1]]);
    expect([await unfinished('one'), await unfinished('two')]).toEqual([undefined, 'init']);
  });

  it('does not cover a store that has served: that is reported and left unchanged', async () => {
    const selling = await createNodes(fileOf('one'), '0.0.0');
    await serveOnce('one');
    leaveOldMark();
    expect(await unfinished('one')).toBeUndefined();
    await expect(createNodes(fileOf('one'), '0.0.0')).rejects.toMatchObject({
      reason: 'ALREADY_EXISTS',
      message: expect.stringContaining(join(folder, 'data', 'one')) as string,
    });
    expect(await clusterOf('one')).toBe(selling);
  });

  it('does not cover a store that has recorded its peers, even if it was opened only once', async () => {
    const clusterId = await createNodes(fileOf('one'), '0.0.0');
    writeKnownCluster(join(folder, 'data', 'one'), { clusterId, revision: 1, removed: '', nodes: [] });
    leaveOldMark();
    expect(await unfinished('one')).toBeUndefined();
  });

  it('does not cover a node that joined a cluster', async () => {
    await createNodes(fileOf('one'), '0.0.0');
    rmSync(join(folder, 'data', 'one', 'identity')); // that of a node that joined is a folder further in
    writeFileSync(join(folder, 'data', 'one', 'node.json'), '{}');
    leaveOldMark();
    expect(await unfinished('one')).toBeUndefined();
  });
});
