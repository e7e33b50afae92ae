/**
 * Tests a machine that neither accepts nor refuses connections, as if behind a firewall. A request to it must end at its
 * deadline, and the command must then exit.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createConnection, type Socket } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { railkv } from './faults/command-line.js';
import { projectRoot } from './project-root.js';

/** A server that listens but never accepts. Once its backlog is full, the kernel drops further connection attempts. */
const LISTENER = `
  const server = require('node:net').createServer();
  server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
    require('node:fs').writeSync(1, server.address().port + '\\n');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

let listener: ChildProcess | undefined;
const knocking: Socket[] = [];
afterEach(() => {
  for (const socket of knocking) socket.destroy();
  listener?.kill('SIGKILL');
});

async function silentAddress(): Promise<string> {
  listener = spawn(process.execPath, ['-e', LISTENER], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [said] = (await once(listener.stdout!, 'data')) as [Buffer];
  const port = Number(said.toString());
  for (let i = 0; i < 4; i += 1)
    knocking.push(createConnection({ port, host: '127.0.0.1' }).on('error', () => {}));
  await once(knocking[0]!, 'connect');
  return `127.0.0.1:${port}`;
}

// Unless the command exits explicitly, it waits until the kernel abandons the connection attempt, which takes minutes.
it('a command exits once it has its response, without waiting for pending connection attempts', {
  timeout: 60_000,
}, async () => {
  const args = ['status', '--cluster', await silentAddress(), '--timeout', '1s', '-o', 'json'];
  const said = await railkv(args, { cwd: projectRoot }).ended;
  expect(said.code).toBe(4);
  expect(JSON.parse(said.out)).toMatchObject({ error: { exitCode: 4 } });
});
