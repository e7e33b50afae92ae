/**
 * Recovers a group directly in the data directories of stopped nodes. Group 0 (placement) is recovered this way, because an online recovery
 * depends on group 0. The plan and the stored result are the same as in an online recovery.
 */
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { GroupId } from '../../raft/ids.js';
import { lostNodesOf, recoveryEpochOf } from '../../server/host/peers/lost-nodes.js';
import type { PossibleLoss } from '../../server/host/replica/host-row.js';
import { hasLines, lastChangeMs } from '../../server/recovery/possible-loss.js';
import { encodeTakeover } from '../../server/recovery/reset-entries.js';
import { takePlacementRows } from '../../server/recovery/restore.js';
import { PlacementState } from '../../shard/placement-state.js';
import type { NodeStore } from '../../store/node-store.js';
import { NO_CONFIGURATION } from '../../store/state/group-meta.js';
import type { RecoveryPlan } from './plan.js';
import type { Survey, SurveyedNode, SurveyedReplica } from './survey.js';

/** Reads the status of the replicas of some groups from the given stores, as the input for a recovery. */
export function surveyStores(stores: readonly NodeStore[], groups: readonly GroupId[]): Survey {
  return { nodes: stores.map((store) => surveyStore(store, groups)), placed: [] };
}

function surveyStore(store: NodeStore, groups: readonly GroupId[]): SurveyedNode {
  return {
    nodeId: store.identity.node,
    clusterId: store.identity.cluster,
    recoveryEpoch: recoveryEpochOf(store.recoveries),
    lostNodes: lostNodesOf(store.recoveries),
    groups: groups.flatMap((group) => surveyReplica(store, group) ?? []),
  };
}

function surveyReplica(store: NodeStore, group: GroupId): SurveyedReplica | undefined {
  const discarded = store.discarded.get(group);
  if (!discarded && !store.state.has(group)) return undefined; // never hosted here, removed, corrupt or partly installed
  const { meta, log } = discarded ?? { meta: store.state.openGroup(group).meta, log: store.log.group(group) };
  // An earlier offline recovery appended its configuration change to the log, and the node has not run since to apply it.
  const isRecoveryUnapplied =
    store.recoveries.get(group)?.takeover?.to === meta.replica &&
    !meta.configuration.voters.includes(meta.replica);
  return {
    group,
    replicaId: meta.replica,
    ...(discarded ? { role: 'damaged', discarded: true } : { role: 'follower' }),
    lastTerm: log.term(log.lastIndex()) ?? 0,
    lastIndex: log.lastIndex(),
    recoveryEpoch: meta.recoveryEpoch,
    epoch: meta.epoch,
    range: meta.range,
    configuration: isRecoveryUnapplied
      ? { ...NO_CONFIGURATION, voters: [meta.replica], ackQuorum: 1 }
      : meta.configuration,
    replicas: meta.members.map(({ replica, node, learner }) => ({
      replicaId: replica,
      nodeId: node,
      learner,
    })),
  };
}

/** Removes the discarded replicas first, and then promotes the survivor. After an interruption, plan and apply again. */
export async function applyToStores(stores: readonly NodeStore[], plan: RecoveryPlan): Promise<void> {
  const { recoveryEpoch: epoch, recoveryId: id, lostNodes: lost } = plan;
  for (const { group, survivor, successor, loss } of plan.groups) {
    const recovery = { epoch, id, lostNodes: lost, successor };
    for (const store of stores)
      if (store.identity.node !== survivor.node) await store.giveUp(group, recovery);
    const kept = stores.find(({ identity }) => identity.node === survivor.node);
    if (kept === undefined) continue;
    if (survivor.isDiscarded) kept.revive(group);
    const only = { replica: successor, node: survivor.node, learner: false };
    const mayLose = group === PLACEMENT_GROUP && (loss.mayLose || loss.unlessLowered === true);
    const change = encodeTakeover(only, epoch, {
      loss: mayLose ? await placementLoss(kept, epoch) : undefined,
      keepsRangeVersion: true,
    });
    await kept.takeOver(group, { ...recovery, change });
  }
}

async function placementLoss(store: NodeStore, recoveryEpoch: number): Promise<PossibleLoss | undefined> {
  const rows = new Map<string, Uint8Array>();
  for await (const chunk of store.state.openGroup(PLACEMENT_GROUP).exportSnapshot())
    takePlacementRows(rows, chunk);
  const { view, takesPayments } = PlacementState.fromRows(rows);
  return takesPayments || hasLines(view)
    ? { recoveryEpoch, sinceMs: lastChangeMs(view), resumed: false }
    : undefined;
}
