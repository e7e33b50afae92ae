/** The checks in which the way back is closed, by the cluster level or by a recovery that changes key ranges. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Said } from '../../../cluster/faults/command-line.js';
import { mainOf, type NodeProcesses } from '../../../cluster/node-processes.js';
import { START_MS_MAX } from '../../../cluster/server-process.js';
import { OperatorCli } from '../../cluster/operator-cli.js';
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

/** Returns the error of a command that must have failed with these words. */
function refusal({ code, out, err }: Said, words: string): string {
  const line = err.split('\n').find((each) => each.includes(words));
  if (code === 0 || line === undefined) throw new Error(`expected a refusal with "${words}":\n${out}${err}`);
  return line.trim();
}

export const NO_DOWNGRADE: Scene = {
  name: 'no-downgrade',
  summary: 'five nodes of 0.8 (--from) need a recovery that changes key ranges, and then refuse that release',
  cluster: olderCluster({ nodes: 5, services: [], days: 1 }),
  steps: [recoverWithoutDowngrade],
  checks: [],
};

async function recoverWithoutDowngrade(stage: Stage): Promise<void> {
  const { nodes, cli } = stage.cluster;
  const oldCli = new OperatorCli(nodes, nodes.options.dist);
  await oldCli.done('level', 'hold');
  const lost = await loseAfterSplit(stage.cluster, oldCli, { line: 'jinghu', train: 'G5' });
  stage.say(`5 nodes of the old build have lost ${lost.join(' and ')}, and a survivor has missed a split`);
  const plan = ['recover', 'plan', '--lost', lost.join(), '--out'];
  for (const { id } of nodes.nodes) {
    stage.say(
      `the new CLI: ${refusal(await cli.run(...plan, 'new.json'), `${id} runs a release before 0.9`)}`,
    );
    await nodes.end(id, 'SIGTERM');
    nodes.upgraded.add(id);
    nodes.start(id);
    await cli.untilUp(id);
  }
  await cli.until('group 0 has a leader', ({ level }) => level > 0);
  await oldCli.done(...plan, 'old.json');
  stage.say(
    `the old CLI: ${refusal(await oldCli.run('recover', 'apply', 'old.json', '--yes'), 'release 0.9 or later')}`,
  );
  const shown = await cli.done(...plan, 'new.json');
  stage.say(shown.trimEnd());
  await cli.done('recover', 'apply', 'new.json', '--yes');
  for (const { id } of nodes.nodes) stage.say(await expectRefused(nodes, id, 'SIGTERM'));
  stage.check('the plan has said that it rules out the downgrade', shown.includes('no downgrade:'));
}
