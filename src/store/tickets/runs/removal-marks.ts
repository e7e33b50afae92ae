/**
 * Decides where the removal of an order is recorded for the change feed. A shared group has a mark for each line, because an SDK does
 * not advance the cursor of a quiet line, so that a neighbour's removed order would expire it. Other groups use `Revisions.removed`.
 */

import { overlaps } from '../buckets.js';
import type { Revisions } from '../revisions.js';
import type { GroupLines } from './group-lines.js';

interface Marks {
  readonly wasShared: boolean;
  readonly revisions: Revisions;
  readonly groupLines: GroupLines;
}

/**
 * A revision that the group's mark covers is ignored. Only a replica that still has the run in memory reports a removal again, so
 * replicas would otherwise disagree about removals from before the group's marker row.
 */
export function noteRemovedOrder(marks: Marks, line: string, revision: number): void {
  if (revision <= marks.revisions.removed) return;
  if (marks.wasShared) marks.groupLines.noteRemoved(line, revision);
  else marks.revisions.noteRemoved(revision);
}

/** Whether an item with a revision above `after` may have been removed from a range of routed keys. */
export const hasRemovedAfter = (
  { revisions, groupLines }: Marks,
  after: number,
  start: string,
  end: string,
): boolean =>
  after < revisions.removed ||
  groupLines.names.some((line) => after < groupLines.removed(line) && overlaps(line, start, end));
