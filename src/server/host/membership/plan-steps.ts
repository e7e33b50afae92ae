/** Plans the next step of each kind of change: adding, removing or moving a replica, and transferring the leadership. */
import type { ReplicaId } from '../../../raft/ids.js';
import { promotionFault } from '../../../shard/faulty-members.js';
import { canElect, electionQuorum, isLive, liveVoters } from '../../../shard/replica-ranking.js';
import type { Member } from '../../../store/state/group-meta.js';
import { CAUGHT_UP_ENTRIES } from '../replica/caught-up.js';
import { decide, lagOf } from './change-checks.js';
import { type Decision, refuse, type Step, wait } from './change-step.js';
import type { GroupChange } from './group-change.js';
import { isVoter, type LeaderView, memberOn, voterRanks } from './leader-view.js';

/** Returns the next step towards an up-to-date replica on `node`, or the member itself once it is fit to vote. */
function bring(view: LeaderView, node: string): Step | Member {
  const member = memberOn(view, node);
  if (member === undefined) {
    if (!view.reachable.has(node))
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
  const fault = view.reachable.has(node) && !isVoter(view, member) && promotionFault(view.conditionOf(node));
  if (fault)
    return wait(`${node} is not promoted while it ${fault.phrase}: railkv status says how to fix that`);
  const lag = lagOf(view, member);
  return lag === undefined ? member : wait(lag);
}

export function catchUp(view: LeaderView, node: string): Step {
  const member = memberOn(view, node);
  if (member === undefined)
    return refuse('NOT_A_MEMBER', `node ${node} no longer has a replica of group ${view.group}`);
  const brought = bring(view, node);
  return 'kind' in brought ? brought : { kind: 'done' };
}

export function add(view: LeaderView, change: Extract<GroupChange, { kind: 'addReplica' }>): Step {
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

export function remove(view: LeaderView, change: Extract<GroupChange, { kind: 'removeReplica' }>): Step {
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

export function move(view: LeaderView, change: Extract<GroupChange, { kind: 'moveReplica' }>): Step {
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
      view.reachable.has(member.node) &&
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

export function transfer(view: LeaderView, node: string): Step {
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
  if (!view.reachable.has(node))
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
