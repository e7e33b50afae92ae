/**
 * Ensures that a node has a large enough libuv thread pool. With the default of four threads, LevelDB's synced writes would
 * occupy the pool and delay reads. libuv reads UV_THREADPOOL_SIZE before any of our code runs, so a node refuses to start without
 * it, and `railkv serve` runs itself again with the variable set.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { listenForStop } from '../../env/stop-signals.js';

const THREAD_POOL_VARIABLE = 'UV_THREADPOOL_SIZE';
const THREAD_POOL_SIZE = 16;
const THREAD_POOL_SIZE_MIN = 8;

type Environment = Readonly<Record<string, string | undefined>>;

/** @returns An error message with the remedy, or undefined if the thread pool is large enough. */
export function threadPoolProblem(environment: Environment): string | undefined {
  const size = Number(environment[THREAD_POOL_VARIABLE]);
  if (Number.isInteger(size) && size >= THREAD_POOL_SIZE_MIN) return undefined;
  return `${THREAD_POOL_VARIABLE} must be set to ${THREAD_POOL_SIZE} before the process starts, because synced writes delay reads in a smaller thread pool`;
}

/**
 * Runs the current command again in a child process with a larger thread pool, and forwards stop signals to it. The child's
 * standard input is a pipe that closes when this process exits.
 * @param flags Additional flags of `node` for the child.
 * @param more Additional environment variables for the child.
 * @returns The child's exit code, or 128 plus the number of the signal that killed it.
 */
export async function runAgainWithThreadPool(
  flags: readonly string[],
  more: Readonly<Record<string, string>>,
): Promise<number> {
  const signals = listenForStop();
  const child = spawn(process.execPath, [...process.execArgv, ...flags, ...process.argv.slice(1)], {
    stdio: ['pipe', 'inherit', 'inherit'],
    env: { ...process.env, ...more, [THREAD_POOL_VARIABLE]: String(THREAD_POOL_SIZE) },
  });
  child.stdin?.on('error', () => {}); // the child exited first
  void signals.asked.then((signal) => child.kill(signal === 'SIGHUP' ? 'SIGTERM' : signal));
  void signals.insisted.then((signal) => child.kill(signal === 'SIGHUP' ? 'SIGTERM' : signal));
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null];
    return code ?? 128 + (constants.signals[signal ?? 'SIGKILL'] ?? 0);
  } finally {
    signals.release();
  }
}
