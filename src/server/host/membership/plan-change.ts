/** The next step from the members a group has to those that are wanted, or why there is none. Pure: a picture in, a step out.
 *  Nothing is remembered between steps, so whoever leads next goes on where things stand, and asking again is safe.
 *
 *  Voters and ack quorum change through a joint configuration only, which the core leaves by itself once enough of the
 *  incoming voters hold it. A new copy is a learner until it has caught up. A leader hands over before it is removed. */
import { fail } from '../../../env/invariant.js';
import type { Reason } from '../../../proto/errors.js';
import type { GroupId, LogIndex, ReplicaId } from '../../../raft/ids.js';
import type { ConfChange, Configuration } from '../../../raft/message.js';
import { GROUPS_MAX } from '../../../shard/placement-check.js';
import type { Member } from '../../../store/group-meta.js';
import { CAUGHT_UP_ENTRIES } from '../replica/caught-up.js';
import { broughtTo, type GroupChange, namedNodes } from './group-change.js';
import { planSplit, type SplitPicture } from './plan-split.js';

/** What the leader knows. */
export interface LeaderPicture {
  readonly group: number;
  readonly leader: ReplicaId;
  readonly configuration: Configuration;
  readonly members: readonly Member[];
  readonly lastIndex: LogIndex;
  /** Of members; absent while nothing is known. */
  readonly progress: ReadonlyMap<
    ReplicaId,
    { readonly match: LogIndex; readonly unapplied?: number; readonly ready: boolean }
  >;
  /** Of the nodes of its members, and those that the change names: who is heard; */
  readonly heard: ReadonlySet<string>;
  /** on which of them the copy has stopped for good, as its node says; */
  readonly damaged: ReadonlySet<string>;
  /** who is no node of the cluster, and who is none any more. */
  readonly unknown: ReadonlySet<string>;
  readonly removed: ReadonlySet<string>;
  /** Never used before, and only used if the change that names it commits. */
  readonly nextReplica: ReplicaId;
  /** Where the change is a split. */
  readonly split: SplitPicture | undefined;
}

export interface Votes {
  readonly voters: number;
  readonly ackQuorum: number;
}

export interface Refused {
  readonly kind: 'refused';
  readonly reason: Reason;
  readonly message: string;
}

export type Step =
  | { readonly kind: 'done' }
  | Refused
  | {
      readonly kind: 'propose';
      readonly changes: ConfChange['changes'];
      readonly added: readonly Member[];
      /** 0: unchanged. */
      readonly ackQuorum: number;
      readonly doing: string;
    }
  | { readonly kind: 'transferLeader'; readonly to: ReplicaId; readonly doing: string }
  | { readonly kind: 'splitGroup'; readonly key: Uint8Array; readonly child: GroupId; readonly doing: string }
  | { readonly kind: 'wait'; readonly doing: string };

const refuse = (reason: Reason, message: string): Refused => ({ kind: 'refused', reason, message });
const wait = (doing: string): Step => ({ kind: 'wait', doing });

export function planChange(picture: LeaderPicture, change: GroupChange): Step {
  const unknown = namedNodes(change).find(
    (node) => picture.unknown.has(node) && memberOn(picture, node) === undefined,
  );
  if (unknown !== undefined)
    return refuse('NODE_NOT_FOUND', `the cluster has no node ${unknown}: railkv status lists them`);
  const to = broughtTo(change);
  if (to !== undefined && picture.removed.has(to))
    return refuse(
      'NODE_REMOVED',
      `node ${to} was removed from the cluster: railkv status lists those that can take a copy`,
    );
  const { configuration } = picture;
  if (configuration.votersOutgoing.length > 0) return wait(sayJoint(picture));
  switch (change.kind) {
    case 'setAckQuorum':
      return decide(picture, { changes: [], added: [], ackQuorum: change.ackQuorum, doing: '' });
    case 'addReplica':
      return add(picture, change);
    case 'removeReplica':
      return remove(picture, change);
    case 'moveReplica':
      return move(picture, change);
    case 'transferLeader':
      return transfer(picture, change.node);
    case 'catchUp':
      return catchUp(picture, change.node);
    case 'splitGroup':
      if (picture.split === undefined) fail('a split is planned by what is known of its range');
      return planSplit(picture.group, picture.split, change.key, change.child, GROUPS_MAX);
  }
}

function sayJoint({ configuration, members, heard }: LeaderPicture): string {
  const { voters, ackQuorum } = configuration;
  const text = `both the old and the new voters decide until ${ackQuorum} of the new ones hold the change on disk`;
  const away = members
    .filter(({ replica, node }) => voters.includes(replica) && !heard.has(node))
    .map(({ node }) => node);
  const [first] = away;
  if (first === undefined || voters.length - away.length >= ackQuorum) return text;
  return `${text}, and ${away.join(', ')} ${away.length === 1 ? 'does' : 'do'} not respond: start ${away.length === 1 ? 'it' : 'them'}, or where a disk is lost for good: railkv node decommission ${first} --lost`;
}

/** How many vote, and must hold a sale, once the change is made; what cannot be made is refused elsewhere. */
export function votesAfter(picture: LeaderPicture, change: GroupChange): Votes {
  const voters = new Set(
    picture.members
      .filter(({ replica }) => picture.configuration.voters.includes(replica))
      .map(({ node }) => node),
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
  return { voters: voters.size, ackQuorum: asked === 0 ? picture.configuration.ackQuorum : asked };
}

/** Group 0 decides by a majority of whoever carries it: its ack quorum follows its voters. */
export function byMajority(picture: LeaderPicture, change: GroupChange): GroupChange | Refused {
  if (change.kind === 'transferLeader' || change.kind === 'catchUp') return change;
  if (change.kind === 'splitGroup')
    return refuse('SPLIT_IMPOSSIBLE', 'the placement driver is never split: name a group that carries lines');
  const { voters } = votesAfter(picture, change);
  const majority = Math.floor(voters / 2) + 1;
  if (change.ackQuorum !== 0 && change.ackQuorum !== majority)
    return refuse(
      'ACK_QUORUM_INVALID',
      `the placement driver always decides by a majority, ${majority} of ${voters} voters here: leave the ack quorum out`,
    );
  return { ...change, ackQuorum: majority };
}

const memberOn = (picture: LeaderPicture, node: string): Member | undefined =>
  picture.members.find((member) => member.node === node);

const isVoter = (picture: LeaderPicture, member: Member | undefined): boolean =>
  member !== undefined && picture.configuration.voters.includes(member.replica);

type Decision = Omit<Extract<Step, { kind: 'propose' }>, 'kind'>;

/** A change of who decides, if it changes anything, fits, and leaves enough voters that respond. */
function decide(picture: LeaderPicture, decision: Decision): Step {
  const { configuration, members, group } = picture;
  const voters = new Set(configuration.voters);
  for (const { type, replica } of decision.changes) {
    if (type === 'addVoter') voters.add(replica);
    else voters.delete(replica);
  }
  const ackQuorum = decision.ackQuorum === 0 ? configuration.ackQuorum : decision.ackQuorum;
  if (decision.changes.length === 0 && ackQuorum === configuration.ackQuorum) return { kind: 'done' };
  if (voters.size === 0)
    return refuse(
      'LAST_COPY',
      `that is the last copy of group ${group}: add one elsewhere first, or move it (railkv group move-replica)`,
    );
  if (ackQuorum < 1 || ackQuorum > voters.size)
    return refuse(
      'ACK_QUORUM_INVALID',
      `an ack quorum of ${ackQuorum} does not fit ${voters.size} voters: give one from 1 to ${voters.size} (--ack-quorum)`,
    );
  const needed = Math.max(ackQuorum, Math.floor(voters.size / 2) + 1);
  const nodeOf = (replica: ReplicaId): string =>
    [...members, ...decision.added].find((member) => member.replica === replica)?.node ?? '';
  const away = [...voters].map(nodeOf).filter((node) => !picture.heard.has(node));
  if (voters.size - away.length < needed)
    return refuse(
      'NODE_AWAY',
      `afterwards ${needed} of ${voters.size} voters would have to respond, and ${away.join(', ')} ${away.length === 1 ? 'does' : 'do'} not: start ${away.length === 1 ? 'it' : 'them'} first, or choose others`,
    );
  // One that is only coming may have followed a damaged one to its node.
  const damaged = configuration.voters
    .filter((voter) => voters.has(voter))
    .map(nodeOf)
    .filter((node) => picture.damaged.has(node));
  if (voters.size - new Set([...away, ...damaged]).size < needed)
    return refuse(
      'NODE_AWAY',
      `afterwards ${needed} of ${voters.size} voters would have to respond, and the copy on ${damaged.join(', ')} is damaged: move it to another node first (railkv group move-replica), or choose others`,
    );
  return enoughCaughtUp(picture, decision, [...voters], ackQuorum) ?? { kind: 'propose', ...decision };
}

/** Sales wait for copies that lag where not enough others are left: a voter that has everything is not taken away before an
 *  ack quorum of the others has. One that lags itself is: the group sells without it already, and two that never catch up
 *  would wait for each other. */
function enoughCaughtUp(
  picture: LeaderPicture,
  { changes }: Decision,
  voters: readonly ReplicaId[],
  ackQuorum: number,
): Step | undefined {
  if (!changes.some(({ type }) => type === 'remove')) return undefined;
  const lags = (replicas: readonly ReplicaId[]): string[] =>
    replicas
      .map((id) => picture.members.find(({ replica }) => replica === id))
      .flatMap((member) => (member === undefined ? [] : (lagOf(picture, member) ?? [])));
  const lagging = lags(voters);
  const after = voters.length - lagging.length;
  const now = picture.configuration.voters;
  if (after >= ackQuorum || after >= now.length - lags(now).length) return undefined;
  return wait(
    `it waits until ${ackQuorum} of the ${voters.length} voters that stay are caught up, or sales would wait for them: ${lagging.join(', ')}`,
  );
}

/** @returns what a copy lacks, for people; undefined when it is caught up */
function lagOf(picture: LeaderPicture, { replica, node }: Member): string | undefined {
  if (replica === picture.leader) return undefined;
  if (!picture.heard.has(node)) return `${node} does not respond`;
  if (picture.damaged.has(node)) return `the copy on ${node} is damaged`;
  const progress = picture.progress.get(replica);
  if (progress === undefined || progress.match === 0) return `${node} is being sent a snapshot`;
  const behind = picture.lastIndex - progress.match;
  if (behind > CAUGHT_UP_ENTRIES) return `${node} is ${behind} entries behind`;
  return progress.ready ? undefined : `${node} has not answered this leader yet`;
}

/** A new copy on a node: the step towards its being up to date, or the learner that is. */
function bring(picture: LeaderPicture, node: string): Step | Member {
  const member = memberOn(picture, node);
  if (member === undefined) {
    if (!picture.heard.has(node))
      return refuse('NODE_AWAY', `node ${node} does not respond: start it first, or choose another`);
    const learner = { replica: picture.nextReplica, node, learner: true };
    return {
      kind: 'propose',
      changes: [{ type: 'addLearner', replica: learner.replica }],
      added: [learner],
      ackQuorum: 0,
      doing: `${node} gets a copy that does not vote yet`,
    };
  }
  const lag = lagOf(picture, member);
  return lag === undefined ? member : wait(lag);
}

function catchUp(picture: LeaderPicture, node: string): Step {
  const member = memberOn(picture, node);
  if (member === undefined)
    return refuse('NOT_A_MEMBER', `node ${node} carries no copy of group ${picture.group} any more`);
  const brought = bring(picture, node);
  return 'kind' in brought ? brought : { kind: 'done' };
}

function add(picture: LeaderPicture, change: Extract<GroupChange, { kind: 'addReplica' }>): Step {
  const { node, ackQuorum } = change;
  const member = memberOn(picture, node);
  if (isVoter(picture, member)) {
    if (change.learner)
      return refuse(
        'ALREADY_MEMBER',
        `node ${node} carries a voting copy of group ${picture.group} already: remove it first to have it back as a learner`,
      );
    return decide(picture, { changes: [], added: [], ackQuorum, doing: '' });
  }
  if (member !== undefined && change.learner) return { kind: 'done' };
  // What the end will not allow is refused at the beginning.
  const whole = decide(picture, promotion(picture, member, ackQuorum, node));
  if (!change.learner && whole.kind === 'refused') return whole;
  const brought = bring(picture, node);
  return 'kind' in brought ? brought : decide(picture, promotion(picture, brought, ackQuorum, node));
}

function promotion(
  picture: LeaderPicture,
  member: Member | undefined,
  ackQuorum: number,
  node: string,
): Decision {
  const replica = member?.replica ?? picture.nextReplica;
  return {
    changes: [{ type: 'addVoter', replica }],
    added: [{ replica, node, learner: false }],
    ackQuorum,
    doing: `${node} is caught up and becomes a voter`,
  };
}

function remove(picture: LeaderPicture, change: Extract<GroupChange, { kind: 'removeReplica' }>): Step {
  const { node, ackQuorum } = change;
  const member = memberOn(picture, node);
  if (member === undefined) return { kind: 'done' };
  const decision: Decision = {
    changes: [{ type: 'remove', replica: member.replica }],
    added: [],
    ackQuorum,
    doing: `${node} leaves the group`,
  };
  if (!isVoter(picture, member)) return { kind: 'propose', ...decision, ackQuorum: 0 };
  const step = decide(picture, decision);
  if (step.kind !== 'propose') return step;
  return handOver(picture, member) ?? step;
}

function move(picture: LeaderPicture, change: Extract<GroupChange, { kind: 'moveReplica' }>): Step {
  const { from, to, ackQuorum } = change;
  const old = memberOn(picture, from);
  const fresh = memberOn(picture, to);
  if (from === to)
    return refuse('INVALID_REQUEST', 'a copy cannot be moved to where it is: name another node');
  if (old === undefined)
    return isVoter(picture, fresh)
      ? decide(picture, { changes: [], added: [], ackQuorum, doing: '' })
      : refuse(
          'NOT_A_MEMBER',
          `node ${from} carries no copy of group ${picture.group}: railkv group show ${picture.group} lists who does`,
        );
  if (isVoter(picture, fresh))
    return refuse(
      'ALREADY_MEMBER',
      `node ${to} carries a voting copy of group ${picture.group} already, so moving one there would leave one less: if you mean that, railkv group remove-replica`,
    );
  if (!isVoter(picture, old))
    return refuse(
      'INVALID_REQUEST',
      `the copy on ${from} does not vote: add one on ${to} (add-replica --learner), then remove this one`,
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
  const whole = decide(picture, swap(fresh?.replica ?? picture.nextReplica));
  if (whole.kind === 'refused') return whole;
  const brought = bring(picture, to);
  if ('kind' in brought) return brought;
  const step = decide(picture, swap(brought.replica));
  if (step.kind !== 'propose') return step;
  return handOver(picture, old) ?? step;
}

/** Somebody else leads first, where anybody can: the group would be without a leader for a moment otherwise. */
function handOver(picture: LeaderPicture, leaving: Member): Step | undefined {
  if (leaving.replica !== picture.leader) return undefined;
  const others = picture.members.filter(
    (member) =>
      member !== leaving &&
      isVoter(picture, member) &&
      picture.heard.has(member.node) &&
      !picture.damaged.has(member.node),
  );
  const [best] = others
    .filter(({ replica }) => picture.progress.get(replica)?.ready === true)
    .sort((a, b) => toApply(picture, a) - toApply(picture, b) || a.replica - b.replica);
  if (best !== undefined)
    return takeOver(picture, best, `${leaving.node} leads: ${best.node} takes over first`);
  return others.length === 0 ? undefined : wait(`${leaving.node} leads, and nobody else could yet`);
}

function transfer(picture: LeaderPicture, node: string): Step {
  const member = memberOn(picture, node);
  if (member === undefined || !isVoter(picture, member))
    return refuse(
      'NOT_A_MEMBER',
      `node ${node} carries no voting copy of group ${picture.group}: choose one of ${picture.members
        .filter((each) => isVoter(picture, each))
        .map((each) => each.node)
        .sort()
        .join(', ')}`,
    );
  if (member.replica === picture.leader) return { kind: 'done' };
  if (!picture.heard.has(node))
    return refuse('NODE_AWAY', `node ${node} does not respond: start it first, or choose another`);
  if (picture.damaged.has(node))
    return refuse('NODE_AWAY', `the copy on node ${node} is damaged: choose another`);
  return takeOver(picture, member, `${node} takes over`);
}

/** Nothing is sold from the beginning of a transfer until the next leader has applied all of the log. */
function takeOver(picture: LeaderPicture, next: Member, doing: string): Step {
  if (toApply(picture, next) > CAUGHT_UP_ENTRIES)
    return wait(`${next.node} takes over once it has caught up`);
  return { kind: 'transferLeader', to: next.replica, doing };
}

/** Entries of the leader's log, about. */
function toApply({ progress, lastIndex }: LeaderPicture, { replica }: Member): number {
  const { match = 0, unapplied = 0 } = progress.get(replica) ?? {};
  return lastIndex - match + unapplied;
}
