/**
 * The entry point that applications import as `railkv/testing`. It imports only modules of Node.js, because the cluster runs in a
 * child process (main.ts), out of reach of a test runner's module loader and fake timers.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import timers from 'node:timers';

// These are taken when the module loads, because a test's fake timers replace them later.
const { clearTimeout, setImmediate, setTimeout } = timers;

/** Options of `startCluster`. */
export interface TestClusterOptions {
  /** The number of nodes. Defaults to 1. */
  readonly nodes?: 1 | 3;
  /**
   * The first of the loopback ports that the nodes use, three for each node. It is the port of the first seed, and the other seeds
   * follow it. By default the system chooses free ports.
   */
  readonly port?: number;
  /** How long the start may take, in milliseconds. Defaults to 60,000. */
  readonly timeoutMs?: number;
}

/** A running throwaway cluster. */
export interface TestCluster {
  /** The client addresses of the nodes, for the option `seeds` of `connect`. */
  readonly seeds: readonly string[];
  /** The temporary folder, which contains `cluster.yaml`, the data, and the nodes' log `cluster.log`. */
  readonly directory: string;
  /** Ends the nodes and removes the folder. It may be called more than once. */
  stop(): Promise<void>;
}

const START_TIMEOUT_MS = 60_000;
/** Node.js runs a timer with a longer delay immediately. */
const TIMER_MS_MAX = 2 ** 31 - 1;
const PORTS_PER_NODE = 3;
const LOG_LINES_SHOWN = 10;

/**
 * Starts an empty cluster without TLS on loopback, and resolves once it is ready. The cluster does not keep this process
 * alive. If the process ends without `stop`, even by SIGKILL, the cluster removes itself.
 * @throws RangeError if an option is invalid, or Error with the end of the log if the cluster does not start.
 */
export async function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const { nodes = 1, port, timeoutMs = START_TIMEOUT_MS, ...others } = options;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw new RangeError(`${unknown} is unknown: use nodes, port or timeoutMs`);
  if (nodes !== 1 && nodes !== 3) throw new RangeError(`nodes is ${JSON.stringify(nodes)}: pass 1 or 3`);
  if (typeof timeoutMs !== 'number' || !(timeoutMs > 0))
    throw new RangeError(`timeoutMs is ${String(timeoutMs)}: pass a positive number of milliseconds`);
  const portMax = 65_536 - PORTS_PER_NODE * nodes;
  if (port !== undefined && !(Number.isInteger(port) && port >= 1 && port <= portMax))
    throw new RangeError(`port is ${JSON.stringify(port)}: pass an integer from 1 to ${portMax}, or omit it`);
  const directory = mkdtempSync(join(tmpdir(), 'railkv-test-'));
  const logPath = join(directory, 'cluster.log');
  const log = openSync(logPath, 'a', 0o600);
  const args = [join(import.meta.dirname, 'main.js'), directory, String(nodes), String(port ?? '')];
  const child = spawn(process.execPath, args, {
    stdio: ['ignore', log, log, 'ipc'],
    detached: true, // A signal to the tests' process group must leave the child alive to remove the folder.
    windowsHide: true,
    env: { ...process.env, UV_THREADPOOL_SIZE: '16' },
  });
  closeSync(log);
  const ended = endOf(child);
  const stop = async (): Promise<void> => {
    child.ref();
    child.kill('SIGKILL');
    await ended;
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  };
  const reported = new Promise<readonly string[] | string>((resolve) => child.once('message', resolve));
  // This process keeps the deadline, because a child that hangs could not report it.
  let timer: NodeJS.Timeout | undefined;
  const timedOut = new Promise<string>((resolve) => {
    const reason = `it was not ready within ${timeoutMs} ms: raise timeoutMs`;
    // If this process was blocked, the child's report may be waiting. Node.js reads it after the timers and before the immediates.
    timer = setTimeout(() => setImmediate(resolve, reason), Math.min(timeoutMs, TIMER_MS_MAX));
  });
  const seeds = await Promise.race([reported, ended, timedOut]);
  clearTimeout(timer);
  if (typeof seeds === 'string') {
    const lines = readFileSync(logPath, 'utf8').trimEnd().split('\n').slice(-LOG_LINES_SHOWN);
    await stop();
    throw new Error([`the test cluster did not start: ${seeds}`, ...lines].join('\n').trimEnd());
  }
  child.unref();
  child.channel?.unref();
  return { seeds: [...seeds], directory, stop };
}

/** Resolves with the reason once the process has ended. */
function endOf(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.once('error', ({ message }) => resolve(message));
    child.once('exit', (code, signal) => resolve(`its process ended with ${signal ?? `exit code ${code}`}`));
  });
}
