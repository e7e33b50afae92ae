/** Runs a long command with a time limit and its output in a file, and leaves no process of its process group behind. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

export interface LoggedRun {
  readonly log: string;
  readonly limitMs: number;
  readonly cwd?: string;
  readonly onStart?: (pid: number) => void;
}

/** The exit code, the signal that killed the command, or the reason for which this process stopped it. */
export type Ending = number | NodeJS.Signals | 'timed out' | 'interrupted';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** A command has this long after SIGTERM to remove its files. */
const GRACE_MS = 10_000;
const POLL_MS = 50;

export async function runLogged(
  [program = '', ...args]: readonly string[],
  { log, limitMs, cwd, onStart }: LoggedRun,
): Promise<Ending> {
  const file = openSync(log, 'w');
  const child = spawn(program, args, { cwd, stdio: ['ignore', file, file], detached: true });
  closeSync(file);
  await once(child, 'spawn');
  const pid = child.pid!;
  let stopped: Ending | undefined;
  const timers = [setTimeout(() => stop('timed out'), limitMs)];
  const stop = (reason: Ending): void => {
    stopped = reason;
    signalGroup(pid, 'SIGTERM');
    timers.push(setTimeout(() => signalGroup(pid, 'SIGKILL'), GRACE_MS));
  };
  const interrupt = (): void => stop('interrupted');
  for (const signal of SIGNALS) process.on(signal, interrupt);
  try {
    onStart?.(pid);
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    // A shell exits before its children have removed their files.
    if (stopped !== undefined)
      for (let ms = 0; ms < GRACE_MS && signalGroup(pid, 0); ms += POLL_MS) await sleep(POLL_MS);
    return stopped ?? code ?? signal;
  } finally {
    for (const timer of timers) clearTimeout(timer);
    for (const signal of SIGNALS) process.off(signal, interrupt);
    signalGroup(pid, 'SIGKILL');
  }
}

/** @returns false if all processes of the group have ended */
function signalGroup(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-pid, signal);
  } catch {
    return false;
  }
}
