/** What a group holds, in words: `placement`, or all or part of a line or of the plain keys. */
import { describeRange } from '../proto/boundary.js';
import { PLACEMENT_GROUP } from '../proto/keys.js';
import type { KeyRange } from '../proto/range-map.js';

/** Holds the first plain keys, also when its range is not known. */
const PLAIN_GROUP = 1;

export function contentOf(group: number, range: KeyRange | undefined): string {
  if (group === PLACEMENT_GROUP) return 'placement';
  return (range && describeRange(range)) ?? (group === PLAIN_GROUP ? 'plain keys' : '-');
}
