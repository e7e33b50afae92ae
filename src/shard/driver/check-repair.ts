/**
 * The checker that replaces lost replicas, adds missing ones and removes surplus ones. It removes a replica with data only when
 * another replica has that data.
 */
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { OperatorStep } from '../../proto/operator-steps.js';
import type { PlacementSettings } from '../placement-settings.js';
import { crowding } from './isolation.js';
import type { SchedulerView, ViewGroup, ViewMember } from './scheduler-view.js';
import { leavingSteps, moveSteps } from './steps.js';
import { chooseTarget, couldTake, places } from './target.js';
import { blocked, fine, listed, type PlacementVerdict, waits, wants } from './verdict.js';

export function checkRepair(
  picture: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): PlacementVerdict {
  const voters = group.members.filter(({ learner }) => !learner);
  const lost = voters.filter((member) => whyLost(picture, member) !== '');
  const sound = voters.filter((member) => !lost.includes(member));
  const answering = sound.filter(({ node }) => picture.node(node)?.node.health === 'up');
  const majority = Math.floor(voters.length / 2) + 1;
  // If the ack quorum is below the majority, an existing leader can commit with fewer replicas than an election would need.
  const needed = group.leader === '' ? majority : Math.min(majority, group.ackQuorum);
  if (answering.length < needed && voters.length > 0) {
    const away = voters.filter((member) => !answering.includes(member)).map(({ node }) => node);
    const isLost = (node: string): boolean => picture.node(node)?.node.lost === true;
    const isDamaged = (node: string): boolean =>
      picture.node(node)?.node.health === 'up' && lost.some((member) => member.node === node);
    const back = away.filter((node) => !isLost(node) && !isDamaged(node));
    const lostOnes = away.filter(isLost);
    const damaged = away.filter((node) => isDamaged(node) && !isLost(node));
    const next = [
      back.length === 0 ? '' : `start ${listed(back)}`,
      damaged.length === 0
        ? ''
        : `${damaged.length === 1 ? 'the replica' : 'the replicas'} on ${listed(damaged)} ${damaged.length === 1 ? 'is' : 'are'} corrupt; as a last resort, permanently stop one such node and recover (railkv recover plan --lost ${damaged[0]})`,
      lostOnes.length === 0
        ? ''
        : `${listed(lostOnes)} ${lostOnes.length === 1 ? 'was' : 'were'} declared lost and must not come back (railkv recover plan)`,
    ].filter(Boolean);
    return blocked(
      `${answering.length} of ${voters.length} replicas respond and ${needed} are needed, so the group cannot be changed: ${next.join('; ')}`,
    );
  }
  const learners = group.members.filter(
    ({ learner, node }) => learner && group.placementLearners.includes(node),
  );
  const broken = group.operator === undefined && learners.find(({ damaged }) => damaged);
  if (broken)
    return wants(
      'repair',
      group,
      [{ kind: 'remove', node: broken.node }],
      `the learner on ${broken.node} is corrupt: it is removed so that it can be replaced`,
    );
  if (voters.length > group.wanted) return tooMany(picture, group, voters, lost);
  const first = lost.find(({ damaged }) => damaged) ?? lost[0];
  if (first !== undefined) return replace(picture, group, first, voters, sound, settings);
  if (voters.length < group.wanted) return missing(picture, group, voters, settings);
  const stray = group.operator === undefined && learners.at(0);
  if (stray)
    return wants(
      'repair',
      group,
      [{ kind: 'remove', node: stray.node }],
      `the learner on ${stray.node} was added by an operator that has ended`,
    );
  // An administrator may have added this learner through a leader that did not yet know that the node was removed.
  const left = group.members.find(
    ({ learner, node }) => learner && picture.node(node)?.node.state === 'removed',
  );
  if (left !== undefined && group.operator === undefined)
    return wants('repair', group, [{ kind: 'remove', node: left.node }], whyLost(picture, left));
  const silent = voters.find(({ node }) => picture.node(node)?.node.health === 'disconnected');
  if (silent !== undefined)
    return waits(
      `${silent.node} does not respond: its replica is replaced after ${Math.round(settings.downAfterMs / 1_000)} s (downAfterMs)`,
    );
  return fine(`${voters.length} of ${group.wanted} replicas exist and are healthy`);
}

/** Returns the reason why the replica counts as lost, or '' if it does not. */
export function whyLost(picture: SchedulerView, { node, damaged }: ViewMember): string {
  const entry = picture.node(node);
  if (entry === undefined || entry.node.state === 'removed') return `${node} was removed from the cluster`;
  if (damaged) return `the replica on ${node} is corrupt`;
  if (entry.node.lost) return `${node} was declared lost in a recovery`;
  return entry.node.health === 'down' ? `${node} is down` : '';
}

/** Chooses the node for a new replica. It reuses a usable learner that the placement driver has already added, if there is one. */
function place(
  picture: SchedulerView,
  group: ViewGroup,
  staying: readonly string[],
  settings: PlacementSettings,
): ReturnType<typeof chooseTarget> & { readonly begun?: boolean } {
  const others = places(picture, staying);
  const begun = group.members.find(({ learner, node, damaged }) => {
    const entry = picture.node(node);
    return (
      learner && !damaged && group.placementLearners.includes(node) && entry !== undefined && couldTake(entry)
    );
  });
  const entry = begun === undefined ? undefined : picture.node(begun.node);
  if (entry !== undefined)
    return { kind: 'node', node: entry.node.node, crowding: crowding(entry.node, others), begun: true };
  return chooseTarget(picture, new Set(group.members.map(({ node }) => node)), staying, settings);
}

function replace(
  picture: SchedulerView,
  group: ViewGroup,
  lost: ViewMember,
  voters: readonly ViewMember[],
  sound: readonly ViewMember[],
  settings: PlacementSettings,
): PlacementVerdict {
  const why = whyLost(picture, lost);
  const staying = sound.map(({ node }) => node);
  const target = place(picture, group, staying, settings);
  const entry = picture.node(lost.node);
  // If all other replicas are healthy, the corrupt one may be removed first and then recreated on the same node.
  const inPlace =
    lost.damaged &&
    entry !== undefined &&
    couldTake(entry) &&
    entry.node.health === 'up' &&
    sound.length === voters.length - 1 &&
    group.ackQuorum <= sound.length;
  const again: OperatorStep[] = [{ kind: 'joint', add: '', remove: lost.node }, ...moveSteps(lost.node, '')];
  if (target.kind === 'node') {
    const worse = entry !== undefined && target.crowding > crowding(entry.node, places(picture, staying));
    if (inPlace && worse) return wants('repair', group, again, `${why}: it is rebuilt on the same node`);
    const steps = moveSteps(target.node, lost.node, { begun: target.begun === true });
    return wants('repair', group, steps, `${why}: ${target.node} gets a replica instead`);
  }
  if (inPlace) return wants('repair', group, again, `${why}: it is rebuilt on the same node`);
  if (target.passes) return waits(`${why}, and ${target.why}`);
  return blocked(
    `${why}, and ${group.wanted} replicas are wanted on different nodes, but no other node can take one: ${lost.damaged || entry?.node.lost === true ? 'add a node' : `start ${lost.node} again, or add a node`}`,
  );
}

function missing(
  picture: SchedulerView,
  group: ViewGroup,
  voters: readonly ViewMember[],
  settings: PlacementSettings,
): PlacementVerdict {
  const target = place(
    picture,
    group,
    voters.map(({ node }) => node),
    settings,
  );
  const why = `${voters.length} of ${group.wanted} replicas exist`;
  if (target.kind === 'node')
    return wants(
      'repair',
      group,
      moveSteps(target.node, '', { begun: target.begun === true }),
      `${why}: ${target.node} gets a new one`,
    );
  return target.passes ? waits(`${why}, and ${target.why}`) : blocked(`${why}, and ${target.why}`);
}

function tooMany(
  picture: SchedulerView,
  group: ViewGroup,
  voters: readonly ViewMember[],
  lost: readonly ViewMember[],
): PlacementVerdict {
  const rank = (member: ViewMember): number => {
    const state = picture.node(member.node)?.node.state;
    if (lost.includes(member)) return 3;
    return state === 'decommissioning' ? 2 : state === 'draining' ? 1 : 0;
  };
  const crowd = (member: ViewMember): number => {
    const entry = picture.node(member.node);
    const others = voters.filter((other) => other !== member).map(({ node }) => node);
    return entry === undefined ? 0 : crowding(entry.node, places(picture, others));
  };
  const load = ({ node }: ViewMember): number => picture.node(node)?.copies.size ?? 0;
  const [worst] = [...voters].sort(
    (a, b) => rank(b) - rank(a) || crowd(b) - crowd(a) || load(b) - load(a) || b.replica - a.replica,
  );
  if (worst === undefined) return fine('the group has no replicas');
  // Group 0 is exempt, because its ack quorum is always a majority of its voters and shrinks with them.
  if (group.group !== PLACEMENT_GROUP && group.ackQuorum > voters.length - 1)
    return blocked(
      `${voters.length} replicas vote and ${group.wanted} are wanted, but the ack quorum is ${group.ackQuorum}: run railkv group set-ack-quorum ${group.group} first`,
    );
  const steps = leavingSteps(picture, group, worst.node);
  if (steps === undefined)
    return waits(
      `${worst.node} has the surplus replica, but it is the leader and no other replica can take over yet`,
    );
  return wants('repair', group, steps, `${voters.length} replicas vote and ${group.wanted} are wanted`);
}
