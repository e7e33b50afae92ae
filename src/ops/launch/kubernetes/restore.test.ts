/** Restores the recorded backup of release 0.9 through the chart's Jobs and init container. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { freePorts } from '../../../../test/cluster/node-processes.js';
import { projectRoot } from '../../../../test/cluster/project-root.js';
import { runWith } from '../../../cli/testing/fakes.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { audit } from '../../../store/audit.js';
import { LevelDisk } from '../../../store/level/level-disk.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { restoreSnapshot } from '../../backup/restore.js';
import { readNodeRecord } from './node-record.js';
import { renewRelease } from './prepare-release.js';
import type { RestoreRequest } from './release.js';
import { fetchDirectory, serveDirectories } from './restore-transfer.js';
import { type RestoreParts, runRestore } from './run-restore.js';
import { Namespace } from './testing/namespace.js';

const reason = (code: string) => expect.objectContaining({ reason: code });

const recorded = temporaryFolder();
execFileSync('tar', ['-xzf', join(projectRoot, 'test/cluster/written-by-b520e9d8/files.tar.gz')], {
  cwd: recorded,
});

async function writePoint({ point }: RestoreRequest, folder: string): Promise<number> {
  const source = ['--target', join(recorded, 'backup'), '--key-from', join(recorded, 'keys/backup.key')];
  const wanted = point === undefined ? [] : ['--point', String(point)];
  const { stdout } = await runWith([
    'backup',
    'restore',
    ...source,
    ...wanted,
    '--snapshot',
    folder,
    '--yes',
    '-o',
    'json',
  ]);
  return JSON.parse(stdout).point.number;
}

/** Installs a release with the value `restore` beside the Secret rail-authority of a lost cluster. */
async function installed(restore: RestoreRequest = {}): Promise<Namespace> {
  const [lost, space] = [new Namespace(), new Namespace()];
  await lost.revise();
  space.secrets.set('rail-authority', lost.secrets.get('rail-authority')!);
  space.hasStatefulSet = false;
  await space.revise({ restore });
  space.hasStatefulSet = true;
  space.restorePort = (await freePorts(1))[0]!;
  return space;
}

/** Runs the restore's Job. `whileServing` runs once the data is ready, and kills the Job by throwing. */
function runJob(
  space: Namespace,
  restore: RestoreRequest,
  whileServing: () => Promise<unknown>,
  changes: Partial<RestoreParts> = {},
) {
  const job = {
    version: '0',
    environment: {},
    nowMs: Date.now,
    progress: () => ({ update() {}, stop() {} }),
  };
  return space.revise({ restore }, ({ api, release, work }) =>
    runRestore({
      ...{ api, release, work, writePoint, listen: { host: '127.0.0.1', port: space.restorePort } },
      restore: async (snapshot, values) => void (await restoreSnapshot(job, snapshot, values)),
      pause: async () => void (await whileServing()),
      ...changes,
    }),
  );
}

const killedAfter = (work: () => Promise<unknown>) => async () => {
  await work();
  throw new Error('killed');
};

async function replicasOf(directory: string) {
  const found = await Array.fromAsync(audit(new LevelDisk(directory)));
  return found.flatMap((each) => (each.kind === 'group' ? { ...each, replica: 0 } : []));
}

const formerlyOf = (space: Namespace): string[] =>
  JSON.parse(String(space.secrets.get('rail-authority')?.files['deployment.json'])).formerly;

describe('a restore into the volumes of a release', () => {
  it('gives all nodes the same replicas, although its Job was killed between them and the backup has gone on', async () => {
    const space = await installed();
    const volumes = [temporaryFolder(), temporaryFolder(), temporaryFolder()];
    await expect(space.start(0, volumes[0])).rejects.toThrow('the restore has not finished yet');
    const earlier = { writePoint: (_: unknown, folder: string) => writePoint({ point: 8 }, folder) };
    const first = killedAfter(() => space.start(0, volumes[0]));
    await expect(runJob(space, {}, first, earlier)).rejects.toThrow('killed');
    await expect(space.start(1, volumes[1])).rejects.toEqual(reason('UNREACHABLE'));
    expect(existsSync(join(volumes[1]!, 'n2'))).toBe(false);
    const rest = () => Promise.all([space.start(1, volumes[1]), space.start(2, volumes[2])]);
    expect(await runJob(space, {}, rest)).toEqual(['n2', 'n3']);

    const replicas = await replicasOf(join(volumes[0]!, 'n1'));
    expect(replicas).toHaveLength(3);
    expect(await replicasOf(join(volumes[1]!, 'n2'))).toEqual(replicas);
    expect(await replicasOf(join(volumes[2]!, 'n3'))).toEqual(replicas);
    expect((await readNodeRecord(space.api, 'rail'))?.restore?.prepared?.point).toBe(8);
  });

  it('never restores again, also after the loss of every volume', async () => {
    const restore = { snapshot: join(recorded, 'snapshot') };
    const space = await installed(restore);
    await runJob(space, restore, () => Promise.all([0, 1, 2].map((pod) => space.start(pod))));
    const before = await readNodeRecord(space.api, 'rail');
    await space.revise({ restore });
    await space.revise({ restore }, renewRelease);
    expect(await runJob(space, restore, () => expect.unreachable())).toEqual([]);
    await expect(space.start(0)).rejects.toEqual(reason('NODE_DIRECTORY_MISSING'));
    await expect(space.revise({ restore: { point: 5 } })).rejects.toEqual(reason('ALREADY_EXISTS'));
    await space.revise();
    expect(await readNodeRecord(space.api, 'rail')).toEqual(before);

    // After a second disaster, the saved values still name the first restore's source.
    space.hasStatefulSet = false;
    await expect(space.revise({ restore })).rejects.toThrow('would discard all of its sales');
    space.secrets.delete('rail-record');
    await space.revise({ restore });
    expect(formerlyOf(space)).toContain(before?.clusterId);
  });

  it('refuses a source that has changed since the first volume got its data', async () => {
    const space = await installed();
    await expect(
      runJob(
        space,
        {},
        killedAfter(() => space.start(0)),
      ),
    ).rejects.toThrow('killed');
    const other = { writePoint: (_: unknown, folder: string) => writePoint({ point: 5 }, folder) };
    await expect(runJob(space, {}, () => space.start(1), other)).rejects.toThrow('the source has changed');
  });

  it('shows its error in the pods of the nodes, and continues with corrected values', async () => {
    const space = await installed({ point: 99 });
    const failing = () => {
      throw new CommandFailed('NO_RESTORE_POINT', 'no point 99', { next: 'choose one, as with --point 5' });
    };
    await expect(runJob(space, { point: 99 }, async () => {}, { writePoint: failing })).rejects.toMatchObject(
      {
        details: { next: 'choose one, as with restore.point 5' },
      },
    );
    await expect(space.start(0)).rejects.toThrow('the restore has failed: no point 99');
    await space.revise({ restore: { point: 5 } });
    await expect(runJob(space, { point: 99 }, async () => {}, { writePoint: failing })).rejects.toThrow(
      'a later revision',
    );
    const all = () => Promise.all([0, 1, 2].map((pod) => space.start(pod)));
    expect(await runJob(space, { point: 5 }, all)).toHaveLength(3);
  });

  it.each([
    ['claims', { claims: ['data-rail-0'], hasStatefulSet: false }],
    ['nodes', { claims: [], hasStatefulSet: true }],
  ])('changes nothing in a release that has %s, and begins once they are deleted', async (_, state) => {
    const space = new Namespace();
    const { clusterId } = (await space.revise()) as { clusterId: string };
    await space.start(0);
    const before = new Map(space.secrets);
    await expect(Object.assign(space, state).revise({ restore: {} })).rejects.toEqual(
      reason('ALREADY_EXISTS'),
    );
    expect(space.secrets).toEqual(before);
    await Object.assign(space, { claims: [], hasStatefulSet: false }).revise({ restore: {} });
    expect((await readNodeRecord(space.api, 'rail'))?.nodes).toMatchObject(Array(3).fill({ restores: true }));
    expect(formerlyOf(space)).toEqual([clusterId]);
  });

  it('can refund the payments of a cluster that is younger than the copy of the authority', async () => {
    const space = await installed({ from: 'rail-mistyped' });
    space.ready = [];
    await space.revise({ restore: { from: 'rail-younger' }, template: 'corrected' });
    expect(formerlyOf(space)).toEqual(expect.arrayContaining(['rail-mistyped', 'rail-younger']));
  });

  it('gives no restored node an id that the saved values declare lost', async () => {
    const space = Object.assign(new Namespace(), { hasStatefulSet: false });
    const values = { restore: {}, lost: ['n2', 'n2-2'] };
    await space.revise(values);
    await Object.assign(space, { hasStatefulSet: true }).revise(values);
    expect((await readNodeRecord(space.api, 'rail'))?.nodes.map(({ id }) => id)).toEqual([
      'n1',
      'n2-3',
      'n3',
    ]);
    expect(space.decommissioned).toEqual([]);
  });

  it("asks for the saved cluster's Secret if its orders need its keys", async () => {
    const space = Object.assign(new Namespace(), { hasStatefulSet: false });
    const deploy = {
      services: [{ host: 'services-0', client: 's.test:7401', http: 's.test:7402' }],
      bank: { host: 'bank', listen: 'b.test:7600' },
    };
    const file = { cluster: { name: 'rail' }, services: { fares: recorded }, deploy };
    await expect(space.revise({ restore: {}, file })).rejects.toMatchObject({
      next: expect.stringContaining("create the saved cluster's Secret rail-authority first"),
    });
    expect(space.secrets.size).toBe(0);
  });
});

it('hands a data directory only to a node that has the key', async () => {
  const [data, copy] = [temporaryFolder(), temporaryFolder()];
  execFileSync('mkdir', ['-p', join(data, 'n1/log')]);
  writeFileSync(join(data, 'n1/log/1'), 'entry');
  const source = { host: '127.0.0.1', port: (await freePorts(1))[0]!, key: 'ab'.repeat(32) };
  await using _server = await serveDirectories(data, ['n1'], source);
  await expect(fetchDirectory({ ...source, key: 'cd'.repeat(32) }, 'n1', copy)).rejects.toEqual(
    reason('UNREACHABLE'),
  );
  await expect(fetchDirectory(source, 'n2', copy)).rejects.toThrow('status 404');
  expect(readdirSync(copy)).toEqual([]);
  await fetchDirectory(source, 'n1', copy);
  expect(readFileSync(join(copy, 'log/1'), 'utf8')).toBe('entry');
});
