/**
 * Admin.Recover: applies a recovery plan to the replicas of one node.
 *
 * All replicas are compared with the plan before anything changes, and each is compared again after it has stopped. Each change
 * is durable before it takes effect. Replicas that are already recovered are skipped, so an interrupted plan can be applied
 * again.
 */
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { RECOVERY_PLAN_FORMAT } from '../../proto/versions.js';
import type { GroupId, ReplicaId } from '../../raft/ids.js';
import type { LogEnd } from '../../store/group-recovery.js';
import { isPlacement } from '../host/new-group.js';
import type { NodeCore } from '../host/node/node-core.js';
import { waitForApplied } from '../host/peers/wait-for-applied.js';
import type { HostedReplica } from '../host/replica/hosted-replica.js';
import { type LossCore, lossAtTakeover } from './possible-loss.js';
import { type Repair, resetGroup, stopGroup } from './repair-group.js';
import { encodeCuts, encodeTakeover } from './reset-entries.js';

export type RecoveringCore = LossCore &
  Pick<NodeCore, 'config' | 'liveness' | 'store' | 'membership' | 'installs' | 'agent'>;

interface Order extends Repair {
  readonly group: GroupId;
  /** The replica that the plan expects on this node, or 0 if it expects none. */
  readonly replica: ReplicaId;
  readonly end: LogEnd;
  readonly successor: ReplicaId;
  readonly takeOver: boolean;
  /** True if a split in the log of another replica creates this one. */
  readonly isPending: boolean;
  readonly repair: pb.RepairStep;
  readonly unwantedChildren: readonly GroupId[];
  readonly keepsRangeVersion: boolean;
  readonly remove: boolean;
  readonly id: string;
  readonly lostNodes: readonly string[];
}

const ENDING = 'the group is being recovered from lost quorum: retry later';

/** How long a takeover waits for the splits in its log to be applied. */
const APPLY_MS = 30_000;

/**
 * @param deadlineMs Wall-clock milliseconds since the epoch.
 * @throws RailkvError PLAN_STALE, INVALID_REQUEST, WRONG_CLUSTER, VERSION_TOO_OLD. A repair also throws as `atLeader`.
 */
export async function recoverReplicas(
  core: RecoveringCore,
  request: pb.RecoverRequest,
  deadlineMs: number,
): Promise<pb.RecoverResponse> {
  const orders = ordersOf(core, request);
  const open = orders.filter((order) => !order.repair && !isDone(core, order));
  for (const node of request.lostNodes)
    if (core.liveness.isReachable(node))
      throw stale(`node ${node}, which the plan declares lost, is reachable from node ${core.config.nodeId}`);
  for (const order of open) if (!order.isPending) check(core, order);
  let changed = open.filter(({ replica }) => replica > 0).length;
  // An earlier recovery has given every node a tombstone for the child, also one whose discarded parent still has the child's rows.
  for (const { group, replica, isPending } of open) if (isPending) await core.store.admit(group, replica);
  for (const order of open) {
    if (order.isPending) await applyTakeovers(core, orders);
    core.registry.recovering.add(order.group);
    try {
      if (order.takeOver) await takeOver(core, order);
      else await giveUp(core, order);
    } finally {
      core.registry.recovering.delete(order.group);
    }
  }
  // No leader is left to confirm the removal of such a replica, and its rows would keep the group that has its keys off this node.
  for (const { group, successor, remove } of orders) if (remove) core.membership.remove(group, successor - 1);
  for (const order of orders.filter(({ repair }) => repair)) {
    const step = order.repair === pb.RepairStep.REPAIR_STEP_STOP ? stopGroup : resetGroup;
    if (await step(core, order, deadlineMs)) changed += 1;
  }
  return { changed };
}

/** Waits until the replicas that have taken over have applied their old entries, whose splits create further replicas. */
async function applyTakeovers(core: RecoveringCore, orders: readonly Order[]): Promise<void> {
  for (const { group, successor, end } of orders) {
    const replica = core.host.get(group);
    if (replica?.id === successor) await waitForApplied(replica, end.index + 1, APPLY_MS, core.env.clock);
  }
}

const stale = (what: string): RailkvError =>
  new RailkvError(
    'PLAN_STALE',
    `the recovery plan is out of date, so this node changed nothing: ${what}. Make a new plan (railkv recover plan)`,
  );

function ordersOf(core: RecoveringCore, request: pb.RecoverRequest): readonly Order[] {
  const { clusterId, nodeId } = core.config;
  if (request.clusterId !== clusterId)
    throw new RailkvError(
      'WRONG_CLUSTER',
      `the recovery plan is for cluster ${request.clusterId}, but this node belongs to cluster ${clusterId}`,
    );
  const epoch = request.recoveryEpoch;
  const lostNodes = [...request.lostNodes].sort();
  const format = request.planFormat;
  if (format === 0)
    throw new RailkvError(
      'VERSION_TOO_OLD',
      'the recovery plan has no format, so it compares no key ranges and could make two groups sell the same trains: make and apply a new plan with the railkv command of this release',
    );
  if (format > RECOVERY_PLAN_FORMAT)
    throw new RailkvError(
      'VERSION_TOO_OLD',
      `node ${nodeId} does not know plan format ${format}: upgrade it, and apply the plan again`,
    );
  if (
    epoch < 1 ||
    (lostNodes.length === 0 &&
      request.replicas.some(({ repair }) => !repair) &&
      format < RECOVERY_PLAN_FORMAT) ||
    lostNodes.includes(nodeId)
  )
    throw new RailkvError(
      'INVALID_REQUEST',
      `a recovery needs an epoch above 0 and a list of lost nodes that does not include this node (${nodeId})`,
    );
  return request.replicas.map((wire) => ({
    group: wire.group,
    replica: wire.replicaId,
    end: { term: wire.lastTerm, index: wire.lastIndex },
    successor: wire.successor,
    takeOver: wire.takeOver,
    isPending: wire.isPending,
    remove: wire.remove,
    unwantedChildren: wire.unwantedChildren,
    keepsRangeVersion: wire.keepsRangeVersion,
    mayLose: format === 0 || wire.mayLose === true,
    cuts: wire.cuts.map(({ key, group, keep }) => ({
      key: Uint8Array.from(key),
      group: group,
      keep: keep,
    })),
    repair: wire.repair,
    rangeVersion: wire.rangeVersion,
    epoch,
    id: request.recoveryId,
    lostNodes,
  }));
}

function isDone({ store }: RecoveringCore, { group, successor, id, takeOver: takes }: Order): boolean {
  const record = store.recoveries.get(group);
  if (record?.id !== id || store.leastReplica(group) < successor) return false;
  return takes ? record.takeover?.to === successor : record.takeover === undefined;
}

/** @throws RailkvError PLAN_STALE */
function check(core: RecoveringCore, { group, replica, end, successor, epoch }: Order): void {
  const { store, config } = core;
  const where = `group ${group} on node ${config.nodeId}`;
  const running = core.host.get(group);
  // The plan lists a discarded replica only if no newer one has survived.
  const found = running ?? (replica > 0 ? store.discarded.get(group) : undefined);
  const newer = store.recoveries.get(group);
  if (newer !== undefined && newer.epoch >= epoch)
    throw stale(`${where} took part in recovery epoch ${newer.epoch} already`);
  if (store.leastReplica(group) > successor) throw stale(`${where} has seen newer replicas than the plan's`);
  // A replica that is between two attempts to get its first snapshot does not block the recovery, because only the lost nodes may
  // have had its data. It counts as absent, and is removed. Any other snapshot install makes the plan stale.
  if (core.installs.isInstalling(group) && (running !== undefined || !core.installs.isWaiting(group)))
    throw stale(`${where} is receiving a snapshot`);
  if (core.agent.isCreating(group)) throw stale(`${where} is being created`);
  if ((found?.meta.replica ?? 0) !== replica)
    throw stale(
      `${where} is replica ${found?.meta.replica ?? 'none'}, the plan says ${replica === 0 ? 'none' : replica}`,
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
async function stopReplica(core: RecoveringCore, order: Order): Promise<HostedReplica | undefined> {
  const replica = core.host.get(order.group);
  check(core, order);
  if (replica === undefined) return undefined;
  await core.registry.close(replica, new RailkvError('NO_LEADER', ENDING));
  const end = core.store.logEnd(order.group);
  if (end.term !== order.end.term || end.index !== order.end.index) {
    core.registry.open(order.group);
    throw stale(`the log of group ${order.group} on node ${core.config.nodeId} has changed`);
  }
  return replica;
}

async function takeOver(core: RecoveringCore, order: Order): Promise<void> {
  const { group, successor, epoch, id, lostNodes, unwantedChildren } = order;
  const running = core.host.get(group) ?? revive(core, order);
  const loss = running && order.mayLose ? await lossAtTakeover(core, running, epoch) : undefined;
  const before = await stopReplica(core, order);
  if (before === undefined) throw stale(`node ${core.config.nodeId} has no replica of group ${group}`);
  const only = { replica: successor, node: core.config.nodeId, learner: false };
  const change = encodeTakeover(only, epoch, {
    loss,
    keepsRangeVersion: keepsRangeVersion(order),
  });
  const cuts = encodeCuts(order.cuts, [only], epoch);
  const index = await core.store.takeOver(group, {
    epoch,
    id,
    lostNodes,
    successor,
    change,
    cuts,
    unwantedChildren,
  });
  core.env.log.warn(
    { group, replica: successor, epoch, index },
    'replica took over its group after lost quorum',
  );
  const after = core.registry.open(group);
  after.whenApplied(index, () => after.campaign());
}

/** Starts the discarded replica that the plan has chosen, if there is one. It has no quorum until its takeover. */
function revive(core: RecoveringCore, order: Order): HostedReplica | undefined {
  if (!core.store.discarded.has(order.group)) return undefined;
  check(core, order);
  core.store.revive(order.group);
  return core.registry.open(order.group);
}

/** Group 0 can record a split from the parent's report only while the parent has the version of that split. */
const keepsRangeVersion = (order: Order): boolean =>
  order.cuts.length === 0 && (isPlacement(order.group) || order.keepsRangeVersion);

async function giveUp(core: RecoveringCore, order: Order): Promise<void> {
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
