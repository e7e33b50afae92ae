/**
 * Runs `railkv deploy` for the Helm chart, in the Job that precedes every installation, upgrade and rollback. The authority folder is
 * kept in one Secret, and the folders of the machines in one Secret for each kind of pod. Helm owns none of them, so it never deletes one.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { stringify } from 'yaml';
import type { RailkvClient } from '../../../client/index.js';
import { salesToWire } from '../../../proto/placement-names.js';
import { NODE_RECORD_FORMAT } from '../../../proto/versions.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import { filesIn } from '../../deploy/folder-files.js';
import { initialDataOf } from '../../deploy/machine-manifest.js';
import { makeToken } from '../../deploy/pki/authority.js';
import { FIRST_START_MS } from '../../deploy/plan/first-start.js';
import { readRecord } from '../../deploy/plan/record.js';
import {
  type DeployOptions,
  type DeployReport,
  writeDeployment,
} from '../../deploy/plan/write-deployment.js';
import type { Launcher } from '../launcher.js';
import type { Kubernetes, SecretFiles } from './api.js';
import { freshId, planNodes } from './node-changes.js';
import {
  missingRecord,
  type NodeRecord,
  type RecordedNode,
  readNodeRecord,
  updateNodeRecord,
} from './node-record.js';
import { digestOf, nodeEntry, nodeSelector, type Release } from './release.js';

/** A node creates this file of 64 MiB again at its first start, and a Secret holds only 1 MiB. */
const RESERVE = 'reserve';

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
  if (record.revision === digestOf(release)) return await prepareRelease(parts);
  throw new CommandFailed(
    'NODE_STATE_CONFLICT',
    `the Secrets of ${release.name} belong to another revision, whose upgrade is running or has failed. Nothing was renewed.`,
    { next: 'finish that upgrade, or roll it back' },
  );
}

export async function prepareRelease(parts: ReleaseParts): Promise<DeployReport> {
  const { api, release, work, deploy } = parts;
  const output = join(work, 'site');
  const { authority, version } = await loadAuthority(parts);
  const record = await existingRecord(parts, readRecord(authority)?.clusterId);
  const ids = await withCluster(parts, record, async (connect) =>
    record === undefined
      ? Array.from({ length: release.count }, (_, pod) => freshId(pod, []))
      : await planNodes({ api, release, connect, pause: (ms) => parts.launcher.terminal.pause(ms) }, record),
  );
  const file = join(work, 'values.yaml');
  // `checkBackup` refuses a missing backup in the chart's own terms.
  const processes = { ...Object(release.file['deploy']), noBackup: !hasBackup(release) };
  writeFileSync(
    file,
    stringify({
      ...release.file,
      deploy: processes,
      nodes: ids.map((id, pod) => nodeEntry(release, id, pod)),
    }),
  );
  const report = await writeDeployment({
    ...deploy,
    ...{
      file,
      output,
      renewsAll: release.renews,
      acceptedSecrets: [],
      withProgram: false,
      isDryRun: false,
      sharesFiles: true,
    },
    confirmReplacing: async () => {},
  }).catch((error: unknown) => {
    if (!(error instanceof UsageError)) throw error;
    // The file exists only in this Job.
    throw new UsageError(
      error.message.replaceAll(file, 'config'),
      error.next.replaceAll(file, "the chart's values"),
    );
  });
  const { clusterId, bootstrap } = readRecord(authority)!;

  const firstStartOf = (id: string, pod: number): RecordedNode => {
    if (record !== undefined)
      return {
        id,
        joins: true,
        token: makeToken(authority, `join-${id}`, 'operator', {
          ...deploy.validity,
          lengthMs: FIRST_START_MS,
        }),
      };
    const files = Object.entries(
      folderAt(
        join(output, `machines/node-${pod}`, initialDataOf(clusterId, id)),
        (path) => path !== RESERVE,
      ),
    );
    return {
      id,
      joins: false,
      initial: Object.fromEntries(
        files.map(([path, content]) => [path, gzipSync(content).toString('base64')]),
      ),
    };
  };
  // The record comes first. If the Job dies after it, no pod has the files with which it could use a new id.
  await updateNodeRecord(api, release.name, (now) => {
    const before = record && now ? now : { isPaid: bootstrap.sales === 'paid', formerIds: [], nodes: [] };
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
    return { format, clusterId, revision: digestOf(release), isPaid: before.isPaid, formerIds, nodes };
  });
  await write(api, `${release.name}-authority`, folderAt(authority), version);
  for (const [kind, files] of secretsOfPods(report, output))
    await write(
      api,
      `${release.name}-${kind}`,
      files,
      (await api.secret(`${release.name}-${kind}`))?.version,
    );
  return report;
}

/** Sets the sales mode `paid` once, for a cluster that was created before it had services. @returns whether it did */
export async function finishRelease(parts: ReleaseParts): Promise<boolean> {
  const { api, release } = parts;
  const record = await readNodeRecord(api, release.name);
  if (record === undefined) throw missingRecord(release.name);
  if (record.isPaid) return false;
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
  if (claims.length === 0 && !record?.nodes.some(({ volume }) => volume !== undefined)) return undefined;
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

const folderAt = (folder: string, isWanted = (_path: string): boolean => true): Record<string, Buffer> =>
  Object.fromEntries(
    filesIn(folder)
      .filter(isWanted)
      .map((path) => [path, readFileSync(join(folder, path))]),
  );

/**
 * Returns the files of each kind of pod. A key is the machine's name and the file's path, with `__` for each slash, which
 * deploy/pod.sh reverses. deployed.json is left out, because it makes `railkv status` advise systemd's commands.
 */
function secretsOfPods({ machines }: DeployReport, output: string): Map<string, SecretFiles> {
  const signing = folderAt(join(output, 'authority'), (path) => /^(token\.|withdrawn\.txt)/.test(path));
  const admin = folderAt(join(output, 'operator'), (path) => path !== 'env');
  for (const [name, content] of Object.entries(signing)) admin[`certs/${name}`] = content;
  const folders = machines.map(
    ({ name, folder }) => [name, folderAt(join(folder, 'etc'), (path) => path !== 'deployed.json')] as const,
  );
  const secrets = new Map<string, Record<string, Buffer>>();
  for (const [machine, files] of [...folders, ['admin', admin] as const]) {
    const kind = machine.replace(/-\d+$/, '');
    const secret = secrets.get(kind) ?? {};
    for (const [path, content] of Object.entries(files))
      secret[`${machine}/${path}`.replaceAll('/', '__')] = content;
    secrets.set(kind, secret);
  }
  return secrets;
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
