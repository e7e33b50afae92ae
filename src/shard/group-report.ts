/**
 * Updates a group's descriptor in group 0 from a report of the group's leader. The group's own log is the source of truth. A
 * report with a higher confVersion replaces the members and the ack quorum, one with a higher term replaces the leader, and an
 * older report overrides neither. A report never changes a group's intent. All functions are pure.
 */

import type { Epoch } from '../proto/epoch.js';
import type { pb } from '../proto/index.js';
import { type GroupId, type ReplicaId, recoveryEpochOf, type Term } from '../raft/ids.js';
import type { KeyRange } from '../rules/cluster/range-map.js';
import type { Member } from '../store/state/group-meta.js';
import { type PlacedGroup, replicasFromWire } from './descriptor.js';
import { type GroupRequest, requestToWire } from './intent.js';
import { keptAfter } from './kept-ack-quorum.js';
import { GROUPS_MAX, REPLICAS_MAX } from './placement-check.js';
import type { PlacementView } from './placement-view.js';
import { afterSplit, reservedChild, wantsChild } from './split-placement.js';

/** The maximum number of reports in one log entry of group 0. */
export const REPORTS_PER_ENTRY_MAX = 4_096;

/** The state of a group as its leader reports it. */
export interface LeaderReport {
  readonly group: number;
  readonly epoch: Epoch;
  readonly replicas: readonly Member[];
  readonly ackQuorum: number;
  readonly leader: ReplicaId;
  readonly term: Term;
  /** True if the group has no intent yet, because an old release created it. */
  readonly migrate: boolean;
  /** A request in the group's own log that group 0 has yet to adopt. */
  readonly direct: GroupRequest | undefined;
  readonly range: KeyRange;
  /** The group's most recent split. */
  readonly born: pb.SplitBirth | undefined;
  /** The key of a split that is waiting for group 0 to assign the child's id, if there is one. */
  readonly splitKey: Uint8Array | undefined;
}

/** Whether the report contains anything that the stored descriptor `held` lacks. */
export function hasChanges(held: PlacedGroup, led: LeaderReport): boolean {
  return (
    held.epoch.confVersion < led.epoch.confVersion ||
    held.leader.term < led.term ||
    led.migrate ||
    led.direct !== undefined ||
    held.epoch.rangeVersion < led.epoch.rangeVersion ||
    (led.splitKey !== undefined &&
      held.epoch.rangeVersion === led.epoch.rangeVersion &&
      reservedChild(held, led.splitKey) === undefined)
  );
}

/** @param held the stored descriptor, or undefined if group 0 does not know the group. The report then includes the key range. */
export function reportToWire(led: LeaderReport, held: PlacedGroup | undefined): pb.GroupReport.$Properties {
  const replicas = led.replicas.map(({ replica, node, learner }) => ({
    replicaId: replica,
    nodeId: node,
    learner,
  }));
  const { rangeVersion } = led.epoch;
  const isReset = recoveryEpochOf(rangeVersion) > 0 && led.born?.rangeVersion !== rangeVersion;
  // Every release of group 0 takes a new range version for an unchanged range, but only from a report that names a split.
  const born = isReset ? { child: led.group, range: led.range, replicas, rangeVersion } : led.born;
  return {
    group: led.group,
    epoch: { ...led.epoch },
    replicas,
    ackQuorum: led.ackQuorum,
    leaderReplicaId: led.leader,
    leaderTerm: led.term,
    ...(led.migrate && { migrate: true }),
    ...(led.direct && { direct: requestToWire(led.direct) }),
    ...((born !== undefined || held === undefined) && { range: { ...led.range } }),
    ...(born !== undefined && { born }),
    ...(led.splitKey !== undefined && { splitKey: led.splitKey }),
  };
}

/**
 * Applies a report: new members, a new leader, a completed split, or a request to reserve a group id for the child of a planned
 * split.
 * @returns the changed groups, the reporting group first, and the next free group id; undefined if nothing changes
 */
export function afterReport(
  held: PlacedGroup,
  report: pb.GroupReport,
  view: Pick<PlacementView, 'node' | 'group' | 'size'>,
  nextGroup: GroupId,
): { readonly groups: readonly PlacedGroup[]; readonly nextGroup: GroupId } | undefined {
  const node = (id: string): unknown => view.node(id);
  const halves = afterSplit(held, report, { node, group: (id) => view.group(id) });
  const parent = halves?.parent ?? held;
  const after = groupAfterReport(parent, report, node) ?? parent;
  const children = halves?.child === undefined ? [] : [halves.child];
  if (wantsChild(after, report) && view.size < GROUPS_MAX) {
    const key = Uint8Array.from(report.splitKey);
    const split = { key, child: nextGroup, rangeVersion: after.epoch.rangeVersion };
    return { groups: [{ ...after, split }, ...children], nextGroup: nextGroup + 1 };
  }
  return after === held ? undefined : { groups: [after, ...children], nextGroup };
}

/**
 * @param node returns undefined for an unknown node, which makes the report invalid
 * @returns undefined if the report is invalid or changes nothing
 */
function groupAfterReport(
  held: PlacedGroup,
  report: pb.GroupReport,
  node: (id: string) => unknown,
): PlacedGroup | undefined {
  const replicas = replicasFromWire(report.replicas);
  const nodes = new Set(replicas.map((replica) => replica.node));
  const invalid =
    replicas.length === 0 ||
    nodes.size !== replicas.length ||
    new Set(replicas.map(({ replica }) => replica)).size !== replicas.length ||
    replicas.some((replica) => node(replica.node) === undefined);
  if (invalid) return undefined;
  let after = held;
  const confVersion = report.epoch?.confVersion ?? 0;
  if (confVersion > held.epoch.confVersion) {
    const epoch = { ...held.epoch, confVersion };
    const { keptAckQuorum: _before, ...rest } = after;
    const ackQuorum = report.ackQuorum;
    after = { ...rest, ...keptAfter(held, report), epoch, replicas: inOrder(held, replicas), ackQuorum };
  }
  const term = report.leaderTerm;
  if (term > held.leader.term) after = { ...after, leader: { replica: report.leaderReplicaId, term } };
  // Only a group without an intent takes an administrator's choices from its leader's report.
  const choices = held.intent === undefined ? report : undefined;
  const preferred = choices?.preferredReplicaId ?? 0;
  if (preferred !== 0 && term >= held.leader.term)
    after = { ...after, replicas: preferring(after.replicas, preferred) };
  const wanted = choices?.wantedReplicas ?? 0;
  if (wanted !== 0 && wanted <= REPLICAS_MAX && wanted !== held.wantedReplicas && term >= held.leader.term)
    after = { ...after, wantedReplicas: wanted };
  return after === held || sameGroup(after, held) ? undefined : after;
}

/** Sorts the reported replicas so that existing ones keep their order, because the first is the preferred leader. */
function inOrder(held: PlacedGroup, replicas: readonly Member[]): Member[] {
  const place = (replica: Member): number => {
    const at = held.replicas.findIndex((known) => known.replica === replica.replica);
    return at < 0 ? held.replicas.length : at;
  };
  return [...replicas].sort((a, b) => place(a) - place(b) || a.replica - b.replica);
}

/** Moves the voter `preferred` to the front, which makes it the preferred leader. Returns the same array if nothing changes. */
export function preferring(replicas: readonly Member[], preferred: ReplicaId): readonly Member[] {
  const found = replicas.find(({ replica, learner }) => replica === preferred && !learner);
  if (found === undefined || replicas[0] === found) return replicas;
  return [found, ...replicas.filter((replica) => replica !== found)];
}

function sameGroup(a: PlacedGroup, b: PlacedGroup): boolean {
  return (
    a.epoch === b.epoch &&
    a.leader === b.leader &&
    a.replicas === b.replicas &&
    a.wantedReplicas === b.wantedReplicas
  );
}
