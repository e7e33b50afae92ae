/** Makes a line lose its quorum so that its only survivor has missed a split, whose child survives on another node. */
import type { Route } from '../../../src/client/index.js';
import { inRange, trainKey } from '../../../src/proto/keys.js';
import type { Cluster } from '../cluster/cluster.js';
import type { OperatorCli } from '../cluster/operator-cli.js';

export interface MissedSplit {
  readonly line: string;
  /** The first train of the child. */
  readonly train: string;
  /** Runs after the split, while the survivor is down. */
  readonly meanwhile?: () => Promise<void>;
}

/**
 * The cluster must have five nodes. Group 0 keeps its quorum, so the survivor learns of the split when it starts again.
 * @returns the lost nodes
 */
export async function loseAfterSplit(
  cluster: Cluster,
  cli: OperatorCli,
  { line, train, meanwhile }: MissedSplit,
): Promise<string[]> {
  const { nodes, railkv } = cluster;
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
  await cluster.lose(...lost);
  nodes.start(survivor);
  await cli.untilUp(survivor);
  return lost;
}
