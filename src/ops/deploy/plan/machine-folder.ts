/** Writes the folder of one machine: its contents, its nodes' first starts, the program, the manifest and the install script. */
import { existsSync, linkSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fail } from '../../../env/invariant.js';
import { MACHINE_FORMAT } from '../../../proto/versions.js';
import { shellWord } from '../../../text/shell-word.js';
import { type FolderFile, sha256Of } from '../folder-files.js';
import {
  initialDataOf,
  MANIFEST_FILE,
  type MachineManifest,
  type ManifestNode,
  RESTART_TOKEN_FILE,
} from '../machine-manifest.js';
import { machinesOf } from './deployment.js';
import { findInitialData, firstStartOf } from './first-start.js';
import type { MachineContents, MachineSources } from './machine-contents.js';
import { type FolderChanges, updateFolder } from './output-folder.js';
import type { Program } from './program.js';
import type { DeploymentRecord } from './record.js';

const ARCHIVE = 'program.tgz';

export interface FolderSources extends MachineSources {
  readonly record: DeploymentRecord;
  readonly output: string;
  /** The program, and the path of its archive. */
  readonly program: (Program & { readonly archive: string }) | undefined;
  readonly nowMs: number;
  readonly isDryRun: boolean;
  /** Whether this run creates the data directories. In a dry run they do not exist then. */
  readonly createsData: boolean;
}

export interface MachineReport extends FolderChanges {
  readonly name: string;
  readonly folder: string;
  readonly roles: readonly string[];
  readonly firstStarts: readonly {
    readonly node: string;
    readonly by: 'initial' | 'join';
    readonly untilMs: number;
  }[];
}

export function writeMachineFolder(contents: MachineContents, sources: FolderSources): MachineReport {
  const { deployment, record, output, program, isDryRun } = sources;
  const folder = join(output, 'machines', contents.name);
  const tokens: FolderFile[] = [];
  const nodes = contents.nodes.map(({ id, peer, client, http, listen }): ManifestNode => {
    const recorded = record.nodes.find((node) => node.id === id) ?? fail('a node is missing from the record');
    const node = { id, peer, client, http, listen, joins: recorded.joins };
    const data = findInitialData(output, record.clusterId, id);
    const isPossible = recorded.joins || data !== undefined || sources.createsData;
    if (!isPossible || recorded.firstStartUntilMs <= sources.nowMs) return node;
    const { entry, token } = firstStartOf(recorded, data, sources.authority);
    tokens.push(token);
    return { ...node, firstStart: entry };
  });
  for (const { id } of nodes.slice(0, 1)) {
    const content = sources.authority.tokenBeside(`${id}.client.crt`, `restart-${id}`.slice(0, 64), 'reader');
    tokens.push({ path: RESTART_TOKEN_FILE, content, secret: true });
  }
  const manifest: MachineManifest = {
    format: MACHINE_FORMAT,
    clusterId: record.clusterId,
    machine: contents.name,
    program: program && { name: program.name, package: program.package },
    files: contents.files.map(({ path, content, secret }) => ({ path, sha256: sha256Of(content), secret })),
    directories: [...contents.directories],
    units: contents.units,
    probes: contents.probes,
    viewWaitMs: deployment.config.web?.limits.viewWait,
    dialled: machinesOf(deployment).length > 1 ? [...contents.dialled] : [],
    nodes,
    seeds: deployment.config.nodes.map(({ client }) => client),
  };
  const template = readFileSync(join(sources.templates, 'install-machine.sh'), 'utf8');
  const files = [
    ...contents.files,
    ...tokens,
    { path: 'install.sh', content: installScript(template, program), secret: false },
    { path: MANIFEST_FILE, content: `${JSON.stringify(manifest, undefined, 2)}\n`, secret: false },
  ];
  const data = nodes
    .filter(({ firstStart }) => firstStart?.by === 'initial')
    .map(({ id }) => `${initialDataOf(record.clusterId, id)}/`);
  const isKept = (path: string): boolean =>
    (path === ARCHIVE && program !== undefined) || data.some((prefix) => path.startsWith(prefix));
  const hadArchive = existsSync(join(folder, ARCHIVE));
  const { added, changed, removed } = updateFolder(folder, files, isKept, isDryRun);
  if (program !== undefined && !isDryRun) {
    rmSync(join(folder, ARCHIVE), { force: true });
    linkSync(program.archive, join(folder, ARCHIVE));
  }
  // The install script contains the program's name, so it changes whenever the program does.
  const archive = program !== undefined && (!hadArchive || changed.includes('install.sh')) ? [ARCHIVE] : [];
  return {
    name: contents.name,
    folder,
    roles: contents.roles,
    added: [...added, ...(sources.createsData ? data : []), ...(hadArchive ? [] : archive)],
    changed: [...changed, ...(hadArchive ? archive : [])],
    removed: [...new Set(removed.map((path) => /^data\/[^/]+\/[^/]+\//.exec(path)?.[0] ?? path))],
    firstStarts: nodes.flatMap(({ id, firstStart }) =>
      firstStart ? { node: id, by: firstStart.by, untilMs: firstStart.untilMs } : [],
    ),
  };
}

export function installScript(template: string, program: Program | undefined): string {
  if (program === undefined) return template;
  return template.replace(
    'program=\npackage=\n',
    () => `program=${shellWord(program.name)}\npackage=${shellWord(program.package)}\n`,
  );
}
