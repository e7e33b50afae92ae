/**
 * Admin.ChangeGroup: changes the members, the ack quorum or the leader of a group that this node leads, or splits it.
 *
 * The first call returns once the request is recorded (host/membership/group-requests.ts). The caller may then leave, or repeat the
 * call on the current leader until the response has `done` set. `dryRun` only checks whether the change would be rejected.
 *
 * Failures are RailkvErrors. NOT_LEADER, NO_LEADER, UNKNOWN and CHANGE_PENDING are transient. The other errors name the next step.
 */

import { sleep } from '../../env/sleep.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { REQUEST_KINDS } from '../../proto/placement-names.js';
import type { Caller } from '../../proto/principal.js';
import { majorityOf } from '../../rules/quorums.js';
import { routeToWire } from '../../shard/descriptor.js';
import { runningRequest } from '../../shard/intent.js';
import { isText } from '../../shard/placement-check.js';
import { encodeConfiguration } from '../../store/state/group-meta.js';
import { changeAsked, type GroupChange } from '../host/membership/group-change.js';
import { changePending } from '../host/membership/group-changes.js';
import type { RequestCall, RequestProgress, Unrecorded } from '../host/membership/group-requests.js';
import { isPlacement } from '../host/new-group.js';
import type { NodeCore } from '../host/node/node-core.js';
import { type HostedReplica, routeOf } from '../host/replica/hosted-replica.js';
import { beginningAt } from '../host/replica/siblings.js';
import { monotonicDeadline } from './call-deadline.js';

export type ChangingCore = Pick<
  NodeCore,
  'env' | 'host' | 'checks' | 'stopping' | 'requests' | 'changes' | 'reports' | 'floor' | 'view'
>;

const ASKING_ID_MAX = 64;
const POLL_MS = 50;
/** The longest that one call waits for its request to be recorded. It outlasts the time after which the direct path is taken. */
const RECORD_MS_MAX = 5_000;

/** Only the operator role may call this (see `edge/identity/permissions.ts`). */
export async function changeGroup(
  core: ChangingCore,
  caller: Caller,
  request: pb.ChangeGroupRequest,
  wallDeadlineMs: number,
): Promise<pb.ChangeGroupResponse.$Properties> {
  const { clock, random, log } = core.env;
  const group = request.group;
  const change = changeAsked(request);
  const call: RequestCall = {
    id: askerOf(request) || Math.floor(random.next() * 2 ** 52).toString(36),
    caller: caller.id,
    wantedVoters: wantedVotersOf(request),
    dryRun: request.dryRun === true,
  };
  const startedMs = clock.monotonicMs();
  const endMs = Math.min(monotonicDeadline(clock, wallDeadlineMs) - 4 * POLL_MS, startedMs + RECORD_MS_MAX);
  let sent = false;
  for (;;) {
    const nowMs = clock.monotonicMs();
    let replica: HostedReplica;
    let result: RequestProgress | Unrecorded;
    try {
      replica = leaderHere(core, group);
      result = ask(core, replica, change, call);
    } catch (error) {
      // A refusal would claim that nothing has changed, but the request that this call has sent may still be recorded.
      if (!sent || !(error instanceof RailkvError) || error.retry !== 'later') throw error;
      throw unknown(error.message);
    }
    if (!('waitsFor' in result)) {
      if (!call.dryRun)
        log.debug({ group, change, caller: caller.id, done: result.done }, 'group change requested');
      return responseOf(core, replica, change, result);
    }
    sent ||= result.sent;
    if (nowMs >= endMs)
      throw sent ? unknown(result.waitsFor) : (result.refusal ?? notYet(group, result.waitsFor));
    await sleep(clock, POLL_MS);
  }
}

const unknown = (why: string): RailkvError =>
  new RailkvError('UNKNOWN', `${why}; the request may have been recorded, and repeating it is safe`, {
    retryAfterMs: 200,
  });

const notYet = (group: number, why: string): RailkvError =>
  new RailkvError('NO_LEADER', `group ${group} cannot be changed yet, because ${why}: try again`, {
    retryAfterMs: 200,
  });

function leaderHere(core: ChangingCore, group: number): HostedReplica {
  const replica = core.host.get(group);
  if (replica === undefined) throw core.checks.absent(group);
  if (!replica.isLeader) throw core.checks.notLeader(replica);
  if (core.stopping)
    throw new RailkvError('SHUTTING_DOWN', 'this node is shutting down: retry on the next leader');
  if (!replica.isCurrentLeader)
    throw new RailkvError('NO_LEADER', `group ${group} has only just elected its leader: try again`, {
      retryAfterMs: 200,
    });
  if (!core.floor.admits(group)) throw core.floor.refusal();
  return replica;
}

function ask(
  core: ChangingCore,
  replica: HostedReplica,
  change: GroupChange,
  call: RequestCall,
): RequestProgress | Unrecorded {
  const { requests, changes, reports, view } = core;
  const { group } = replica;
  const { dryRun } = call;
  if (!dryRun) reports.changed(group);
  if (change.kind === 'splitGroup' || change.kind === 'catchUp') {
    const other = runningRequest(view.group(group)?.intent);
    const preview = changes.ask(replica, change, { by: 'person', dryRun: dryRun || other !== undefined });
    if (other === undefined || preview.done) return preview;
    throw changePending(group, other.text);
  }
  return requests.ask(replica, change, call);
}

function responseOf(
  core: ChangingCore,
  replica: HostedReplica,
  change: GroupChange,
  { done, doing, now, after, request }: RequestProgress,
): pb.ChangeGroupResponse.$Properties {
  return {
    done,
    doing,
    now: { ...now },
    after: { ...after },
    route: routeOf(replica),
    configuration: encodeConfiguration(replica.meta.configuration),
    child: done && change.kind === 'splitGroup' ? childRoute(core, change.key) : null,
    ...(request && {
      wanted: {
        voters: request.wanted.voters,
        ackQuorum: isPlacement(replica.group) ? majorityOf(request.wanted.voters) : request.wanted.ackQuorum,
      },
      kind: REQUEST_KINDS.indexOf(request.kind),
      operatorId: request.operatorId,
      direct: request.direct,
    }),
  };
}

/** @throws RailkvError INVALID_REQUEST */
function wantedVotersOf({ wantedVoters, addReplica, removeReplica }: pb.ChangeGroupRequest): number {
  if (wantedVoters && !removeReplica && (!addReplica || addReplica.learner))
    throw new RailkvError(
      'INVALID_REQUEST',
      'wanted_voters applies only when a voter is added or a replica is removed: leave it out',
    );
  return wantedVoters;
}

/** @throws RailkvError INVALID_REQUEST */
function askerOf({ askingId }: pb.ChangeGroupRequest): string {
  const asker = askingId;
  if (asker.length > ASKING_ID_MAX)
    throw new RailkvError(
      'INVALID_REQUEST',
      `asking_id has ${asker.length} characters, and the maximum is ${ASKING_ID_MAX}: use a shorter id`,
    );
  if (!isText(asker, 4 * ASKING_ID_MAX))
    throw new RailkvError('INVALID_REQUEST', 'asking_id has a control character: use printable text');
  return asker;
}

/**
 * Returns the route of the group that a split at `key` created. It uses a local replica of that group if there is one, because
 * this node's copy of the routing table may not show the split yet.
 */
function childRoute(core: ChangingCore, key: Uint8Array): pb.Route | null {
  const child = beginningAt(core.host.replicas(), key);
  if (child !== undefined) return routeOf(child);
  const placed = core.view.groupForKey(key);
  return placed === undefined ? null : routeToWire(placed, placed.leader.replica);
}
