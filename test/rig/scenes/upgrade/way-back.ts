/** The checks that the cluster level closes the way back to the previous release, and that a recovery does not. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { mainOf, type NodeProcesses } from '../../../cluster/node-processes.js';
import { START_MS_MAX } from '../../../cluster/server-process.js';
import { OperatorCli, type Status } from '../../cluster/operator-cli.js';
import type { Scene, Stage } from '../../stage.js';
import { loseAfterSplit } from '../../steps/missed-split.js';
import { olderCluster } from './older-cluster.js';

/** A hash of the names and contents of all files in a directory. */
function hashOf(directory: string): string {
  const hash = createHash('sha256');
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    const path = join(directory, name);
    hash.update(name).update(statSync(path).isFile() ? readFileSync(path) : '');
  }
  return hash.digest('hex');
}

/** Ends a node, checks that the older build refuses its directory without writing to it, and starts the node again. */
export async function expectRefused(
  nodes: NodeProcesses,
  id: string,
  signal: NodeJS.Signals,
): Promise<string> {
  await nodes.end(id, signal);
  const before = hashOf(nodes.dataDirectory(id));
  const args = [mainOf(nodes.options.dist), 'serve', ...nodes.serveOptions(id)];
  const { stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: START_MS_MAX });
  if (!stderr.includes('this directory has format'))
    throw new Error(`the old build has not refused the directory of ${id}:\n${stderr}`);
  if (hashOf(nodes.dataDirectory(id)) !== before)
    throw new Error(`the old build has changed the directory of ${id}`);
  nodes.start(id);
  await nodes.ready([id]);
  return `the old build refuses the directory of ${id}, and leaves it unchanged`;
}

export const RECOVERED_DOWNGRADE: Scene = {
  name: 'recovered-downgrade',
  summary:
    'five upgraded nodes with a held level have a recovery that changes key ranges, and return to --from',
  cluster: olderCluster({ nodes: 5, services: [], days: 1 }),
  steps: [recoverAndDowngrade],
  checks: [],
};

async function recoverAndDowngrade(stage: Stage): Promise<void> {
  const { nodes, cli } = stage.cluster;
  const oldCli = new OperatorCli(nodes, nodes.options.dist);
  const restartAll = async (build: 'old' | 'new'): Promise<void> => {
    for (const { id } of nodes.nodes) {
      await nodes.end(id, 'SIGTERM');
      nodes.upgraded[build === 'new' ? 'add' : 'delete'](id);
      nodes.start(id);
      await cli.untilUp(id);
    }
    await cli.until('group 0 has a leader', ({ level }) => level > 0);
  };
  const isStopped = ({ problems }: Status): boolean =>
    problems.some(({ kind }) => kind === 'recovery-stops-sales');
  await oldCli.done('level', 'hold');
  const lost = await loseAfterSplit(stage.cluster, oldCli, { line: 'jinghu', train: 'G5' });
  stage.say(`5 nodes of the old build have lost ${lost.join(' and ')}, and a survivor has missed a split`);
  await restartAll('new');
  const plan = await cli.done('recover', 'plan', '--lost', lost.join(), '--out', 'new.json');
  stage.check('the plan changes key ranges', plan.includes('gives up jinghu from G5'));
  await cli.done('recover', 'apply', 'new.json', '--yes');
  await cli.until('the sales are stopped', isStopped);
  await restartAll('old');
  await oldCli.until('the old build keeps the sales stopped', isStopped);
  stage.say('the old build runs on the recovered directories, and keeps the sales stopped');
}
