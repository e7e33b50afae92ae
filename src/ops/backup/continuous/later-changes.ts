/** Finds the changes in segments that an operator must know of before going back: purchases, imports, amendments and erasures. */
import { pb } from '../../../proto/index.js';
import { changesOf } from '../replay/changes.js';
import type { Segment } from './segments.js';

export interface Changes {
  /** The purchase commands, including those that were refused. */
  purchases: number;
  published: number;
  readonly amended: Set<string>;
  readonly cancelled: Set<string>;
  readonly erased: Set<string>;
}

export const noChanges = (): Changes => ({
  purchases: 0,
  published: 0,
  amended: new Set(),
  cancelled: new Set(),
  erased: new Set(),
});

export function addChanges(total: Changes, { logs }: Segment): Changes {
  for (const log of logs) {
    const found = changesOf(pb.GroupLog.decode(log));
    total.purchases += found.purchases;
    total.published += found.published;
    for (const kind of ['amended', 'cancelled', 'erased'] as const)
      for (const name of found[kind]) total[kind].add(name);
  }
  return total;
}
