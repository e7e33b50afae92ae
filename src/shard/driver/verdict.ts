/**
 * The verdict of a checker or balancer about a group: nothing to do, a proposed change (an operator), or the reason why a needed
 * change cannot start.
 *
 * Each verdict has a text for administrators. That text can end up in an operator's row, as its `reason` or `waitsFor`.
 */

import type { OperatorStep } from '../../proto/operator-steps.js';
import type { OperatorKind } from '../../proto/placement-names.js';
import type { GroupId } from '../../raft/ids.js';

export interface Proposal {
  readonly group: GroupId;
  readonly confVersion: number;
  readonly kind: OperatorKind;
  readonly steps: readonly OperatorStep[];
  readonly reason: string;
  /** The running operator that this one supersedes. */
  readonly replaces?: number;
}

export type PlacementVerdict =
  | { readonly verdict: 'fine'; readonly text: string }
  | { readonly verdict: 'wants'; readonly text: string; readonly proposal: Proposal }
  /** The obstacle should pass by itself. If nothing limits the wait, a long one is reported to administrators. */
  | { readonly verdict: 'waits'; readonly text: string; readonly limited: boolean }
  /** The obstacle remains until an administrator does what the text says. */
  | { readonly verdict: 'blocked'; readonly text: string };

export const fine = (text: string): PlacementVerdict => ({ verdict: 'fine', text });
export const waits = (text: string): PlacementVerdict => ({ verdict: 'waits', text, limited: false });
/** A wait that ends at a known time, or when running operators end, which have deadlines. */
export const queued = (text: string): PlacementVerdict => ({ verdict: 'waits', text, limited: true });
export const blocked = (text: string): PlacementVerdict => ({ verdict: 'blocked', text });

export const wants = (
  kind: OperatorKind,
  group: { readonly group: GroupId; readonly confVersion: number },
  steps: readonly OperatorStep[],
  text: string,
): PlacementVerdict => ({
  verdict: 'wants',
  text,
  proposal: { group: group.group, confVersion: group.confVersion, kind, steps, reason: text },
});

export const describePin = ({ untilMs }: { readonly untilMs: number }): string =>
  `an administrator chose the group's placement, so it is not rebalanced until ${new Date(untilMs).toISOString()}`;

/** Formats a list as 'a', 'a and b' or 'a, b and c'. */
export function listed(names: readonly string[]): string {
  const last = names.at(-1) ?? '';
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`;
}
