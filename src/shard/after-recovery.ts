/**
 * Reconciles group 0 (the placement driver) with the cluster after group 0 was recovered from a lost quorum.
 *
 * The recovery may have lost log entries that created groups which are still running. The ids of those groups must never be
 * assigned again, and the groups are added back to the routing table when their leaders report. No new group is created until
 * every node has reported its groups.
 */
import type { pb } from '../proto/index.js';
import { compareKeys, PLACEMENT_GROUP } from '../proto/keys.js';
import { epochStart, type GroupId } from '../raft/ids.js';
import { quorumSizes } from '../raft/quorum-sizes.js';
import { compareEnds, isEmptyRange, type KeyRange, overlaps } from '../rules/cluster/range-map.js';
import { type PlacedGroup, replicasFromWire } from './descriptor.js';
import type { LatestReports } from './driver/reports.js';
import { inheritedIntent } from './intent.js';
import { Loads } from './place-group.js';
import type { PlacementAnswer } from './placement-answer.js';
import { refuse } from './placement-check.js';
import type { PlacementState } from './placement-state.js';
import type { PlacementView } from './placement-view.js';
import {
  lostIn,
  mergeRecoveries,
  type Recovery,
  recoveriesFromWire,
  recoveriesToWire,
} from './recoveries.js';

/**
 * Each recovery of group 0 starts a new recovery epoch with its own range of group ids, so that no id is assigned twice. The range is
 * smaller than that of other counters (see `epochStart`), because people type group ids.
 */
const IDS_PER_EPOCH = 2 ** 20;

/**
 * @param given the next id according to the stored state, which may be too low if entries were lost
 * @param recoveryEpoch 0 if group 0 was never recovered
 */
export const nextGroupId = (given: GroupId, recoveryEpoch: number): GroupId =>
  Math.max(given, recoveryEpoch * IDS_PER_EPOCH);

/** The first id of the groups that a recovery plan creates. Group 0 never assigns so many ids in one epoch. */
export const firstPlannedGroup = (recoveryEpoch: number): GroupId => (recoveryEpoch + 0.5) * IDS_PER_EPOCH;

/**
 * Builds the descriptor of a group that group 0 does not know, from its leader's report. Adding such a group to the routing table
 * is called adopting it.
 *
 * If a known group covers the reported key range, the reported group was split off that group, and group 0 has lost the record of
 * the split. Such a child is adopted only if its range is the last part of the known group's range, which then shrinks. Several
 * children are therefore adopted one by one in reverse key order, and every key belongs to exactly one group at all times.
 * @returns the shrunken group, if any, and the adopted group; undefined if the report is invalid or cannot be adopted yet
 */
export function adopted(
  report: pb.GroupReport,
  view: Pick<PlacementView, 'node' | 'groups'>,
  revision: number,
  createdAtMs: number,
): readonly PlacedGroup[] | undefined {
  const range = validRange(report, view);
  if (range === undefined) return undefined;
  const rangeVersion = report.epoch?.rangeVersion ?? 0;
  const holders = view
    .groups()
    .filter((other) => other.group !== PLACEMENT_GROUP && overlaps(other.range, range));
  const [holder] = holders;
  const isItsEnd =
    holder !== undefined &&
    holders.length === 1 &&
    rangeVersion > holder.epoch.rangeVersion &&
    compareKeys(range.start, holder.range.start) > 0 &&
    compareEnds(range.end, holder.range.end) === 0;
  if (holder !== undefined && !isItsEnd) return undefined;
  const found = described(report, range, holder, revision, createdAtMs);
  if (holder === undefined) return [found];
  const { split: _forgotten, ...rest } = holder;
  return [{ ...rest, range: { start: holder.range.start, end: range.start }, revision }, found];
}

/** Returns the range in a report, unless the report lacks one or cannot describe a group. */
export function validRange(report: pb.GroupReport, view: Pick<PlacementView, 'node'>): KeyRange | undefined {
  const replicas = replicasFromWire(report.replicas);
  const range = {
    start: Uint8Array.from(report.range?.start ?? []),
    end: Uint8Array.from(report.range?.end ?? []),
  };
  const invalid =
    report.group === PLACEMENT_GROUP ||
    !report.range ||
    isEmptyRange(range) ||
    replicas.every(({ learner }) => learner) ||
    new Set(replicas.map(({ node }) => node)).size !== replicas.length ||
    replicas.some(({ node }) => view.node(node) === undefined);
  return invalid ? undefined : range;
}

/** Builds the descriptor of an unknown group. @param holder the group that had its keys, whose wanted state it inherits */
export function described(
  report: pb.GroupReport,
  range: KeyRange,
  holder: PlacedGroup | undefined,
  revision: number,
  createdAtMs: number,
): PlacedGroup {
  const replicas = replicasFromWire(report.replicas);
  return {
    group: report.group,
    range,
    epoch: { confVersion: report.epoch?.confVersion ?? 0, rangeVersion: report.epoch?.rangeVersion ?? 0 },
    replicas,
    ackQuorum: report.ackQuorum,
    revision,
    createdAtMs,
    leader: { replica: report.leaderReplicaId, term: report.leaderTerm },
    // Use the configured number of replicas, not the number that survived.
    wantedReplicas: holder?.wantedReplicas ?? 0,
    // As after any split, the child inherits the learners that the placement driver added to its parent. The driver cleans up only
    // the learners in this list, so without it they would stay forever.
    placementLearners: (holder?.placementLearners ?? []).filter((node) =>
      replicas.some((replica) => replica.node === node && replica.learner),
    ),
    ...(holder?.intent
      ? { intent: inheritedIntent(holder.intent) }
      : report.keptAckQuorum > 0 && { keptAckQuorum: report.keptAckQuorum }),
  };
}

/**
 * The reason for refusing new groups after a recovery. It names no nodes, because only the leader of group 0 knows whose reports
 * are missing.
 */
export const NOT_ALL_REPORTED =
  'the placement driver was recovered from a lost quorum and may have lost track of running groups: it creates no new group until every surviving node has reported its groups';

/** Returns the nodes that a recovery has declared lost, if a new group could be placed on so many of them that it could not sell. */
export function lostCandidates({
  view,
  defaultReplicas,
  defaultAckQuorum,
}: {
  readonly view: PlacementView;
  readonly defaultReplicas: number;
  readonly defaultAckQuorum: number;
}): string[] {
  if (view.recoveries.length === 0) return [];
  const candidates = new Loads(view.nodes(), []).list(defaultReplicas).map(({ node }) => node);
  const lost = candidates.filter((node) => lostIn(view.recoveries, node) !== undefined);
  const voters = Math.min(defaultReplicas, candidates.length);
  const ackQuorum = Math.min(defaultAckQuorum, voters);
  return lost.length > 0 && voters - lost.length < Math.max(ackQuorum, quorumSizes(voters, ackQuorum).elect)
    ? lost
    : [];
}

/**
 * Applies a NoteRecoveries command: stores the recoveries that nodes reported, and whether all nodes have reported their groups
 * since group 0 itself was recovered.
 */
export function noteRecoveries(
  state: PlacementState,
  asked: pb.NoteRecoveries,
  { recoveryEpoch }: Pick<pb.PlacementEntry, 'recoveryEpoch'>,
): PlacementAnswer {
  const { head } = state;
  if (!state.bootstrapped)
    return refuse('NO_LEADER', 'the placement driver is not initialized yet: try again shortly');
  const recoveries = mergeRecoveries(head.recoveries, recoveriesFromWire(asked.recoveries));
  const heard = asked.allHeard === true ? recoveryEpoch : 0;
  const reconciledEpoch = Math.max(head.reconciledEpoch, heard);
  if (recoveries !== head.recoveries || reconciledEpoch !== head.reconciledEpoch)
    state.touch({ recoveries, reconciledEpoch });
  return { kind: 'noted', revision: state.head.revision };
}

export interface Reconciling {
  /** The command to propose, if any. */
  readonly command: pb.PlacementCommand.$Properties | undefined;
  /** A message that lists the missing reports, or '' if new groups may be created. */
  readonly waitsFor: string;
}

/**
 * Decides what the leader of group 0 must propose, based on the recoveries and groups that the nodes have reported.
 * @param epoch the recovery epoch of group 0, or 0 if it was never recovered
 * @param own the recoveries in which the leader's own node took part
 */
export function reconcile(
  epoch: number,
  { view, reconciledEpoch }: { readonly view: PlacementView; readonly reconciledEpoch: number },
  own: readonly Recovery[],
  latestReports: Pick<LatestReports, 'node'>,
): Reconciling {
  const members = view.nodes().filter(({ state }) => state !== 'removed');
  let recoveries = mergeRecoveries(view.recoveries, own);
  for (const { node } of members)
    recoveries = mergeRecoveries(
      recoveries,
      recoveriesFromWire(latestReports.node(node)?.report.recoveries ?? []),
    );
  const updated = recoveries === view.recoveries ? undefined : recoveriesToWire(recoveries);
  const command = updated && { noteRecoveries: { recoveries: updated } };
  if (epoch <= reconciledEpoch) return { command, waitsFor: '' };
  const isNoted = view.recoveries.some((each) => each.epoch >= epoch);
  // The survivor may have missed the end of a free line.
  if (view.fares.free.size > 0 && !isNoted)
    return {
      command: { recordFares: { notFree: [...view.fares.free] } },
      waitsFor: 'waiting for the list of free lines to be emptied',
    };
  // The survivor may have missed the removal of an agency. The list is emptied only until the recovery is noted, so a new one stays.
  if (view.trustedAgencies?.length && !isNoted)
    return {
      command: { setSettings: { settings: { trustedAgencies: { names: [] } } } },
      waitsFor: 'waiting for the list of trusted agencies to be emptied',
    };
  const missing: string[] = [];
  for (const { node } of members) {
    if (lostIn(recoveries, node) !== undefined) continue;
    const report = latestReports.node(node)?.report;
    const unknown = report?.unknownGroups ?? [];
    if (report === undefined || report.placementRevision < epochStart(epoch)) missing.push(node);
    else if (unknown.length > 0)
      missing.push(`the leader of group ${unknown.join(', ')}, which has a replica on ${node}`);
  }
  if (missing.length > 0) return { command, waitsFor: `waiting for reports from: ${missing.join('; ')}` };
  return { command: { noteRecoveries: { recoveries: updated ?? [], allHeard: true } }, waitsFor: '' };
}
