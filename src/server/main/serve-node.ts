/**
 * Runs a node or the services for the lifetime of the process. A stop signal causes a graceful shutdown, and an uncaught error
 * causes an immediate exit.
 */

import { exitCodeOfSignal, type StopSignals } from '../../env/stop-signals.js';
import type { RunningNode } from './run-node.js';

export interface Serving {
  /** Resolves once the graceful shutdown is complete. */
  readonly stopped: Promise<void>;
  /** Starts a graceful shutdown, as a stop signal would. */
  stop(why: string): void;
}

/** Exits immediately if a stop signal arrives during `start`. This is safe, because everything acknowledged is already on disk. */
export async function exitOnSignalDuring<T>(start: Promise<T>, { asked }: StopSignals): Promise<T> {
  let isStarting = true;
  void asked.then((signal) => isStarting && process.exit(exitCodeOfSignal(signal)));
  try {
    return await start;
  } finally {
    isStarting = false;
  }
}

type Stoppable = Pick<RunningNode, 'env' | 'stop'> & {
  /** Fails /readyz, and serves on. */
  drain?(): void;
};

/** The log messages of a shutdown. */
const NODE = { stops: 'the node is stopping: draining calls in progress', stopped: 'the node has stopped' };
export const SERVICES = {
  stops: 'the services are stopping: finishing work in progress',
  stopped: 'the services have stopped',
};

/**
 * The first signal starts a graceful shutdown. A second one exits immediately, with the usual exit code for that signal.
 * @param delayMs How long the process drains before that shutdown. Only SIGTERM waits, because Ctrl-C must be quick.
 */
export function serveUntilStopped(node: Stoppable, signals: StopSignals, words = NODE, delayMs = 0): Serving {
  let stopping = false;
  const { promise: stopped, resolve } = Promise.withResolvers<void>();
  const stop = (why: string): void => {
    if (stopping) return;
    stopping = true;
    node.env.log.info({ why }, words.stops);
    node.stop().then(
      () => {
        node.env.log.info({}, words.stopped);
        signals.release();
        resolve();
      },
      (error: unknown) => node.env.fatal('graceful shutdown failed', error),
    );
  };
  void signals.asked.then((signal) => {
    if (signal !== 'SIGTERM' || delayMs === 0 || stopping) return stop(signal);
    node.env.log.info({ delayMs }, 'draining: /readyz fails, and requests are still served');
    node.drain?.();
    node.env.clock.after(delayMs, () => stop(signal));
  });
  void signals.insisted.then((signal) => process.exit(exitCodeOfSignal(signal)));
  endOnUncaught(node);
  return { stopped, stop };
}

/** Exits on an uncaught error, because the state in memory can no longer be trusted. The next start rebuilds it from the log. */
function endOnUncaught({ env }: Stoppable): void {
  process.on('uncaughtException', (error) => env.fatal('uncaught exception', error));
  process.on('unhandledRejection', (reason) => env.fatal('unhandled promise rejection', reason));
}
