/**
 * Spawns a node as a child process, reports its exit, and sends it signals.
 *
 * The child has its own process group, so Ctrl-C reaches only `start`, which then shuts down all nodes in order. The child's
 * standard input is a pipe that closes when `start` exits, so a node never outlives a `start` that was killed.
 */

import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { makePrivate, openPrivate } from '../../env/private-files.js';
import { serverFlags } from '../../server/main/process-memory.js';
import type { ClusterFile } from './cluster-file.js';
import { PARENT_PIPE_ENV } from './parent-pipe.js';

export interface NodeExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface NodeProcess {
  readonly pid: number | undefined;
  readonly exited: Promise<NodeExit>;
  signal(signal: 'SIGTERM' | 'SIGKILL'): void;
}

export interface NodeCommand {
  readonly id: string;
  readonly config: string;
  readonly log: string;
  /** For a node that is new to the cluster: the client addresses to pass as --join. */
  readonly join?: string;
}

export type Spawner = (command: NodeCommand) => NodeProcess;

/** libuv reads UV_THREADPOOL_SIZE before the program starts, so it has to be set in the child's environment. */
const THREADPOOL_SIZE = '16';
const LOG_BYTES_MAX = 64 * 1024 * 1024;

export interface LocalProgram {
  /** The path of the CLI's entry script. */
  readonly main: string;
  /** The cluster file, whose nodes all share this machine's memory. */
  readonly file: ClusterFile;
}

/** Returns a spawner that runs this CLI as `railkv serve`. */
export function spawnServe(program: LocalProgram): Spawner {
  return ({ id, config, log, join }) => {
    const joins = join === undefined ? [] : ['--join', join];
    return spawnRailkv(program, ['serve', '--config', config, '--node', id, ...joins], log);
  };
}

/**
 * Runs this CLI as a child process, with its standard output appended to `logPath`.
 * @param onStderr Receives the child's standard error. If absent, that goes to the log too.
 */
export function spawnRailkv(
  { main, file }: LocalProgram,
  args: readonly string[],
  logPath: string,
  onStderr?: (text: string) => void,
): NodeProcess {
  const log = openLog(logPath);
  const child = spawn(process.execPath, [...serverFlags(file.config.nodes.length), main, ...args], {
    stdio: ['pipe', log, onStderr === undefined ? log : 'pipe'],
    detached: true,
    env: { ...process.env, UV_THREADPOOL_SIZE: THREADPOOL_SIZE, [PARENT_PIPE_ENV]: '1', NO_COLOR: '1' },
  });
  closeSync(log);
  child.stdin?.on('error', () => {}); // The pipe breaks if the child exits first.
  child.stderr?.setEncoding('utf8').on('data', (text: string) => onStderr?.(text));
  const exited = new Promise<NodeExit>((resolve) => {
    child.once('error', () => resolve({ code: null, signal: null }));
    // 'close' follows 'exit' once standard error has been read to its end, where a process that fails writes the cause.
    child.once(
      onStderr === undefined ? 'exit' : 'close',
      (code: number | null, signal: NodeJS.Signals | null) => resolve({ code, signal }),
    );
  });
  return { pid: child.pid, exited, signal: (signal) => void child.kill(signal) };
}

/** Opens the log for appending. A log above the size limit is first rotated to `.1`, which replaces the previous rotation. */
function openLog(path: string): number {
  mkdirSync(dirname(path), { recursive: true });
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size > LOG_BYTES_MAX) renameSync(path, `${path}.1`);
  makePrivate(`${path}.1`);
  return openPrivate(path, 'a');
}

export function describeExit(exit: NodeExit): string {
  if (exit.signal === 'SIGBUS')
    return 'was killed by SIGBUS, which usually means that the disk could not read one of its files (check dmesg)';
  if (exit.signal !== null) return `was killed by ${exit.signal}`;
  return exit.code === null ? 'could not be started' : `exited with code ${exit.code}`;
}
