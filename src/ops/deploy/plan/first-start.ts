/**
 * Creates and places what each node needs for its first start: an initial data directory, or a token with which it joins.
 *
 * An initial data directory is created once and is only ever moved, because a voter that starts again from it has lost its votes
 * and the sales that it acknowledged. It expires, because a forgotten copy would otherwise stay usable after all nodes are lost,
 * when no peer is left to reject it.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DAY_MS } from '../../../rules/dates.js';
import { type FolderFile, filesIn, sha256Of, sha256OfFile } from '../folder-files.js';
import { initialDataOf, type ManifestNode } from '../machine-manifest.js';
import type { AuthorityFolder } from './authority-folder.js';
import type { Deployment } from './deployment.js';
import { commonClusterFile } from './machine-contents.js';
import type { DeploymentRecord } from './record.js';

export const FIRST_START_MS = DAY_MS;

/** Creates the data directories of all nodes of a cluster file. @returns the id of the new cluster */
export type CreateData = (clusterFile: string) => Promise<string>;

/** The folder in which new data directories wait until the record has their cluster's id. It has the layout of a machine's folder. */
const stagingOf = (output: string): string => join(output, '.staging');

export async function stageData(output: string, deployment: Deployment, create: CreateData): Promise<string> {
  const work = join(stagingOf(output), 'work');
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  const file = commonClusterFile(deployment, 'that is being created');
  file.set('dataDirectory', 'data');
  writeFileSync(join(work, 'cluster.yaml'), file.toString());
  const clusterId = await create(join(work, 'cluster.yaml'));
  for (const { id } of deployment.config.nodes)
    move(join(work, 'data', id), join(stagingOf(output), initialDataOf(clusterId, id)));
  return clusterId;
}

export const removeStaging = (output: string): void =>
  rmSync(stagingOf(output), { recursive: true, force: true });

/** Finds a node's initial data directory. It is in another machine's folder if the node's `host` has changed. */
export function findInitialData(output: string, clusterId: string, nodeId: string): string | undefined {
  const machines = join(output, 'machines');
  const folders = existsSync(machines) ? readdirSync(machines).map((name) => join(machines, name)) : [];
  return [stagingOf(output), ...folders]
    .map((folder) => join(folder, initialDataOf(clusterId, nodeId)))
    .find((path) => existsSync(path));
}

export function move(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true, mode: 0o700 });
  renameSync(from, to);
}

/**
 * Describes a node's first start for the manifest.
 * @param data The node's initial data directory, if it exists.
 */
export function firstStartOf(
  { id, joins, firstStartUntilMs: untilMs }: DeploymentRecord['nodes'][number],
  data: string | undefined,
  authority: AuthorityFolder,
): { readonly entry: NonNullable<ManifestNode['firstStart']>; readonly token: FolderFile } {
  const validity = { nowMs: untilMs - FIRST_START_MS, lengthMs: FIRST_START_MS };
  const content = authority.token(`install-${id}`.slice(0, 64), joins ? 'operator' : 'reader', validity);
  const path = `${id}.token`;
  return {
    token: { path, content, secret: true },
    entry: {
      by: joins ? 'join' : 'initial',
      untilMs,
      token: { path, sha256: sha256Of(content), secret: true },
      data:
        data === undefined
          ? []
          : filesIn(data).map((name) => ({
              path: name,
              sha256: sha256OfFile(join(data, name)),
              secret: true,
            })),
    },
  };
}
