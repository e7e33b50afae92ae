/**
 * Turns a recovery plan into requests to the nodes, and verifies the result. All discarded replicas are removed before any
 * survivor takes over, so that no old replica can vote once the recovered group exists.
 */
import type { pb } from '../../proto/index.js';
import type { PlannedReplica, RecoveryPlan } from './plan.js';
import { type Survey, survivorsOf } from './survey.js';

export interface NodeOrder {
  readonly node: string;
  readonly request: pb.RecoverRequest.$Properties;
}

/**
 * Returns the requests of a plan. Send them one at a time: first `giveUp` (discard replicas), then `takeOver` (promote the survivors).
 * After an interruption, start again from the first.
 */
export function ordersOf(plan: RecoveryPlan): {
  giveUp: readonly NodeOrder[];
  takeOver: readonly NodeOrder[];
} {
  const endings = new Map<string, pb.ReplicaRecovery.$Properties[]>();
  const takeovers = new Map<string, pb.ReplicaRecovery.$Properties[]>();
  for (const { group, survivor, others, successor, confVersion } of plan.groups) {
    const order = (replica: PlannedReplica): pb.ReplicaRecovery.$Properties => ({
      group,
      replicaId: replica.replicaId,
      lastTerm: replica.lastTerm,
      lastIndex: replica.lastIndex,
      successor,
      confVersion,
    });
    for (const other of others) put(endings, other.node, order(other));
    put(takeovers, survivor.node, { ...order(survivor), takeOver: true });
  }
  // A node that has no replica of these groups must still learn which nodes are lost.
  const [first] = plan.groups;
  for (const node of plan.nodes)
    if (first !== undefined && !endings.has(node) && !takeovers.has(node))
      put(endings, node, { group: first.group, successor: first.successor });
  const requests = (orders: ReadonlyMap<string, pb.ReplicaRecovery.$Properties[]>): NodeOrder[] =>
    [...orders]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([node, replicas]) => ({
        node,
        request: {
          clusterId: plan.clusterId,
          recoveryEpoch: plan.recoveryEpoch,
          recoveryId: plan.recoveryId,
          lostNodes: [...plan.lostNodes],
          replicas,
        },
      }));
  return { giveUp: requests(endings), takeOver: requests(takeovers) };
}

function put<Value>(into: Map<string, Value[]>, node: string, value: Value): void {
  const list = into.get(node);
  if (list === undefined) into.set(node, [value]);
  else list.push(value);
}

export interface Verified {
  /** One sentence for each step that is incomplete or wrong. */
  readonly problems: readonly string[];
  readonly groups: readonly {
    readonly group: number;
    /** The leader's node, or undefined if the group has no leader. */
    readonly leader: string | undefined;
    readonly voters: number;
    readonly ackQuorum: number;
    readonly recoveryEpoch: number;
  }[];
}

/** Checks that a recovery plan has taken full effect. `survey` is the status of the nodes, collected after the plan was applied. */
export function verifyRecovery(plan: RecoveryPlan, survey: Survey): Verified {
  const problems: string[] = [];
  const nodes = new Map(survey.nodes.map((node) => [node.nodeId, node]));
  for (const node of plan.lostNodes)
    if (nodes.has(node))
      problems.push(`node ${node} was declared lost but still responds: stop it and wipe its directory`);
  for (const node of plan.nodes) {
    const now = nodes.get(node);
    if (now === undefined) problems.push(`node ${node} does not answer: start it and verify again`);
    else if (!plan.lostNodes.every((lost) => now.lostNodes.includes(lost)))
      problems.push(
        `node ${node} does not know yet that ${plan.lostNodes.join(', ')} are lost: apply the plan again`,
      );
  }
  const running = survivorsOf(survey);
  const groups = plan.groups.map(({ group, successor }) => {
    const here = running.get(group) ?? [];
    for (const { node, replica } of here)
      if (replica.replicaId < successor)
        problems.push(
          `group ${group}: replica ${replica.replicaId} from before the recovery still runs on node ${node}: apply the plan again`,
        );
    const led = here.find(({ replica }) => replica.role === 'leader' && replica.replicaId >= successor);
    if (led === undefined) problems.push(`group ${group}: the recovered group has no leader`);
    return {
      group,
      leader: led?.node,
      voters: led?.replica.configuration.voters.length ?? 0,
      ackQuorum: led?.replica.configuration.ackQuorum ?? 0,
      recoveryEpoch: led?.replica.recoveryEpoch ?? 0,
    };
  });
  return { problems, groups };
}
