/** The limit on how many runs a feed may take away without a person's confirmation. Refunds cannot be undone, and a feed can be wrong. */
import type { DayCount } from '../publish/tally.js';
import type { RunChange } from './run-changes.js';

export const CANCELLED_SHARE_MAX = 0.05;

export interface ExceededDay {
  readonly date: string;
  /** The runs that would be cancelled or lose orders, plus those that were cancelled earlier and are missing from the feed too. */
  readonly lost: number;
  readonly published: number;
}

/** An amendment that withdraws orders counts like a cancellation, because a truncated feed drops stops as well as trains. */
export const isIrreversible = ({ amendment, effects }: RunChange): boolean =>
  amendment === undefined || effects.withdrawn.orders > 0;

/** Returns the dates on which the changes exceed the limit. Earlier cancellations count, so that repeated imports cannot add up past it. */
export function exceededDays(
  changes: readonly RunChange[],
  days: ReadonlyMap<string, DayCount>,
): ExceededDay[] {
  const counts = new Map<string, number>();
  for (const { run } of changes.filter(isIrreversible)) counts.set(run.date, (counts.get(run.date) ?? 0) + 1);
  return [...counts]
    .map(([date, count]) => {
      const { published = 0, cancelled = 0 } = days.get(date) ?? {};
      return { date, lost: count + cancelled, published };
    })
    .filter(({ lost, published }) => lost > CANCELLED_SHARE_MAX * published);
}
