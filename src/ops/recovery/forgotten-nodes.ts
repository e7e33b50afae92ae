/**
 * Admits the nodes that joined after the state from which group 0 was recovered. The other nodes reject such a node, and group 0 ignores
 * the reports of every group that has a replica on it. That holds for a lost node too, whose replicas could otherwise never be replaced.
 */
import { type JoiningNode, type RailkvClient, RailkvError } from '../../client/index.js';
import type { RecoveryPlan } from './plan-types.js';
import { leaderAmong, type Surveyed, survivorsOf } from './survey.js';

const CALL = { timeoutMs: 3_000 };

/** @returns one sentence for each node that is not admitted yet. The call is safe to repeat. */
export async function admitForgotten(
  { operations }: Pick<RailkvClient, 'operations'>,
  plan: RecoveryPlan,
  survey: Surveyed,
): Promise<string[]> {
  const listed = await operations.nodes({ ...CALL, removed: true }).catch(ifRefused);
  if (listed instanceof RailkvError)
    return [`group 0 did not list its nodes, so it may have forgotten some: ${listed.message}`];
  const known = new Set(listed.nodes.map(({ node }) => node?.nodeId));
  const inUse = [...survivorsOf(survey).values()].flatMap(
    (list) => leaderAmong(list)?.replica.replicas ?? [],
  );
  const declared = new Set([...plan.lostNodes, ...survey.nodes.flatMap(({ lostNodes }) => lostNodes)]);
  const lost = [...declared].filter((id) => inUse.some(({ nodeId }) => nodeId === id));
  const problems: string[] = [];
  for (const nodeId of [...plan.nodes, ...lost].filter((id) => !known.has(id))) {
    const status = survey.nodes.find((each) => each.nodeId === nodeId);
    if (status === undefined && !lost.includes(nodeId)) continue;
    // The addresses of a lost node are not known, and nothing must respond at them.
    const {
      peerAddress = `${nodeId}.invalid:1`,
      clientAddress = `${nodeId}.invalid:2`,
      labels = {},
    } = status?.node ?? {};
    const level = status?.level ?? Math.min(...survey.nodes.map((each) => each.level ?? 0));
    const node: JoiningNode & { level: number } = {
      nodeId,
      peerAddress,
      clientAddress,
      labels,
      level,
      version: '',
      joinId: `recovery-${plan.recoveryId}`,
    };
    const result = await operations.join(plan.clusterId, node, CALL).catch(ifRefused);
    if (result instanceof RailkvError)
      problems.push(
        `node ${nodeId}, which group 0 has forgotten, could not be admitted again: ${result.message}`,
      );
  }
  return problems;
}

function ifRefused(error: unknown): RailkvError {
  if (error instanceof RailkvError) return error;
  throw error;
}
