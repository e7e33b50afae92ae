/** One run of the sustained benchmark: a new cluster, the phases of a workload, a restart after kill -9, and an audit. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { RailkvClient } from '../../src/client/index.js';
import { describe } from '../../src/env/describe.js';
import { type BackupProcess, startBackup } from '../../test/cluster/backup-process.js';
import { NodeProcesses } from '../../test/cluster/node-processes.js';
import { UNLIMITED_QUERIES } from '../cluster/bench-cluster.js';
import { profileFlags } from '../cluster/builds.js';
import { removeScratch, scratchDirectory } from '../cluster/scratch.js';
import { peakResidentMb } from '../load/process-usage.js';
import { whole } from '../markdown.js';
import { type PhaseFigures, type PhaseOptions, runPhase } from './phase.js';
import type { Workload } from './workload.js';

export interface RunOptions extends PhaseOptions {
  readonly title: string;
  /** The build whose nodes are measured. */
  readonly dist: string;
  /** The cache size, as written in cluster.yaml. */
  readonly cache: string;
  /** Runs a continuous backup whose base is empty, so that its restore replays every request. */
  readonly backup?: true | undefined;
}

export interface NodeFigures {
  readonly id: string;
  /** The highest sample, without mapped files. */
  readonly memoryMb: number;
  /** The kernel's high-water mark, which includes mapped files such as LevelDB's tables. */
  readonly peakResidentMb: number;
  readonly diskMb: number;
}

export interface RunFigures {
  readonly title: string;
  readonly cache: string;
  readonly phases: readonly PhaseFigures[];
  readonly nodes: readonly NodeFigures[];
  /** From the start of the first node after kill -9 until it is ready. */
  readonly restartMs: number;
  /** Empty if every request succeeded and the audit found no difference. */
  readonly problems: readonly string[];
}

export async function runWorkload(workload: Workload, options: RunOptions): Promise<RunFigures> {
  const { title, dist, cache, say } = options;
  say(`${title}: setting up`);
  const directory = scratchDirectory();
  const yaml = `${UNLIMITED_QUERIES}  cache: ${cache}\n`;
  const cluster = await NodeProcesses.start({ directory, dist, yaml, flags: profileFlags() });
  let client: RailkvClient | undefined;
  let backup: BackupProcess | undefined;
  try {
    client = await cluster.connect('bench');
    if (options.backup) backup = await startBackup(cluster, { to: 'backup' });
    const figures = await measure(workload, cluster, client, options);
    if (backup === undefined) return figures;
    await backup.process.end('SIGTERM');
    await cluster.endAll('SIGTERM');
    say(
      `${title}: restoring a backup of ${whole(diskMb(join(directory, 'backup')))} MB\n${await backup.command('list')}`,
    );
    say(await backup.command('verify', '--drill'));
    return figures;
  } finally {
    await backup?.process.end();
    await client?.close();
    await cluster.endAll('SIGTERM');
    removeScratch(directory);
  }
}

async function measure(
  workload: Workload,
  cluster: NodeProcesses,
  client: RailkvClient,
  options: RunOptions,
): Promise<RunFigures> {
  const { title, cache, say } = options;
  const ids = cluster.nodes.map(({ id }) => id);
  const pids = ids.map((id) => cluster.running.get(id)?.pid ?? 0);
  const prepared = await workload.setUp(client, cluster);
  const phases: PhaseFigures[] = [];
  for (const phase of prepared.phases)
    if (phases.every(({ isFinished }) => isFinished)) phases.push(await runPhase(phase, pids, options));
  const samples = phases.flatMap((phase) => phase.samples);
  const nodes = ids.map((id, at) => ({
    id,
    memoryMb: Math.max(...samples.map(({ memoryMb }) => memoryMb[at] ?? 0)),
    peakResidentMb: Math.round(peakResidentMb(pids[at] ?? 0)),
    diskMb: Math.round(diskMb(cluster.dataDirectory(id))),
  }));
  const exits = ids
    .filter((id) => !cluster.running.has(id))
    .map((id) => `node ${id} exited during the load:\n${cluster.logTail(id)}`);
  say(`${title}: restarting a node and checking the data`);
  const restartMs = await restart(cluster, ids[0]!);
  const differences = await prepared.audit().catch((error) => [`the audit failed: ${describe(error)}`]);
  const problems = [...exits, ...phases.flatMap(problemsOf), ...differences];
  return { title, cache, phases, nodes, restartMs, problems };
}

async function restart(cluster: NodeProcesses, node: string): Promise<number> {
  await cluster.end(node, 'SIGKILL');
  const startMs = performance.now();
  cluster.start(node);
  await cluster.ready([node]);
  return Math.round(performance.now() - startMs);
}

function problemsOf({ name, requests, answered, failures, isFinished }: PhaseFigures): string[] {
  const failed = Object.entries(failures).map(([why, times]) => `${whole(times)} ${name} failed: ${why}`);
  if (isFinished) return failed;
  return [
    ...failed,
    `the time limit (--minutes) passed after ${whole(answered)} of ${whole(requests)} ${name}`,
  ];
}

/** Sums the file sizes. A missing file counts as 0, because LevelDB may delete a file after the directory has been listed. */
function diskMb(directory: string): number {
  const sizes = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map(
    (file) => statSync(join(directory, file), { throwIfNoEntry: false })?.size ?? 0,
  );
  return sizes.reduce((sum, bytes) => sum + bytes, 0) / 2 ** 20;
}
