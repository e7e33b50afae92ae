/**
 * Repairs a running group that a recovery has left behind its record in group 0, or with keys that another group has too. Releases before
 * 0.9 could leave both. The group keeps its members and its log, and gets the same reset as in a takeover.
 */
import { RailkvError } from '../../proto/errors.js';
import { inRange } from '../../proto/keys.js';
import { epochStart, recoveryEpochOf } from '../../raft/ids.js';
import type { PlacementView } from '../../shard/placement-view.js';
import { lossOf, type PossibleLoss } from '../host/replica/host-row.js';
import { type HostedReplica, noteOf } from '../host/replica/hosted-replica.js';
import { atLeader } from './at-leader.js';
import { type LossCore, recordsLoss } from './possible-loss.js';
import { type Cut, encodeCuts, resetContext } from './reset-entries.js';

export interface Repair {
  readonly group: number;
  readonly epoch: number;
  /** The group's range version when the plan was made. */
  readonly rangeVersion: number;
  readonly mayLose: boolean;
  readonly cuts: readonly Cut[];
}

/**
 * Whether group 0 has a later term of this leader's group, or a later owner of its keys, and therefore ignores its reports. A repair
 * that has stopped the group and has not reset it counts too, so that a new plan finishes it.
 */
export function isBehindPlacement(
  view: PlacementView,
  { group, meta, term, isCurrentLeader }: HostedReplica,
): boolean {
  if (!isCurrentLeader || meta.recoveryEpoch === 0) return false;
  const {
    range,
    epoch: { rangeVersion },
  } = meta;
  const placed = view.group(group);
  return (
    (lossOf(meta)?.recoveryEpoch ?? 0) > meta.recoveryEpoch ||
    view.displacedBy([{ group, range }]).some(({ epoch }) => epoch.rangeVersion >= rangeVersion) ||
    (placed !== undefined &&
      (placed.epoch.rangeVersion > rangeVersion ||
        (placed.leader.term >= term &&
          recoveryEpochOf(placed.leader.replica) < recoveryEpochOf(meta.replica))))
  );
}

/**
 * Stops the group's purchases.
 * @returns whether that changed anything
 * @throws RailkvError PLAN_STALE, or as `atLeader`
 */
export async function stopGroup(core: LossCore, repair: Repair, deadlineMs: number): Promise<boolean> {
  let changed = false;
  await atLeader(core, repair.group, deadlineMs, (replica) => {
    const loss = lossOf(replica.meta);
    if (isReset(replica, repair) || (loss?.recoveryEpoch === repair.epoch && !loss.resumed)) return true;
    replica.proposeConfChange(
      noteOf(replica.meta.configuration.ackQuorum, { loss: lossIn(core, replica, repair) }),
    );
    changed = true;
    return false;
  });
  return changed;
}

/**
 * Makes the group's cuts, and then moves its versions and its term into the recovery epoch. In the other order, its new range version
 * would claim the keys that it has yet to give up. The stop stays until an operator ends it, unless `recordsLoss` is false.
 * @returns whether that changed anything
 * @throws RailkvError PLAN_STALE, or as `atLeader`
 */
export async function resetGroup(core: LossCore, repair: Repair, deadlineMs: number): Promise<boolean> {
  const { group, epoch, mayLose } = repair;
  let changed = false;
  /** The index of the last cut that was proposed. */
  let proposed = 0;
  await atLeader(core, group, deadlineMs, (replica) => {
    const { meta, raft } = replica;
    const { ackQuorum } = meta.configuration;
    const cuts = repair.cuts.filter(({ key }) => inRange(key, meta.range.start, meta.range.end));
    const keepsLoss = recordsLoss(core, replica);
    const needsReset = !isReset(replica, repair);
    if (needsReset && cuts.length > 0) {
      if (replica.applied.index < proposed || meta.configuration.votersOutgoing.length > 0) return false;
      for (const data of encodeCuts(cuts, meta.members, epoch, meta.epoch)) replica.propose(data, UNAWAITED);
      proposed = raft.lastIndex;
    } else if (needsReset) {
      const loss = mayLose && keepsLoss && repair.cuts.length === 0 ? lossIn(core, replica, repair) : null;
      replica.proposeConfChange(noteOf(ackQuorum, { ...resetContext(epoch), loss }));
    } else if (!keepsLoss && lossOf(meta) !== undefined) {
      replica.proposeConfChange(noteOf(ackQuorum, { loss: {} }));
    } else {
      if (replica.term >= epochStart(epoch)) return true;
      raft.skipToTerm(epochStart(epoch));
      raft.campaign();
      replica.activate();
      changed = true;
      return true;
    }
    changed = true;
    return false;
  });
  return changed;
}

const UNAWAITED = { answered() {}, unknown() {}, expire() {} };

/** @throws RailkvError PLAN_STALE */
function isReset({ group, meta }: HostedReplica, { epoch, rangeVersion, cuts }: Repair): boolean {
  if (meta.recoveryEpoch === epoch) return true;
  if (meta.recoveryEpoch < epoch && meta.epoch.rangeVersion <= rangeVersion + cuts.length) return false;
  throw new RailkvError(
    'PLAN_STALE',
    `the recovery plan is out of date, because group ${group} was split or recovered since. Make a new plan (railkv recover plan)`,
  );
}

/** The keys of two groups have been in conflict at most since the younger of them was created. */
function lossIn({ view }: LossCore, { group, meta }: HostedReplica, { epoch }: Repair): PossibleLoss {
  const others = view.displacedBy([{ group, range: meta.range }]);
  const times = (others.length > 0 ? others : [view.group(group)]).map((each) => each?.createdAtMs ?? 0);
  return { recoveryEpoch: epoch, sinceMs: Math.min(...times), resumed: false };
}
