/**
 * Asks every node with a known address for its identity and its replicas, as input for a recovery plan. A node that does not
 * respond cannot be a survivor, but only the operator can declare it permanently lost.
 */

import { RailkvError } from '../../../client/index.js';
import { compareText } from '../../../env/sorted.js';
import { findSeeds } from '../../../ops/launch/seeds.js';
import type { Surveyed, SurveyedNode } from '../../../ops/recovery/survey.js';
import type { Invocation } from '../../invocation.js';
import type { CommonFlags } from '../../options.js';

const NODE_TIMEOUT_MS = 3_000;

/** @throws RailkvError UNREACHABLE if no node responds */
export async function surveyCluster(invocation: Invocation, values: CommonFlags): Promise<Surveyed> {
  const client = await invocation.client();
  const { timeoutMs = NODE_TIMEOUT_MS } = invocation.call;
  const known = await client.cluster.nodes({ timeoutMs }).catch(ifUnreachable([]));
  // The table is read before the replicas, so that a split in between cannot make a running group look outdated.
  const placed = await client.cluster.routes(undefined, { timeoutMs }).catch(ifUnreachable([]));
  const addresses = new Set([
    ...findSeeds({ cluster: values.cluster, config: values.config, env: invocation.terminal.env }),
    ...known.map(({ clientAddress }) => clientAddress),
  ]);
  const answers = await Promise.all(
    [...addresses].map(async (address) => {
      const status = await client.cluster
        .nodeStatus(address, { groups: true, pendingSplits: true, timeoutMs })
        .catch(ifUnreachable(undefined));
      return status === undefined ? undefined : { address, status };
    }),
  );
  const nodes = new Map<string, SurveyedNode>();
  const addressOf = new Map<string, string>();
  for (const answer of answers) {
    if (answer === undefined) continue;
    nodes.set(answer.status.nodeId, answer.status);
    addressOf.set(answer.status.nodeId, answer.address);
  }
  const sorted = [...nodes.values()].sort((a, b) => compareText(a.nodeId, b.nodeId));
  const names = [
    ...known.map(({ nodeId }) => nodeId),
    ...placed.flatMap(({ replicas }) => replicas.map(({ nodeId }) => nodeId)),
    ...sorted.flatMap(({ nodeId, lostNodes, groups, unknownPeers = [] }) => [
      nodeId,
      ...unknownPeers,
      ...lostNodes,
      ...groups.flatMap(({ replicas }) => replicas.map((replica) => replica.nodeId)),
    ]),
  ];
  const refused = answers
    .flatMap((answer) => answer?.status.peers ?? [])
    .filter(({ nodeId, oldCopy }) => oldCopy && !nodes.has(nodeId))
    .map(({ nodeId }) => nodeId);
  return {
    nodes: sorted,
    placed,
    ...(known.length > 0 && { members: known.map(({ nodeId }) => nodeId) }),
    addressOf,
    known: [...new Set(names)].sort(),
    refused: [...new Set(refused)].sort(),
  };
}

/** Returns a rejection handler that yields `instead` if a node is unavailable or times out, and rethrows any other error. */
function ifUnreachable<Value>(instead: Value): (error: unknown) => Value {
  return (error) => {
    if (error instanceof RailkvError && ['elsewhere', 'later'].includes(error.retry)) return instead;
    if (error instanceof RailkvError && error.reason === 'DEADLINE_EXCEEDED') return instead;
    throw error;
  };
}
