/**
 * Gives a node's volume its data directory, in the init container of its pod. An id goes to at most one volume, because a second, empty
 * volume would vote without the sales that the first has acknowledged.
 *
 * The volume first claims the id in the record, then gets its data, and then deletes that data from the record. Each step can be
 * repeated after a crash, and the node starts only after the last.
 */
import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { FIRST_NODE_RECORD_FORMAT } from '../../../proto/versions.js';
import { readIfThere, writeDurably } from '../../../server/main/durable-file.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { clusterIn, placeDirectory } from '../../deploy/install/node-data.js';
import type { Kubernetes } from './api.js';
import {
  missingRecord,
  type NodeRecord,
  type RecordedNode,
  readNodeRecord,
  updateNodeRecord,
} from './node-record.js';
import { fetchDirectory, RESTORE_PORT } from './restore-transfer.js';

export interface VolumeOptions {
  readonly api: Kubernetes;
  readonly release: string;
  readonly pod: number;
  /** The mount point of the volume. */
  readonly data: string;
  /** Whether the pod's cluster file lists the node. A changed Secret takes about a minute to reach a pod. */
  readonly isConfigured: (id: string) => boolean;
  readonly join: (id: string, token: string) => Promise<void>;
  /** The address of the restore's Job, which is by default its Service. */
  readonly restoreAt?: { readonly host: string; readonly port: number };
}

/** @returns the node's id  @throws CommandFailed if the node must not start yet */
export async function prepareVolume(options: VolumeOptions): Promise<string> {
  const { api, release, pod, data } = options;
  const record = await readNodeRecord(api, release);
  if (record === undefined) throw missingRecord(release);
  const id = record.nodes[pod]?.id;
  if (id === undefined)
    throw new CommandFailed(
      'NODE_NOT_FOUND',
      `pod ${pod} is no node of this cluster, which has ${record.nodes.length}`,
      {
        next: 'undo kubectl scale, and add nodes with helm upgrade and the value nodes.count',
      },
    );
  if (!options.isConfigured(id))
    throw new CommandFailed('NOT_FOUND', `the files of ${id} have not reached this pod yet`, {
      next: 'wait for about a minute',
    });
  const update = (change: (node: RecordedNode, now: NodeRecord) => RecordedNode): Promise<NodeRecord> =>
    updateNodeRecord(api, release, (now) => {
      if (now === undefined) throw missingRecord(release);
      if (now.clusterId !== record.clusterId || now.nodes[pod]?.id !== id)
        throw new CommandFailed('NODE_REMOVED', `${id} has just been replaced`);
      return { ...now, nodes: now.nodes.map((node, at) => (at === pod ? change(node, now) : node)) };
    });

  const directory = join(data, id);
  const present = await clusterIn(directory);
  if (present !== undefined && present !== record.clusterId)
    throw new CommandFailed(
      'WRONG_CLUSTER',
      `the volume has the data of cluster ${present}, but the Secrets are those of ${record.clusterId}`,
      {
        next: "restore that cluster's Secrets, or give the pod its own volume",
      },
    );
  const volume = nameOfVolume(data);
  if (present === undefined) {
    const { nodes, restore } = await update((each, now) => {
      if ((each.volume ?? volume) !== volume || (each.initial ?? each.token ?? each.restores) === undefined)
        throw lostVolume(id, release);
      if (each.restores && now.restore?.prepared === undefined) throw unpreparedRestore(release, now);
      return { ...each, volume };
    });
    const { token, initial = {}, restores } = nodes[pod]!;
    const { restoreAt = { host: `${release}-restore`, port: RESTORE_PORT } } = options;
    if (token !== undefined) await options.join(id, token);
    else {
      const partial = `${directory}.partial`;
      rmSync(partial, { recursive: true, force: true });
      if (restores) await fetchDirectory({ ...restoreAt, key: restore!.prepared!.key }, id, partial);
      else writeFiles(partial, initial, record.format > FIRST_NODE_RECORD_FORMAT);
      await placeDirectory(partial, directory);
    }
  }
  await update(({ joins }) => ({ id, joins, volume }));
  return id;
}

function nameOfVolume(data: string): string {
  const path = join(data, 'volume-name');
  if (readIfThere(path) === undefined) writeDurably(path, randomUUID());
  return readIfThere(path) ?? '';
}

function writeFiles(folder: string, files: Readonly<Record<string, string>>, isCompressed: boolean): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true, mode: 0o700 });
    const bytes = Buffer.from(content, 'base64');
    writeFileSync(join(folder, name), isCompressed ? gunzipSync(bytes) : bytes, { mode: 0o600 });
  }
}

function unpreparedRestore(release: string, { restore }: NodeRecord): CommandFailed {
  const state = restore?.fault === undefined ? 'has not finished yet' : `has failed: ${restore.fault}`;
  return new CommandFailed('NOT_FOUND', `the restore ${state}`, {
    next: `read kubectl logs --selector app.kubernetes.io/instance=${release},app.kubernetes.io/component=restore; that Job runs only while the value restore is set`,
  });
}

const lostVolume = (id: string, release: string): CommandFailed =>
  new CommandFailed(
    'NODE_DIRECTORY_MISSING',
    `${id} has started before, and this volume lacks its data. It does not start again, because it has lost its votes and the sales that it acknowledged.`,
    {
      next: [
        'choose one of these',
        "  - the old volume still exists: bind the pod's claim to it again",
        `  - the data is lost: helm upgrade ${release} CHART --reuse-values --set 'nodes.lost={${id}}'`,
        '  - most nodes have lost their data: follow docs/kubernetes.md#after-the-loss-of-a-volume',
      ].join('\n'),
    },
  );
