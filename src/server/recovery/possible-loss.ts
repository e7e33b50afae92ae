/**
 * Decides which sales a recovery may have lost, and ends the stop of sales that follows from that. The loss is part of the group's
 * own metadata, so it needs neither group 0 nor a cluster level, which the lost nodes may both have taken away.
 */
import { pb } from '../../proto/index.js';
import { isPlainSpace, PLACEMENT_GROUP, sellsTickets } from '../../proto/keys.js';
import { LEVEL_33_ENTRY_FORMAT } from '../../proto/versions.js';
import { isSingleCopy, singleCopyRefusal } from '../../rules/cluster/single-copy.js';
import type { PlacementView } from '../../shard/placement-view.js';
import type { NodeCore } from '../host/node/node-core.js';
import { lossOf, type PossibleLoss } from '../host/replica/host-row.js';
import { type HostedReplica, noteOf } from '../host/replica/hosted-replica.js';
import { atLeader } from './at-leader.js';

export type LossCore = Pick<
  NodeCore,
  'env' | 'host' | 'checks' | 'view' | 'outbox' | 'registry' | 'placement' | 'config'
>;

const NOTHING = new Uint8Array(0);

/** Whether buyers pay, by any of the signs that a node has. Its own state of group 0 may be missing or days old. */
function takesPayments({ view, outbox, registry, placement }: LossCore, group: number): boolean {
  const state = registry.tickets(group)?.replica.machine.state;
  const fares = view.revision > 0 ? view.fares : undefined;
  const knowsFares = fares !== undefined || placement?.machine.bootstrapped === true;
  return (
    view.sales === 'paid' ||
    placement?.machine.takesPayments === true ||
    (fares !== undefined && (fares.withFares.size > 0 || fares.othersAssumed)) ||
    // A group records its changes in the modes `notify` and `paid` alike, and only group 0 knows whether a line has fares.
    (view.sales === 'open' ? state?.notifiesAll === true : !knowsFares) ||
    state?.hasPricesUnasked === true ||
    [...outbox.consumers.all].some((consumer) => consumer.subscribesTo('money'))
  );
}

export const hasLines = (view: PlacementView): boolean =>
  view.groups().some(({ group, range }) => sellsTickets(group, range));

/**
 * Whether a recovery that may have lost entries of this group records that. Group 0 may have lost whole lines. Plain keys matter only
 * to the reconciliation of payments.
 */
export const recordsLoss = (core: LossCore, { group, meta }: HostedReplica): boolean =>
  sellsTickets(group, meta.range) ||
  (group === PLACEMENT_GROUP && hasLines(core.placement?.machine.view ?? core.view)) ||
  takesPayments(core, group);

/** Whether no payment has to be reconciled. A group of plain keys has recorded its loss because of payments. */
function isWithoutPayments(core: LossCore, { group, meta }: HostedReplica): boolean {
  const machine = (group === PLACEMENT_GROUP ? core.placement : core.registry.tickets(group)?.replica)
    ?.machine;
  const isLoaded = machine?.missing(NOTHING).length === 0;
  return isLoaded && !isPlainSpace(meta.range.start) && !takesPayments(core, group);
}

/** Returns the loss that a takeover by this replica records, if any. */
export async function lossAtTakeover(
  core: LossCore,
  survivor: HostedReplica,
  recoveryEpoch: number,
): Promise<PossibleLoss | undefined> {
  const { group } = survivor;
  const tickets = core.registry.tickets(group)?.replica;
  for (const replica of [tickets, core.placement])
    while (replica?.closed === false && replica.machine.missing(NOTHING).length > 0)
      await replica.load(replica.machine.missing(NOTHING));
  if (!recordsLoss(core, survivor)) return undefined;
  const sinceMs =
    tickets === undefined
      ? lastChangeMs(core.placement?.machine.view ?? core.view)
      : tickets.machine.timeMs || (core.view.group(group)?.createdAtMs ?? 0);
  return { recoveryEpoch, sinceMs, resumed: false };
}

/** The latest time that group 0 has recorded. Every line that it has lost was created later. */
export function lastChangeMs(view: PlacementView): number {
  const times = [
    ...view.groups().map(({ createdAtMs }) => createdAtMs),
    ...view.nodes().map(({ healthSinceMs }) => healthSinceMs),
  ];
  return times.reduce((latest, each) => Math.max(latest, each), 0);
}

export function lossesOf(core: LossCore): pb.GroupLoss[] {
  return [...core.host.replicas()].flatMap((replica) => {
    const { group, meta, isCurrentLeader: leader } = replica;
    const loss = lossOf(meta);
    if (loss === undefined) return [];
    return [
      { group, range: { ...meta.range }, loss, leader, withoutPayments: isWithoutPayments(core, replica) },
    ];
  });
}

/** Below level 33 the caller decides, because the previous release's programs cannot state an operator's consent. */
function wouldSellOnOneDisk({ view, config, checks }: LossCore, replica: HostedReplica): boolean {
  const { range, configuration } = replica.meta;
  return (
    replica.group !== PLACEMENT_GROUP &&
    sellsTickets(replica.group, range) &&
    checks.commandFormat(replica) >= LEVEL_33_ENTRY_FORMAT &&
    isSingleCopy(configuration.ackQuorum, view.defaults.defaultAckQuorum || config.defaultAckQuorum)
  );
}

/**
 * Without payments, resuming the sale counts as the reconciliation.
 * @throws RailkvError ACK_QUORUM_INVALID, or as `atLeader`
 */
export async function endLoss(core: LossCore, request: pb.EndLossRequest, deadlineMs: number): Promise<void> {
  const { group, recoveryEpoch, reconciled: isCompared, singleCopy } = new pb.EndLossRequest(request);
  await atLeader(core, group, deadlineMs, (replica) => {
    const loss = lossOf(replica.meta);
    const reconciled = isCompared || isWithoutPayments(core, replica);
    if (loss === undefined || loss.recoveryEpoch > recoveryEpoch || (loss.resumed && !reconciled))
      return true;
    if (!loss.resumed && !singleCopy && wouldSellOnOneDisk(core, replica)) throw singleCopyRefusal(group);
    const { ackQuorum } = replica.meta.configuration;
    replica.proposeConfChange(noteOf(ackQuorum, { loss: reconciled ? {} : { ...loss, resumed: true } }));
    return false;
  });
}
