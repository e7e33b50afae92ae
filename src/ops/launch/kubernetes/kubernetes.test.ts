/** Runs the chart's Job and init container against a Kubernetes API in memory. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { readNodeRecord, updateNodeRecord } from './node-record.js';
import { checkBackup, renewRelease } from './prepare-release.js';
import { Namespace } from './testing/namespace.js';

const reason = (code: string) => expect.objectContaining({ reason: code });

async function installed(): Promise<Namespace> {
  const space = new Namespace();
  await space.revise();
  return space;
}

describe('the volume of a node', () => {
  it('gets an id only once, also after its data is deleted or the release is installed again', async () => {
    const space = await installed();
    const data = temporaryFolder();
    expect([await space.start(1, data), await space.start(1, data)]).toEqual(['n2', 'n2']);
    expect((await readNodeRecord(space.api, 'rail'))?.nodes[1]).not.toHaveProperty('initial');
    await space.revise();
    await expect(space.start(1)).rejects.toEqual(reason('NODE_DIRECTORY_MISSING'));
    rmSync(join(data, 'n2'), { recursive: true });
    await expect(space.start(1, data)).rejects.toEqual(reason('NODE_DIRECTORY_MISSING'));
  });

  it('is the only one with its id, if two start at once', async () => {
    const space = await installed();
    const volumes = [temporaryFolder(), temporaryFolder()];
    await Promise.allSettled(volumes.map((data) => space.start(0, data)));
    expect(volumes.filter((data) => existsSync(join(data, 'n1')))).toHaveLength(1);
  });

  it('continues after a crash between its writes, which admits no other volume', async () => {
    const space = await installed();
    const data = temporaryFolder();
    space.writesLeft = 1;
    await expect(space.start(0, data)).rejects.toThrow('killed');
    space.writesLeft = Number.POSITIVE_INFINITY;
    await expect(space.start(0)).rejects.toEqual(reason('NODE_DIRECTORY_MISSING'));
    expect(await space.start(0, data)).toBe('n1');
  });

  it('joins under a new id, once its node is declared lost', async () => {
    const space = await installed();
    await space.start(1);
    await space.revise({ lost: ['n2'] });
    await space.revise({ lost: ['n2'] });
    expect(await space.start(1)).toBe('n2-2');
    expect(space).toMatchObject({ decommissioned: ['n2'], joined: ['n2-2'] });
  });
});

describe('a revision of the release', () => {
  it('keeps a record of format 1, whose initial data is not compressed', async () => {
    const space = await installed();
    const plain = (files = {}) =>
      Object.fromEntries(
        Object.entries<string>(files).map(([path, text]) => [
          path,
          gunzipSync(Buffer.from(text, 'base64')).toString('base64'),
        ]),
      );
    await updateNodeRecord(space.api, 'rail', (now) => ({
      ...now!,
      format: 1,
      nodes: now!.nodes.map((node) => ({ ...node, initial: plain(node.initial) })),
    }));
    await space.revise();
    const data = temporaryFolder();
    expect([await space.start(0, data), await space.start(0, data)]).toEqual(['n1', 'n1']);
    expect((await readNodeRecord(space.api, 'rail'))?.format).toBe(1);
  });

  it('fits nine nodes into the 1 MiB of a Secret', async () => {
    const space = new Namespace();
    await space.revise({ count: 9 });
    for (const { files } of space.secrets.values())
      expect(Buffer.concat(Object.values(files)).length).toBeLessThan(2 ** 20);
  });

  it('needs a backup or noBackup, unless the release exists', async () => {
    const space = new Namespace();
    await expect(space.revise({}, checkBackup)).rejects.toThrow('nothing would back this cluster up');
    await space.revise({ noBackup: true }, checkBackup);
    await space.revise({ file: { backup: {} } }, checkBackup);
    await space.revise();
    await space.revise({}, checkBackup);
  });

  it('tells the nodes which jobs it runs, so that status misses one that never starts', async () => {
    const space = new Namespace();
    await space.revise({ file: { cluster: { name: 'rail' }, deploy: { archive: { host: 'archive' } } } });
    expect(JSON.parse(String(space.secrets.get('rail-node')?.files['node-0__deployed.json']))).toMatchObject({
      release: 'rail',
      jobs: [{ name: 'archive', machine: 'rail-archive' }],
    });
  });

  it('renews its certificates, but not over the Secrets of another revision', async () => {
    const space = await installed();
    const certificate = () => String(space.secrets.get('rail-admin')?.files['admin__certs__operator.crt']);
    const first = certificate();
    await space.revise({ renews: true }, renewRelease);
    expect(certificate()).not.toBe(first);
    await space.revise({ count: 4 });
    await expect(space.revise({}, renewRelease)).rejects.toEqual(reason('NODE_STATE_CONFLICT'));
  });

  it('forces out only the terminating pod of a lost node, and not its successor', async () => {
    const space = await installed();
    space.terminating = ['rail-1', 'rail-2'];
    await space.revise({ lost: ['n2'] });
    await space.revise({ lost: ['n2'] });
    expect(space.forcedOut).toEqual(['rail-1']);
  });

  it.each([0, 1, 2])('can be repeated if its first Job died after %i writes', async (writes) => {
    const space = new Namespace();
    space.writesLeft = writes;
    await expect(space.revise()).rejects.toThrow('killed');
    space.writesLeft = Number.POSITIVE_INFINITY;
    const { clusterId } = (await space.revise()) as { clusterId: string };
    expect((await readNodeRecord(space.api, 'rail'))?.clusterId).toBe(clusterId);
    expect(await space.start(0)).toBe('n1');
  });

  it.each(['rail-authority', 'rail-record'])('creates no new cluster after the loss of %s', async (name) => {
    const space = await installed();
    await space.start(0);
    space.secrets.delete(name);
    await expect(space.revise()).rejects.toEqual(reason('NOT_FOUND'));
    expect(space.secrets.has(name)).toBe(false);
  });

  it('restarts no node while one is missing, unless that is overridden', async () => {
    const space = await installed();
    space.ready = ['rail-1', 'rail-2'];
    await expect(space.revise({ template: 'second' })).rejects.toEqual(reason('WOULD_STOP_SALES'));
    await space.revise({ template: 'second', checksRestart: false });
    await space.revise({ count: 4 });
  });

  it('refers to the values if the configuration is invalid', async () => {
    const revision = new Namespace().revise({ file: { cluster: { name: 'rail', replicas: 'many' } } });
    await expect(revision).rejects.toMatchObject({
      message: expect.not.stringContaining('values.yaml'),
      next: expect.stringContaining("the chart's values"),
    });
  });

  it('drops no node that is a member', async () => {
    const space = await installed();
    const before = new Map(space.secrets);
    await expect(space.revise({ count: 2 })).rejects.toThrow('n3 is not decommissioned');
    expect(space.secrets).toEqual(before);
  });
});
