/**
 * The record of a release's nodes: which id each pod has, and which volume has taken that id. It is a Secret that Helm does not own,
 * so it outlives pods, volumes and the release. Without it, an empty volume could not tell a first installation from a lost disk.
 */
import { z } from 'zod';
import { FIRST_NODE_RECORD_FORMAT, NODE_RECORD_FORMAT } from '../../../proto/versions.js';
import { CommandFailed } from '../../../text/command-failed.js';
import type { Kubernetes } from './api.js';

const KEY = 'record.json';
/** Each pod writes the record twice, so this outlasts the first start of the largest cluster. */
const ATTEMPTS_MAX = 200;

const node = z.object({
  id: z.string(),
  /** Whether the node was added after the cluster was created. */
  joins: z.boolean(),
  /** The random name of the only volume that may get this id. It is absent until a volume has asked for it. */
  volume: z.string().optional(),
  /** The files of the initial data directory in base64, or the token with which the node joins. They are deleted after their use. */
  initial: z.record(z.string(), z.string()).optional(),
  token: z.string().optional(),
  /** Set until the volume has fetched the node's data from the restore's Job. */
  restores: z.literal(true).optional(),
});

const restore = z.object({
  /** The digest of the values that asked for the restore. */
  request: z.string(),
  /** The cluster file and the time with which every attempt creates the data directories. */
  clusterFile: z.string(),
  restoredMs: z.number(),
  /** Set once the Job serves the data: its source, the digest of its contents, and the key of the connection. */
  prepared: z
    .object({ from: z.string(), point: z.int().optional(), digest: z.string(), key: z.string() })
    .optional(),
  /** The error with which the last attempt has failed. */
  fault: z.string().optional(),
});

const shape = z.object({
  format: z.literal([FIRST_NODE_RECORD_FORMAT, NODE_RECORD_FORMAT]),
  clusterId: z.string(),
  /** The digest of the revision whose Job wrote the Secrets last. */
  revision: z.string().optional(),
  /** Whether the sales mode has been set to `paid`. */
  isPaid: z.boolean(),
  /** The ids that pods have had before. None is used again. */
  formerIds: z.array(z.string()),
  /** The nodes, by the number of their pod. */
  nodes: z.array(node),
  /** Present if a restore has created the cluster. */
  restore: restore.optional(),
});

export type NodeRecord = z.infer<typeof shape>;
export type RecordedNode = z.infer<typeof node>;
export type RecordedRestore = z.infer<typeof restore>;

export const hasUsedVolume = ({ nodes }: NodeRecord): boolean =>
  nodes.some(({ volume }) => volume !== undefined);

/** Whether a volume needs this file of a new data directory. A node creates its reserve of 64 MiB again at its first start. */
export const isInitialFile = (path: string): boolean => path !== 'reserve';

export const recordName = (release: string): string => `${release}-record`;

async function read(api: Kubernetes, release: string): Promise<{ record?: NodeRecord; version?: string }> {
  const secret = await api.secret(recordName(release));
  if (secret === undefined) return {};
  try {
    return { record: shape.parse(JSON.parse(String(secret.files[KEY]))), version: secret.version };
  } catch {
    throw new CommandFailed(
      'DAMAGED',
      `the Secret ${recordName(release)} is corrupt, or was written by a newer railkv`,
      {
        next: 'restore it from your backup, or use the newer image',
      },
    );
  }
}

export const readNodeRecord = async (api: Kubernetes, release: string): Promise<NodeRecord | undefined> =>
  (await read(api, release)).record;

/** Changes the record with a compare-and-set. `change` runs again after a conflict, and may throw to write nothing. */
export async function updateNodeRecord(
  api: Kubernetes,
  release: string,
  change: (record: NodeRecord | undefined) => NodeRecord,
): Promise<NodeRecord> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const { record, version } = await read(api, release);
    const changed = change(record);
    const text = JSON.stringify(changed);
    if (text === JSON.stringify(record)) return changed;
    if (await api.writeSecret(recordName(release), { [KEY]: Buffer.from(text) }, version)) return changed;
  }
  throw new CommandFailed('SERVER_BUSY', `the Secret ${recordName(release)} kept changing`, {
    next: 'try again',
  });
}

export const missingRecord = (release: string): CommandFailed =>
  new CommandFailed(
    'NOT_FOUND',
    `the Secret ${recordName(release)} is missing, which records the nodes that have started`,
    {
      next: 'restore it from your backup (docs/kubernetes.md#backing-up-the-secrets)',
    },
  );
