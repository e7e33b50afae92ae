/**
 * Checks that the running replicas of each group have the same rows, by scanning them and comparing their digests. Digests are
 * comparable only at the same applied index, so the scans are repeated if the group applied entries in between. A group that
 * keeps advancing during all attempts is skipped.
 */
import { type RailkvClient, RailkvError } from '../../../client/index.js';
import { runs } from '../../../server/recovery/survey.js';
import type { Surveyed } from './survey-cluster.js';

const ATTEMPTS_MAX = 5;

interface ScannedReplica {
  readonly node: string;
  readonly index: number;
  readonly digest: string;
}

/** @returns one message for each group whose replicas differ or cannot be read */
export async function compareReplicaDigests(
  client: RailkvClient,
  groups: readonly number[],
  survey: Surveyed,
): Promise<string[]> {
  const found: string[] = [];
  for (const group of groups) {
    const nodes = survey.nodes
      .filter((node) => node.groups.some((each) => each.group === group && runs(each)))
      .map(({ nodeId }) => nodeId);
    if (nodes.length < 2) continue;
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      const difference = await compareOnce(client, group, nodes, survey);
      if (difference === 'moved') continue;
      if (difference !== undefined) found.push(difference);
      break;
    }
  }
  return found;
}

async function compareOnce(
  client: RailkvClient,
  group: number,
  nodes: readonly string[],
  survey: Surveyed,
): Promise<string | 'moved' | undefined> {
  const replicas: ScannedReplica[] = [];
  for (const node of nodes) {
    const minIndex = Math.max(0, ...replicas.map(({ index }) => index));
    try {
      replicas.push(await scanReplica(client, group, node, survey.addressOf.get(node) ?? node, minIndex));
    } catch (error) {
      if (error instanceof RailkvError)
        return `group ${group} on node ${node} cannot be read: ${error.message}`;
      throw error;
    }
  }
  const [first] = replicas;
  if (first === undefined || replicas.some(({ index }) => index !== first.index)) return 'moved';
  const other = replicas.find(({ digest }) => digest !== first.digest);
  return other === undefined
    ? undefined
    : `group ${group}: the rows of ${first.node} and ${other.node} differ at index ${first.index}`;
}

async function scanReplica(
  client: RailkvClient,
  group: number,
  node: string,
  address: string,
  minIndex: number,
): Promise<ScannedReplica> {
  let index = 0;
  let digest = '';
  for await (const { header, footer } of client.cluster.scanReplica(address, group, { minIndex })) {
    index = header?.index ?? index;
    digest = footer?.digest ?? digest;
  }
  return { node, index, digest };
}
