/**
 * The checker that replaces lost replicas, adds missing ones and removes surplus ones. It removes a replica with data only when
 * another replica has that data.
 */

import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { OperatorStep } from '../../proto/operator-steps.js';
import { faultRowsOf } from '../../rules/cluster/node-faults.js';
import { commitQuorumOf, majorityOf } from '../../rules/quorums.js';
import type { PlacementSettings } from '../placement-settings.js';
import { isLive, RANK } from '../replica-ranking.js';
import { colocation } from './isolation.js';
import type { SchedulerView, ViewGroup, ViewMember } from './scheduler-view.js';
import { acknowledges, leavingSteps, liveVotersOf, memberRank, moveSteps, votersOf } from './steps.js';
import { chooseVoter, couldTake, noTarget, places, whyNotNow } from './target.js';
import { blocked, fine, listed, type PlacementVerdict, queued, waits, wants } from './verdict.js';

export function checkRepair(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): PlacementVerdict {
  const stuck = whyUnchangeable(cluster, group);
  if (stuck !== '') return blocked(stuck);
  const voters = checkVoters(cluster, group, settings);
  if (voters.verdict === 'wants' || group.operator !== undefined) return voters;
  // A learner that is in the way may be the reason why the voters cannot be repaired.
  return checkLearners(cluster, group, settings, voters.verdict === 'fine') ?? voters;
}

/** Returns why too few voters respond to commit any change, with the next step, or '' if enough do. */
export function whyUnchangeable(cluster: SchedulerView, group: ViewGroup): string {
  const { voters, live } = liveVotersOf(cluster, group);
  const majority = majorityOf(voters);
  // If the ack quorum is below the majority, an existing leader can commit with fewer replicas than an election would need.
  const needed = group.leader === '' ? majority : commitQuorumOf(voters, group.ackQuorum);
  if (live >= needed || voters === 0) return '';
  const away = votersOf(group).filter((member) => !isLive(memberRank(cluster, member)));
  const nodes = (holds: (member: ViewMember) => boolean): string[] =>
    away.filter(holds).map(({ node }) => node);
  const lost = nodes(({ node }) => cluster.node(node)?.node.lost === true);
  const damaged = nodes(
    ({ node, damaged }) => damaged && cluster.node(node)?.node.health === 'up' && !lost.includes(node),
  );
  const others = nodes(({ node }) => !lost.includes(node) && !damaged.includes(node));
  const faultOf = (node: string): string | undefined => {
    const held = cluster.node(node)?.node;
    return held?.health === 'up'
      ? faultRowsOf(held.condition).find(({ votes }) => !votes)?.phrase
      : undefined;
  };
  const faults = others.flatMap((node) => (faultOf(node) ? [`${node} ${faultOf(node)}`] : []));
  const healthy = others.filter((node) => !faultOf(node));
  const next = [
    faults.length === 0 ? '' : `${listed(faults)} (railkv status says how to fix that)`,
    healthy.length === 0 ? '' : `start ${listed(healthy)}`,
    damaged.length === 0
      ? ''
      : `${damaged.length === 1 ? 'the replica' : 'the replicas'} on ${listed(damaged)} ${damaged.length === 1 ? 'is' : 'are'} corrupt; as a last resort, permanently stop one such node and recover (railkv recover plan --lost ${damaged[0]})`,
    lost.length === 0
      ? ''
      : `${listed(lost)} ${lost.length === 1 ? 'was' : 'were'} declared lost and must not come back (railkv recover plan)`,
  ].filter(Boolean);
  return `${live} of ${voters} replicas respond and ${needed} are needed, so the group cannot be changed: ${next.join('; ')}`;
}

function checkVoters(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): PlacementVerdict {
  const voters = votersOf(group);
  const lost = voters.filter((member) => whyLost(cluster, member) !== '');
  if (voters.length > group.wanted) return tooMany(cluster, group, voters);
  const first = lost.find(({ damaged }) => damaged) ?? lost[0];
  const sound = voters.filter((member) => !lost.includes(member));
  if (first !== undefined) return replace(cluster, group, first, voters, sound, settings);
  if (voters.length < group.wanted) return missing(cluster, group, voters, settings);
  const silent = voters.find(({ node }) => cluster.node(node)?.node.health === 'disconnected');
  if (silent !== undefined)
    return queued(
      `${silent.node} does not respond: its replica is replaced after ${Math.round(settings.downAfterMs / 1_000)} s (downAfterMs)`,
    );
  return fine(`${voters.length} of ${group.wanted} replicas exist and are healthy`);
}

/**
 * Removes the learners that are useless or that a finished operator has left, and adds the wanted ones. A learner whose purpose was
 * never recorded stays unless its node was removed.
 * @param hasVoters true if the voters need no repair
 */
function checkLearners(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
  hasVoters: boolean,
): PlacementVerdict | undefined {
  const remove = (node: string, why: string): PlacementVerdict =>
    wants('repair', group, [{ kind: 'remove', node }], why);
  for (const member of group.members) {
    const { node, learner, damaged } = member;
    if (!learner) continue;
    const isLeft = group.placementLearners.includes(node);
    if (damaged && (isLeft || group.wantedLearners.includes(node)))
      return remove(node, `the learner on ${node} is corrupt: it is removed so that it can be replaced`);
    if (isLeft) return remove(node, `the learner on ${node} was added by an operator that has ended`);
    if (cluster.node(node)?.node.state === 'removed') return remove(node, whyLost(cluster, member));
  }
  const node = group.wantedLearners.find((each) => {
    const entry = cluster.node(each);
    return entry !== undefined && !entry.carried.has(group.group) && whyNotNow(entry, settings) === '';
  });
  if (node === undefined || !hasVoters) return undefined;
  return wants('repair', group, [{ kind: 'addLearner', node }], `a learner is wanted on ${node}`);
}

/** Returns the reason why the replica counts as lost, or '' if it does not. */
export function whyLost(cluster: SchedulerView, { node, damaged }: ViewMember): string {
  const entry = cluster.node(node);
  if (entry === undefined || entry.node.state === 'removed') return `${node} was removed from the cluster`;
  if (damaged) return `the replica on ${node} is corrupt`;
  if (entry.node.lost) return `${node} was declared lost`;
  return entry.node.health === 'down' ? `${node} is down` : '';
}

function replace(
  cluster: SchedulerView,
  group: ViewGroup,
  lost: ViewMember,
  voters: readonly ViewMember[],
  sound: readonly ViewMember[],
  settings: PlacementSettings,
): PlacementVerdict {
  const why = whyLost(cluster, lost);
  const staying = sound.map(({ node }) => node);
  const target = chooseVoter(cluster, group, staying, { ...settings, urgent: true });
  const entry = cluster.node(lost.node);
  // If all other replicas are healthy, the corrupt one may be removed first and then recreated on the same node.
  const inPlace =
    lost.damaged &&
    entry !== undefined &&
    couldTake(entry) &&
    entry.node.health === 'up' &&
    sound.length === voters.length - 1 &&
    group.ackQuorum <= sound.filter((member) => acknowledges(cluster, member)).length;
  const again: OperatorStep[] = [{ kind: 'joint', add: '', remove: lost.node }, ...moveSteps(lost.node, '')];
  if (target.kind === 'node') {
    const worse = entry !== undefined && target.colocation > colocation(entry.node, places(cluster, staying));
    if (inPlace && worse) return wants('repair', group, again, `${why}: it is rebuilt on the same node`);
    const steps = moveSteps(target.node, lost.node, { begun: target.begun === true });
    return wants('repair', group, steps, `${why}: ${target.node} gets a replica instead`);
  }
  if (inPlace) return wants('repair', group, again, `${why}: it is rebuilt on the same node`);
  const mayReturn = target.cause === 'missing' && !lost.damaged && entry?.node.lost !== true;
  return noTarget(why, mayReturn ? { ...target, why: `${target.why}, or start ${lost.node} again` } : target);
}

function missing(
  cluster: SchedulerView,
  group: ViewGroup,
  voters: readonly ViewMember[],
  settings: PlacementSettings,
): PlacementVerdict {
  const target = chooseVoter(
    cluster,
    group,
    voters.map(({ node }) => node),
    { ...settings, urgent: true },
  );
  const why = `${voters.length} of ${group.wanted} replicas exist`;
  if (target.kind === 'node')
    return wants(
      'repair',
      group,
      moveSteps(target.node, '', { begun: target.begun === true }),
      `${why}: ${target.node} gets a new one`,
    );
  return noTarget(why, target);
}

function tooMany(cluster: SchedulerView, group: ViewGroup, voters: readonly ViewMember[]): PlacementVerdict {
  // A working voter that an administrator has just chosen is the last to go.
  const rank = (member: ViewMember): number => {
    const own = memberRank(cluster, member);
    return own < RANK.draining && group.pin?.chosen.includes(member.node) ? RANK.healthy - 1 : own;
  };
  const crowd = (member: ViewMember): number => {
    const entry = cluster.node(member.node);
    const others = voters.filter((other) => other !== member).map(({ node }) => node);
    return entry === undefined ? 0 : colocation(entry.node, places(cluster, others));
  };
  const load = ({ node }: ViewMember): number => cluster.node(node)?.copies.size ?? 0;
  const [worst] = [...voters].sort(
    (a, b) => rank(b) - rank(a) || crowd(b) - crowd(a) || load(b) - load(a) || b.replica - a.replica,
  );
  if (worst === undefined) return fine('the group has no replicas');
  // Group 0 is exempt, because its ack quorum is always a majority of its voters and shrinks with them.
  if (group.group !== PLACEMENT_GROUP && group.ackQuorum > voters.length - 1) {
    const why = `${voters.length} replicas vote and ${group.wanted} are wanted, but the ack quorum is ${group.ackQuorum}`;
    return group.wantedAckQuorum > 0 && group.wantedAckQuorum < voters.length
      ? waits(`${why}: it is lowered to ${group.wantedAckQuorum} first, once enough voters are caught up`)
      : blocked(`${why}: run railkv group set-ack-quorum ${group.group} ${majorityOf(group.wanted)} first`);
  }
  const steps = leavingSteps(cluster, group, worst.node);
  if (steps === undefined)
    return waits(
      `${worst.node} has the surplus replica, but it is the leader and no other replica can take over yet`,
    );
  return wants('repair', group, steps, `${voters.length} replicas vote and ${group.wanted} are wanted`);
}
