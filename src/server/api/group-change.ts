/**
 * Admin.ChangeGroup: changes the members, the ack quorum or the leader of a group that this node leads.
 *
 * To change a live cluster from a program (including the simulator), find the node that leads the group and call, for example:
 *
 *     services.admin.changeGroup({ id: 'admin', role: 'operator' }, { group, setAckQuorum: { ackQuorum: 3 } })
 *     services.admin.changeGroup({ id: 'admin', role: 'operator' }, { group, moveReplica: { fromNodeId: 'n1', toNodeId: 'n4' } })
 *
 * Repeat the same call on the current leader until the response has `done` set. The call is idempotent: it starts the change,
 * joins it, or resumes a change that an earlier leader left unfinished. The leader keeps working between calls, so a caller may
 * also call once and then watch the group. Other changes are addReplica, removeReplica and transferLeader. `dryRun` only checks
 * whether the change would be rejected.
 *
 * Failures are RailkvErrors. NOT_LEADER, NO_LEADER and CHANGE_PENDING are transient. The other errors name the next step.
 */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import { routeToWire } from '../../shard/descriptor.js';
import { encodeConfiguration } from '../../store/state/group-meta.js';
import { changeAsked } from '../host/membership/group-change.js';
import type { NodeCore } from '../host/node/node-core.js';
import { routeOf } from '../host/replica/hosted-replica.js';
import { beginningAt } from '../host/replica/siblings.js';

const ASKING_ID_MAX = 64;

/** Only the operator role may call this (see `edge/identity/permissions.ts`). */
export function changeGroup(
  core: NodeCore,
  caller: Caller,
  request: pb.ChangeGroupRequest.$Properties,
): pb.ChangeGroupResponse.$Properties {
  const group = request.group ?? 0;
  const change = changeAsked(request);
  const replica = core.host.get(group);
  if (replica === undefined) throw core.gates.absent(group);
  if (!replica.isLeader) throw core.gates.notLeader(replica);
  if (core.stopping)
    throw new RailkvError('SHUTTING_DOWN', 'this node is shutting down: retry on the next leader');
  if (!replica.isCurrentLeader)
    throw new RailkvError('NO_LEADER', `group ${group} has only just elected its leader: try again`, {
      retryAfterMs: 200,
    });
  const dryRun = request.dryRun === true;
  const { done, doing, now, after } = core.changes.ask(replica, change, { dryRun, asker: askerOf(request) });
  if (!dryRun) {
    core.reports.changed(group);
    core.env.log.debug({ group, change, caller: caller.id, done }, 'group change requested');
  }
  return {
    done,
    doing,
    now: { ...now },
    after: { ...after },
    route: routeOf(replica),
    configuration: encodeConfiguration(replica.meta.configuration),
    child: done && change.kind === 'splitGroup' ? childRoute(core, change.key) : null,
  };
}

/** @throws RailkvError INVALID_REQUEST */
function askerOf({ askingId }: pb.ChangeGroupRequest.$Properties): string {
  const asker = askingId ?? '';
  if (asker.length > ASKING_ID_MAX)
    throw new RailkvError(
      'INVALID_REQUEST',
      `asking_id has ${asker.length} characters, and the maximum is ${ASKING_ID_MAX}: use a shorter id`,
    );
  return asker;
}

/**
 * Returns the route of the group that a split at `key` created. It uses a local replica of that group if there is one, because
 * this node's copy of the routing table may not show the split yet.
 */
function childRoute(core: NodeCore, key: Uint8Array): pb.Route.$Properties | null {
  const child = beginningAt(core.host.replicas(), key);
  if (child !== undefined) return routeOf(child);
  const placed = core.view.groupForKey(key);
  return placed === undefined ? null : routeToWire(placed, placed.leader.replica);
}
