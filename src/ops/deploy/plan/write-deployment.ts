/**
 * Turns a cluster file into the output folder of `railkv deploy`. It works on files only, except that it asks the running cluster about a
 * change that concerns it.
 *
 * The record is written before any machine's folder, so a run that is interrupted is completed by the next one, and a data
 * directory reaches a folder only after its cluster's id is durable.
 */
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { DEPLOYMENT_FORMAT } from '../../../proto/versions.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { shellWord } from '../../../text/shell-word.js';
import { UsageError } from '../../../text/usage-error.js';
import { BARCODE_PUBLIC_FILE } from '../../local-cluster/barcode-key.js';
import { readClusterFile } from '../../local-cluster/cluster-file.js';
import { createNodes } from '../../local-cluster/create-nodes.js';
import { holdsAnything } from '../../local-cluster/node-directories.js';
import type { FolderFile } from '../folder-files.js';
import { initialDataOf, MANIFEST_FILE } from '../machine-manifest.js';
import type { Validity } from '../pki/authority.js';
import { keepWithdrawals } from '../pki/withdraw.js';
import { AuthorityFolder, type CredentialChange } from './authority-folder.js';
import { deployedProcesses } from './deployed-processes.js';
import { type Deployment, type Listener, listenersOf, machineOf, machinesOf } from './deployment.js';
import { readDeployment } from './deployment-file.js';
import {
  type CreateData,
  FIRST_START_MS,
  findInitialData,
  move,
  removeStaging,
  stageData,
} from './first-start.js';
import { SECRETS } from './generated-secrets.js';
import { commonClusterFile, MachineContents } from './machine-contents.js';
import { type FolderSources, type MachineReport, writeMachineFolder } from './machine-folder.js';
import { notesOf } from './notes.js';
import { type FolderChanges, updateFolder } from './output-folder.js';
import { describeProgram, findPackage, packProgram } from './program.js';
import { type DeploymentRecord, readRecord, writeRecord } from './record.js';
import { checkSecrets, fingerprintsOf } from './secret-checks.js';
import { checkSales, clusterFilesIn, type RunningCluster, type SalesStatements } from './setting-checks.js';
import { isGenerated, sourceFilesOf } from './source-files.js';

/** The settings of the keys that must stay the same after the first sale. */
const LASTING_SETTINGS = ['services.passengerKeyFrom', 'services.barcodeKeyFrom', 'web.nameKey'];

/** The advice for a restore that lacks those keys. The Helm chart replaces it, because it keeps that folder in a Secret. */
export const INTO_SAVED_FOLDER = "restore into the saved cluster's folder with --out";

export interface DeployOptions extends SalesStatements {
  readonly file: string;
  readonly output: string;
  /** The directory of railkv's package.json. */
  readonly packageRoot: string;
  readonly version: string;
  /** The present time, and the validity of the certificates that are issued. */
  readonly validity: Validity;
  readonly renewsAll: boolean;
  /** The names of the secrets whose change is intended. */
  readonly acceptedSecrets: readonly string[];
  /** Describes the cluster with this id. Returns undefined if it does not respond. */
  readonly askCluster: (clusterId: string) => Promise<RunningCluster | undefined>;
  /** The cluster files that the pods got last. Only the chart passes them, because its output folder begins empty. */
  readonly earlierFiles?: readonly string[];
  readonly withProgram: boolean;
  readonly isDryRun: boolean;
  /** See `MachineSources`. */
  readonly sharesFiles?: boolean;
  /** Creates the data directories from a snapshot. The restored cluster replaces the recorded one. */
  readonly restore?: CreateData | undefined;
  /** Is called before a restore replaces the recorded cluster, and throws to prevent that. */
  readonly confirmReplacing: (clusterId: string) => Promise<void>;
  /** The id of a running cluster that was created without `railkv deploy`, or that a restore has replaced in the record. */
  readonly adopt?: string | undefined;
  /** Loads the files that the processes will read, such as the fares. @throws UsageError if one is invalid */
  readonly checkContents: (deployment: Deployment) => Promise<void>;
}

export interface DeployReport {
  /** Undefined in a dry run that would create a cluster. */
  readonly clusterId: string | undefined;
  readonly createsData: boolean;
  readonly credentials: readonly CredentialChange[];
  readonly machines: readonly MachineReport[];
  readonly removedMachines: readonly string[];
  readonly operator: FolderChanges;
  readonly listeners: readonly Listener[];
  readonly notes: readonly string[];
}

export async function writeDeployment(options: DeployOptions): Promise<DeployReport> {
  const { isDryRun, validity, adopt, packageRoot } = options;
  const output = resolve(options.output);
  const authorityPath = join(output, 'authority');
  const earlier = readRecord(authorityPath);
  checkOutput(output, earlier);
  const continued = earlier && recordToContinue(authorityPath, earlier, adopt);
  const isAdopted = earlier?.isAdopted ?? adopt !== undefined;
  const createsData = options.restore !== undefined || (earlier === undefined && !isAdopted);
  const deployment = readDeployment(options.file, {
    authority: authorityPath,
    clusterName: earlier?.name,
    createsData,
    isAdopted,
  });
  checkRestoredKeys(deployment, options, earlier, authorityPath);
  const ownSecrets = checkOwnSecrets(deployment, earlier, authorityPath);
  let asked: Promise<RunningCluster | undefined> | undefined;
  const predecessor = {
    files: options.earlierFiles ?? clusterFilesIn(output),
    async cluster() {
      if (continued && !createsData) asked ??= options.askCluster(continued.clusterId);
      return await asked;
    },
    hasOptions: options.earlierFiles === undefined,
  };
  const pending = [
    ...(await checkSecrets(
      deployment,
      authorityPath,
      earlier?.fingerprints,
      options.acceptedSecrets,
      predecessor,
    )),
    ...(createsData ? [] : await checkSales(deployment, predecessor, options)),
  ];
  checkProviders(deployment, options);
  await options.checkContents(deployment);
  if (options.restore !== undefined && earlier !== undefined && !isDryRun)
    await options.confirmReplacing(earlier.clusterId);

  const authority = new AuthorityFolder({ ...options, directory: authorityPath });
  authority.open(deployment.config.cluster.name, earlier?.secrets ?? (isAdopted ? [] : undefined));
  keepWithdrawals(authorityPath, join(output, 'operator/certs'), isDryRun);
  const program = options.withProgram ? provideProgram(output, options) : undefined;
  const secrets = sourceFilesOf(deployment)
    .filter((file) => isGenerated(file, authorityPath))
    .map(({ path }) => basename(path));
  for (const name of secrets) authority.secret(name);
  const record = withNodesOf(
    deployment,
    await clusterOf(deployment, options, continued, createsData),
    validity.nowMs,
  );
  record.secrets = [...new Set([...(earlier?.secrets ?? []), ...secrets])];
  record.ownSecrets = ownSecrets;
  record.fingerprints = fingerprintsOf(deployment, authorityPath, earlier?.fingerprints);
  record.deployed = deployedProcesses(deployment, record.deployed, validity.nowMs);
  const sources: FolderSources = {
    ...{ deployment, record, authority, authorityPath, output, program, isDryRun, createsData },
    templates: join(packageRoot, 'deploy'),
    nowMs: validity.nowMs,
    sharesFiles: options.sharesFiles === true,
  };
  const contents = machinesOf(deployment).map((name) => new MachineContents(name, sources));
  if (!isDryRun) {
    if (earlier !== undefined && earlier.clusterId !== record.clusterId)
      writeRecord(authorityPath, earlier, earlier.clusterId);
    writeRecord(authorityPath, record);
    placeInitialData(sources);
  }
  const machines = contents.map((each) => writeMachineFolder(each, sources));
  const operator = updateFolder(join(output, 'operator'), operatorFiles(sources), () => true, isDryRun);
  return {
    clusterId: isDryRun && createsData ? undefined : record.clusterId,
    createsData,
    credentials: authority.changes,
    machines,
    removedMachines: removeOtherMachines(sources),
    operator,
    listeners: listenersOf(deployment),
    notes: [
      ...pending,
      ...notesOf(contents, sources, options.restore !== undefined && earlier === undefined),
    ],
  };
}

function checkOutput(output: string, earlier: DeploymentRecord | undefined): void {
  if (earlier === undefined && holdsAnything(join(output, 'machines')))
    throw new CommandFailed(
      'NOT_FOUND',
      `${output} has folders of machines, but no authority/deployment.json, and nothing was written`,
      {
        next: 'restore the folder authority from your backup; for a new cluster, choose an empty folder with --out',
      },
    );
}

/** Returns the present record, or that of the former cluster to which `--adopt` returns. */
function recordToContinue(
  authority: string,
  present: DeploymentRecord,
  adopt = present.clusterId,
): DeploymentRecord {
  const kept = adopt === present.clusterId ? present : readRecord(authority, adopt);
  if (kept !== undefined) return kept;
  const at = present.formerly.indexOf(adopt);
  if (at < 0)
    throw new UsageError(
      `${dirname(authority)} belongs to the cluster ${present.clusterId}, so it cannot adopt ${adopt}`,
      'choose another folder with --out',
    );
  // Release 0.4 kept only the id of a replaced cluster.
  const nodes = present.nodes.map((node) => ({ ...node, firstStartUntilMs: 0 }));
  return { ...present, clusterId: adopt, formerly: present.formerly.slice(0, at), nodes };
}

/** A restored cluster has the orders of the old one, which only the old passenger key and name key can find. */
function checkRestoredKeys(
  deployment: Deployment,
  { restore }: DeployOptions,
  earlier: DeploymentRecord | undefined,
  authority: string,
): void {
  if (restore === undefined) return;
  const lasting: readonly string[] = [SECRETS.passenger, ...(earlier === undefined ? [SECRETS.name] : [])];
  const missing = sourceFilesOf(deployment).find(
    (file) => isGenerated(file, authority) && lasting.includes(basename(file.path)) && !existsSync(file.path),
  );
  if (missing !== undefined)
    throw new UsageError(
      `the restored orders need the key that the saved cluster had as ${missing.key.join('.')}, and ${missing.path} does not exist`,
      `${INTO_SAVED_FOLDER}, or name the key in the cluster file; if that cluster had none, create one with openssl rand -hex 32`,
    );
}

/**
 * Refuses to generate a key in place of the operator's own, because stored orders and issued barcodes depend on the old key.
 * @returns The settings that name, or have named, a file or variable of the operator's own.
 */
function checkOwnSecrets(
  deployment: Deployment,
  earlier: DeploymentRecord | undefined,
  authority: string,
): string[] {
  const own = new Set(earlier?.ownSecrets);
  for (const file of sourceFilesOf(deployment)) {
    const setting = file.key.join('.');
    if (!LASTING_SETTINGS.includes(setting)) continue;
    if (!isGenerated(file, authority)) own.add(setting);
    else if (own.has(setting) && !existsSync(file.path))
      throw new UsageError(
        `${setting} has named a key of your own, and a generated key would not fit the existing orders`,
        `set ${setting} again, or copy that key to ${file.path}`,
      );
  }
  return [...own];
}

function checkProviders({ config }: Deployment, { withProgram, packageRoot }: DeployOptions): void {
  const { stripe, alipay } = config.services?.payments ?? {};
  for (const name of [stripe && 'stripe', alipay && 'alipay-sdk'])
    if (withProgram && name !== undefined && findPackage(name, packageRoot) === undefined)
      throw new UsageError(
        `services.payments needs the package ${name}, which is not installed beside this railkv`,
        `install it as you installed railkv, such as npm install --global ${name}`,
      );
}

/** Packs the program unless the output folder has it. Each machine's folder gets a hard link to this archive. */
function provideProgram(output: string, { packageRoot, isDryRun }: DeployOptions): FolderSources['program'] {
  const program = describeProgram(packageRoot);
  const folder = join(output, 'program');
  const archive = join(folder, `${program.name}.tgz`);
  if (!isDryRun && !existsSync(archive)) {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    packProgram(program, archive);
  }
  return { ...program, archive };
}

/** Returns the record of the cluster, after creating its data directories if this run does that. */
async function clusterOf(
  deployment: Deployment,
  options: DeployOptions,
  earlier: DeploymentRecord | undefined,
  createsData: boolean,
): Promise<DeploymentRecord> {
  if (earlier !== undefined && !createsData) return earlier;
  const { name, replicas, ackQuorum, sales = 'open' } = deployment.config.cluster;
  const init: CreateData = (path) => createNodes(readClusterFile(path), options.version);
  const clusterId =
    createsData && !options.isDryRun
      ? await stageData(resolve(options.output), deployment, options.restore ?? init)
      : (options.adopt ?? `${name}-new`);
  // Only a cluster that this folder deployed is replaced. A restore into a new folder may be a copy for tests, whose services
  // must not refund the payments of the original.
  const replaced = earlier === undefined ? [] : [...earlier.formerly, earlier.clusterId];
  const firstStartUntilMs = createsData ? options.validity.nowMs + FIRST_START_MS : 0;
  return {
    format: DEPLOYMENT_FORMAT,
    name,
    clusterId,
    formerly: replaced,
    isAdopted: earlier?.isAdopted ?? options.adopt !== undefined,
    bootstrap: { replicas, ackQuorum, sales },
    nodes: deployment.config.nodes.map(({ id }) => ({ id, joins: false, firstStartUntilMs })),
    secrets: [],
    ownSecrets: [],
  };
}

/** Adds the nodes that are new in the cluster file. They join the running cluster. */
function withNodesOf({ config }: Deployment, record: DeploymentRecord, nowMs: number): DeploymentRecord {
  const added = config.nodes.filter(({ id }) => !record.nodes.some((node) => node.id === id));
  return {
    ...record,
    nodes: [
      ...record.nodes,
      ...added.map(({ id }) => ({ id, joins: true, firstStartUntilMs: nowMs + FIRST_START_MS })),
    ],
  };
}

function placeInitialData({ deployment, output, record: { clusterId } }: FolderSources): void {
  for (const node of deployment.config.nodes) {
    const found = findInitialData(output, clusterId, node.id);
    const place = join(output, 'machines', machineOf(node), initialDataOf(clusterId, node.id));
    if (found !== undefined && found !== place) move(found, place);
  }
  removeStaging(output);
}

function removeOtherMachines({ deployment, output, isDryRun }: FolderSources): string[] {
  const folder = join(output, 'machines');
  const machines = machinesOf(deployment);
  const others = (existsSync(folder) ? readdirSync(folder) : []).filter(
    (name) => !machines.includes(name) && existsSync(join(folder, name, MANIFEST_FILE)),
  );
  if (!isDryRun) for (const name of others) rmSync(join(folder, name), { recursive: true });
  return others;
}

function operatorFiles({ deployment, record, authority, output }: FolderSources): FolderFile[] {
  const hasBarcodes = record.secrets.includes(SECRETS.barcode);
  const names = [
    'client-ca.crt',
    ...authority.caller('operator', 'operator'),
    ...authority.withdrawals(),
    ...(hasBarcodes ? [BARCODE_PUBLIC_FILE] : []),
  ];
  const path = (name: string): string => shellWord(join(output, 'operator/certs', name));
  const variables = [
    `RAILKV_CLUSTER=${shellWord(deployment.config.nodes.map(({ client }) => client).join(','))}`,
    `RAILKV_CA=${path('client-ca.crt')}`,
    `RAILKV_CERT=${path('operator.crt')}`,
  ];
  return [
    ...names.map((name) => ({
      path: `certs/${name}`,
      content: authority.read(name),
      secret: name.endsWith('.key'),
    })),
    {
      path: 'cluster.yaml',
      content: commonClusterFile(deployment, record.clusterId).toString({ lineWidth: 0 }),
      secret: false,
    },
    { path: 'env', content: variables.map((each) => `export ${each}\n`).join(''), secret: false },
  ];
}
