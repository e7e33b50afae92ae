/** Whether the addresses of the nodes are free, asked before anything is started; and who has them when they are not. */

import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { parseAddress } from '../../../edge/address.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import type { ListeningNode } from '../../listening-node.js';
import { CommandFailed } from '../../output/errors.js';

export interface Address {
  readonly node: string;
  /** What the node uses it for: peer, client or http. */
  readonly use: string;
  readonly host: string;
  readonly port: number;
  /** Where another one is chosen, in words. */
  readonly chosen: string;
}

/** Those that a node is to listen on; a free port is always found. @param chosen by what each is used for */
export function addressesOf(
  node: ListeningNode,
  chosen: (use: string) => string = () => 'in the cluster file',
): Address[] {
  return (['peer', 'client', 'http'] as const).flatMap((use) => {
    const address = parseAddress(node[use]);
    if (address === undefined || address.port === 0) return [];
    return [{ node: node.id, use, ...address, chosen: chosen(use) }];
  });
}

export interface Holder {
  readonly pid: number;
  readonly command: string;
}

interface Looking {
  /** Of a refusal. */
  readonly exitCode?: ExitCode;
  /** @returns the error's code when nobody can listen there now. */
  readonly probe?: (address: Address) => Promise<string | undefined>;
  readonly holderOf?: (port: number) => Holder | undefined;
}

/** @throws CommandFailed PORT_IN_USE, naming the port, its use, the process that has it where that can be seen, and a remedy. */
export async function checkPortsFree(
  addresses: readonly Address[],
  { exitCode = EXIT.refused, probe = tryToListen, holderOf = findHolder }: Looking = {},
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
        next: `give the node another address ${address.chosen}`,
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
            ? `find who listens there (ss -ltnp 'sport = :${address.port}', or lsof -i :${address.port}) and stop it, or choose another port ${address.chosen}`
            : `${/railkv|main\.js/.test(holder.command) ? `it is a railkv that runs already: use that one (railkv status), or ` : ''}stop it (kill ${holder.pid}), or choose another port ${address.chosen}`,
        metadata: {
          address: where,
          node: address.node,
          ...(holder === undefined ? {} : { pid: String(holder.pid) }),
        },
      },
    );
  }
}

/** A port of loopback on which nobody listens, for a process that is started later, or again. On Linux it is kept for that one as long as
 *  this process lives: while a connection to a port stands, only who asks for it by its number is given it. */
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

function tryToListen(address: Address): Promise<string | undefined> {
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

/** The process that listens on a TCP port; for a node of `railkv start` that one, since it stops them all. Linux only, and only processes this user may look at; else undefined. */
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
    // Not Linux, or the process ended meanwhile: the message does without.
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
    return false; // another user's, or gone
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
