/**
 * The scheduler's interface to the reports that nodes send to group 0, and the test of whether enough have arrived to schedule
 * safely.
 */
import type { pb } from '../../proto/index.js';
import type { GroupId } from '../../raft/ids.js';

/** The most recent reports. Every node with a replica of group 0 keeps them, so that a new leader does not start without any. */
export interface LatestReports {
  /** @returns the node's last report, and the monotonic time at which it arrived */
  node(id: string): { readonly report: pb.NodeReport; readonly atMs: number } | undefined;
  /** @returns the last report of the group's leader, the node that sent it, and the monotonic time at which it arrived */
  group(
    id: GroupId,
  ): { readonly node: string; readonly figures: pb.GroupFigures; readonly atMs: number } | undefined;
  /** Returns the groups whose reports have changed since the last call. */
  takeChangedGroups(): ReadonlySet<GroupId>;
}

export interface Readiness {
  readonly enough: boolean;
  readonly heard: number;
  readonly groups: number;
  /** A message that explains the wait, or '' if `enough` is true. */
  readonly waitsFor: string;
}

/** A new leader schedules nothing until this fraction of the groups has reported, because a group without a report looks lost. */
const REPORTED_FRACTION_MIN = 0.9;
/** After this time, a new leader of group 0 starts scheduling even if too few groups have reported. */
const REPORT_WAIT_MS_MAX = 5 * 60_000;
/** A new leader of group 0 also counts reports that arrived up to this long before its election. Reports are repeated more often. */
const FRESH_MS = 30_000;

export function readiness(
  latestReports: Pick<LatestReports, 'group'>,
  groups: Iterable<GroupId>,
  sinceMs: number,
  nowMs: number,
): Readiness {
  let heard = 0;
  let count = 0;
  for (const id of groups) {
    count += 1;
    const held = latestReports.group(id);
    if (held !== undefined && held.atMs >= sinceMs - FRESH_MS) heard += 1;
  }
  const enough = heard >= count * REPORTED_FRACTION_MIN || nowMs - sinceMs >= REPORT_WAIT_MS_MAX;
  const left = Math.max(0, Math.ceil((sinceMs + REPORT_WAIT_MS_MAX - nowMs) / 1_000));
  const waitsFor = enough
    ? ''
    : `the placement driver has a new leader, which has reports from ${heard} of ${count} groups: nothing moves until it has ${Math.ceil(count * REPORTED_FRACTION_MIN)} or another ${left} s have passed`;
  return { enough, heard, groups: count, waitsFor };
}
