/** Adds up the changes of segments. */
import { pb } from '../../../proto/index.js';
import { type Counts, changesOf } from '../replay/changes.js';
import type { Segment } from './segments.js';

export interface Changes extends Counts {
  readonly amended: Set<string>;
  readonly cancelled: Set<string>;
  readonly erased: Set<string>;
}

export const noChanges = (): Changes => ({
  writes: 0,
  purchases: 0,
  published: 0,
  deleted: 0,
  baseRequests: 0,
  amended: new Set(),
  cancelled: new Set(),
  erased: new Set(),
});

export function addChanges(total: Changes, { logs }: Pick<Segment, 'logs'>): Changes {
  for (const log of logs) {
    const found = changesOf(pb.GroupLog.decode(log));
    for (const kind of ['writes', 'purchases', 'published', 'deleted', 'baseRequests'] as const)
      total[kind] += found[kind];
    for (const kind of ['amended', 'cancelled', 'erased'] as const)
      for (const name of found[kind]) total[kind].add(name);
  }
  return total;
}
