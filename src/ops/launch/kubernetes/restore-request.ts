/** Decides whether a revision with the value `restore` begins a restore, and what the record keeps of that value. */
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CommandFailed } from '../../../text/command-failed.js';
import { newClusterId } from '../../backup/restore.js';
import { readRecord, writeRecord } from '../../deploy/plan/record.js';
import { readClusterFile } from '../../local-cluster/cluster-file.js';
import type { Kubernetes } from './api.js';
import { hasUsedVolume, type NodeRecord, type RecordedRestore, readNodeRecord } from './node-record.js';
import { nodeSelector, type Release } from './release.js';

/** Identifies the values of a restore, so that a later revision with the same values restores nothing. */
export const requestOf = ({ restore }: Release): string => hash('sha256', JSON.stringify(restore ?? null));

/**
 * A restore begins only where the release has no nodes. The StatefulSet counts as well as the claims, because a running release that
 * has lost every claim must not go back in time by itself.
 * @throws CommandFailed ALREADY_EXISTS if the volumes hold a cluster that these values have not restored
 */
export async function beginsRestore(api: Kubernetes, release: Release): Promise<boolean> {
  if (release.restore === undefined) return false;
  const claims = await api.claims(nodeSelector(release));
  const isNew = claims.length === 0 && (await api.annotations(release.name)) === undefined;
  const record = await readNodeRecord(api, release.name);
  if (isNew) refuseLeftover(release, record);
  else continuedRestore(release, record);
  return isNew;
}

/** Saved values keep the point of the last restore. After a second disaster, it would discard everything that was sold since. */
function refuseLeftover(release: Release, record: NodeRecord | undefined): void {
  const { from, to, point, snapshot } = release.restore ?? {};
  if ((from ?? to ?? point ?? snapshot) === undefined || record?.restore?.request !== requestOf(release))
    return;
  if (record.nodes.some(({ restores }) => restores)) return;
  throw new CommandFailed(
    'ALREADY_EXISTS',
    `these values of restore have already created cluster ${record.clusterId}, so they would discard all of its sales. Nothing was changed.`,
    {
      next: `to restore that cluster, pass --set-json 'restore={"backup": true, "from": "${record.clusterId}"}'; to repeat the earlier restore, first delete the Secret ${release.name}-record`,
    },
  );
}

/**
 * Returns the recorded restore as this revision leaves it. Its values may be corrected until a volume has asked for its data.
 * @throws CommandFailed ALREADY_EXISTS
 */
export function continuedRestore(release: Release, record?: NodeRecord): RecordedRestore | undefined {
  const request = requestOf(release);
  if (release.restore === undefined || record?.restore?.request === request) return record?.restore;
  if (record?.restore !== undefined && !hasUsedVolume(record))
    return { request, clusterFile: record.restore.clusterFile, restoredMs: record.restore.restoredMs };
  throw new CommandFailed(
    'ALREADY_EXISTS',
    `a restore needs new volumes, but ${release.name} already has nodes or their claims. Nothing was changed.`,
    {
      next: 'to keep the present data, set restore.backup=false or an empty restore.snapshot.claim; to replace it, restore in a new namespace, or first uninstall the release and delete its claims (docs/kubernetes.md#restoring)',
    },
  );
}

/**
 * Adds the restored cluster to those that the authority has had. A copy of the authority may be older than that cluster, whose
 * payments the services must still be able to refund.
 */
export function addFormerCluster(authority: string, { restore }: Release): void {
  const [record, from] = [readRecord(authority), restore?.from];
  if (record === undefined || from === undefined || [record.clusterId, ...record.formerly].includes(from))
    return;
  writeRecord(authority, { ...record, formerly: [...record.formerly, from] });
}

/**
 * Takes the place of the restore in `railkv deploy`. It chooses the new cluster's id and leaves the directories empty, because the
 * restore's own Job fills the volumes later.
 */
export function deferRestore(path: string): { clusterId: string; clusterFile: string } {
  const { config } = readClusterFile(path);
  for (const { id } of config.nodes) mkdirSync(join(dirname(path), 'data', id), { recursive: true });
  return { clusterId: newClusterId(config), clusterFile: readFileSync(path, 'utf8') };
}
