/**
 * Serves an administrator's request to change the voters, learners, ack quorum or leader of a group that this node leads.
 *
 * The leader validates the request and sends it to group 0, which records the new wanted state and starts an operator in one entry.
 * The placement driver then orders the steps as for any other operator, so the request survives the death of its caller and of both
 * leaders. The result comes back in the group's descriptor.
 *
 * While group 0 has no leader, the request takes the direct path. It is recorded in the group's own log, by a configuration change
 * that changes no member, and the leader carries it out itself. That entry raises the configuration version, which fences every
 * order that the placement driver has sent. Group 0 later adopts the record from the leader's report.
 *
 * This class keeps no state. Every poll derives the progress from the descriptor and the group's metadata, so any leader can answer.
 */
import { isReason, RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import type { RequestKind } from '../../../proto/placement-names.js';
import { leaderZoneOf } from '../../../rules/cluster/leader-zones.js';
import { wantedOf } from '../../../shard/descriptor.js';
import { promotionFault } from '../../../shard/faulty-members.js';
import {
  type GroupRequest,
  REQUESTS_KEPT,
  requestFromWire,
  requestToWire,
  runningRequest,
  type WantedState,
  wantedState,
} from '../../../shard/intent.js';
import { targets } from '../../../shard/operator.js';
import { placementReplicaCount, stayingNodes } from '../../../shard/placement-replicas.js';
import { isPlacement } from '../new-group.js';
import type { NodeView } from '../node-view.js';
import { preferredLeaderOf, unadoptedRequestOf } from '../replica/host-row.js';
import { type HostedReplica, hasMemberOn, hasPendingChange, noteOf } from '../replica/hosted-replica.js';
import type { Step } from './change-step.js';
import { describeChange, type GroupChange, targetNode } from './group-change.js';
import { type ChangeProgress, changePending, type GroupChanges } from './group-changes.js';
import { afterJoint, type LeaderView, leaderView } from './leader-view.js';
import { byMajority, planChange, votesAfter } from './plan-change.js';
import {
  changeRequested,
  lastOpenVersion,
  mayUndo,
  planRequest,
  type RequestedChange,
} from './plan-request.js';

export interface RequestCall {
  /** Stays the same while a client polls for one change. */
  readonly id: string;
  readonly caller: string;
  /** The number of voters that the administrator wants from now on, or 0 to derive it from the change. */
  readonly wantedVoters: number;
  /** Only report what would be done. */
  readonly dryRun: boolean;
}

export interface RequestProgress extends ChangeProgress {
  readonly request?: {
    readonly wanted: WantedState;
    readonly kind: RequestKind;
    readonly operatorId: number;
    readonly direct: boolean;
  };
}

/** The request is not recorded yet, and the call must be repeated shortly. */
export interface Unrecorded {
  readonly waitsFor: string;
  /** True if the request was sent or proposed, so that it may be recorded even if the call is not repeated. */
  readonly sent: boolean;
  /** The error to return if the call cannot wait any longer. */
  readonly refusal?: RailkvError;
}

const OVERTAKEN = 'the change was completed, and another change has been requested since';

export class GroupRequests {
  constructor(
    private readonly node: NodeView,
    private readonly changes: GroupChanges,
    /** Sends a request to the leader of group 0. It may be lost. */
    private readonly reports: { request(request: pb.GroupRequest): void },
  ) {}

  /**
   * Records a request, joins an identical one, or reports its progress. The replica must be the current leader.
   * @throws RailkvError if the request is rejected, or was recorded and then not carried out
   */
  ask(replica: HostedReplica, asked: RequestedChange, call: RequestCall): RequestProgress | Unrecorded {
    const { view } = this.node;
    const { intent } = view.group(replica.group) ?? {};
    const logged = unadoptedRequestOf(replica.meta, view);
    const last = logged ?? runningRequest(intent);
    const known = [...(intent?.requests ?? []), ...(logged ? [...logged.earlier, logged] : [])];
    const isSame =
      last?.text === describeChange(asked) &&
      (call.wantedVoters || last.wanted.voters) === last.wanted.voters;
    const own = known.findLast(({ id }) => id === call.id) ?? (isSame ? last : undefined);
    if (own === undefined) return this.#begin(replica, asked, call, last);
    const groupView = leaderView(this.node, replica, asked);
    const step = this.#plan(groupView, asked);
    const progress = (done: boolean, doing: string): RequestProgress => ({
      ...this.#votes(groupView, asked),
      done,
      doing,
      request: own,
    });
    if (own.result === 'done') {
      if (step.kind === 'done') return progress(true, '');
      const { now } = this.#votes(groupView, asked);
      return own === known.at(-1) && isJoint(groupView)
        ? progress(false, doingOf(step))
        : { ...progress(true, OVERTAKEN), after: now };
    }
    if (own !== last) throw notCarriedOut(own, last);
    if (own === logged && step.kind === 'done') return progress(true, '');
    if (!call.dryRun && !this.node.liveness.reachesPlacement()) {
      if (own !== logged) return this.#log(replica, own);
      this.#carryOut(replica, own);
    }
    return progress(false, doingOf(step) || `operator ${own.operatorId} is finishing`);
  }

  /** @param last the group's request that has no recorded result yet, if there is one */
  #begin(
    replica: HostedReplica,
    asked: RequestedChange,
    call: RequestCall,
    last: GroupRequest | undefined,
  ): RequestProgress | Unrecorded {
    const { view, liveness, config } = this.node;
    const { group, meta } = replica;
    const placed = view.group(group);
    const groupView = leaderView(this.node, replica, asked);
    const settled = afterJoint(groupView);
    const step = this.#plan(settled, asked);
    if (step.kind === 'refused') throw new RailkvError(step.reason, step.message);
    if (asked.kind === 'transferLeader') this.#checkLeaderZone(replica, asked.node);
    this.#checkRoom(replica, targetNode(asked));
    const status = last && this.#statusOf(replica, last);
    const { voters, ackQuorum } = settled.configuration;
    const before =
      (status === 'done' ? last?.wanted : last?.before) ??
      (placed ? wantedOf(placed, config.defaultReplicas) : wantedState(voters.length, ackQuorum));
    const { isNeeded, ...plan } = planRequest(settled, asked, {
      before,
      maintained: isPlacement(group)
        ? placementReplicaCount(before.voters, stayingNodes(view.nodes()))
        : before.voters,
      stated: call.wantedVoters,
      preferred: preferredLeaderOf(meta, view),
    });
    const direct = !liveness.reachesPlacement();
    const doing = doingOf(this.#plan(groupView, asked));
    const preview = { ...this.#votes(groupView, asked), doing, request: { ...plan, operatorId: 0, direct } };
    // During a joint configuration, the change was planned on the result of the unfinished request.
    const isContested =
      last !== undefined && status !== 'done' && !isJoint(groupView) && mayUndo(last, asked);
    if (!isNeeded && !isContested) return { ...preview, done: !isJoint(groupView) };
    // Without a leader of group 0, a request that only group 0 has recorded makes no progress, so it cannot be waited for.
    const isLogged = last !== undefined && last.operatorId === 0;
    const splitting = this.changes.splitting(group);
    if (splitting !== undefined) throw changePending(group, splitting);
    if (last !== undefined && status === 'running' && (isLogged || !direct)) {
      // A request that copies no data ends within moments, so the call waits for its turn.
      if (last.steps.some(({ kind }) => kind === 'catchUp')) throw changePending(group, last.text);
      return { sent: false, waitsFor: last.text, refusal: changePending(group, last.text) };
    }
    if (call.dryRun) return { ...preview, done: false };
    const request: GroupRequest = {
      ...requestFromWire(new pb.GroupRequest()),
      ...plan,
      id: call.id,
      group,
      caller: call.caller,
      text: describeChange(asked),
      intentVersion: placed?.intent?.version ?? 0,
      epoch: { ...meta.epoch, confVersion: settled.confVersion },
      earlier: isLogged
        ? [...last.earlier, ended(last, status === 'done', describeChange(asked))].slice(1 - REQUESTS_KEPT)
        : [],
    };
    if (direct) return this.#log(replica, request);
    if (placed?.intent === undefined || isLogged || status === 'done')
      return { sent: false, waitsFor: 'group 0 has not recorded the latest state of the group' };
    if (hasPendingChange(replica)) return { sent: false, waitsFor: 'an earlier change is not committed yet' };
    this.reports.request(requestToWire(request));
    return { sent: true, waitsFor: 'group 0 has not recorded the request' };
  }

  /** A request is `stuck` if it waits for a node that may never return or recover. A new request supersedes it. */
  #statusOf(replica: HostedReplica, request: GroupRequest): 'done' | 'running' | 'stuck' {
    const change = changeRequested(request);
    if (change === undefined) return 'stuck';
    const groupView = leaderView(this.node, replica, change);
    const { kind } = this.#plan(groupView, change);
    if (kind === 'done') return 'done';
    if (isJoint(groupView)) return 'running';
    const isAway = targets(request.steps).some((node) => !this.node.liveness.isReachable(node));
    const isFaulty = request.steps.some(
      (step) => step.kind === 'catchUp' && promotionFault(groupView.conditionOf(step.node)) !== undefined,
    );
    const isAbandoned = request.operatorId === 0 && !isResumed(replica, request);
    return kind === 'refused' || isAway || isFaulty || isAbandoned ? 'stuck' : 'running';
  }

  /** Proposes to record the request in the group's own log. A repeated proposal is rejected while the first is pending. */
  #log(replica: HostedReplica, request: GroupRequest): Unrecorded {
    const { epoch, configuration } = replica.meta;
    if (configuration.votersOutgoing.length > 0)
      return { sent: false, waitsFor: 'group 0 has no leader, and the group is in a joint configuration' };
    const recorded = {
      ...request,
      direct: true,
      timeMs: request.timeMs || Math.floor(this.node.liveness.clocks.clusterWallMs()),
      operatorId: 0,
      epoch: { ...epoch, confVersion: epoch.confVersion + 1 },
    };
    replica.proposeConfChange(noteOf(configuration.ackQuorum, { direct: requestToWire(recorded) }));
    return { sent: true, waitsFor: 'the group has not committed the request' };
  }

  /** Resumes the direct requests of the groups that this node leads, while group 0 has no leader. Called about once a second. */
  sweep(): void {
    const { host, view, liveness } = this.node;
    if (liveness.reachesPlacement()) return;
    for (const replica of host.replicas()) {
      const request = replica.isCurrentLeader ? unadoptedRequestOf(replica.meta, view) : undefined;
      if (request !== undefined && isResumed(replica, request)) this.#carryOut(replica, request);
    }
  }

  #carryOut(replica: HostedReplica, request: GroupRequest): void {
    const change = changeRequested(request);
    try {
      if (change !== undefined) this.changes.ask(replica, change, { by: 'direct', requestId: request.id });
    } catch (error) {
      // The request stays recorded, so it is tried again until group 0 takes over or another request supersedes it.
      if (!(error instanceof RailkvError)) throw error;
    }
  }

  /** @throws RailkvError NODE_STATE_CONFLICT if the node needs a snapshot, and has too little disk space to accept one */
  #checkRoom(replica: HostedReplica, node: string | undefined): void {
    if (node === undefined || hasMemberOn(replica, node) || !this.node.liveness.conditionOf(node).lowOnDisk)
      return;
    throw new RailkvError(
      'NODE_STATE_CONFLICT',
      `node ${node} has less free disk space than limits.lowSpace, so it cannot take a replica: free some space there, or choose another node`,
    );
  }

  /** @throws RailkvError INVALID_REQUEST if the transfer leaves the preferred zone, because the placement driver would undo it. */
  #checkLeaderZone({ group, meta }: HostedReplica, target: string): void {
    const { view, config } = this.node;
    const preference = leaderZoneOf(view.leaderZones, meta.range);
    if (preference === undefined || view.node(config.nodeId)?.state !== 'active') return;
    const isInside = (node: string): boolean => view.node(node)?.labels.get('zone') === preference.zone;
    if (!isInside(config.nodeId) || isInside(target)) return;
    throw new RailkvError(
      'INVALID_REQUEST',
      `node ${target} is outside zone ${preference.zone}, which is preferred for the leader of group ${group}: change the preference with railkv leaders, or drain ${config.nodeId}`,
    );
  }

  #plan(groupView: LeaderView, asked: GroupChange): Step {
    const change = byMajority(groupView, asked);
    return change.kind === 'refused' ? change : planChange(groupView, change);
  }

  #votes(groupView: LeaderView, asked: GroupChange): Pick<ChangeProgress, 'now' | 'after'> {
    const change = byMajority(groupView, asked);
    const { voters, ackQuorum } = groupView.configuration;
    return {
      now: { voters: voters.length, ackQuorum },
      after: votesAfter(groupView, change.kind === 'refused' ? asked : change),
    };
  }
}

const isJoint = ({ configuration }: LeaderView): boolean => configuration.votersOutgoing.length > 0;

function doingOf(step: Step): string {
  if (step.kind === 'done') return '';
  if (step.kind === 'refused') return step.message;
  return step.kind === 'propose' && step.doing === ''
    ? `the ack quorum becomes ${step.ackQuorum}`
    : step.doing;
}

/**
 * Whether a leader continues a direct request without being asked. It must not once the configuration has moved on. A transfer
 * needs no such help, because its target has become the preferred leader.
 */
const isResumed = ({ meta }: HostedReplica, request: GroupRequest): boolean =>
  meta.epoch.confVersion <= lastOpenVersion(request) &&
  request.steps.every(({ kind }) => kind !== 'transferLeader');

const ended = (request: GroupRequest, isDone: boolean, next: string): GroupRequest => ({
  ...request,
  earlier: [],
  result: isDone ? 'done' : 'replaced',
  message: isDone ? '' : `superseded by a later request: ${next}`,
});

/** A refusal by the group's leader keeps its reason, unless that reason would make a client repeat the request. */
function notCarriedOut(
  { group, text, result, message }: GroupRequest,
  last: GroupRequest | undefined,
): RailkvError {
  const [, reason = '', refusal = ''] = /^([A-Z_]+): (.*)$/su.exec(message) ?? [];
  if (result === 'failed' && isReason(reason) && reason !== 'EPOCH_STALE')
    return new RailkvError(reason, refusal);
  const why =
    result === 'running'
      ? `superseded by a later request: ${last?.text}`
      : result === 'failed'
        ? 'the group changed before the request could run'
        : `${result === 'timed-out' ? 'it timed out, ' : ''}${message}`;
  return new RailkvError(
    'CHANGE_SUPERSEDED',
    `the request to ${text} was not carried out in group ${group} (${why})`,
  );
}
