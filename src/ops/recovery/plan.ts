/**
 * Plans a recovery from lost quorum. For each group that cannot elect a leader without the lost nodes, the plan keeps the
 * surviving replica with the most up-to-date log, and all entries of that log. It then gives each key to one group, and states which
 * data may be missing. It also repairs the running groups that an earlier recovery has left in conflict.
 *
 * Planning is a pure function of a survey, which is the status of all nodes that respond. The choice of the replica depends only
 * on the logs, so that an administrator can check a plan by hand.
 */

import type { Random } from '../../env/env.js';
import { type GroupId, recoveryEpochOf } from '../../raft/ids.js';
import { canElect, keepsLeader } from './loss.js';
import { losing, planGroup } from './plan-group.js';
import { planRanges } from './plan-ranges.js';
import { contradictions } from './plan-refusals.js';
import type { LedGroup, PlannedGroup, RecoveryPlan } from './plan-types.js';
import { candidatesOf, leaderAmong, type Survey, type Survivor, survivorsOf } from './survey.js';

export type { RecoveryPlan } from './plan-types.js';

const CHOSEN_LOST =
  'the replicas of the last recovery are lost, and the group continues from before it: all sales since may be lost';

/** The reasons why no plan can be made, one sentence each. */
export interface PlanRefusal {
  readonly refused: readonly string[];
}

/**
 * @param lost The nodes whose disks the operator declares permanently lost.
 * @param random The source of the plan's `recoveryId`.
 */
export function planRecovery(
  survey: Survey,
  lost: readonly string[],
  random: Random,
): RecoveryPlan | PlanRefusal {
  const lostNodes = [...new Set(lost)].sort();
  const refused = contradictions(survey, lostNodes);
  if (refused.length > 0) return { refused };
  const recoveryEpoch = 1 + latestEpoch(survey);
  const survivors = new Map(survivorsOf(survey));
  const nodesBefore = survey.nodes.flatMap((node) => node.lostNodes);
  const isFurtherLoss = lostNodes.some((node) => !nodesBefore.includes(node));
  const placed = new Map(survey.placed.map((each) => [each.group, each]));
  const takeovers: PlannedGroup[] = [];
  const led: LedGroup[] = [];
  for (const [group, list] of candidatesOf(survey)) {
    const running = survivors.get(group) ?? [];
    const left = new Set(running.map(({ replica }) => replica.replicaId));
    if (running[0] !== undefined && canElect(running[0].replica.configuration, left)) continue;
    // A leader that has enough voters to stay the leader can still commit new entries, so its group must not be recovered.
    const leader = leaderAmong(running);
    if (leader !== undefined && keepsLeader(leader.replica.configuration, left)) {
      const { voters, ackQuorum } = leader.replica.configuration;
      const votersLeft = voters.filter((voter) => left.has(voter)).length;
      led.push({ group, leader: leader.node, voters: voters.length, votersLeft, ackQuorum });
      continue;
    }
    const planned = planGroup(list[0]!, list, placed.get(group), recoveryEpoch);
    // The replica that the earlier plan has chosen may have taken over and sold. It is gone if it is not the best one now.
    const isChosenLost = planned.survivor.isDiscarded || (isFurtherLoss && list.length > running.length);
    takeovers.push(isChosenLost ? losing(planned, CHOSEN_LOST) : planned);
    survivors.set(group, list);
  }
  // A takeover records the lost nodes, so a second round for the same disaster need not name them again.
  if (lostNodes.length === 0 && takeovers.length > 0) lostNodes.push(...new Set(nodesBefore.sort()));
  if (lostNodes.length === 0 && takeovers.length > 0)
    return {
      refused: ['no node is declared lost: use --lost to name the nodes whose disks are permanently lost'],
    };
  const ranges = planRanges(survivors, takeovers, placed, recoveryEpoch, new Set(earlierEpochs(survey)));
  if ('refused' in ranges) return ranges;
  const plan: RecoveryPlan = {
    clusterId: survey.nodes[0]?.clusterId ?? '',
    recoveryEpoch,
    recoveryId: randomId(random),
    lostNodes,
    nodes: survey.nodes.map(({ nodeId }) => nodeId).sort(),
    ...ranges,
    led,
    forgotten: forgottenNodes(survey, survivors),
    healthy: survivors.size - takeovers.length - led.length,
  };
  return plan;
}

/** Returns 16 random hex digits. */
const randomId = (random: Random): string =>
  [0, 1]
    .map(() =>
      Math.floor(random.next() * 2 ** 32)
        .toString(16)
        .padStart(8, '0'),
    )
    .join('');

const earlierEpochs = ({ nodes }: Survey): number[] =>
  nodes.flatMap(({ recoveryEpoch, recoveries = [] }) => [
    recoveryEpoch,
    ...recoveries.map(({ epoch }) => epoch),
  ]);

/** A restore or a repair gives its epoch only to the groups, and a group that is gone has left it in its record in group 0. */
const latestEpoch = (survey: Survey): number =>
  [
    ...earlierEpochs(survey),
    ...survey.nodes.flatMap(({ groups }) => groups.map(({ recoveryEpoch }) => recoveryEpoch)),
    ...survey.placed.map(({ epoch }) => recoveryEpochOf(epoch.confVersion)),
  ].reduce((latest, each) => Math.max(latest, each), 0);

/** Only a recovery of group 0 can forget a node. */
function forgottenNodes(
  { nodes, members }: Survey,
  survivors: ReadonlyMap<GroupId, readonly Survivor[]>,
): string[] {
  if (members === undefined || nodes.every(({ recoveryEpoch }) => recoveryEpoch === 0)) return [];
  const strangers = nodes.flatMap(({ unknownPeers = [] }) => unknownPeers);
  const inUse = [...survivors.values()].flatMap((list) => leaderAmong(list)?.replica.replicas ?? []);
  const needed = new Set([...nodes, ...inUse].map(({ nodeId }) => nodeId));
  return [...needed].filter((node) => !members.includes(node) || strangers.includes(node)).sort();
}
