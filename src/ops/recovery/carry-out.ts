/**
 * Turns a recovery plan into requests to the nodes, and verifies the result. All discarded replicas are removed before any
 * survivor takes over, so that no old replica can vote once the recovered group exists.
 */
import type { RecoveryRequest } from '../../client/index.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { replicaId } from '../../raft/ids.js';
import { overlappingPairs, sameRange } from '../../rules/cluster/range-map.js';
import type {
  PlannedGroup,
  PlannedReplica,
  RangeChanges,
  RecoveryPlan,
  RepairedGroup,
} from './plan-types.js';
import { leaderAmong, type Survey, type Survivor, survivorsOf } from './survey.js';

type Action = RecoveryRequest['replicas'][number];

export interface NodeOrder {
  readonly node: string;
  readonly request: RecoveryRequest;
}

const NO_REPLICA = { replicaId: 0, lastTerm: 0, lastIndex: 0 };

/**
 * Returns the requests of a plan. Send them one at a time: first `giveUp` (discard replicas), then `takeOver` (promote the survivors).
 * After an interruption, start again from the first.
 */
export function ordersOf(plan: RecoveryPlan): {
  giveUp: readonly NodeOrder[];
  takeOver: readonly NodeOrder[];
} {
  const successor = replicaId(plan.recoveryEpoch, 1);
  const removals = (plan.absorbed ?? []).map(({ group }) => ({
    ...NO_REPLICA,
    group,
    successor,
    confVersion: 0,
    takeOver: false,
    remove: true,
  }));
  // A node without a replica gets a tombstone too, because a split that it has not applied could still create an old one.
  const giveUp = plan.nodes.map((node) => {
    const elsewhere = plan.groups.filter(({ survivor }) => survivor.node !== node);
    const actions = elsewhere.map((group) =>
      actionOf(
        group,
        group.others.find((other) => other.node === node),
      ),
    );
    return { node, request: requestOf(plan, [...actions, ...removals]) };
  });
  const takeOver = plan.nodes.flatMap((node) => {
    const actions = plan.groups.filter(({ survivor }) => survivor.node === node).map(takeoverOf);
    return actions.length > 0 ? { node, request: requestOf(plan, actions) } : [];
  });
  return { giveUp, takeOver };
}

/** Returns the request for one step of a repair, which goes to the group's leader. */
export const repairOf = (
  plan: RecoveryPlan,
  repaired: RepairedGroup,
  repair: 'stop' | 'reset',
): RecoveryRequest => {
  const { group, rangeVersion, mayLose } = repaired;
  const keepsMembers = { ...NO_REPLICA, successor: 0, confVersion: 0, takeOver: false };
  return requestOf(plan, [{ ...keepsMembers, group, repair, rangeVersion, mayLose, cuts: cutsOf(repaired) }]);
};

const requestOf = (
  { clusterId, recoveryEpoch, recoveryId, lostNodes, format }: RecoveryPlan,
  replicas: readonly Action[],
): RecoveryRequest => ({
  clusterId,
  recoveryEpoch,
  recoveryId,
  lostNodes,
  planFormat: format ?? 0,
  replicas,
});

function actionOf(
  { group, successor, confVersion }: PlannedGroup,
  replica: PlannedReplica | undefined,
): Action {
  const { replicaId: id, lastTerm, lastIndex } = replica ?? NO_REPLICA;
  return { group, replicaId: id, lastTerm, lastIndex, successor, confVersion, takeOver: false };
}

function takeoverOf(planned: PlannedGroup): Action {
  const { survivor, loss, isPending = false, unwantedChildren = [], keepsRangeVersion = false } = planned;
  const mayLose = loss.mayLose || loss.unlessLowered === true;
  return {
    ...actionOf(planned, survivor),
    takeOver: true,
    mayLose,
    isPending,
    cuts: cutsOf(planned),
    unwantedChildren,
    keepsRangeVersion,
  };
}

const cutsOf = ({ cuts = [] }: RangeChanges): NonNullable<Action['cuts']> =>
  cuts.map(({ start, owner, child }) => ({
    key: Buffer.from(start, 'hex'),
    group: child,
    keep: child === owner,
  }));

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
    else if (plan.groups.length > 0 && !plan.lostNodes.every((lost) => now.lostNodes.includes(lost)))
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
  for (const { group } of plan.repairs ?? [])
    if ((leaderAmong(running.get(group) ?? [])?.replica.recoveryEpoch ?? 0) < plan.recoveryEpoch)
      problems.push(`group ${group}: it has no leader that has made the repair: apply the plan again`);
  const strangers = new Set(survey.nodes.flatMap(({ unknownPeers = [] }) => unknownPeers));
  for (const node of plan.nodes.filter((each) => strangers.has(each)))
    problems.push(`node ${node} is not a member, because group 0 has forgotten it: apply the plan again`);
  return { problems: [...problems, ...rangeProblems(running, survey)], groups };
}

/** Compares the leaders' ranges with each other and with the routing table. */
function rangeProblems(running: ReadonlyMap<number, readonly Survivor[]>, { placed }: Survey): string[] {
  const table = new Map(placed.map((each) => [each.group, each]));
  const leaders = [...running.values()].flatMap((list) => leaderAmong(list)?.replica ?? []);
  const again = 'if that lasts, make a new plan';
  const shared = overlappingPairs(leaders.filter(({ group }) => group !== PLACEMENT_GROUP)).map(
    ([a, b]) =>
      `group ${a.group} and group ${b.group} hold the same keys, so they can sell a seat twice: make a new plan`,
  );
  const unrecorded = leaders.flatMap(({ group, range, epoch, behindPlacement }) => {
    const route = table.get(group);
    if (behindPlacement) return `group ${group}: it is behind its record in group 0: ${again}`;
    const matches = route && sameRange(route.range, range) && route.epoch.rangeVersion === epoch.rangeVersion;
    return matches || table.size === 0
      ? []
      : `group ${group}: the routing table does not have its range yet: ${again}`;
  });
  return [...shared, ...unrecorded];
}
