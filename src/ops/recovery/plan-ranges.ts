/**
 * The part of a recovery plan that spans groups. It gives each key to one group, by cutting the groups whose survivors predate a split,
 * and finds the keys that continue from older rows or are gone.
 */
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { FIRST_RECOVERY_PLAN_FORMAT, RECOVERY_PLAN_FORMAT } from '../../proto/versions.js';
import { epochStart, type GroupId } from '../../raft/ids.js';
import { sameRange } from '../../rules/cluster/range-map.js';
import { firstPlannedGroup } from '../../shard/after-recovery.js';
import { type Claim, KeyOwners } from './key-owners.js';
import { losing, planChild } from './plan-group.js';
import type {
  AbsorbedGroup,
  GoneGroup,
  PlannedCut,
  PlannedGroup,
  RangeChanges,
  RecoveryPlan,
  RepairedGroup,
} from './plan-types.js';
import { leaderAmong, type PlacedGroupRecord, type SurveyedReplica, type Survivor } from './survey.js';

type Survivors = ReadonlyMap<GroupId, readonly Survivor[]>;
type Table = ReadonlyMap<GroupId, PlacedGroupRecord>;
type PlannedRanges = Required<Pick<RecoveryPlan, 'format' | 'groups' | 'gone' | 'repairs' | 'absorbed'>>;

/** A claim, and what the plan can do about it. */
interface Claimant extends Claim {
  readonly replica: SurveyedReplica;
  /** Undefined for a group that needs no recovery. */
  readonly takeover: PlannedGroup | undefined;
}

const MISSED_SPLIT = 'the survivor has missed a split: later sales may be lost';
const SOLD_ELSEWHERE = 'another group has sold some of its trains: those sales are lost';

/**
 * @param takeovers The groups that have lost their quorum, each planned alone.
 * @param earlierEpochs Those of earlier recoveries. A restore has an epoch too, but leaves no overlap.
 */
export function planRanges(
  survivors: Survivors,
  takeovers: readonly PlannedGroup[],
  table: Table,
  recoveryEpoch: number,
  earlierEpochs: ReadonlySet<number>,
): PlannedRanges | { readonly refused: readonly string[] } {
  const claimants = claimantsOf(survivors, takeovers);
  let nextGroup = firstPlannedGroup(recoveryEpoch);
  const owners = new KeyOwners(claimants, () => nextGroup++);
  const continuing = claimants.filter(({ group }) => owners.piecesOf(group) !== undefined);
  const changes = new Map(
    continuing.map((each) => [each.group, changesOf(each, owners, earlierEpochs, () => nextGroup++)]),
  );
  const refused = claimants.flatMap((each) => whyImpossible(each, changes.get(each.group), owners));
  if (refused.length > 0) return { refused };
  const { gone, absorbed } = missingGroups(table, survivors, owners);
  const heirs = new Set(absorbed.flatMap(({ into }) => into));
  const winners = new Set(
    [...changes.values()].flatMap(({ cuts, hasSoldThem }) =>
      hasSoldThem ? cuts.map(({ owner }) => owner) : [],
    ),
  );
  const created = new Set(continuing.filter(({ isPending }) => isPending).map(({ group }) => group));
  const groups = takeovers.filter(({ group }) => group === PLACEMENT_GROUP);
  const repairs: RepairedGroup[] = [];
  let redraws = absorbed.length > 0;
  for (const { group, range, rangeVersion, replica, takeover, isPending } of continuing) {
    const change = changes.get(group)!;
    const missedSplit = change.cuts.length > 0 || heirs.has(group);
    const mayLose = missedSplit || winners.has(group);
    if (takeover === undefined) {
      if (winners.has(group) || replica.behindPlacement || change.cuts.length > 0)
        repairs.push({ ...change, rangeVersion, mayLose });
      continue;
    }
    const children = isPending ? [] : (replica.pendingSplits ?? []).map(({ child }) => child);
    const placed = table.get(group);
    const keepsRangeVersion = gone.some((each) => each.group === group);
    const isUnrecorded = placed !== undefined && !sameRange(placed.range, range) && !keepsRangeVersion;
    redraws ||= missedSplit || children.length > 0 || isUnrecorded;
    groups.push({
      ...(mayLose ? losing(takeover, missedSplit ? MISSED_SPLIT : SOLD_ELSEWHERE) : takeover),
      ...change,
      unwantedChildren: children.filter((child) => !created.has(child)),
      keepsRangeVersion,
    });
  }
  const format = redraws || repairs.length > 0 ? RECOVERY_PLAN_FORMAT : FIRST_RECOVERY_PLAN_FORMAT;
  return { format, groups, gone, repairs, absorbed };
}

/** Returns the ranges that the groups have once every survivor has applied its log. The children of pending splits come last. */
function claimantsOf(survivors: Survivors, takeovers: readonly PlannedGroup[]): Claimant[] {
  const planned = new Map(takeovers.map((each) => [each.group, each]));
  const existing: Claimant[] = [];
  const pending: Claimant[] = [];
  for (const [group, list] of survivors) {
    if (group === PLACEMENT_GROUP) continue;
    const takeover = planned.get(group);
    const { replica } = takeover === undefined ? (leaderAmong(list) ?? latestRange(list)) : list[0]!;
    const splits = replica.pendingSplits ?? [];
    const last = splits.at(-1);
    const range = { start: replica.range.start, end: last?.range.start ?? replica.range.end };
    existing.push({
      group,
      range,
      rangeVersion: last?.rangeVersion ?? replica.epoch.rangeVersion,
      isPending: false,
      replica,
      takeover,
    });
    // A replica of the child on another node is preferred, because the pending entry may have been replaced by another split.
    for (const split of splits.filter(({ child }) => !survivors.has(child))) {
      const child = takeover && planChild(takeover, split);
      if (child !== undefined || takeover === undefined)
        pending.push({ ...split, group: split.child, isPending: true, replica, takeover: child });
    }
  }
  return [...existing, ...pending];
}

const latestRange = (list: readonly Survivor[]): Survivor =>
  list.reduce((a, b) => (b.replica.epoch.rangeVersion > a.replica.epoch.rangeVersion ? b : a));

function changesOf(
  { group, replica, takeover, isPending }: Claimant,
  owners: KeyOwners,
  earlierEpochs: ReadonlySet<number>,
  newGroup: () => GroupId,
): Required<RangeChanges> {
  // Any other running group is splitting at this moment, and gives the keys up by itself.
  const isRepairable = !isPending && replica.role === 'leader' && replica.recoveryEpoch > 0;
  const pieces = takeover !== undefined || isRepairable ? (owners.piecesOf(group) ?? []) : [];
  const cuts = pieces.slice(1).map(
    ({ range, owner, isKept }): PlannedCut => ({
      start: range.start.toHex(),
      end: range.end.toHex(),
      owner,
      child: isKept ? owner : newGroup(),
    }),
  );
  // Only a release before 0.9 leaves the range version below the recovery epoch.
  const wasNotCut =
    earlierEpochs.has(replica.recoveryEpoch) &&
    replica.epoch.rangeVersion < epochStart(replica.recoveryEpoch);
  return {
    group,
    cuts: cuts.reverse(),
    hasSoldThem: cuts.length > 0 && (takeover === undefined || wasNotCut),
  };
}

function whyImpossible(
  { group, range, replica, isPending }: Claimant,
  change: Required<RangeChanges> | undefined,
  owners: KeyOwners,
): string[] {
  const instead =
    'keep all directories, and restore a backup (docs/backup.md#restoring) or run railkv recover directories';
  if (change === undefined && !isPending)
    return [
      `group ${group} cannot continue, because group ${owners.ownersOf(range).join(', ')} has a later claim to its first key: ${instead}`,
    ];
  if (change !== undefined && change.cuts.length > 0 && replica.migratingKeys)
    return [
      `group ${group} must give up keys that it still stores in an old format, which cannot be split: ${instead}`,
    ];
  return [];
}

/** Finds the groups of the routing table whose keys continue in other groups, or in none. */
function missingGroups(
  table: Table,
  survivors: Survivors,
  owners: KeyOwners,
): { gone: GoneGroup[]; absorbed: AbsorbedGroup[] } {
  const gone: GoneGroup[] = [];
  const absorbed: AbsorbedGroup[] = [];
  for (const { group, range, replicas } of [...table.values()].sort((a, b) => a.group - b.group)) {
    const isPlacement = group === PLACEMENT_GROUP;
    if (isPlacement ? !survivors.has(group) : owners.unowned(range).length > 0)
      gone.push({ group, nodes: replicas.map(({ nodeId }) => nodeId) });
    else if (!isPlacement && owners.piecesOf(group) === undefined)
      absorbed.push({ group, into: owners.ownersOf(range) });
  }
  return { gone, absorbed };
}
