/**
 * Divides a process's file descriptors among its listeners. Every connection takes one, so the listeners' limits must leave enough
 * for the process's files and outgoing connections. docs/configuration.md#file-descriptors is the manual.
 */
import { readFileSync } from 'node:fs';

/** The descriptors of the runtime and its threads, of listening sockets, and of files that are open briefly. An idle node has about 45. */
const OWN_DESCRIPTORS = 128;
/** A listener keeps this many connections even under a tiny limit, because the process would be useless with none. */
const CONNECTIONS_MIN = 64;

/** Returns the limit of this process, or Infinity if the system does not report one. Node.js has raised it to the hard limit. */
export function descriptorLimit(): number {
  try {
    return Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}

/**
 * Returns how many of the `wanted` connections fit into `limit` descriptors.
 * @param reserved The descriptors that the process's other listeners, its outgoing connections and its databases may take.
 */
export function fitConnections(wanted: number, limit: number, reserved: number): number {
  if (limit === Infinity) return wanted;
  return Math.min(wanted, Math.max(CONNECTIONS_MIN, Math.floor(limit - OWN_DESCRIPTORS - reserved)));
}

/** Returns the warning for a setting that the limit has lowered, or undefined if it has not. */
export function loweredWarning(
  setting: string,
  wanted: number,
  allowed: number,
  limit: number,
): string | undefined {
  if (allowed >= wanted) return undefined;
  return `${setting} is ${wanted}, but the limit of ${limit} open files leaves room for only ${allowed} connections: raise that limit (ulimit -n, or LimitNOFILE= in a systemd unit), or lower the setting`;
}
