/** A server of another system: its output goes to a file, and it never outlives this process. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { chownSync, closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const START_MS = 60_000;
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

export class ServerProcess {
  private static readonly running = new Set<ServerProcess>();
  private readonly child: ChildProcess;

  static {
    process.once('exit', () => ServerProcess.killAll());
  }

  /** Kills all servers that are still running, such as those of a system whose start failed halfway. */
  static killAll(): void {
    for (const server of ServerProcess.running) server.child.kill('SIGKILL');
  }

  constructor(
    private readonly command: string,
    args: readonly string[],
    private readonly log: string,
    user?: ServerUser,
  ) {
    const as = user === undefined ? [] : [`--reuid=${user.uid}`, `--regid=${user.gid}`, '--clear-groups'];
    const output = openSync(log, 'a');
    this.child = spawn('setpriv', ['--pdeathsig=KILL', ...as, command, ...args], {
      stdio: ['ignore', output, output],
      cwd: '/',
    });
    closeSync(output);
    ServerProcess.running.add(this);
    this.child.once('exit', () => ServerProcess.running.delete(this));
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Waits until the server responds, by polling `answers`. A rejection of `answers` counts as "not ready yet". */
  async ready(answers: () => Promise<boolean>): Promise<void> {
    const untilMs = Date.now() + START_MS;
    while (!(await answers().catch(() => false))) {
      const ended = this.child.exitCode !== null || this.child.signalCode !== null;
      if (ended || Date.now() > untilMs)
        throw new Error(`${basename(this.command)} does not start:\n${this.logTail()}`);
      await sleep(50);
    }
  }

  private logTail(): string {
    return readFileSync(this.log, 'utf8').trimEnd().split('\n').slice(-10).join('\n');
  }

  /** Stops the server gracefully, and kills it if that takes too long. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const ended = new Promise((resolve) => this.child.once('exit', resolve));
    this.child.kill(signal);
    const force = setTimeout(() => this.child.kill('SIGKILL'), STOP_MS);
    await ended;
    clearTimeout(force);
  }
}
