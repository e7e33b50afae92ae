/** Makes a line lose its quorum so that its only survivor has missed a split, whose child survives on another node. */
import { rmSync } from 'node:fs';
import type { Route } from '../../../src/client/index.js';
import { inRange, trainKey } from '../../../src/proto/keys.js';
import type { NodeProcesses } from '../node-processes.js';
import type { OperatorCli } from '../upgrade/operator-cli.js';
import type { Stage } from './stage.js';

export interface MissedSplit {
  readonly line: string;
  /** The first train of the child. */
  readonly train: string;
  /** Runs after the split, while the survivor is down. */
  readonly meanwhile?: () => Promise<void>;
}

/** Kills nodes, deletes their disks, and removes them from the list of nodes. */
export async function lose(nodes: NodeProcesses, lost: readonly string[]): Promise<void> {
  await Promise.all(lost.map((id) => nodes.end(id, 'SIGKILL')));
  for (const id of lost) rmSync(nodes.dataDirectory(id), { recursive: true });
  nodes.nodes.splice(0, Infinity, ...nodes.nodes.filter(({ id }) => !lost.includes(id)));
}

/**
 * The stage must have five nodes. Group 0 keeps its quorum, so the survivor learns of the split when it starts again.
 * @returns the lost nodes
 */
export async function loseAfterSplit(
  { nodes, railkv }: Stage,
  cli: OperatorCli,
  { line, train, meanwhile }: MissedSplit,
): Promise<string[]> {
  const key = trainKey(line, train);
  const owner = async (): Promise<Route> =>
    (await railkv.cluster.routes({ keys: [key] })).find(({ range }) => inRange(key, range.start, range.end))!;

  await cli.done('maintenance', 'on');
  const parent = await owner();
  const members = parent.replicas.map(({ nodeId }) => nodeId).sort();
  const [survivor = '', ...lost] = members;
  const spare = nodes.nodes.find(({ id }) => !members.includes(id))!.id;
  await nodes.end(survivor, 'SIGTERM');
  await cli.done('group', 'split', String(parent.group), '--line', line, '--train', train, '--yes');
  await cli.until('the routes show the split', async () => (await owner()).group !== parent.group);
  const child = String((await owner()).group);
  await cli.done('group', 'move-replica', child, '--from', survivor, '--to', spare, '--yes');
  await meanwhile?.();
  await lose(nodes, lost);
  nodes.start(survivor);
  await cli.untilUp(survivor);
  return lost;
}
