/**
 * Tests the signals that a terminal, a shell and a service manager send to `railkv serve`, which re-executes itself with a thread
 * pool.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { railkv, type Watched } from './faults/command-line.js';
import { freePorts } from './node-processes.js';

let folder: string;
let node: Watched;

beforeEach(async () => {
  folder = temporaryFolder();
  const [peer, client, http] = await freePorts(3);
  writeFileSync(
    join(folder, 'cluster.yaml'),
    `cluster: { name: one, replicas: 1, ackQuorum: 1 }
insecure: true
dataDirectory: data
nodes:
  - { id: n1, peer: 127.0.0.1:${peer}, client: 127.0.0.1:${client}, http: 127.0.0.1:${http} }
`,
  );
  expect(await railkv(['init'], { cwd: folder }).ended).toMatchObject({ code: 0 });
  node = railkv(['serve', '--node', 'n1'], { cwd: folder, detached: true });
  await node.printed(/the node listens/);
});
afterEach(async () => {
  if (!node.isOver) process.kill(-(node.child.pid ?? 0), 'SIGKILL');
  await node.ended;
});

it('one Ctrl-C, which every process of the terminal gets, stops the node gracefully', async () => {
  process.kill(-(node.child.pid ?? 0), 'SIGINT');
  const { code, out } = await node.ended;
  expect(out).toMatch(/the node has stopped/);
  expect(code).toBe(0);
});

it('a detached node survives the closing of its terminal, and stops on SIGTERM', async () => {
  process.kill(-(node.child.pid ?? 0), 'SIGHUP');
  expect(await railkv(['kv', 'put', 'a', 'b'], { cwd: folder }).ended).toMatchObject({ code: 0 });
  node.child.kill('SIGTERM');
  const { code, out } = await node.ended;
  expect(out).toMatch(/"why":"SIGTERM".*\n(.*\n)*.*the node has stopped/);
  expect(code).toBe(0);
});
