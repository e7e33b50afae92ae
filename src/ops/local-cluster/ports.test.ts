import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lacksLinux } from '../../../test/prerequisites.js';
import { CommandFailed } from '../../text/command-failed.js';
import { type Address, checkPortsFree, findHolder, freePort } from './ports.js';

const address = (port: number): Address => ({
  node: 'n1',
  use: 'client',
  host: '127.0.0.1',
  port,
  configuredIn: 'here',
});

async function refusal(work: Promise<void>): Promise<CommandFailed> {
  const error = await work.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  expect(error).toBeInstanceOf(CommandFailed);
  return error as CommandFailed;
}

describe('ports', () => {
  it('that are taken are reported with their use, their process and a remedy', async () => {
    const error = await refusal(
      checkPortsFree([address(7201)], {
        probe: () => Promise.resolve('EADDRINUSE'),
        holderOf: () => ({ pid: 4711, command: 'node dist/src/cli/main.js serve --node n1' }),
      }),
    );
    expect(error.reason).toBe('PORT_IN_USE');
    expect(error.message).toContain('port 7201, the client address of n1, is in use by process 4711');
    expect(error.details.next).toBe(
      'railkv is already running there: use it (railkv status), or stop it (kill 4711), or choose another port here',
    );
  });

  it('say how to find the process when it cannot be seen', async () => {
    const error = await refusal(
      checkPortsFree([address(7201)], {
        probe: () => Promise.resolve('EADDRINUSE'),
        holderOf: () => undefined,
      }),
    );
    expect(error.details.next).toContain('ss -ltnp');
  });

  it('that cannot be bound for another reason get a different error', async () => {
    const error = await refusal(checkPortsFree([address(80)], { probe: () => Promise.resolve('EACCES') }));
    expect(error.reason).toBe('PORT_UNUSABLE');
  });

  it.skipIf(lacksLinux)('held by a node are attributed to the start process that runs it', async () => {
    const node = `const s = require('node:net').createServer(); s.listen(0, '127.0.0.1', () => console.log(s.address().port))`;
    const start = `require('node:child_process').spawn(process.execPath, ['-e', ${JSON.stringify(node)}], { stdio: 'inherit' })`;
    const folder = await mkdtemp(join(tmpdir(), 'ports-'));
    await writeFile(join(folder, 'main.js'), start);
    const started = spawn(process.execPath, [join(folder, 'main.js'), 'start'], { detached: true });
    try {
      const [port] = (await once(started.stdout, 'data')) as [Buffer];
      expect(findHolder(Number(port))?.pid).toBe(started.pid);
    } finally {
      process.kill(-(started.pid ?? 0));
      await rm(folder, { recursive: true });
    }
  });

  it.skipIf(lacksLinux)('stay reserved after they were found free', async () => {
    const found = await Promise.all(Array.from({ length: 100 }, freePort));
    await checkPortsFree(found.map((port) => address(port))); // their owner listens, and stops
    const given: number[] = [];
    while (given.length < 1_000) {
      const server = createServer().listen(0, '127.0.0.1');
      await once(server, 'listening');
      given.push((server.address() as { port: number }).port);
      await once(server.close(), 'close');
    }
    expect(given.filter((port) => found.includes(port))).toEqual([]);
    expect(new Set(found).size).toBe(100);
  });

  it('are checked by listening on them', async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as { port: number };
    const error = await refusal(checkPortsFree([address(port)]));
    expect(error.reason).toBe('PORT_IN_USE');
    if (process.platform === 'linux') expect(findHolder(port)?.pid).toBe(process.pid);
    await new Promise((resolve) => server.close(resolve));
    await checkPortsFree([address(port)]);
  });
});
