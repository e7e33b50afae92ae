/** Searches the decompressed database files of three real nodes for the data of an erased buyer. */
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { DELETED_KEPT_MS_MAX } from '../../src/rules/retention.js';
import { dataBlocks } from '../../src/store/level/table-check.js';
import { eventually } from '../eventually.js';
import { ALL_SERVICES, Cluster } from '../rig/cluster/cluster.js';
import { projectRoot } from './project-root.js';

const [ERASED, LABEL, KEPT] = ['erased-7f3a@example.org', 'Aunt Quixotia', 'kept-91bc@example.org'];

it('removes erased data from the files of all nodes within the deadline, although they restart', async () => {
  const directory = temporaryFolder();
  const clockFile = join(directory, 'clock');
  const setClocks = (wallMs: number, monotonicMs: number): void => {
    writeFileSync(`${clockFile}.new`, `${Math.floor(wallMs)} ${monotonicMs}`);
    renameSync(`${clockFile}.new`, clockFile);
  };
  setClocks(0, 0);
  vi.stubEnv('TEST_CLOCK_FILE', clockFile);
  vi.stubEnv(
    'NODE_OPTIONS',
    `--import=${pathToFileURL(join(projectRoot, 'dist/test/cluster/moving-clock.js')).href}`,
  );
  onTestFinished(() => void vi.unstubAllEnvs());
  const cluster = await Cluster.start({ directory, services: [ALL_SERVICES] });
  onTestFinished(() => cluster.end());
  const { nodes, nodeIds, railkv } = cluster;

  /** The databases that contain the text, such as `n1/log`. It throws if a file is being written or deleted. */
  const holding = (text: string): string[] =>
    nodeIds
      .flatMap((node) => [`${node}/log`, `${node}/state`])
      .filter((database) => {
        const folder = join(directory, 'data', database);
        return readdirSync(folder).some((name) => {
          const bytes = readFileSync(join(folder, name));
          return (name.endsWith('.ldb') ? dataBlocks(bytes) : [bytes]).some((block) => block.includes(text));
        });
      });
  const purgeTimes = (): number[] =>
    nodeIds.map((node) => {
      const text = readFileSync(join(nodes.dataDirectory(node), 'upkeep.json'), 'utf8');
      return (JSON.parse(text) as { purge: { atMs: number } }).purge.atMs;
    });

  await railkv.orders.updateContact({ email: KEPT }, { buyer: 'bob' });
  await railkv.orders.updateContact({ email: ERASED }, { buyer: 'alice' });
  await railkv.orders.updateSavedPassengers({ save: [{ label: LABEL, id: 'p-alice' }] }, { buyer: 'alice' });
  for (const node of nodeIds)
    expect(await cluster.cli.run('node', 'compact', node)).toMatchObject({ code: 0 });
  expect(await cluster.cli.run('buyer', 'erase', 'alice', '--yes')).toMatchObject({ code: 0 });
  for (const text of [ERASED, LABEL]) expect(holding(text)).toHaveLength(6);
  for (const service of cluster.services) await service.end();

  // Each process runs for only a minute of monotonic time, so that only the stored schedule can meet the deadline.
  for (const step of [1, 2]) {
    const before = await eventually('the schedules', purgeTimes);
    await nodes.endAll('SIGTERM');
    const wallMs = step * 0.4 * DELETED_KEPT_MS_MAX;
    setClocks(wallMs, 0);
    await cluster.startNodes(...nodeIds);
    setClocks(wallMs + 61_000, 61_000);
    await eventually('a purge on each node', () => purgeTimes().every((atMs, at) => atMs > before[at]!));
  }
  expect([holding(ERASED), holding(LABEL)]).toEqual([[], []]);
  expect(holding(KEPT)).toEqual(nodeIds.map((node) => `${node}/state`));
});
