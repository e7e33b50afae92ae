/** Handles stop signals for long-running processes. The first signal requests a graceful stop, and a second one forces an exit. */
import { isatty } from 'node:tty';

const NUMBERS = { SIGINT: 2, SIGTERM: 15, SIGHUP: 1 } as const;
export type StopSignal = keyof typeof NUMBERS;
const SIGNALS = Object.keys(NUMBERS) as StopSignal[];
/**
 * Log rotation tools and operators often send these signals to servers. Without a handler, SIGUSR1 opens Node's debugger to every
 * user of the machine, and SIGUSR2 kills the process.
 */
const IGNORED = ['SIGUSR1', 'SIGUSR2'] as const;

export interface StopSignals {
  /** Resolves with the first signal. */
  readonly asked: Promise<StopSignal>;
  /** Resolves with the second signal. */
  readonly insisted: Promise<StopSignal>;
  readonly isAsked: () => boolean;
  /**
   * Allows the process to exit. Until this is called, it stays alive even if its event loop has no other work. The signal
   * handlers stay installed, because a late signal would otherwise make a graceful exit look like a kill.
   */
  readonly release: () => void;
}

/** Returns the exit code that a shell reports for a process killed by this signal. */
export const exitCodeOfSignal = (signal: StopSignal): number => 128 + NUMBERS[signal];

/**
 * Installs the signal handlers.
 * @param sameWithinMs Signals within this time of the first count as the same request. One Ctrl-C often arrives several times
 *   (from the terminal, npm and the parent process), and a service manager signals every process of a service.
 */
export function listenForStop(
  sameWithinMs = 1_000,
  hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor)),
): StopSignals {
  let firstAt: number | undefined;
  const { promise: asked, resolve: ask } = Promise.withResolvers<StopSignal>();
  const { promise: insisted, resolve: insist } = Promise.withResolvers<StopSignal>();
  const listener = (signal: StopSignal): void => {
    // Without a terminal, the process was probably started with nohup and is meant to survive the hangup.
    if (signal === 'SIGHUP' && !hasTerminal) return;
    const now = performance.now();
    if (firstAt === undefined) {
      firstAt = now;
      ask(signal);
    } else if (now - firstAt > sameWithinMs) insist(signal);
  };
  for (const signal of SIGNALS) {
    if (process.pid === 1) process.removeAllListeners(signal); // removes the early handlers of src/cli/main.ts
    process.on(signal, listener);
  }
  for (const signal of IGNORED) process.on(signal, () => {});
  const staying = setInterval(() => {}, 2 ** 30);
  return {
    asked,
    insisted,
    isAsked: () => firstAt !== undefined,
    release: () => clearInterval(staying),
  };
}
