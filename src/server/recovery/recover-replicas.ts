/**
 * Admin.Recover: applies a recovery plan to the replicas of one node.
 *
 * All replicas are compared with the plan before anything changes, and each is compared again after it has stopped. Each change
 * is durable before it takes effect. Replicas that are already recovered are skipped, so an interrupted plan can be applied
 * again.
 */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import type { GroupId, ReplicaId } from '../../raft/ids.js';
import type { LogEnd } from '../../store/group-recovery.js';
import type { NodeCore } from '../host/node/node-core.js';
import type { HostedReplica } from '../host/replica/hosted-replica.js';
import { encodeRecoveryContext } from '../host/replica/hosted-replica.js';
import { encodeConfChange } from '../host/replica/raft-codec.js';

interface Order {
  readonly group: GroupId;
  /** The replica that the plan expects on this node, or 0 if it expects none. */
  readonly replica: ReplicaId;
  readonly end: LogEnd;
  readonly successor: ReplicaId;
  readonly takeOver: boolean;
  readonly confVersion: number;
  readonly epoch: number;
  readonly id: string;
  readonly lostNodes: readonly string[];
}

const ENDING = 'the group is being recovered from lost quorum: retry later';

/** @throws RailkvError PLAN_STALE, INVALID_REQUEST, WRONG_CLUSTER */
export async function recoverReplicas(
  core: NodeCore,
  request: pb.RecoverRequest.$Properties,
): Promise<pb.RecoverResponse.$Properties> {
  const orders = ordersOf(core, request);
  const open = orders.filter((order) => !isDone(core, order));
  for (const node of request.lostNodes ?? [])
    if (core.liveness.isReachable(node))
      throw stale(`node ${node}, which the plan declares lost, is reachable from node ${core.config.nodeId}`);
  for (const order of open) check(core, order, core.host.get(order.group));
  for (const order of open) {
    core.registry.recovering.add(order.group);
    try {
      if (order.takeOver) await takeOver(core, order);
      else await giveUp(core, order);
    } finally {
      core.registry.recovering.delete(order.group);
    }
  }
  return { changed: open.length };
}

const stale = (what: string): RailkvError =>
  new RailkvError(
    'PLAN_STALE',
    `the recovery plan is out of date, so this node changed nothing: ${what}. Make a new plan (railkv recover plan)`,
  );

function ordersOf(core: NodeCore, request: pb.RecoverRequest.$Properties): readonly Order[] {
  const { clusterId, nodeId } = core.config;
  if (request.clusterId !== clusterId)
    throw new RailkvError(
      'WRONG_CLUSTER',
      `the recovery plan is for cluster ${request.clusterId}, but this node belongs to cluster ${clusterId}`,
    );
  const epoch = request.recoveryEpoch ?? 0;
  const lostNodes = [...(request.lostNodes ?? [])].sort();
  if (epoch < 1 || lostNodes.length === 0 || lostNodes.includes(nodeId))
    throw new RailkvError(
      'INVALID_REQUEST',
      `a recovery needs an epoch above 0 and a list of lost nodes that does not include this node (${nodeId})`,
    );
  return (request.replicas ?? []).map((wire) => ({
    group: wire.group ?? 0,
    replica: wire.replicaId ?? 0,
    end: { term: wire.lastTerm ?? 0, index: wire.lastIndex ?? 0 },
    successor: wire.successor ?? 0,
    takeOver: wire.takeOver ?? false,
    confVersion: wire.confVersion ?? 0,
    epoch,
    id: request.recoveryId ?? '',
    lostNodes,
  }));
}

function isDone({ store }: NodeCore, { group, successor, id, takeOver: takes }: Order): boolean {
  const record = store.recoveries.get(group);
  if (record?.id !== id || store.leastReplica(group) < successor) return false;
  return takes ? record.takeover?.to === successor : record.takeover === undefined;
}

/** @throws RailkvError PLAN_STALE */
function check(
  core: NodeCore,
  { group, replica, end, successor, epoch }: Order,
  found?: HostedReplica,
): void {
  const { store, config } = core;
  const where = `group ${group} on node ${config.nodeId}`;
  const newer = store.recoveries.get(group);
  if (newer !== undefined && newer.epoch >= epoch)
    throw stale(`${where} took part in recovery epoch ${newer.epoch} already`);
  if (store.leastReplica(group) > successor) throw stale(`${where} has seen newer replicas than the plan's`);
  // A replica that is between two attempts to get its first snapshot does not block the recovery, because only the lost nodes may
  // have had its data. It counts as absent, and is removed. Any other snapshot install makes the plan stale.
  if (core.installs.isInstalling(group) && (replica > 0 || !core.installs.isWaiting(group)))
    throw stale(`${where} is receiving a snapshot`);
  if (core.agent.isCreating(group)) throw stale(`${where} is being created`);
  if ((found?.id ?? 0) !== replica)
    throw stale(
      `${where} is replica ${found?.id ?? 'none'}, the plan says ${replica === 0 ? 'none' : replica}`,
    );
  if (found === undefined) return;
  const now = { term: found.log.term(found.log.lastIndex()) ?? 0, index: found.log.lastIndex() };
  if (now.term !== end.term || now.index !== end.index)
    throw stale(
      `the log of ${where} ends at term ${now.term}, index ${now.index}, the plan says term ${end.term}, index ${end.index}`,
    );
}

/**
 * Stops the replica and checks that its log still matches the plan.
 * @returns The stopped replica, which has no write in progress.
 * @throws RailkvError PLAN_STALE if the log has changed. The replica is restarted in that case.
 */
async function stopReplica(core: NodeCore, order: Order): Promise<HostedReplica | undefined> {
  const replica = core.host.get(order.group);
  check(core, order, replica);
  if (replica === undefined) return undefined;
  await core.registry.close(replica, new RailkvError('NO_LEADER', ENDING));
  const end = core.store.logEnd(order.group);
  if (end.term !== order.end.term || end.index !== order.end.index) {
    core.registry.open(order.group);
    throw stale(`the log of group ${order.group} on node ${core.config.nodeId} has changed`);
  }
  return replica;
}

async function takeOver(core: NodeCore, order: Order): Promise<void> {
  const { group, successor, confVersion, epoch, id, lostNodes } = order;
  const before = await stopReplica(core, order);
  if (before === undefined) throw stale(`node ${core.config.nodeId} has no replica of group ${group}`);
  const { nodeId } = core.config;
  const change = encodeConfChange({
    transition: 'recover',
    changes: [{ type: 'addVoter', replica: successor }],
    ackQuorum: 1,
    context: encodeRecoveryContext({ replica: successor, node: nodeId, learner: false }, confVersion),
  });
  const index = await core.store.takeOver(group, { epoch, id, lostNodes, successor, change });
  core.env.log.warn(
    { group, replica: successor, epoch, index },
    'replica took over its group after lost quorum',
  );
  const after = core.registry.open(group);
  after.whenApplied(index, () => after.campaign());
}

async function giveUp(core: NodeCore, order: Order): Promise<void> {
  const { group, successor, epoch, id, lostNodes } = order;
  const { store } = core;
  // If no replica is running, do not await between the check and the tombstone, because one could be created in that gap.
  if (core.host.get(group) === undefined) check(core, order);
  else await stopReplica(core, order);
  // This also finds a replica that has only a log because it is still waiting for its snapshot.
  const replica = store.log.has(group) ? store.log.group(group).replica : undefined;
  const reason = `its group lost its quorum and was recovered on another node in recovery epoch ${epoch}`;
  if (replica !== undefined) core.registry.keepDamaged(group, replica, reason);
  await store.giveUp(group, { epoch, id, lostNodes, successor });
  if (replica !== undefined)
    core.env.log.warn({ group, replica, epoch }, 'replica discarded in a recovery from lost quorum');
}
