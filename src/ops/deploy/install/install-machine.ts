/**
 * Installs a machine's folder: the configuration, the units, the links to the program and the nodes' data. It checks everything
 * before it changes anything, and running it again completes an interrupted installation. It restarts a running process only on
 * request, because restarting the nodes of several machines together would stop the sales.
 */

import { lookup } from 'node:dns/promises';
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { isLoopback } from '../../../edge/address.js';
import { PUBLIC_FILE } from '../../../env/private-files.js';
import { readIfThere, writeDurably } from '../../../server/main/durable-file.js';
import { serverFlags } from '../../../server/main/process-memory.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { addressesOf, checkPortsFree } from '../../local-cluster/ports.js';
import { hasContent, modeOf, placeFile } from '../folder-files.js';
import { type MachineManifest, type ManifestNode, PLACES } from '../machine-manifest.js';
import { readMachineFolder } from './copied-folder.js';
import {
  consumeFirstStart,
  type DataSources,
  type DataStep,
  installInitialData,
  planData,
} from './node-data.js';
import { UnitStarter, type Waiter, type WaitingUnit } from './start-units.js';
import { Target, type TargetOptions, withOpenFolders } from './target.js';

export interface InstallOptions
  extends TargetOptions,
    Pick<DataSources, 'folder' | 'nowMs' | 'replacesData' | 'token'> {
  readonly restarts: boolean;
  readonly allowsOutage: boolean;
  readonly waiter: Waiter;
  readonly cluster: {
    isKnownToPeers(node: ManifestNode, manifest: MachineManifest, token: string): Promise<boolean>;
    /** Returns why the restart of one of these nodes would or might stop sales, or undefined if it would not. */
    outageOfRestart(nodes: readonly ManifestNode[], manifest: MachineManifest): Promise<string | undefined>;
    /** Does what `railkv serve --join` does before it serves. @param token The path of an operator's token. */
    join(node: ManifestNode, manifest: MachineManifest, clusterFile: string, token: string): Promise<void>;
  };
}

export interface InstallReport {
  readonly machine: string;
  readonly clusterId: string;
  /** The absolute paths of the files and links that were written or removed. */
  readonly changed: readonly string[];
  readonly nodes: readonly {
    readonly id: string;
    readonly data: DataStep['action'];
    readonly replaced: string | undefined;
  }[];
  readonly units: readonly string[];
  readonly removedUnits: readonly string[];
  readonly restarted: readonly string[];
  /** The units that run, but are not ready yet. */
  readonly waiting: readonly WaitingUnit[];
  /** Whether a running process uses a changed file only after a restart. */
  readonly needsRestart: boolean;
  readonly hasSystemd: boolean;
  readonly unitDirectory: string;
}

/** What earlier installations have put on this machine. It is kept with the configuration, so that it survives the loss of a data disk. */
const installedSchema = z.object({
  machine: z.string(),
  clusterId: z.string().optional(),
  files: z.array(z.string()),
  units: z.array(z.string()),
  nodes: z.array(z.object({ id: z.string(), clusterId: z.string() })),
  /** systemd's invocation ids of the processes that started before a change that they do not reload. */
  outdated: z.array(z.string()).default([]),
});
type Installed = z.infer<typeof installedSchema>;

const unitOf = ({ id }: ManifestNode): string => `railkv@${id}.service`;

export async function installMachine(options: InstallOptions): Promise<InstallReport> {
  const { folder, cluster } = options;
  const target = new Target(options);
  const manifest = readMachineFolder(folder);
  const { machine, clusterId, units } = manifest;
  const recordPath = target.at(`${PLACES.config}/installed.json`);
  const before = readInstalled(recordPath, machine);
  const sources: DataSources = {
    ...options,
    manifest,
    target,
    installed: before.nodes.filter((node) => node.clusterId === clusterId).map(({ id }) => id),
    isKnownToPeers: (node, token) => cluster.isKnownToPeers(node, manifest, token),
  };
  const steps = await Promise.all(manifest.nodes.map((node) => planData(node, sources)));
  // A machine without a node has no data that names its cluster, but it may have the last copy of that cluster's keys.
  if ((before.clusterId ?? clusterId) !== clusterId && !options.replacesData)
    throw new CommandFailed(
      'WRONG_CLUSTER',
      `this machine belongs to cluster ${before.clusterId}, but this folder to ${clusterId}, and nothing was installed`,
      {
        next: `copy the present folder of this machine; or, to install a restored or new cluster, pass --replace-data, which also replaces the keys in ${PLACES.config}`,
      },
    );
  await checkReachable(manifest.dialled);
  await checkRestart(steps, manifest, target, options);
  const starting = steps.filter(({ action }) => action !== 'kept').map(({ node }) => node);
  const removedUnits = before.units.filter((unit) => !units.includes(unit));
  for (const unit of removedUnits) target.systemctl('disable', '--now', unit);
  for (const unit of starting.map(unitOf)) if (before.units.includes(unit)) target.systemctl('stop', unit);
  // This also detects a folder that was copied to the wrong machine, before its initial data is used up.
  await checkPortsFree(
    starting.flatMap((node) =>
      addressesOf(node, () => `in the cluster file, unless this machine is not ${machine}`),
    ),
  );

  const installed = withOpenFolders(() => installFiles(folder, manifest, target, before.files));
  const changed = [...installed.changed, ...withOpenFolders(() => linkProgram(manifest, target))];
  // A unit that was set up by hand is running too, although no record lists it.
  const wasThere = (unit: string): boolean =>
    before.units.includes(unit) || installed.present.includes(unit.replace(/@.*\./, '@.'));
  const running = units.filter(
    (unit) =>
      unit.endsWith('.service') &&
      wasThere(unit) &&
      !starting.map(unitOf).includes(unit) &&
      target.stateOf(unit)?.isActive !== false,
  );
  const outdates = changed.some((path) => !isReloaded(path, target));
  const outdated = outdates
    ? running.flatMap((unit) => target.stateOf(unit)?.invocation ?? [])
    : before.outdated;
  const record: Installed = {
    machine,
    clusterId,
    files: installed.files,
    units,
    nodes: before.nodes,
    outdated,
  };
  const save = (): void => writeDurably(recordPath, `${JSON.stringify(record, undefined, 2)}\n`, PUBLIC_FILE);
  save();
  for (const directory of manifest.directories) target.makePrivateDirectory(target.at(directory));
  const nodes = [];
  for (const step of steps) {
    const { node } = step;
    const replaced = step.action === 'initialised' ? await installInitialData(step, sources) : undefined;
    if (step.action === 'joined')
      await cluster.join(node, manifest, target.at(`${PLACES.config}/cluster.yaml`), step.token);
    if (!sources.installed.includes(node.id)) {
      if (node.joins) target.chownToServiceUser(step.directory);
      record.nodes = [...record.nodes, { id: node.id, clusterId }];
      save();
    }
    consumeFirstStart(node, sources);
    nodes.push({ id: node.id, data: step.action, replaced });
  }

  target.systemctl('daemon-reload');
  const restarted = options.restarts && target.hasSystemd ? running : [];
  const probes = {
    ...manifest.probes,
    ...Object.fromEntries(manifest.nodes.map((node) => [unitOf(node), `http://${node.http}/rolloutz`])),
  };
  const plan = {
    units,
    probes,
    viewWaitMs: manifest.viewWaitMs ?? 0,
    restarted,
    changesCluster: options.replacesData,
  };
  const waiting = await new UnitStarter(target, plan, options.waiter).start();
  const needsRestart = running.some((unit) => {
    const state = target.stateOf(unit);
    return state === undefined
      ? outdates && !restarted.includes(unit)
      : record.outdated.includes(state.invocation);
  });
  return {
    machine,
    clusterId,
    changed,
    nodes,
    units,
    removedUnits,
    restarted,
    waiting,
    needsRestart,
    hasSystemd: target.hasSystemd,
    unitDirectory: target.at(PLACES.units),
  };
}

/** @throws CommandFailed WOULD_STOP_SALES if the cluster cannot spare a node that the installation would restart */
async function checkRestart(
  steps: readonly DataStep[],
  manifest: MachineManifest,
  target: Target,
  { restarts, allowsOutage, replacesData, cluster }: InstallOptions,
): Promise<void> {
  if (!restarts || allowsOutage || replacesData || !target.hasSystemd) return;
  const running = steps
    .filter(({ action, node }) => action === 'kept' && target.stateOf(unitOf(node))?.isActive !== false)
    .map(({ node }) => node);
  const outage = running.length === 0 ? undefined : await cluster.outageOfRestart(running, manifest);
  if (outage !== undefined)
    throw new CommandFailed('WOULD_STOP_SALES', `${outage}, and nothing was installed`, {
      next: 'start or repair the other nodes first (railkv status), or accept an outage with --allow-outage',
    });
}

/** Debian and Ubuntu map a machine's own name to 127.0.1.1. A process that binds such a name is unreachable. */
async function checkReachable(hosts: readonly string[]): Promise<void> {
  for (const host of hosts) {
    const { address } = await lookup(host).catch(() => ({ address: '' })); // The process itself reports an unknown name.
    if (isLoopback(address))
      throw new CommandFailed(
        'PORT_UNUSABLE',
        `${host} is the loopback address ${address} on this machine, so no other machine would reach a process that listens there, and nothing was installed`,
        {
          next: `correct the entry of ${host} in /etc/hosts; or, for a node, add listen: 0.0.0.0 to its entry in the cluster file`,
        },
      );
  }
}

function readInstalled(path: string, machine: string): Installed {
  const text = readIfThere(path);
  if (text === undefined) return { machine, files: [], units: [], nodes: [], outdated: [] };
  let installed: Installed;
  try {
    installed = installedSchema.parse(JSON.parse(text));
  } catch (error) {
    throw new CommandFailed('DAMAGED', `${path} is corrupt, and nothing was installed`, {
      next: 'check that the data of every node is in place, delete the file, and install again',
      cause: error,
    });
  }
  if (installed.machine === machine) return installed;
  throw new CommandFailed(
    'WRONG_NODE',
    `this is the machine ${installed.machine}, but the folder is for ${machine}, and nothing was installed`,
    {
      next: `copy the folder of ${installed.machine}; if you have renamed the machine, change its name in ${path}`,
    },
  );
}

/** Whether running processes reload the file by themselves. */
function isReloaded(path: string, target: Target): boolean {
  const name = path.replace(`${target.at(PLACES.config)}/`, '');
  return /^(deployed\.json$|certs\/|files\/(services\.(fares|rules)|timetable\.feed|web\.cert)\/|secrets\/web\.key$)/.test(
    name,
  );
}

/**
 * Writes the files that differ, and removes those of earlier installations that the folder does not have.
 * @returns the installed paths, the changed paths, and the names of the unit files that existed already
 */
function installFiles(
  folder: string,
  manifest: MachineManifest,
  target: Target,
  earlier: readonly string[],
): Record<'files' | 'changed' | 'present', string[]> {
  const placeOf = (path: string): string =>
    target.at(path.replace(/^etc/, PLACES.config).replace(/^units/, PLACES.units));
  const files = manifest.files.map(({ path }) => path);
  const present = files
    .filter((path) => path.startsWith('units/') && existsSync(placeOf(path)))
    .map((path) => path.slice('units/'.length));
  const changed = earlier.filter((path) => !files.includes(path)).map(placeOf);
  for (const path of changed) rmSync(path, { force: true });
  for (const file of manifest.files) {
    const place = placeOf(file.path);
    const bytes = readFileSync(join(folder, file.path));
    const hasPaths = file.path.startsWith('units/') || file.path === 'etc/cluster.yaml';
    const content = hasPaths ? withServerFlags(target.relocate(bytes.toString()), manifest) : bytes;
    const isSame = hasContent(place, content);
    if (isSame && !file.secret) chmodSync(place, modeOf(file));
    else if (!isSame || !isPrivate(place, target))
      placeFile(place, content, modeOf(file), file.secret ? target.owner : undefined);
    if (!isSame) changed.push(place);
  }
  return { files, changed, present };
}

/**
 * Adds the flags of `node` for this machine's memory to the unit of a node, of the services or of a gateway. The operator's own
 * NODE_OPTIONS replaces them, because systemd prefers a drop-in or an EnvironmentFile.
 */
function withServerFlags(text: string, { nodes }: MachineManifest): string {
  // The units do not inherit the flags of this process.
  const flags = serverFlags(nodes.length, { env: {}, execArgv: [] }).join(' ');
  return text.replace(
    /^ExecStart=.*\/railkv"? (serve|services|web) /m,
    `Environment=NODE_OPTIONS=${flags}\n$&`,
  );
}

function isPrivate(path: string, { owner }: Target): boolean {
  const { mode, uid } = lstatSync(path);
  return (mode & 0o777) === 0o600 && uid === (owner?.uid ?? uid);
}

/** Points the command and /opt/railkv at the unpacked program. Running processes keep loading files from their own directory. */
function linkProgram({ program }: MachineManifest, target: Target): string[] {
  if (program === undefined) return [];
  const root = join(dirname(target.at(PLACES.program)), program.name, program.package);
  if (!existsSync(root)) return [];
  const links = [
    [target.at(PLACES.program), root],
    [target.at(PLACES.command), join(root, 'dist/src/cli/main.js')],
  ] as const;
  return links.flatMap(([link, to]) => {
    const present = lstatSync(link, { throwIfNoEntry: false });
    // A directory there is an installation by deploy/install.sh, from which a process may still be running.
    if (present?.isDirectory() || (present?.isSymbolicLink() && readlinkSync(link) === to)) return [];
    mkdirSync(dirname(link), { recursive: true });
    rmSync(`${link}.new`, { force: true });
    symlinkSync(to, `${link}.new`);
    renameSync(`${link}.new`, link);
    return [link];
  });
}
