/**
 * Ensures that a node has a large enough libuv thread pool. With the default of four threads, LevelDB's synced writes would
 * occupy the pool and delay reads. libuv reads UV_THREADPOOL_SIZE before any of our code runs, so a node refuses to start without
 * it, and `railkv serve` runs itself again with the variable set.
 */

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
 * Replaces this program with the same command and a larger thread pool. The process keeps its id and its standard streams.
 * @param flags Additional flags of `node`.
 */
export function runAgainWithThreadPool(flags: readonly string[]): never {
  const { execPath, execArgv, argv, env } = process;
  // Only Windows lacks execve, and a node does not run there.
  return process.execve!(execPath, [execPath, ...execArgv, ...flags, ...argv.slice(1)], {
    ...env,
    [THREAD_POOL_VARIABLE]: String(THREAD_POOL_SIZE),
  });
}
