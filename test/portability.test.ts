/** Runs the command in the surroundings of other developers' machines: on Windows and macOS, which are imitated, and behind a proxy. */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { exemptLoopbackFromProxy } from '../src/cli/loopback-proxy.js';
import { temporaryFolder } from '../src/env/testing/temporary-folder.js';
import { requireLocalOnMacos } from '../src/ops/local-cluster/platform.js';
import { freePorts, mainOf } from './cluster/node-processes.js';
import { projectRoot } from './cluster/project-root.js';

const run = promisify(execFile);

/** Returns a folder with the file of one node that does not run, and the port of its metrics. */
async function clusterFolder() {
  const cwd = temporaryFolder();
  const ports = await freePorts(3);
  const [http, peer, client] = ports.map((port) => `127.0.0.1:${port}`);
  const file = {
    dataDirectory: 'data',
    insecure: true,
    cluster: { name: 'test', replicas: 1, ackQuorum: 1 },
    nodes: [{ id: 'n1', zone: 'a', peer, client, http }],
  };
  writeFileSync(join(cwd, 'cluster.yaml'), JSON.stringify(file));
  return { cwd, port: ports[0] };
}

/** Runs Node.js as if on another platform. LevelDB is loaded first, because it selects its binary by the platform. */
async function runOn(platform: NodeJS.Platform, cwd: string, args: readonly string[]) {
  const native = `require(require.resolve('level', { paths: [${JSON.stringify(projectRoot)}] }));`;
  const preload = join(cwd, 'platform.cjs');
  writeFileSync(preload, `${native} Object.defineProperty(process, 'platform', { value: '${platform}' });`);
  const env = { ...process.env, UV_THREADPOOL_SIZE: '16' };
  return await run(process.execPath, ['--require', preload, ...args], { cwd, env });
}

it.each(['24.19.0', '26.13.0'])('the command refuses Node.js %s', async (version) => {
  const older = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  await expect(run(process.execPath, ['--import', older, mainOf(), 'version'])).rejects.toMatchObject({
    code: 2,
    stderr: expect.stringContaining('railkv needs Node.js 26.14 or later'),
  });
});

it('serve starts again in the same process to get a larger thread pool', async () => {
  const { cwd } = await clusterFolder();
  const preload = join(cwd, 'starts.cjs');
  writeFileSync(preload, 'console.log(process.pid, process.env.UV_THREADPOOL_SIZE);');
  const env = { ...process.env, UV_THREADPOOL_SIZE: undefined };
  const serving = run(process.execPath, ['--require', preload, mainOf(), 'serve', '--node', 'n1'], {
    cwd,
    env,
  });
  const { pid } = serving.child;
  await expect(serving).rejects.toMatchObject({
    stdout: `${pid} undefined\n${pid} 16\n`,
    stderr: expect.stringMatching(/^error: .*railkv init/s),
  });
});

describe('on macOS', () => {
  const refusal = { code: 2, stderr: expect.stringContaining('a node on macOS serves only its own machine') };

  it('start refuses to serve other machines', async () => {
    const { cwd } = await clusterFolder();
    await expect(
      runOn('darwin', cwd, [mainOf(), 'start', '--secure', '--host', 'rail.example']),
    ).rejects.toMatchObject(refusal);
    expect(existsSync(join(cwd, 'data'))).toBe(false);
  });

  it('serve refuses to serve other machines', async () => {
    const { cwd } = await clusterFolder();
    await runOn('darwin', cwd, [mainOf(), 'start', '--secure', '--host', 'rail.example']).catch(() => {});
    await run(process.execPath, [mainOf(), 'init', '--config', 'secure.yaml'], { cwd });
    await expect(
      runOn('darwin', cwd, [mainOf(), 'serve', '--config', 'secure.yaml', '--node', 'n1']),
    ).rejects.toMatchObject(refusal);
  });

  it('a node may have loopback addresses', () => {
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
    onTestFinished(() => platform.mockRestore());
    const node = { id: 'n1', peer: '[::1]:7101', client: 'localhost:7201' };
    expect(() => requireLocalOnMacos(node)).not.toThrow();
    expect(() => requireLocalOnMacos({ ...node, listen: '0.0.0.0' })).toThrow('0.0.0.0');
  });
});

describe('on Windows', () => {
  const onWindows = async (...args: string[]) => await runOn('win32', (await clusterFolder()).cwd, args);

  it.each([
    ['npm start', [join(projectRoot, 'scripts/check-platform.mjs')]],
    ['start', [mainOf(), 'start']],
    ['init', [mainOf(), 'init']],
    ['serve', [mainOf(), 'serve', '--node', 'n1']],
  ])('%s asks for WSL', async (_, args) => {
    await expect(onWindows(...args)).rejects.toMatchObject({
      code: 2,
      stderr: expect.stringContaining('needs WSL'),
    });
  });

  it('a client tries to reach its cluster', async () => {
    await expect(onWindows(mainOf(), 'kv', 'get', 'a', '--timeout', '200ms')).rejects.toMatchObject({
      stderr: expect.stringContaining('127.0.0.1'),
    });
  });
});

describe('with NODE_USE_ENV_PROXY', () => {
  it('the command reaches loopback directly', async () => {
    const { cwd, port } = await clusterFolder();
    const server = createServer((_, response) => response.end('reached_directly 1\n')).listen(
      port,
      '127.0.0.1',
    );
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const env = { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: `http://127.0.0.1:${(await freePorts(1))[0]}` };
    await run(process.execPath, [mainOf(), 'doctor', '--bundle', 'bundle.json', '--timeout', '200ms'], {
      cwd,
      env,
    });
    expect(readFileSync(join(cwd, 'bundle.json'), 'utf8')).toContain('reached_directly');
  });

  it.each([
    ['.example', '.example,localhost,127.0.0.1,[::1]'],
    ['*', undefined],
  ])('the exemption %s stays', (NO_PROXY, expected) => {
    const env: NodeJS.ProcessEnv = { NODE_USE_ENV_PROXY: '1', NO_PROXY };
    exemptLoopbackFromProxy({ env, execArgv: [] });
    expect(env['no_proxy']).toBe(expected);
  });
});
