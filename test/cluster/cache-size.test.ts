/** The cache size as a real process chooses it from its heap limit. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { railkv } from './faults/command-line.js';
import { NodeProcesses } from './node-processes.js';

const environment = { NODE_OPTIONS: '--max-old-space-size=256' };
const directory = temporaryFolder();
let cluster: NodeProcesses;

beforeAll(async () => {
  const yaml = 'limits: { cache: 1GiB }';
  cluster = await NodeProcesses.create({ directory, nodes: 1, yaml, environment });
});
afterAll(async () => {
  await cluster.endAll('SIGKILL');
});

it('a node lowers a setting that its heap cannot hold, as `config cache` predicts', async () => {
  const said = await railkv(['config', 'cache', '-o', 'json'], { cwd: directory, env: environment }).ended;
  expect(said.code).toBe(5);
  const { nodes } = JSON.parse(said.out) as { nodes: [{ bytes: number; bound: string; warning: string }] };
  const [{ bytes, bound, warning }] = nodes;
  expect(bound).toBe('heap');
  expect(bytes).toBeLessThan(256 * 2 ** 20);

  cluster.startAll();
  await cluster.ready();
  const log = readFileSync(cluster.logPath('n1'), 'utf8')
    .split('\n')
    .flatMap((line): unknown[] => (line.startsWith('{') ? [JSON.parse(line)] : []));
  expect(log).toContainEqual(expect.objectContaining({ msg: 'cache size chosen', bytes, bound }));
  expect(log).toContainEqual(expect.objectContaining({ level: 'warn', msg: warning }));
  const status = JSON.parse(cluster.railkv('status', '-o', 'json')) as unknown;
  expect(status).toMatchObject({ nodes: [{ cache: { limitBytes: bytes, reloadShare: 0 } }] });
  const doctor = await railkv(['doctor', '--recheck', '0'], { cwd: directory }).ended;
  expect(doctor.out).toContain(warning);
  const metrics = await fetch(`http://${cluster.nodes[0]!.http}/metrics`);
  expect(await metrics.text()).toContain(`\nrailkv_cache_limit_bytes ${bytes}\n`);
});
