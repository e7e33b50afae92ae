/** Starts and stops the servers of other systems. They never outlive this process. */
import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync } from 'node:fs';
import { basename } from 'node:path';
import { ServerProcess } from '../../test/cluster/server-process.js';

const STOP_MS = 10_000;

/** The account that Debian creates for a server that refuses to run as root. It is used only if this process runs as root. */
export interface ServerUser {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
}

export function serverUser(name: string): ServerUser | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string): number => Number(execFileSync('id', [flag, name], { encoding: 'utf8' }));
  return { name, uid: id('-u'), gid: id('-g') };
}

/** A directory that the server's user may write to. */
export function makeDirectory(path: string, user?: ServerUser): string {
  mkdirSync(path, { recursive: true, mode: 0o700 });
  if (user !== undefined) chownSync(path, user.uid, user.gid);
  return path;
}

const started: ServerProcess[] = [];

/** Kills all servers that are still running, such as those of a system whose start failed halfway. */
export function killServers(): void {
  for (const server of started.splice(0)) server.kill('SIGKILL');
}

process.once('exit', killServers);

export function startServer(
  command: string,
  args: readonly string[],
  log: string,
  user?: ServerUser,
): ServerProcess {
  const as = user === undefined ? [] : [`--reuid=${user.uid}`, `--regid=${user.gid}`, '--clear-groups'];
  const wrapped = ['--pdeathsig=KILL', ...as, command, ...args];
  const server = new ServerProcess(basename(command), wrapped, log, undefined, {
    command: 'setpriv',
    cwd: '/',
  });
  server.start();
  started.push(server);
  return server;
}

/** Stops the server gracefully, and kills it if that takes too long. */
export async function stopServer(server: ServerProcess, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  const force = setTimeout(() => server.kill('SIGKILL'), STOP_MS);
  await server.end(signal);
  clearTimeout(force);
}
