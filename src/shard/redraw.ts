/**
 * Redraws the routing table after a recovery has changed key ranges in a way that no split explains: a group from before a split has kept
 * the keys of a lost child, or has given them to a new group. The groups' own logs are the source of truth, as for a split. A part of the
 * table is replaced only once the leaders' reports cover it exactly, so that every key belongs to one group at all times.
 */
import type { pb } from '../proto/index.js';
import { compareKeys } from '../proto/keys.js';
import type { KeyRange } from '../rules/cluster/range-map.js';
import { described, validRange } from './after-recovery.js';
import type { PlacementState } from './placement-state.js';
import type { PlacementView } from './placement-view.js';

type Report = pb.GroupReport;

interface Claim {
  readonly report: Report;
  readonly group: number;
  readonly range: KeyRange;
}

/** Returns the reports that together replace whole descriptors, in key order. */
export const redrawing = (reports: readonly Report[], view: PlacementView): Report[] =>
  validClaims(reports, view).map(({ report }) => report);

function validClaims(reports: readonly Report[], view: PlacementView): Claim[] {
  const claims = reports
    .flatMap((report) => {
      const range = validRange(report, view);
      return range === undefined ? [] : [{ report, group: report.group, range }];
    })
    .filter((claim) => isNewer(claim, view))
    .sort((a, b) => compareKeys(a.range.start, b.range.start) || a.group - b.group);
  const valid: Claim[] = [];
  let run: Claim[] = [];
  for (const claim of claims) {
    const { start, end } = claim.range;
    const last = run.at(-1) ?? valid.at(-1);
    const order =
      last === undefined ? 1 : last.range.end.length === 0 ? -1 : compareKeys(start, last.range.end);
    if (order < 0) continue;
    if (order > 0) run = [];
    if (run.length === 0 && !isBoundary(view, start)) continue;
    run.push(claim);
    if (end.length === 0 || isBoundary(view, end)) valid.push(...run.splice(0));
  }
  return valid;
}

function isBoundary(view: PlacementView, key: Uint8Array): boolean {
  const holder = view.groupForKey(key);
  return holder === undefined || compareKeys(holder.range.start, key) === 0;
}

/** Whether the group keeps its first key, and is newer than every group whose keys it claims. */
function isNewer(claim: Claim, view: PlacementView): boolean {
  const held = view.group(claim.group);
  if (held !== undefined && compareKeys(held.range.start, claim.range.start) !== 0) return false;
  const replaced = [...(held === undefined ? [] : [held]), ...view.displacedBy([claim])];
  const rangeVersion = claim.report.epoch?.rangeVersion ?? 0;
  return replaced.length > 0 && replaced.every(({ epoch }) => epoch.rangeVersion < rangeVersion);
}

/** Gives the reporting groups their ranges. The other changes in the reports are applied as usual afterwards. */
export function redraw(state: PlacementState, reports: readonly Report[], timeMs: number): void {
  const { view } = state;
  const claims = validClaims(reports, view);
  if (claims.length === 0 || new Set(claims.map(({ group }) => group)).size < claims.length) return;
  const revision = state.touch();
  const groups = claims.map(({ report, group, range }) => {
    const held = view.group(group);
    if (held === undefined) return described(report, range, view.groupForKey(range.start), revision, timeMs);
    const { split: _void, ...kept } = held;
    return {
      ...kept,
      range,
      epoch: { ...held.epoch, rangeVersion: report.epoch?.rangeVersion ?? 0 },
      revision,
    };
  });
  state.removeGroups(view.displacedBy(groups), timeMs);
  state.putGroups(groups);
}
