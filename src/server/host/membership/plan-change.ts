/**
 * Plans the next step of a group change, or explains why the change is impossible. The planner is a pure function of the leader's
 * current view. It keeps no state between steps, so a new leader can continue a change, and repeating a request is safe.
 *
 * Voters and the ack quorum change only through a joint configuration, which the Raft core leaves by itself once enough incoming
 * voters have it on disk. A new replica is a learner until it has caught up, so that it does not slow down commits. A leader
 * transfers its leadership before it is removed.
 */
import { fail } from '../../../env/invariant.js';
import type { Reason } from '../../../proto/errors.js';
import type { Faulty } from '../../../proto/node-faults.js';
import type { LogIndex, ReplicaId } from '../../../raft/ids.js';
import type { Configuration } from '../../../raft/message.js';
import { changeQuorum, promotionFault, whyTooFewStore } from '../../../shard/faulty-members.js';
import { GROUPS_MAX } from '../../../shard/placement-check.js';
import { canElect, electionQuorum, isLive, liveVoters, type Rank } from '../../../shard/replica-ranking.js';
import type { Member } from '../../../store/state/group-meta.js';
import { isPlacement } from '../new-group.js';
import { CAUGHT_UP_ENTRIES } from '../replica/caught-up.js';
import type { Refused, Step } from './change-step.js';
import { type GroupChange, namedNodes, targetNode } from './group-change.js';
import { planSplit, type SplitView } from './plan-split.js';

/** The leader's view of its group, which is the planner's input. */
export interface LeaderView {
  readonly group: number;
  readonly leader: ReplicaId;
  readonly configuration: Configuration;
  readonly confVersion: number;
  readonly members: readonly Member[];
  readonly lastIndex: LogIndex;
  /** The replication progress of the members. A member is absent while nothing is known about it. */
  readonly progress: ReadonlyMap<
    ReplicaId,
    {
      readonly match: LogIndex;
      readonly unapplied?: number;
      readonly late?: boolean;
      readonly ready: boolean;
    }
  >;
  /**
   * The reachable nodes. Like the other sets of nodes, it lists only nodes that host a member or that the change
   * mentions.
   */
  readonly heard: ReadonlySet<string>;
  /** The nodes that report their replica of this group as corrupt. */
  readonly damaged: ReadonlySet<string>;
  /** `unknown` has the nodes that the cluster has no record of. `removed` has the nodes that were removed from the cluster. */
  readonly unknown: ReadonlySet<string>;
  readonly removed: ReadonlySet<string>;
  /** The nodes that are being decommissioned. */
  readonly leaving: ReadonlySet<string>;
  readonly rank: (node: string) => Rank;
  readonly conditionOf: (node: string) => Faulty;
  /** Whether broken links would keep the node's replica from leading. */
  readonly lacksLinks: (node: string) => boolean;
  /** The id for a new replica. It has never been used, and is consumed only if the change that adds it commits. */
  readonly nextReplica: ReplicaId;
  /** Present only if the change is a split. */
  readonly split: SplitView | undefined;
}

export interface Votes {
  readonly voters: number;
  readonly ackQuorum: number;
}

const refuse = (reason: Reason, message: string): Refused => ({ kind: 'refused', reason, message });
const wait = (doing: string): Step => ({ kind: 'wait', doing });

export function planChange(view: LeaderView, change: GroupChange): Step {
  const step = nextStep(view, change);
  const why = step.kind === 'propose' ? whyNotStored(view, step) : '';
  return why === '' ? step : wait(why);
}

/** Returns why the present voters could not commit the entry, or the new ones could not leave its joint configuration, or ''. */
function whyNotStored(view: LeaderView, { changes, added, ackQuorum }: Decision): string {
  const { configuration, members, leader } = view;
  const storing = (voters: readonly ReplicaId[]) =>
    voters.map((voter) => {
      const node = [...members, ...added].find(({ replica }) => replica === voter)?.node ?? '';
      return {
        node,
        // The last statement of a node that does not respond is out of date, and `decide` counts such nodes.
        condition: view.heard.has(node) ? view.conditionOf(node) : undefined,
        ignoresSpace: voter === leader || isPlacement(view.group),
      };
    });
  const now = configuration.voters;
  const after = [...votersAfter(now, changes)];
  const isJoint = ackQuorum !== 0 || after.join() !== now.join();
  return (
    whyTooFewStore(storing(now), changeQuorum(now.length, configuration.ackQuorum)) ||
    (isJoint ? whyTooFewStore(storing(after), ackQuorum || configuration.ackQuorum) : '')
  );
}

function votersAfter(now: readonly ReplicaId[], changes: Decision['changes']): Set<ReplicaId> {
  const voters = new Set(now);
  for (const { type, replica } of changes) {
    if (type === 'addVoter') voters.add(replica);
    else voters.delete(replica);
  }
  return voters;
}

function nextStep(view: LeaderView, change: GroupChange): Step {
  const unknown = namedNodes(change).find(
    (node) => view.unknown.has(node) && memberOn(view, node) === undefined,
  );
  if (unknown !== undefined)
    return refuse('NODE_NOT_FOUND', `the cluster has no node ${unknown}: railkv status lists them`);
  const to = targetNode(change);
  if (to !== undefined && view.removed.has(to))
    return refuse(
      'NODE_REMOVED',
      `node ${to} was removed from the cluster: railkv status lists the nodes that can take a replica`,
    );
  if (to !== undefined && view.leaving.has(to) && !isVoter(view, memberOn(view, to)))
    return refuse(
      'NODE_STATE_CONFLICT',
      `node ${to} is being decommissioned and cannot take a replica: choose another node, or run railkv node recommission ${to}`,
    );
  const { configuration } = view;
  if (configuration.votersOutgoing.length > 0) return wait(describeJoint(view));
  switch (change.kind) {
    case 'setAckQuorum':
      return unlessStale(
        view,
        decide(view, { changes: [], added: [], ackQuorum: change.ackQuorum, doing: '' }),
        change.confVersion,
      );
    case 'addReplica':
      return add(view, change);
    case 'removeReplica':
      return unlessStale(view, remove(view, change), change.confVersion);
    case 'moveReplica':
      return move(view, change);
    case 'transferLeader':
      return transfer(view, change.node);
    case 'catchUp':
      return catchUp(view, change.node);
    case 'splitGroup':
      if (view.split === undefined) fail("planning a split requires the view of the group's range");
      return planSplit(view.group, view.split, change.key, change.child, GROUPS_MAX);
  }
}

/**
 * Refuses a step that was planned on an older configuration. For example, a surplus replica is needed once an administrator has
 * removed another one.
 */
function unlessStale({ group, confVersion }: LeaderView, step: Step, plannedOn = 0): Step {
  if (step.kind === 'done' || plannedOn === 0 || plannedOn >= confVersion) return step;
  return refuse(
    'EPOCH_STALE',
    `group ${group} has changed since this step was planned: the placement driver plans again`,
  );
}

function describeJoint({ configuration, members, heard }: LeaderView): string {
  const { voters, ackQuorum } = configuration;
  const text = `the group is in a joint configuration until ${ackQuorum} of the new voters have the change on disk`;
  const away = members
    .filter(({ replica, node }) => voters.includes(replica) && !heard.has(node))
    .map(({ node }) => node);
  const [first] = away;
  if (first === undefined || voters.length - away.length >= ackQuorum) return text;
  return `${text}, and ${away.join(', ')} ${away.length === 1 ? 'does' : 'do'} not respond: start ${away.length === 1 ? 'it' : 'them'}, or if a disk is permanently lost, run railkv node decommission ${first} --lost`;
}

/** Returns the number of voters and the ack quorum after the change. It does not check that the change is valid. */
export function votesAfter(view: LeaderView, change: GroupChange): Votes {
  const voters = new Set(
    view.members.filter(({ replica }) => view.configuration.voters.includes(replica)).map(({ node }) => node),
  );
  switch (change.kind) {
    case 'setAckQuorum':
    case 'transferLeader':
    case 'catchUp':
    case 'splitGroup':
      break;
    case 'addReplica':
      if (!change.learner) voters.add(change.node);
      break;
    case 'removeReplica':
      voters.delete(change.node);
      break;
    case 'moveReplica':
      voters.delete(change.from);
      voters.add(change.to);
      break;
  }
  const asked = 'ackQuorum' in change ? change.ackQuorum : 0;
  return { voters: voters.size, ackQuorum: asked === 0 ? view.configuration.ackQuorum : asked };
}

/** Adapts a change for group 0, whose ack quorum is always a majority of its voters. A change of any other group stays as it is. */
export function byMajority(view: LeaderView, change: GroupChange): GroupChange | Refused {
  if (!isPlacement(view.group) || change.kind === 'transferLeader' || change.kind === 'catchUp')
    return change;
  if (change.kind === 'splitGroup')
    return refuse('SPLIT_IMPOSSIBLE', 'the placement driver is never split: name a group that carries lines');
  const { voters } = votesAfter(view, change);
  const majority = Math.floor(voters / 2) + 1;
  if (change.ackQuorum !== 0 && change.ackQuorum !== majority)
    return refuse(
      'ACK_QUORUM_INVALID',
      `the placement driver always decides by a majority, here ${majority} of ${voters} voters: omit the ack quorum`,
    );
  return { ...change, ackQuorum: majority };
}

export function addsOrRemovesVoter(view: LeaderView, change: GroupChange): boolean {
  if (change.kind === 'addReplica') return !change.learner;
  if (change.kind !== 'removeReplica') return false;
  return !view.configuration.learners.includes(memberOn(view, change.node)?.replica ?? 0);
}

export const memberOn = (view: LeaderView, node: string): Member | undefined =>
  view.members.find((member) => member.node === node);

export const isVoter = (view: LeaderView, member: Member | undefined): boolean =>
  member !== undefined && view.configuration.voters.includes(member.replica);

/** The ranks of the voters, in no particular order. */
export const voterRanks = (view: LeaderView): Rank[] =>
  view.members.filter((member) => isVoter(view, member)).map(({ node }) => view.rank(node));

type Decision = Omit<Extract<Step, { kind: 'propose' }>, 'kind'>;

/** Plans a change of the voters or the ack quorum, after checking that it is valid and leaves enough working voters. */
function decide(view: LeaderView, decision: Decision): Step {
  const { configuration, members, group } = view;
  const voters = votersAfter(configuration.voters, decision.changes);
  const ackQuorum = decision.ackQuorum === 0 ? configuration.ackQuorum : decision.ackQuorum;
  if (decision.changes.length === 0 && ackQuorum === configuration.ackQuorum) return { kind: 'done' };
  if (voters.size === 0)
    return refuse(
      'LAST_COPY',
      `this is the last replica of group ${group}: add one on another node first, or move it (railkv group move-replica)`,
    );
  if (ackQuorum < 1 || ackQuorum > voters.size)
    return refuse(
      'ACK_QUORUM_INVALID',
      `an ack quorum of ${ackQuorum} does not fit ${voters.size} voters: specify a value from 1 to ${voters.size} (--ack-quorum)`,
    );
  const nodeOf = (replica: ReplicaId): string =>
    [...members, ...decision.added].find((member) => member.replica === replica)?.node ?? '';
  // A leader can outlive more voters than one change replaces. A repair therefore needs only the ack quorum, because otherwise the
  // group could never take the first step back. A replacement does not count the voters that are leaving too, because the group
  // leaves its joint configuration without them once they are declared lost (leave-joint.ts).
  const majority = Math.floor(voters.size / 2) + 1;
  const repairs = ackQuorum >= configuration.ackQuorum && isRepair(view, decision, nodeOf);
  const replaces = ackQuorum === configuration.ackQuorum && voters.size === configuration.voters.length;
  const staying = [...voters].map(nodeOf).filter((node) => view.heard.has(node) || !view.leaving.has(node));
  const needed = repairs
    ? Math.min(ackQuorum, replaces ? Math.max(majority, staying.length) : ackQuorum)
    : Math.max(ackQuorum, majority);
  const away = [...voters].map(nodeOf).filter((node) => !view.heard.has(node));
  if (voters.size - away.length < needed)
    return refuse(
      'NODE_AWAY',
      `after the change, ${needed} of ${voters.size} voters would have to respond, and ${away.join(', ')} ${away.length === 1 ? 'does' : 'do'} not: start ${away.length === 1 ? 'it' : 'them'} first, or choose other nodes`,
    );
  // Ignore a corruption report from the node of a new voter, because it may refer to an earlier replica of this group on that
  // node.
  const damaged = configuration.voters
    .filter((voter) => voters.has(voter))
    .map(nodeOf)
    .filter((node) => view.damaged.has(node));
  if (voters.size - new Set([...away, ...damaged]).size < needed)
    return refuse(
      'NODE_AWAY',
      `after the change, ${needed} of ${voters.size} voters would have to respond, and the replica on ${damaged.join(', ')} is damaged: move it to another node first (railkv group move-replica), or choose other nodes`,
    );
  return enoughCaughtUp(view, decision, [...voters], ackQuorum) ?? { kind: 'propose', ...decision };
}

/** Whether a change of the voters adds only nodes that respond, and removes only replicas that do not work. */
function isRepair(
  { heard, damaged }: LeaderView,
  { changes }: Decision,
  nodeOf: (replica: ReplicaId) => string,
): boolean {
  return (
    changes.length > 0 &&
    changes.every(({ type, replica }) => {
      const node = nodeOf(replica);
      return type === 'addVoter' ? heard.has(node) : !heard.has(node) || damaged.has(node);
    })
  );
}

/**
 * Delays the removal of an up-to-date voter until an ack quorum of the remaining voters has caught up, because sales would
 * otherwise wait for the lagging voters. The removal of a lagging voter is not delayed, for two reasons. The group already sells
 * without that voter. And if two voters never caught up, the removal of each would wait forever for the other.
 * @returns a `wait` step, or undefined if the change may proceed
 */
function enoughCaughtUp(
  view: LeaderView,
  { changes }: Decision,
  voters: readonly ReplicaId[],
  ackQuorum: number,
): Step | undefined {
  if (!changes.some(({ type }) => type === 'remove')) return undefined;
  const lags = (replicas: readonly ReplicaId[]): string[] =>
    replicas
      .map((id) => view.members.find(({ replica }) => replica === id))
      .flatMap((member) => (member === undefined ? [] : (lagOf(view, member) ?? [])));
  const lagging = lags(voters);
  const after = voters.length - lagging.length;
  const now = view.configuration.voters;
  if (after >= ackQuorum || after >= now.length - lags(now).length) return undefined;
  return wait(
    `waiting until ${ackQuorum} of the ${voters.length} remaining voters are caught up, so that sales are not delayed: ${lagging.join(', ')}`,
  );
}

/** @returns a readable reason why a replica is not caught up, or undefined if it is */
function lagOf(view: LeaderView, { replica, node }: Member): string | undefined {
  if (replica === view.leader) return undefined;
  if (!view.heard.has(node)) return `${node} does not respond`;
  if (view.damaged.has(node)) return `the replica on ${node} is damaged`;
  const progress = view.progress.get(replica);
  if (progress === undefined || progress.match === 0) return `${node} is being sent a snapshot`;
  const behind = view.lastIndex - progress.match;
  if (behind > CAUGHT_UP_ENTRIES) return `${node} is ${behind} entries behind`;
  return progress.ready ? undefined : `${node} has not answered this leader yet`;
}

/** Returns the next step towards an up-to-date replica on `node`, or the member itself once it is fit to vote. */
function bring(view: LeaderView, node: string): Step | Member {
  const member = memberOn(view, node);
  if (member === undefined) {
    if (!view.heard.has(node))
      return refuse('NODE_AWAY', `node ${node} does not respond: start it first, or choose another`);
    const learner = { replica: view.nextReplica, node, learner: true };
    return {
      kind: 'propose',
      changes: [{ type: 'addLearner', replica: learner.replica }],
      added: [learner],
      ackQuorum: 0,
      doing: `${node} is being added as a learner`,
    };
  }
  const fault = view.heard.has(node) && !isVoter(view, member) && promotionFault(view.conditionOf(node));
  if (fault)
    return wait(`${node} is not promoted while it ${fault.phrase}: railkv status says how to fix that`);
  const lag = lagOf(view, member);
  return lag === undefined ? member : wait(lag);
}

function catchUp(view: LeaderView, node: string): Step {
  const member = memberOn(view, node);
  if (member === undefined)
    return refuse('NOT_A_MEMBER', `node ${node} no longer has a replica of group ${view.group}`);
  const brought = bring(view, node);
  return 'kind' in brought ? brought : { kind: 'done' };
}

function add(view: LeaderView, change: Extract<GroupChange, { kind: 'addReplica' }>): Step {
  const { node, ackQuorum } = change;
  const member = memberOn(view, node);
  if (isVoter(view, member)) {
    if (change.learner)
      return refuse(
        'ALREADY_MEMBER',
        `node ${node} already has a voting replica of group ${view.group}: to make it a learner, remove it first`,
      );
    return decide(view, { changes: [], added: [], ackQuorum, doing: '' });
  }
  if (change.learner) {
    const brought = member ?? bring(view, node);
    return afterAckQuorum(view, ackQuorum, 'kind' in brought ? brought : { kind: 'done' });
  }
  // Check the final promotion first, so that no learner is added for a change that cannot be completed.
  const whole = decide(view, promotion(view, member, ackQuorum, node));
  if (whole.kind === 'refused') return whole;
  const brought = bring(view, node);
  return 'kind' in brought ? brought : decide(view, promotion(view, brought, ackQuorum, node));
}

/** A change that adds or removes no voter has no joint configuration that could carry a new ack quorum, so that comes first. */
function afterAckQuorum(view: LeaderView, ackQuorum: number, next: Step): Step {
  if (next.kind === 'refused') return next;
  const first = decide(view, {
    changes: [],
    added: [],
    ackQuorum,
    doing: `the ack quorum becomes ${ackQuorum}`,
  });
  return first.kind === 'done' ? next : first;
}

function promotion(view: LeaderView, member: Member | undefined, ackQuorum: number, node: string): Decision {
  const replica = member?.replica ?? view.nextReplica;
  return {
    changes: [{ type: 'addVoter', replica }],
    added: [{ replica, node, learner: false }],
    ackQuorum,
    doing: `${node} is caught up and becomes a voter`,
  };
}

function remove(view: LeaderView, change: Extract<GroupChange, { kind: 'removeReplica' }>): Step {
  const { node, ackQuorum } = change;
  const member = memberOn(view, node);
  if (member === undefined) return afterAckQuorum(view, ackQuorum, { kind: 'done' });
  const decision: Decision = {
    changes: [{ type: 'remove', replica: member.replica }],
    added: [],
    ackQuorum,
    doing: `${node} leaves the group`,
  };
  if (!isVoter(view, member))
    return afterAckQuorum(view, ackQuorum, { kind: 'propose', ...decision, ackQuorum: 0 });
  // The placement driver may not know yet that another voter has failed.
  if (change.surplus && isLive(view.rank(node)) && !voterRanks(view).every(isLive))
    return refuse(
      'EPOCH_STALE',
      `${node} works and another voter of group ${view.group} does not: the placement driver plans again`,
    );
  const step = decide(view, decision);
  if (step.kind !== 'propose') return step;
  return handOver(view, member) ?? step;
}

function move(view: LeaderView, change: Extract<GroupChange, { kind: 'moveReplica' }>): Step {
  const { from, to, ackQuorum } = change;
  const old = memberOn(view, from);
  const fresh = memberOn(view, to);
  if (from === to)
    return refuse(
      'INVALID_REQUEST',
      'a replica cannot be moved to the node that it is on: name another node',
    );
  if (old === undefined)
    return isVoter(view, fresh)
      ? decide(view, { changes: [], added: [], ackQuorum, doing: '' })
      : refuse(
          'NOT_A_MEMBER',
          `node ${from} has no replica of group ${view.group}: railkv group show ${view.group} lists its replicas`,
        );
  if (isVoter(view, fresh))
    return refuse(
      'ALREADY_MEMBER',
      `node ${to} already has a voting replica of group ${view.group}, so the move would leave one replica fewer: if you intend that, use railkv group remove-replica`,
    );
  if (!isVoter(view, old))
    return refuse(
      'INVALID_REQUEST',
      `the replica on ${from} is a learner and cannot be moved: add one on ${to} (add-replica --learner), then remove this one`,
    );
  const swap = (replica: ReplicaId): Decision => ({
    changes: [
      { type: 'addVoter', replica },
      { type: 'remove', replica: old.replica },
    ],
    added: [{ replica, node: to, learner: false }],
    ackQuorum,
    doing: `${to} is caught up: it becomes a voter and ${from} leaves, in one change`,
  });
  const whole = decide(view, swap(fresh?.replica ?? view.nextReplica));
  if (whole.kind === 'refused') return whole;
  const leaving = handOver(view, old);
  if (leaving?.kind === 'refused') return leaving;
  const brought = bring(view, to);
  if ('kind' in brought) return brought;
  // The new voter must be able to take over if the leader fails. A repair does not wait for that, because the old voter cannot either.
  if (isLate(view, brought) && isLive(view.rank(from)) && toApply(view, brought) > toApply(view, old))
    return wait(`${to} is applying the entries that it has received`);
  const step = decide(view, swap(brought.replica));
  if (step.kind !== 'propose') return step;
  return leaving ?? step;
}

/** Transfers the leadership before the leader is removed, if another voter can take it. This avoids waiting for an election. */
function handOver(view: LeaderView, leaving: Member): Step | undefined {
  if (leaving.replica !== view.leader) return undefined;
  const others = view.members.filter(
    (member) =>
      member !== leaving &&
      isVoter(view, member) &&
      view.heard.has(member.node) &&
      !view.damaged.has(member.node),
  );
  const [best] = others
    .filter(({ replica, node }) => view.progress.get(replica)?.ready === true && !view.lacksLinks(node))
    .sort(
      (a, b) =>
        view.rank(a.node) - view.rank(b.node) || toApply(view, a) - toApply(view, b) || a.replica - b.replica,
    );
  if (best !== undefined) return takeOver(view, best, `${leaving.node} leads: ${best.node} takes over first`);
  return others.length === 0
    ? undefined
    : wait(`${leaving.node} leads, and no other voter is ready to take over yet`);
}

function transfer(view: LeaderView, node: string): Step {
  const member = memberOn(view, node);
  if (member === undefined || !isVoter(view, member))
    return refuse(
      'NOT_A_MEMBER',
      `node ${node} has no voting replica of group ${view.group}: choose one of ${view.members
        .filter((each) => isVoter(view, each))
        .map((each) => each.node)
        .sort()
        .join(', ')}`,
    );
  if (member.replica === view.leader) return { kind: 'done' };
  if (!view.heard.has(node))
    return refuse('NODE_AWAY', `node ${node} does not respond: start it first, or choose another`);
  if (view.damaged.has(node))
    return refuse('NODE_AWAY', `the replica on node ${node} is damaged: choose another node`);
  return takeOver(view, member, `${node} takes over`);
}

/** Waits until the target has nearly caught up, because the group sells nothing until the new leader has applied its whole log. */
function takeOver(view: LeaderView, next: Member, doing: string): Step {
  const voters = liveVoters(voterRanks(view), view.configuration.ackQuorum);
  if (!canElect(voters)) {
    const away = view.members.filter((each) => isVoter(view, each) && !isLive(view.rank(each.node)));
    return refuse(
      'NODE_AWAY',
      `a new leader of group ${view.group} needs ${electionQuorum(voters)} of ${voters.voters} votes, and only ${voters.live} voters work, so the change would stop its sales: start or replace ${away.map(({ node }) => node).join(', ')} first`,
    );
  }
  if (toApply(view, next) > CAUGHT_UP_ENTRIES || isLate(view, next))
    return wait(`${next.node} takes over once it has caught up`);
  if (view.lacksLinks(next.node)) return wait(`${next.node} takes over once it reaches enough voters`);
  return { kind: 'transferLeader', to: next.replica, doing };
}

const isLate = ({ progress }: LeaderView, { replica }: Member): boolean =>
  progress.get(replica)?.late === true;

/** Estimates how many entries of the leader's log a member has yet to apply. */
function toApply({ progress, lastIndex }: LeaderView, { replica }: Member): number {
  const { match = 0, unapplied = 0 } = progress.get(replica) ?? {};
  return lastIndex - match + unapplied;
}
