/**
 * Checks that the running replicas of each group have the same rows, by scanning them and comparing their digests. Digests are
 * comparable only at the same applied index, so the scans are repeated if the group applied entries in between. A group that
 * keeps advancing during all attempts is reported as not compared.
 */

import { type RailkvClient, RailkvError } from '../../client/index.js';
import type { Surveyed } from './survey.js';
import { survivorsOf } from './survey.js';

const ATTEMPTS_MAX = 5;

interface ScannedReplica {
  readonly node: string;
  readonly index: number;
  readonly digest: string;
}

export interface Comparison {
  /** One message for each group whose replicas differ or cannot be read. */
  readonly problems: readonly string[];
  /** The groups that applied entries during every attempt. Their replicas may or may not have the same rows. */
  readonly uncompared: readonly number[];
}

export async function compareReplicaDigests(
  client: RailkvClient,
  groups: readonly number[],
  survey: Surveyed,
): Promise<Comparison> {
  const running = survivorsOf(survey);
  const problems: string[] = [];
  const uncompared: number[] = [];
  for (const group of groups) {
    const nodes = (running.get(group) ?? []).map(({ node }) => node);
    if (nodes.length < 2) continue;
    let difference: string | undefined = 'moved';
    for (let attempt = 0; attempt < ATTEMPTS_MAX && difference === 'moved'; attempt += 1)
      difference = await compareOnce(client, group, nodes, survey);
    if (difference === 'moved') uncompared.push(group);
    else if (difference !== undefined) problems.push(difference);
  }
  return { problems, uncompared };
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
