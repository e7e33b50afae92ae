/** Describes the data of a group: `placement`, or all or part of a line or of the plain keys. */
import { describeRange } from '../proto/boundary.js';
import { PLACEMENT_GROUP } from '../proto/keys.js';
import type { KeyRange } from '../proto/range-map.js';

/** This group always holds the first plain keys, so it can be described even when its range is unknown. */
const PLAIN_GROUP = 1;

export function contentOf(group: number, range: KeyRange | undefined): string {
  if (group === PLACEMENT_GROUP) return 'placement';
  return (range && describeRange(range)) ?? (group === PLAIN_GROUP ? 'plain keys' : '-');
}
