/** Installs railkv from its git address into an empty folder, as a user would, and starts a cluster with one command. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { type Watched, watch } from './faults/command-line.js';
import { freePorts } from './node-processes.js';
import { install } from './npm.js';
import { projectRoot } from './project-root.js';

let folder: string;
let running: Watched | undefined;

beforeEach(() => {
  folder = temporaryFolder();
});
afterEach(async () => {
  if (running?.isOver === false) process.kill(-(running.child.pid ?? 0), 'SIGKILL');
  await running?.ended;
});

it('is installed from a git address with its command, which starts a cluster in an empty folder and sells a ticket', async () => {
  await install(folder, '--allow-git=root', `git+file://${projectRoot}`);

  // Use the cluster file that ships with the package, changed to free ports.
  const example = join(folder, 'node_modules/railkv/cluster.yaml');
  const ports = await freePorts(9);
  writeFileSync(
    example,
    readFileSync(example, 'utf8').replaceAll(/127\.0\.0\.1:\d+/g, () => `127.0.0.1:${ports.pop()}`),
  );

  running = watch('npx', ['railkv', 'start'], { cwd: folder, detached: true });
  await running.printed(/^ready: 3 nodes/m);
  expect(running.out).toMatch(/^created cluster\.yaml: three nodes on this machine$/m);
  expect(readFileSync(join(folder, 'cluster.yaml'), 'utf8')).toBe(readFileSync(example, 'utf8'));
  expect(await watch('npx', ['railkv', 'kv', 'put', 'a', 'b'], { cwd: folder }).ended).toMatchObject({
    code: 0,
  });
  const buy = 'railkv buy --train G105 --from VNP --to AOH --date +4d --class second --passenger P1';
  const bought = await watch('npx', buy.split(' '), { cwd: folder }).ended;
  expect(bought.out, bought.err).toMatch(/^sold +CNY 553\.00 +G105/m);

  // The shop runs too, with the assets that the build copies and those that come from a dependency.
  const shop = /^ +Shop +(\S+)/m.exec(running.out)?.[1];
  for (const path of ['en/', 'assets/shop.css', 'assets/uPlot.min.css', 'v1/stations?q=Beijing'])
    expect((await fetch(`${shop}${path}`)).status, path).toBe(200);

  // Ctrl-C reaches every process of the terminal: npx, and the command.
  process.kill(-(running.child.pid ?? 0), 'SIGINT');
  await running.ended;
  expect(running.out).toMatch(/stopping all nodes\nstopped\n$/);
});
