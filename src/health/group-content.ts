/**
 * Describes the data that a Raft group stores: `placement` (cluster metadata), or all or part of a railway line or of the plain
 * keys (key-value data).
 */

import { PLACEMENT_GROUP } from '../proto/keys.js';
import { describeRange } from '../rules/cluster/boundary.js';
import type { KeyRange } from '../rules/cluster/range-map.js';

/** Group 1 always holds the lowest range of plain keys (key-value data), so it can be described even when its range is unknown. */
const PLAIN_GROUP = 1;

export function contentOf(group: number, range: KeyRange | undefined): string {
  if (group === PLACEMENT_GROUP) return 'placement';
  return (range && describeRange(range)) ?? (group === PLAIN_GROUP ? 'plain keys' : '-');
}
