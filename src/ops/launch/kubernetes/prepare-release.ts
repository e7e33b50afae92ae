/**
 * Runs `railkv deploy` for the Helm chart, in the Job that precedes every installation, upgrade and rollback. The authority folder is
 * kept in one Secret, and the folders of the machines in one Secret for each kind of pod. Helm owns none of them, so it never deletes one.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { stringify } from 'yaml';
import { type RailkvClient, RailkvError } from '../../../client/index.js';
import { field } from '../../../env/json.js';
import { salesToWire } from '../../../proto/placement-names.js';
import { NODE_RECORD_FORMAT } from '../../../proto/versions.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import { initialDataOf } from '../../deploy/machine-manifest.js';
import { makeToken } from '../../deploy/pki/authority.js';
import { type CreateData, FIRST_START_MS } from '../../deploy/plan/first-start.js';
import { readRecord } from '../../deploy/plan/record.js';
import { isClusterFile, type RunningCluster } from '../../deploy/plan/setting-checks.js';
import {
  type DeployOptions,
  type DeployReport,
  INTO_SAVED_FOLDER,
  writeDeployment,
} from '../../deploy/plan/write-deployment.js';
import type { Launcher } from '../launcher.js';
import type { Kubernetes, SecretFiles } from './api.js';
import { freshId, planNodes } from './node-changes.js';
import {
  hasUsedVolume,
  isInitialFile,
  missingRecord,
  type NodeRecord,
  type RecordedNode,
  type RecordedRestore,
  readNodeRecord,
  updateNodeRecord,
} from './node-record.js';
import { folderAt, secretsOfPods } from './pod-secrets.js';
import { digestOf, nodeEntry, nodeSelector, type Release } from './release.js';
import {
  addFormerCluster,
  beginsRestore,
  continuedRestore,
  deferRestore,
  requestOf,
} from './restore-request.js';

export interface ReleaseParts {
  readonly api: Kubernetes;
  readonly release: Release;
  /** An empty folder in memory. */
  readonly work: string;
  readonly launcher: Pick<Launcher, 'connect' | 'terminal'>;
  readonly deploy: Pick<DeployOptions, 'packageRoot' | 'version' | 'validity' | 'checkContents'>;
}

const hasBackup = ({ file }: Release): boolean => file['backup'] !== undefined;

/** Refuses a new installation without a backup. An existing release can always be upgraded. */
export async function checkBackup({ api, release }: Pick<ReleaseParts, 'api' | 'release'>): Promise<void> {
  if (hasBackup(release) || release.noBackup || (await readNodeRecord(api, release.name))) return;
  throw new UsageError(
    'nothing would back this cluster up, so a lost site or a wrong deletion would lose all its data. Nothing was created.',
    'set backup.to or backup.claim (docs/kubernetes.md#backup-and-archive); if the cluster needs no backup, set noBackup=true',
  );
}

/** Repeats the deployed revision's Job, which renews the certificates that are due. */
export async function renewRelease(parts: ReleaseParts): Promise<DeployReport> {
  const { api, release } = parts;
  const record = await readNodeRecord(api, release.name);
  if (record === undefined) throw missingRecord(release.name);
  if (record.revision === digestOf(release))
    return await prepareRelease({ ...parts, release: { ...release, restore: undefined } });
  throw new CommandFailed(
    'NODE_STATE_CONFLICT',
    `the Secrets of ${release.name} belong to another revision, whose upgrade is running or has failed. Nothing was renewed.`,
    { next: 'finish that upgrade, or roll it back' },
  );
}

export async function prepareRelease(parts: ReleaseParts): Promise<DeployReport> {
  const { api, release, work } = parts;
  const { authority, version } = await loadAuthority(parts);
  const isRestore = await beginsRestore(api, release);
  addFormerCluster(authority, release);
  const record = isRestore ? undefined : await existingRecord(parts, readRecord(authority)?.clusterId);
  const ids = await nodeIdsOf(parts, record);
  const { report, begun } = await deployInto(parts, ids, record, isRestore);
  const { clusterId, bootstrap } = readRecord(authority)!;
  const firstStartOf = (id: string, pod: number): RecordedNode => {
    if (record !== undefined) return joiningNode(parts, id);
    return isRestore ? { id, joins: false, restores: true } : initialNode(parts, clusterId, id, pod);
  };
  // The record comes first. If the Job dies after it, no pod has the files with which it could use a new id.
  await updateNodeRecord(api, release.name, (now) => {
    const before =
      record && now ? now : { isPaid: bootstrap.sales === 'paid', formerIds: release.lost, nodes: [] };
    const nodes = ids.map((id, pod) => {
      const known = before.nodes[pod];
      if (known?.id !== id) return firstStartOf(id, pod);
      return known.token === undefined ? known : { ...known, ...firstStartOf(id, pod) }; // The token is renewed.
    });
    const formerIds = [
      ...before.formerIds,
      ...before.nodes.map(({ id }) => id).filter((id) => !ids.includes(id)),
    ];
    const format = record?.format ?? NODE_RECORD_FORMAT;
    const restore = record ? continuedRestore(release, now) : begun;
    const { isPaid } = before;
    return { format, clusterId, revision: digestOf(release), isPaid, formerIds, nodes, restore };
  });
  await write(api, `${release.name}-authority`, folderAt(authority), version);
  for (const [kind, files] of secretsOfPods(release.name, report, join(work, 'site')))
    await write(
      api,
      `${release.name}-${kind}`,
      files,
      (await api.secret(`${release.name}-${kind}`))?.version,
    );
  return report;
}

/** Returns the id of each pod's node. A new cluster avoids the ids in `nodes.lost`, which saved values keep from the former one. */
async function nodeIdsOf(parts: ReleaseParts, record: NodeRecord | undefined): Promise<string[]> {
  const { api, release, launcher } = parts;
  if (record === undefined)
    return Array.from({ length: release.count }, (_, pod) => freshId(pod, release.lost));
  // Nodes that still wait for their restored data sell nothing, so a restart stops nothing.
  const checksRestart = release.checksRestart && (record.restore === undefined || hasUsedVolume(record));
  const pause = (ms: number): Promise<void> => launcher.terminal.pause(ms);
  return await withCluster(parts, record, (connect) =>
    planNodes({ api, release: { ...release, checksRestart }, connect, pause }, record),
  );
}

/** Runs `railkv deploy` in the work folder. `begun` describes the restore that it has left to the restore's Job. */
async function deployInto(
  parts: ReleaseParts,
  ids: readonly string[],
  record: NodeRecord | undefined,
  isRestore: boolean,
): Promise<{ report: DeployReport; begun: RecordedRestore | undefined }> {
  const { release, work, deploy } = parts;
  const file = join(work, 'values.yaml');
  // `checkBackup` refuses a missing backup in the chart's own terms.
  const processes = { ...Object(release.file['deploy']), noBackup: !hasBackup(release) };
  const nodes = ids.map((id, pod) => nodeEntry(release, id, pod));
  writeFileSync(file, stringify({ ...release.file, deploy: processes, nodes }));
  let begun: RecordedRestore | undefined;
  const restore: CreateData = async (path) => {
    const { clusterId, clusterFile } = deferRestore(path);
    begun = { request: requestOf(release), clusterFile, restoredMs: deploy.validity.nowMs };
    return clusterId;
  };
  const report = await writeDeployment({
    ...deploy,
    file,
    output: join(work, 'site'),
    renewsAll: release.renews,
    acceptedSecrets: [],
    askCluster: () => askCluster(parts, record),
    earlierFiles: record ? await earlierFilesOf(parts) : [],
    ignoresMode: modeOf(release) === undefined || awaitsPaid(release, record),
    withProgram: false,
    isDryRun: false,
    sharesFiles: true,
    restore: isRestore ? restore : undefined,
    confirmReplacing: async () => {},
  }).catch((error: unknown) => {
    if (!(error instanceof UsageError)) throw error;
    // The file and the folder exist only in this Job.
    throw new UsageError(
      error.message.replaceAll(file, 'config').replaceAll(join(work, 'site/'), `${release.name}-`),
      error.next
        .replaceAll(file, "the chart's values")
        .replace(INTO_SAVED_FOLDER, `create the saved cluster's Secret ${release.name}-authority first`),
    );
  });
  return { report, begun };
}

const modeOf = ({ file }: Release): unknown => field(file['cluster'], 'sales');

const awaitsPaid = (release: Release, record: NodeRecord | undefined): boolean =>
  modeOf(release) === 'paid' && record?.isPaid === false;

/** Returns the cluster files of the last revision, which are in the Secrets of the pods. */
async function earlierFilesOf({ api, release }: ReleaseParts): Promise<string[]> {
  const secrets = await Promise.all(['node', 'shop'].map((kind) => api.secret(`${release.name}-${kind}`)));
  return secrets
    .flatMap((secret) => Object.entries(secret?.files ?? {}))
    .flatMap(([key, content]) => (isClusterFile(key.slice(key.indexOf('__') + 2)) ? String(content) : []));
}

async function askCluster(
  parts: ReleaseParts,
  record: NodeRecord | undefined,
): Promise<RunningCluster | undefined> {
  try {
    const cluster = await withCluster(parts, record, async (connect) => (await connect()).cluster.describe());
    return cluster.revision > 0 ? cluster : undefined;
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    return undefined;
  }
}

function joiningNode({ work, deploy }: ReleaseParts, id: string): RecordedNode {
  const validity = { ...deploy.validity, lengthMs: FIRST_START_MS };
  const token = makeToken(join(work, 'site/authority'), `join-${id}`, 'operator', validity);
  return { id, joins: true, token };
}

function initialNode({ work }: ReleaseParts, clusterId: string, id: string, pod: number): RecordedNode {
  const files = folderAt(
    join(work, `site/machines/node-${pod}`, initialDataOf(clusterId, id)),
    isInitialFile,
  );
  const initial = Object.entries(files).map(([path, bytes]) => [path, gzipSync(bytes).toString('base64')]);
  return { id, joins: false, initial: Object.fromEntries(initial) };
}

/** Sets the sales mode `paid` once, for a cluster that was created before it had services, unless the values name another. @returns whether it did */
export async function finishRelease(parts: ReleaseParts): Promise<boolean> {
  const { api, release } = parts;
  const record = await readNodeRecord(api, release.name);
  if (record === undefined) throw missingRecord(release.name);
  if (!awaitsPaid(release, record)) return false;
  await loadAuthority(parts);
  await withCluster(parts, record, async (connect) =>
    (await connect()).operations.setSettings({ sales: salesToWire('paid') }),
  );
  await updateNodeRecord(api, release.name, (now = record) => ({ ...now, isPaid: true }));
  return true;
}

async function loadAuthority({
  api,
  release,
  work,
}: ReleaseParts): Promise<{ authority: string; version: string | undefined }> {
  const authority = join(work, 'site/authority');
  const secret = await api.secret(`${release.name}-authority`);
  mkdirSync(authority, { recursive: true, mode: 0o700 });
  for (const [name, content] of Object.entries(secret?.files ?? {}))
    writeFileSync(join(authority, name), content, { mode: 0o600 });
  return { authority, version: secret?.version };
}

/**
 * Returns the record of the release's cluster, or undefined if a new cluster may be created.
 * @param clusterId The cluster to which the authority belongs, if any.
 */
async function existingRecord(
  { api, release }: ReleaseParts,
  clusterId: string | undefined,
): Promise<NodeRecord | undefined> {
  const { name } = release;
  const record = await readNodeRecord(api, name);
  if (clusterId !== undefined) {
    if (record === undefined) throw missingRecord(name);
    if (record.clusterId === clusterId) return record;
    throw new CommandFailed(
      'WRONG_CLUSTER',
      `${name}-authority belongs to cluster ${clusterId}, but ${name}-record to ${record.clusterId}`,
      {
        next: 'restore both Secrets from the same backup',
      },
    );
  }
  const claims = await api.claims(nodeSelector(release));
  if (claims.length === 0 && !(record && hasUsedVolume(record))) return undefined;
  throw new CommandFailed(
    'NOT_FOUND',
    `${name} has had nodes, but the Secret ${name}-authority lacks their cluster's keys. No new cluster was created.`,
    {
      next: 'restore the Secrets from your backup, or delete the old cluster completely (docs/kubernetes.md#uninstalling)',
    },
  );
}

/** Runs `use` with a function that connects to the recorded nodes at its first call. */
async function withCluster<T>(
  { release, work, launcher }: ReleaseParts,
  record: NodeRecord | undefined,
  use: (connect: () => Promise<RailkvClient>) => Promise<T>,
): Promise<T> {
  const path = (name: string): string => join(work, 'site/authority', name);
  let client: RailkvClient | undefined;
  try {
    return await use(async () => {
      client ??= await launcher.connect({
        seeds: (record?.nodes ?? []).map(({ id }, pod) => nodeEntry(release, id, pod).client),
        caller: 'operator',
        files: { ca: path('client-ca.crt'), certificate: path('operator.crt'), key: path('operator.key') },
      });
      return client;
    });
  } finally {
    await client?.close();
  }
}

async function write(
  api: Kubernetes,
  name: string,
  files: SecretFiles,
  version: string | undefined,
): Promise<void> {
  if (!(await api.writeSecret(name, files, version)))
    throw new CommandFailed('SERVER_BUSY', `another program has changed the Secret ${name} meanwhile`, {
      next: 'run the helm command again',
    });
}
