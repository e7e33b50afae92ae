/** `railkv/testing` starts a cluster in one call, and leaves nothing behind. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { startCluster, type TestCluster, type TestClusterOptions } from 'railkv/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { isFree } from '../../src/ops/local-cluster/ports.js';
import { until } from '../until.js';
import { watch } from './faults/command-line.js';
import { projectRoot } from './project-root.js';

const HANG = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000); process.exit(1);';

/** Returns the option that makes Node.js run `code` before the cluster's program. */
const preload = (code: string): string => `--import=data:text/javascript,${encodeURIComponent(code)}`;

it('starts three nodes, and stop removes them', async () => {
  const cluster = await startCluster({ nodes: 3, timeoutMs: Number.POSITIVE_INFINITY });
  onTestFinished(cluster.stop);
  const railkv = await connect({ seeds: cluster.seeds, caller: 'app' });
  await railkv.kv.put('a', 'b');
  expect((await railkv.kv.get('a'))?.text).toBe('b');
  expect((await railkv.cluster.describe()).nodes).toHaveLength(3);
  await railkv.close();
  await cluster.stop();
  expect(existsSync(cluster.directory)).toBe(false);
  for (const seed of cluster.seeds) expect(await isFree(seed)).toBe(true);
});

it.each([
  ['ends without stop', ''],
  ['is killed with its process group', "process.kill(0, 'SIGKILL');"],
])('removes the cluster if the test process %s', async (_, ending) => {
  const code = `require('railkv/testing').startCluster().then((cluster) => {
    require('node:fs').writeSync(1, JSON.stringify(cluster));
    ${ending}
  });`;
  const { out } = await watch(process.execPath, ['-e', code], { cwd: projectRoot, detached: true }).ended;
  const { directory, seeds } = JSON.parse(out) as TestCluster;
  expect(seeds).toHaveLength(1);
  await until(async () => !existsSync(directory) && (await isFree(seeds[0] ?? '')));
});

it('listens on the chosen ports, and names one that is taken', async () => {
  // Ports below the system's ephemeral range, so that no other test is given one meanwhile.
  const addresses = (port: number) => Array.from({ length: 9 }, (_, at) => `127.0.0.1:${port + at}`);
  let port = 20_000;
  while ((await Promise.all(addresses(port).map(isFree))).includes(false)) port += 9;
  const cluster = await startCluster({ nodes: 3, port });
  onTestFinished(cluster.stop);
  expect(cluster.seeds).toEqual(addresses(port).slice(0, 3));
  expect(await Promise.all(addresses(port).map(isFree))).not.toContain(true);
  await expect(startCluster({ port: port + 8 })).rejects.toThrow(
    `port ${port + 8}, the client address of n1, is in use`,
  );
  await expect(startCluster({ port: 65_535 })).rejects.toThrow(
    'port is 65535: pass an integer from 1 to 65533',
  );
});

it('explains an invalid option and a start that takes too long', async () => {
  await expect(startCluster({ nodes: 2 } as unknown as TestClusterOptions)).rejects.toThrow(
    'nodes is 2: pass 1 or 3',
  );
  await expect(startCluster({ timeoutMs: 1 })).rejects.toThrow(/did not start: .*within 1 ms/);
});

it('ends a start that hangs, also while timers are faked', async () => {
  vi.stubEnv('NODE_OPTIONS', preload(HANG));
  vi.useFakeTimers();
  onTestFinished(() => void vi.unstubAllEnvs().useRealTimers());
  await expect(startCluster({ timeoutMs: 500 })).rejects.toThrow(/did not start: .*within 500 ms/);
});

it('keeps its own time when node:test fakes the timers of a CommonJS test', async () => {
  const script = `const { startCluster } = require('railkv/testing');
    const { timers } = require('node:test').mock;
    timers.enable();
    const starting = startCluster();
    timers.tick(3_600_000);
    starting.then(({ stop }) => stop());`;
  const { code, err } = await watch(process.execPath, ['-e', script], { cwd: projectRoot }).ended;
  expect(code, err).toBe(0);
});

it('accepts a cluster that became ready while this process was blocked beyond the timeout', async () => {
  const folder = temporaryFolder();
  const marker = join(folder, 'reported');
  const report = `import { writeFileSync } from 'node:fs';
    process.send(['127.0.0.1:1']);
    writeFileSync(${JSON.stringify(marker)}, '');`;
  vi.stubEnv('NODE_OPTIONS', preload(report + HANG));
  onTestFinished(() => void vi.unstubAllEnvs());
  // After this phase of the event loop, Node.js runs the expired timers before it reads the child's message.
  await setImmediate();
  const starting = startCluster({ timeoutMs: 1 });
  for (let waitedMs = 0; waitedMs < 60_000 && !existsSync(marker); waitedMs += 10)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
  const cluster = await starting;
  await cluster.stop();
  expect(cluster.seeds).toEqual(['127.0.0.1:1']);
});
