/** Runs a long command with a time limit and its output in a file, and leaves no process of its process group behind. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';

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
    return stopped ?? code ?? signal;
  } finally {
    for (const timer of timers) clearTimeout(timer);
    for (const signal of SIGNALS) process.off(signal, interrupt);
    signalGroup(pid, 'SIGKILL');
  }
}

function signalGroup(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // All processes of the group have ended.
  }
}
