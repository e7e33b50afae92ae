/** A sidecar process, such as the bank, the services, the receivers or a queue. It can be killed with kill -9 and restarted. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { PARENT_PIPE_ENV } from '../../../src/ops/local-cluster/parent-pipe.js';
import { START_MS_MAX } from '../node-processes.js';

export class Beside {
  #child: ChildProcess | undefined;
  #isWanted = false;
  /** How often it was started. */
  starts = 0;

  /**
   * Describes the process.
   * @param args The command's arguments. For Node.js, the script comes first.
   * @param log The file to which the output is appended.
   * @param ready Returns whether the process is ready to serve.
   * @param command The program to run instead of Node.js.
   */
  constructor(
    readonly name: string,
    private args: readonly string[],
    private readonly log: string,
    private readonly ready: () => Promise<boolean>,
    private readonly command = process.execPath,
  ) {}

  start(): void {
    const log = openSync(this.log, 'a');
    const child = spawn(this.command, [...this.args], {
      // The stdin pipe closes when this process exits. The child then stops, so that it never outlives its parent.
      stdio: ['pipe', log, log],
      env: { ...process.env, [PARENT_PIPE_ENV]: '1', NO_COLOR: '1' },
    });
    child.stdin?.on('error', () => {}); // the child ended first
    closeSync(log);
    this.#child = child;
    this.#isWanted = true;
    this.starts += 1;
  }

  /** Replaces the script that Node.js runs, from the next start on. */
  install(script: string): void {
    this.args = [script, ...this.args.slice(1)];
  }

  /**
   * Waits until the process is ready.
   * @throws If it exits first, or after `withinMs`.
   */
  async untilReady(withinMs = START_MS_MAX): Promise<void> {
    const deadline = Date.now() + withinMs;
    while (!(await this.ready().catch(() => false))) {
      if (!this.isRunning) throw new Error(`${this.name} has ended:\n${this.logTail()}`);
      if (Date.now() > deadline) throw new Error(`${this.name} is not ready:\n${this.logTail()}`);
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  get pid(): number {
    return this.#child?.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** True if the process has exited without being stopped or killed on purpose. */
  get hasFailed(): boolean {
    return this.#isWanted && !this.isRunning;
  }

  async end(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    this.#isWanted = false;
    const child = this.#child;
    if (child === undefined || !this.isRunning) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill(signal);
    await ended;
  }

  logTail(lines = 12): string {
    return readFileSync(this.log, 'utf8').trimEnd().split('\n').slice(-lines).join('\n');
  }
}
