/**
 * Group 0's part in a split. Before the split it reserves an id for the child. Afterwards it updates the parent and adds the
 * child from the parent's report, because the parent's own log is the source of truth. Both descriptors change in one step, so
 * that every key always belongs to a group. All functions are pure.
 */
import type { pb } from '../proto/index.js';
import { compareKeys, PLACEMENT_GROUP } from '../proto/keys.js';
import type { GroupId } from '../raft/ids.js';
import { compareEnds, isEmptyRange, type KeyRange } from '../rules/cluster/range-map.js';
import { type PlacedGroup, replicasFromWire } from './descriptor.js';
import { inheritedIntent } from './intent.js';

/** The child that a group's most recent split created. */
export interface SplitBirth {
  readonly child: GroupId;
  readonly range: KeyRange;
  readonly replicas: PlacedGroup['replicas'];
  /** The rangeVersion of both parent and child after the split. */
  readonly rangeVersion: number;
}

const sameKey = (a: Uint8Array, b: Uint8Array): boolean => compareKeys(a, b) === 0;

/** Returns the id that is reserved for the child of a split at `key`, if the reservation is still valid. */
export function reservedChild(held: PlacedGroup, key: Uint8Array): GroupId | undefined {
  const { split, epoch } = held;
  if (split === undefined || split.rangeVersion !== epoch.rangeVersion) return undefined;
  return sameKey(split.key, key) ? split.child : undefined;
}

/**
 * Whether group 0 must reserve a new group id for a split that a leader's report requests. Three conditions must hold:
 * - The report has the same rangeVersion as the group's descriptor.
 * - The split key is strictly inside the group's range.
 * - No id is reserved for that key yet.
 */
export function wantsChild(held: PlacedGroup, report: pb.GroupReport): boolean {
  const key = report.splitKey;
  if (
    held.group === PLACEMENT_GROUP ||
    key.length === 0 ||
    report.epoch?.rangeVersion !== held.epoch.rangeVersion
  )
    return false;
  const right = { start: key, end: held.range.end };
  const inside = compareKeys(key, held.range.start) > 0 && !isEmptyRange(right);
  return inside && reservedChild(held, key) === undefined;
}

/**
 * Applies the most recent split in a leader's report.
 *
 * Group 0 may have missed earlier splits of the same group. The ranges of those earlier children lie after the range of the
 * latest child. They must be added to the routing table first, from their own leaders' reports (see after-recovery.ts).
 * @returns the updated parent, and the child unless it is already known. It returns undefined if the report has no new split, or
 *   if an earlier child is still unknown.
 */
export function afterSplit(
  held: PlacedGroup,
  report: pb.GroupReport,
  known: { readonly node: (id: string) => unknown; readonly group: (id: GroupId) => unknown },
): { readonly parent: PlacedGroup; readonly child?: PlacedGroup } | undefined {
  const lastSplit = birthFromWire(report.born);
  const range = rangeFromWire(report.range);
  if (lastSplit === undefined || range === undefined) return undefined;
  const { rangeVersion } = lastSplit;
  if (report.epoch?.rangeVersion !== rangeVersion || rangeVersion <= held.epoch.rangeVersion)
    return undefined;
  const { split: _done, ...rest } = held;
  const epoch = { ...held.epoch, rangeVersion };
  if (sameKey(range.start, held.range.start) && compareEnds(range.end, held.range.end) === 0)
    return { parent: { ...rest, epoch } };
  const cutsInTwo =
    sameKey(range.start, held.range.start) &&
    sameKey(range.end, lastSplit.range.start) &&
    compareEnds(lastSplit.range.end, held.range.end) === 0;
  if (!cutsInTwo || isEmptyRange(range) || isEmptyRange(lastSplit.range)) return undefined;
  if (
    known.group(lastSplit.child) !== undefined ||
    lastSplit.replicas.some(({ node }) => known.node(node) === undefined)
  )
    return undefined;
  const parent = { ...rest, range, epoch };
  const child: PlacedGroup = {
    group: lastSplit.child,
    range: lastSplit.range,
    // This confVersion is lower than any that the child's leader will report.
    epoch: { confVersion: 0, rangeVersion },
    replicas: leaderFirst(held, report, lastSplit.replicas),
    ackQuorum: report.ackQuorum,
    revision: held.revision,
    createdAtMs: held.createdAtMs,
    leader: { replica: 0, term: 0 },
    wantedReplicas: held.wantedReplicas,
    ...(held.intent && { intent: inheritedIntent(held.intent) }),
    // The child inherits the learners that the placement driver added to the parent. The driver cleans up only the learners in this
    // list, so without it they would stay forever.
    placementLearners: held.placementLearners.filter((node) =>
      lastSplit.replicas.some((replica) => replica.node === node && replica.learner),
    ),
    ...(held.keptAckQuorum !== undefined && { keptAckQuorum: held.keptAckQuorum }),
  };
  return { parent, child };
}

/** Puts the replica on the parent leader's node first, so that the child's leader is on the same node. */
function leaderFirst(
  held: PlacedGroup,
  report: pb.GroupReport,
  replicas: PlacedGroup['replicas'],
): PlacedGroup['replicas'] {
  const leader = report.replicas.find(({ replicaId }) => replicaId === report.leaderReplicaId);
  const node = leader?.nodeId ?? held.replicas[0]?.node;
  const first = replicas.find((replica) => replica.node === node && !replica.learner);
  return first === undefined ? replicas : [first, ...replicas.filter((replica) => replica !== first)];
}

function rangeFromWire(wire: pb.KeyRange | null | undefined): KeyRange | undefined {
  if (!wire) return undefined;
  return { start: Uint8Array.from(wire.start), end: Uint8Array.from(wire.end) };
}

function birthFromWire(wire: pb.SplitBirth | null | undefined): SplitBirth | undefined {
  const range = rangeFromWire(wire?.range);
  if (!wire || range === undefined) return undefined;
  const replicas = replicasFromWire(wire.replicas);
  const whole = replicas.length > 0 && new Set(replicas.map(({ node }) => node)).size === replicas.length;
  const distinct = new Set(replicas.map(({ replica }) => replica)).size === replicas.length;
  if (!whole || !distinct || wire.child === 0) return undefined;
  return { child: wire.child, range, replicas, rangeVersion: wire.rangeVersion };
}
