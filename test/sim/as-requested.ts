/** Compares the actual configurations of the groups with the simulator's own record of the requests (request-record.ts). */
import type { Cluster } from './cluster.js';
import { type Carriers, carriersOf, newestMetas } from './members.js';
import type { RequestRecord } from './request-record.js';

export const allCarriers = (cluster: Cluster): Carriers[] =>
  [...newestMetas(cluster).values()].map((meta) => carriersOf(cluster, meta));

export const stayingNodes = (cluster: Cluster): Cluster['nodes'] =>
  cluster.nodes.filter(({ lost, leaving }) => !lost && !leaving);

/** Returns how many more machines the largest group may need for its voters and learners. */
export function machinesMissing(cluster: Cluster, record: RequestRecord): number {
  const staying = stayingNodes(cluster);
  const needs = allCarriers(cluster).map(
    ({ group }) =>
      Math.max(...record.voters(group)) +
      staying.filter(({ id }) => record.learner(group, id).includes(true)).length,
  );
  return Math.max(0, ...needs) - staying.length;
}

/**
 * RequestsAreKept: every acknowledged request is carried out or shown as superseded, and every data group ends with the requested
 * voters, ack quorum and learners.
 * @returns a description of the first difference, or undefined if there is none
 */
export function notAsRequested(cluster: Cluster, record: RequestRecord): string | undefined {
  for (const { group, voters, learners, ackQuorum } of allCarriers(cluster)) {
    if (group === 0) continue;
    const wrong =
      differs(group, 'the number of voters', voters.length, record.voters(group)) ??
      differs(group, 'the ack quorum', ackQuorum, record.ackQuorums(group));
    if (wrong !== undefined) return wrong;
    for (const { id } of stayingNodes(cluster))
      if (!record.learner(group, id).includes(learners.includes(id)))
        return `group ${group} has ${learners.includes(id) ? 'a' : 'no'} learner on ${id}, contrary to the requests`;
  }
  return record.forgotten();
}

const differs = (group: number, what: string, is: number, allowed: readonly number[]): string | undefined =>
  allowed.includes(is)
    ? undefined
    : `${what} of group ${group} is ${is}, and ${allowed.join(' or ')} was requested`;

/**
 * FullStrength: after a machine is permanently lost, placement must restore each group to the requested number of live voters and
 * to its ack quorum without help. Convergence checks that they have caught up.
 * @returns a description of a group that is not yet back at full strength, or undefined if there is none
 */
export function weakened(cluster: Cluster, record: RequestRecord): string | undefined {
  if (cluster.leaderOf(0) === undefined) return 'group 0 has no leader';
  for (const { group, voters, ackQuorum } of allCarriers(cluster)) {
    const wanted = Math.min(...record.voters(group));
    if (voters.length < wanted) return `group ${group} has ${voters.length} of ${wanted} voters`;
    if (group > 0 && ackQuorum < Math.min(...record.ackQuorums(group)))
      return differs(group, 'the ack quorum', ackQuorum, record.ackQuorums(group));
    for (const node of voters) {
      const carrier = cluster.node(node);
      if (!carrier.up) return `a voter of group ${group} is on node ${node}, which is gone`;
      if (carrier.damaged().has(group)) return `the replica of group ${group} on node ${node} is corrupt`;
    }
  }
  return undefined;
}
