/** Checks that the nodes' ports are free before anything is started, and identifies the process that holds a port that is taken. */

import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { parseAddress } from '../../edge/address.js';
import { EXIT, type ExitCode } from '../../proto/exit-codes.js';
import { listenAddress } from '../../server/config/listen-address.js';
import { CommandFailed } from '../../text/command-failed.js';

/** A node's id and listen addresses. */
export interface ListeningNode {
  readonly id: string;
  readonly peer: string;
  readonly client: string;
  readonly http: string;
  readonly listen?: string | undefined;
}

export interface Address {
  readonly node: string;
  /** The listener that uses this address: peer, client or http. */
  readonly use: string;
  readonly host: string;
  readonly port: number;
  /** Where the user can set a different address, such as "in the cluster file". It appears in error messages. */
  readonly configuredIn: string;
}

/**
 * Returns the addresses that a node will listen on. It omits those with port 0, because the system then picks a free port.
 * @param chosen Gives `Address.configuredIn` for each use (peer, client or http).
 */
export function addressesOf(
  node: ListeningNode,
  chosen: (use: string) => string = () => 'in the cluster file',
): Address[] {
  return (['peer', 'client', 'http'] as const).flatMap((use) => {
    const address = parseAddress(listenAddress(node, use));
    if (address === undefined || address.port === 0) return [];
    return [{ node: node.id, use, ...address, configuredIn: chosen(use) }];
  });
}

export interface Holder {
  readonly pid: number;
  readonly command: string;
}

interface PortCheckOptions {
  /** The exit code to use if a port is not available. */
  readonly exitCode?: ExitCode;
  /** Tries to listen on the address. @returns the error code, or undefined if the address is free */
  readonly probe?: (address: Address) => Promise<string | undefined>;
  readonly holderOf?: (port: number) => Holder | undefined;
}

/**
 * @throws CommandFailed PORT_IN_USE, which names the port, its use, a remedy and, if it is visible, the process that holds the
 *   port
 * @throws CommandFailed PORT_UNUSABLE if listening fails for any other reason
 */
export async function checkPortsFree(
  addresses: readonly Address[],
  { exitCode = EXIT.refused, probe = tryToListen, holderOf = findHolder }: PortCheckOptions = {},
): Promise<void> {
  const results = await Promise.all(
    addresses.map(async (address) => ({ address, code: await probe(address) })),
  );
  for (const { address, code } of results) {
    if (code === undefined) continue;
    const where = `${address.host}:${address.port}`;
    const what = `the ${address.use} address of ${address.node}`;
    if (code !== 'EADDRINUSE') {
      throw new CommandFailed('PORT_UNUSABLE', `${where}, ${what}, cannot be listened on: ${code}`, {
        exitCode,
        next: `give the node another address ${address.configuredIn}`,
        metadata: { address: where, node: address.node, code },
      });
    }
    const holder = holderOf(address.port);
    throw new CommandFailed(
      'PORT_IN_USE',
      `port ${address.port}, ${what}, is in use${holder === undefined ? '' : ` by process ${holder.pid} (${holder.command})`}`,
      {
        exitCode,
        next:
          holder === undefined
            ? `find the process that listens there (ss -ltnp 'sport = :${address.port}', or lsof -i :${address.port}) and stop it, or choose another port ${address.configuredIn}`
            : `${/railkv|main\.js/.test(holder.command) ? `railkv is already running there: use it (railkv status), or ` : ''}stop it (kill ${holder.pid}), or choose another port ${address.configuredIn}`,
        metadata: {
          address: where,
          node: address.node,
          ...(holder === undefined ? {} : { pid: String(holder.pid) }),
        },
      },
    );
  }
}

/**
 * Returns a free loopback port for a child process that is started or restarted later.
 *
 * On Linux the port stays reserved for as long as this process lives. An idle connection to it is kept open, and the kernel then
 * gives the port only to a process that binds it by number.
 */
export async function freePort(): Promise<number> {
  const keep = (socket: Socket): Socket => socket.unref().on('error', () => {});
  const server = createServer(keep).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  try {
    if (process.platform === 'linux')
      await Promise.all([once(server, 'connection'), once(keep(connect(port, '127.0.0.1')), 'connect')]);
  } finally {
    server.close();
  }
  return port;
}

/** @param address A valid `host:port`. */
export async function isFree(address: string): Promise<boolean> {
  const parsed = parseAddress(address);
  return parsed !== undefined && (await tryToListen(parsed)) === undefined;
}

function tryToListen(address: Pick<Address, 'host' | 'port'>): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ host: address.host, port: address.port, exclusive: true }, () => {
      server.close(() => resolve(undefined));
    });
  });
}

function processOf(pid: string): Holder {
  const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
  return { pid: Number(pid), command: command.slice(0, 120) };
}

/**
 * Finds the process that listens on a TCP port. For a node of `railkv start` it returns the `start` process, because stopping
 * that one stops all nodes.
 * @returns undefined on systems other than Linux, or if this user may not inspect the process
 */
export function findHolder(port: number): Holder | undefined {
  try {
    const inodes = listeningInodes(port);
    if (inodes.size === 0) return undefined;
    for (const pid of readdirSync('/proc')) {
      if (/^\d+$/.test(pid) && hasSocket(pid, inodes)) {
        const parent = /^PPid:\s*([1-9]\d*)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
        const starter = parent === undefined ? undefined : processOf(parent);
        return starter !== undefined && /(railkv|main\.js) start\b/.test(starter.command)
          ? starter
          : processOf(pid);
      }
    }
  } catch {
    // This is not Linux, or the process has exited. The error message then names no process.
  }
  return undefined;
}

const LISTENING = '0A';

function listeningInodes(port: number): Set<string> {
  const wanted = port.toString(16).toUpperCase().padStart(4, '0');
  const inodes = new Set<string>();
  for (const table of ['/proc/net/tcp', '/proc/net/tcp6']) {
    for (const line of readFileSync(table, 'utf8').split('\n').slice(1)) {
      const fields = line.trim().split(/\s+/);
      if (fields[3] === LISTENING && fields[1]?.endsWith(`:${wanted}`) === true && fields[9] !== undefined) {
        inodes.add(fields[9]);
      }
    }
  }
  return inodes;
}

function hasSocket(pid: string, inodes: ReadonlySet<string>): boolean {
  let descriptors: string[];
  try {
    descriptors = readdirSync(`/proc/${pid}/fd`);
  } catch {
    return false; // The process belongs to another user or has exited.
  }
  return descriptors.some((descriptor) => {
    try {
      const inode = /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/${pid}/fd/${descriptor}`))?.[1];
      return inode !== undefined && inodes.has(inode);
    } catch {
      return false;
    }
  });
}
