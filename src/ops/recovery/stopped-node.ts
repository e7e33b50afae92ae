/** Opens the directories of stopped nodes, to audit them, list their rows or recover a group. */
import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { silentLogger } from '../../env/env.js';
import { realEnv } from '../../server/main/real-env.js';
import { type AuditedGroup, type AuditFinding, audit } from '../../store/audit.js';
import { IDENTITY_FILE } from '../../store/directory/identity.js';
import { type DumpedRow, dumpLog, dumpState } from '../../store/dump.js';
import { dumpOrders } from '../../store/dump-orders.js';
import { LevelDisk } from '../../store/level/level-disk.js';
import { NodeStore } from '../../store/node-store.js';
import { StoreError } from '../../store/store-error.js';
import { CommandFailed } from '../../text/command-failed.js';
import { whyUnreadable } from '../../text/why-unreadable.js';
import { actAsOwner } from './as-owner.js';

export { identityJson } from '../../store/directory/identity.js';

export type { AuditedGroup, AuditFinding, DumpedRow };

export interface AuditedNode {
  readonly directory: string;
  readonly findings: readonly AuditFinding[];
}

export async function auditNode(directory: string): Promise<AuditedNode> {
  await requireNode(directory);
  const findings: AuditFinding[] = [];
  try {
    for await (const finding of audit(new LevelDisk(directory))) findings.push(finding);
  } catch (error) {
    throw explained(error, directory);
  }
  return { directory, findings };
}

/** Lists the rows of the log database, the state database or both, or else the orders. */
export async function* dumpNode(
  directory: string,
  only: { readonly log?: true; readonly state?: true; readonly orders?: true },
  group: number | undefined,
): AsyncGenerator<DumpedRow> {
  await requireNode(directory);
  const disk = new LevelDisk(directory);
  const both = only.log === only.state;
  try {
    if (only.orders === true) return yield* dumpOrders(disk, group);
    if (both || only.log === true) yield* dumpLog(disk, group);
    if (both || only.state === true) yield* dumpState(disk, group);
  } catch (error) {
    throw explained(error, directory);
  }
}

/**
 * Checks that the directory belongs to a node, because LevelDB's own error would be unclear. If the process runs as root, it then
 * switches to the directory's owner, so that LevelDB creates no root-owned files.
 */
async function requireNode(directory: string): Promise<void> {
  await access(join(directory, IDENTITY_FILE)).catch((cause: unknown) => {
    throw new CommandFailed('NOT_FOUND', `${directory} is not a node's directory: ${whyUnreadable(cause)}`, {
      next: NAME_A_NODE,
      cause,
    });
  });
  actAsOwner(directory);
}

const NAME_A_NODE = "name a node's own directory, such as .railkv/data/n1";

function explained(error: unknown, directory: string): unknown {
  if (!(error instanceof StoreError)) return error;
  const next: Partial<Record<StoreError['code'], string>> = {
    LOCKED: 'stop the node that is running there; to inspect a running node, use railkv status',
    NOT_FOUND: NAME_A_NODE,
    NEWER_FORMAT: 'use the newer railkv that wrote it',
  };
  const step = next[error.code];
  return new CommandFailed(error.code, `${directory}: ${error.message}`, {
    ...(step === undefined ? {} : { next: step }),
    cause: error,
  });
}

/** Opens the stores for the duration of `work`. It checks the identity and owner of every directory before it opens any. */
export async function withStores<T>(
  directories: readonly string[],
  work: (stores: NodeStore[]) => Promise<T>,
): Promise<T> {
  const found = [];
  for (const directory of directories) {
    const disk = new LevelDisk(directory);
    const { cluster, node } = await opened(directory, NodeStore.identityOf(disk));
    found.push({ directory, disk, cluster, node });
  }
  const [first = '', ...others] = directories;
  actAsOwner(first, ...others);
  const stores: NodeStore[] = [];
  try {
    for (const { directory, disk, cluster, node } of found) {
      const env = { ...realEnv('error', node), log: silentLogger };
      stores.push(await opened(directory, NodeStore.open(disk, { cluster, node, env })));
    }
    return await work(stores);
  } finally {
    for (const store of stores) await store.close();
  }
}

async function opened<T>(directory: string, opening: Promise<T>): Promise<T> {
  try {
    return await opening;
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    throw new CommandFailed(error.code, `${directory}: ${error.message}`, {
      next: 'stop any node that is running there, and pass the directory of each surviving node, such as .railkv/data/n1',
      cause: error,
    });
  }
}
