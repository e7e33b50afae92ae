/** Runs `railkv snapshot save --keep` on real files, with the groups of a simulated cluster. */
import { mkdirSync, readdirSync, truncateSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { FakeTerminal, runWith } from '../../src/cli/testing/fakes.js';
import { sampleCluster } from '../../src/cli/testing/samples.js';
import type { ClusterApi, Route } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { LogGap } from '../../src/ops/backup/log/log-reading.js';
import { LogTail } from '../../src/ops/backup/log/log-tail.js';
import { SCRATCH_FOLDER } from '../../src/ops/backup/manifest.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { pb } from '../../src/proto/index.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const chunks = new Map<number, pb.SnapshotChunk[]>();
beforeAll(async () => {
  const { cluster, group } = await trainOnSale({ nodes: 1, ackQuorum: 1 });
  const scan = async (id: number): Promise<void> => {
    const found: pb.SnapshotChunk[] = [];
    for await (const chunk of cluster
      .node('n1')
      .services.admin.scanReplica(new pb.ScanReplicaRequest({ group: id, confirmed: true })))
      found.push(new pb.SnapshotChunk(chunk));
    chunks.set(id, found);
  };
  for (const id of [0, 1, group]) await cluster.finish(scan(id));
  cluster.shutDown();
});

let parent: string;
let saves = 0;
beforeEach(() => {
  // The recorded groups have no logs, so each snapshot is saved without a consistent cut.
  vi.spyOn(LogTail.prototype, 'begin').mockResolvedValue(new Map());
  vi.spyOn(LogTail.prototype, 'round').mockRejectedValue(new LogGap('the test has no logs'));
  parent = temporaryFolder();
});

/** @param beforeGroup is called before a group is sent */
function save(keep: string, beforeGroup: (group: number) => void = () => {}, day = ++saves) {
  const terminal = new FakeTerminal();
  terminal.time += day * 86_400_000;
  const route = { replicas: [{ replicaId: 1, nodeId: 'n1', learner: false }] } as unknown as Route;
  const cluster: Partial<ClusterApi> = {
    describe: async () => sampleCluster,
    nodes: async () => sampleCluster.nodes,
    mark: async () => new pb.MarkResponse({ nodes: ['n1'] }),
    routes: async () => [route],
    async *exportReplica(_node, group) {
      beforeGroup(group);
      yield* chunks.get(group) ?? [];
    },
  };
  return runWith(['snapshot', 'save', parent, '--keep', keep, '-o', 'json'], { cluster }, terminal);
}

const saved = async (...given: Parameters<typeof save>) => JSON.parse((await save(...given)).stdout);
const folders = (): string[] =>
  readdirSync(parent)
    .sort()
    .map((name) => join(parent, name));

it('keeps the newest snapshots, and always the one that it has just saved', async () => {
  const [first, second, third] = [await saved('2'), await saved('2'), await saved('2')];
  expect(third).toMatchObject({ removed: [first.directory], kept: [second.directory, third.directory] });
  expect(folders()).toEqual(third.kept);
  expect((await runWith(['snapshot', 'verify', third.directory])).code).toBe(EXIT.ok);
  const clockSetBack = await saved('1', undefined, -9);
  expect(folders()).toEqual([clockSetBack.directory]);
});

it('deletes the scratch data of a save that was killed', async () => {
  const partial = `${(await saved('1')).directory}.partial`;
  const database = join(partial, SCRATCH_FOLDER, 'replay');
  mkdirSync(database, { recursive: true });
  for (const path of [database, join(partial, SCRATCH_FOLDER), partial]) utimesSync(path, 0, 0);
  const { directory } = await saved('1');
  expect(folders()).toEqual([directory]);
});

it('saves the plain keys after the lines, so that the buyers’ lists contain every saved order', async () => {
  const order: number[] = [];
  await save('1', (group) => order.push(group));
  expect(order).toEqual([0, [...chunks.keys()].at(-1), 1]);
});

it('deletes no snapshot if the disk fills up, the new one is corrupt or the count is invalid', async () => {
  const { directory } = await saved('1');
  const full = await save('1', (group) => {
    if (group === 1)
      throw Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
  });
  expect(full.code).not.toBe(EXIT.ok);
  const corrupt = await save('1', (group) => {
    if (group === 1) truncateSync(join(folders().at(-1) ?? '', 'group-0.snapshot'), 20);
  });
  expect(corrupt.stdout + corrupt.stderr).toContain('SNAPSHOT_DAMAGED');
  expect((await save('0')).code).toBe(EXIT.usage);
  expect(folders()).toEqual([directory]);
});
