/**
 * The processes of a command that runs under a lock. They are normally a process group of their own. An interactive command shares the
 * group of `railkv lock`, because it would otherwise lose its terminal. Its processes are then recognised by the fencing token in their
 * environment, which needs Linux's /proc.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 50;

interface Listed {
  readonly pid: number;
  readonly group: number;
  /** A process that has exited stays in its group until it is reaped, which never happens in a container without an init process. */
  readonly isZombie: boolean;
}

/** Returns an empty text if the process is gone or hidden, or if there is no /proc. */
function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'latin1');
  } catch {
    return '';
  }
}

function describeProcess(pid: number): Listed {
  const stat = readProc(pid, 'stat');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state, group, threads] = [fields[0], fields[2], fields[17]];
  return { pid, group: Number(group), isZombie: state === 'Z' && Number(threads) <= 1 };
}

function allPids(): number[] {
  try {
    return readdirSync('/proc').map(Number).filter(Number.isInteger);
  } catch {
    return [];
  }
}

/** @returns false if there is no such process or group. */
function send(target: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(target, signal);
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

export class LockJob {
  #hasExited = false;
  /** The running processes at the last check. They are checked first, because listing all processes is slow. */
  #running: readonly number[] = [];

  /** @param variable The entry `NAME=value` that only the environments of this job have. */
  constructor(
    private readonly pid: number,
    private readonly hasOwnGroup: boolean,
    private readonly variable: string,
  ) {}

  signal(signal: NodeJS.Signals): void {
    if (this.hasOwnGroup) {
      send(-this.pid, signal);
      return;
    }
    const pids = new Set(this.#members(allPids()).map(({ pid }) => pid));
    if (!this.#hasExited) pids.add(this.pid);
    for (const pid of pids) send(pid, signal);
  }

  /** Resolves when all processes have ended. Call it once the first process has exited. */
  async ended(): Promise<void> {
    this.#hasExited = true;
    // One listing can miss a process whose parent starts it and exits meanwhile, so a second one has to agree.
    while (this.#isRunning() || this.#isRunning()) await sleep(POLL_MS);
  }

  #isRunning(): boolean {
    if (this.hasOwnGroup && !send(-this.pid, 0)) return false;
    if (this.#members(this.#running).some(({ isZombie }) => !isZombie)) return true;
    const members = this.#members(allPids());
    this.#running = members.filter(({ isZombie }) => !isZombie).map(({ pid }) => pid);
    // A group that exists without a listed process is hidden from /proc, or there is no /proc.
    return this.#running.length > 0 || (this.hasOwnGroup && members.length === 0);
  }

  #members(pids: readonly number[]): Listed[] {
    const wanted = this.hasOwnGroup ? this.pid : describeProcess(process.pid).group;
    return pids
      .map(describeProcess)
      .filter(({ group }) => group === wanted)
      .filter(({ pid }) => this.hasOwnGroup || readProc(pid, 'environ').split('\0').includes(this.variable));
  }
}
