/** A server that a test or benchmark runs as a child process, such as a node, the bank or a database. It can be killed and restarted. */

import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { PARENT_PIPE_ENV } from '../../src/ops/local-cluster/parent-pipe.js';
import { poll } from '../eventually.js';

/** How long a process may take to be ready. On a busy machine, a start takes minutes. */
export const START_MS_MAX = 300_000;

export interface SpawnOptions {
  /** The program to run instead of this process's Node.js. */
  readonly command?: string | undefined;
  readonly cwd?: string;
  /** Additional environment variables. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
}

export const tailOf = (log: string, lines = 12): string =>
  readFileSync(log, 'utf8').trimEnd().split('\n').slice(-lines).join('\n');

/** Starts the processes together, and waits until all are ready. */
export async function startAll(servers: readonly ServerProcess[]): Promise<void> {
  for (const each of servers) each.start();
  for (const each of servers) await each.untilReady();
}

export class ServerProcess {
  #child: ChildProcess | undefined;
  #isWanted = false;

  /**
   * @param args The command's arguments. For Node.js, the script comes first.
   * @param log The file to which the output is appended.
   * @param ready Returns whether the process is ready to serve.
   */
  constructor(
    readonly name: string,
    private args: readonly string[],
    private readonly log: string,
    private readonly ready: () => Promise<boolean> = async () => true,
    private readonly options: SpawnOptions = {},
  ) {}

  start(): void {
    const { command = process.execPath, cwd, environment } = this.options;
    const log = openSync(this.log, 'a');
    this.#child = spawn(command, this.args, {
      cwd,
      // The stdin pipe closes when this process exits. A railkv process then stops, so that it never outlives its parent.
      stdio: ['pipe', log, log],
      env: { ...process.env, [PARENT_PIPE_ENV]: '1', NO_COLOR: '1', ...environment },
    });
    this.#child.stdin?.on('error', () => {}); // the child ended first
    closeSync(log);
    this.#isWanted = true;
  }

  /** Replaces the script that Node.js runs, from the next start on. */
  install(script: string): void {
    this.args = [script, ...this.args.slice(1)];
  }

  untilReady(withinMs = START_MS_MAX): Promise<void> {
    return this.until(this.ready, withinMs);
  }

  /**
   * Polls `holds` until it returns true. A rejection counts as false.
   * @throws If the process exits first, or after `withinMs`.
   */
  async until(holds: () => Promise<boolean>, withinMs = START_MS_MAX): Promise<void> {
    const isSo = async (): Promise<boolean> => {
      if (await holds().catch(() => false)) return true;
      if (!this.isRunning) throw new Error(`${this.name} has ended:\n${this.logTail()}`);
      return false;
    };
    await poll(isSo, () => `${this.name} is not ready in time:\n${this.logTail()}`, 50, withinMs);
  }

  get pid(): number {
    return this.#child?.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** True if the process has exited without a call of `end`. */
  get hasFailed(): boolean {
    return this.#isWanted && !this.isRunning;
  }

  kill(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** Waits until the process exits. @returns its exit code, or null if a signal ended it */
  async ended(): Promise<number | null> {
    const child = this.#child;
    if (this.isRunning) await new Promise((resolve) => child?.once('exit', resolve));
    return child?.exitCode ?? null;
  }

  /** Sends a signal, and waits until the process exits. */
  async end(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.#isWanted = false;
    this.kill(signal);
    await this.ended();
  }

  logTail(lines?: number): string {
    return tailOf(this.log, lines);
  }
}
