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
}

export type PlacementVerdict =
  | { readonly verdict: 'fine'; readonly text: string }
  | { readonly verdict: 'wants'; readonly text: string; readonly proposal: Proposal }
  /** The obstacle is temporary and needs no action. */
  | { readonly verdict: 'waits'; readonly text: string }
  /** The obstacle remains until an administrator does what the text says. */
  | { readonly verdict: 'blocked'; readonly text: string };

export const fine = (text: string): PlacementVerdict => ({ verdict: 'fine', text });
export const waits = (text: string): PlacementVerdict => ({ verdict: 'waits', text });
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

/** Formats a list as 'a', 'a and b' or 'a, b and c'. */
export function listed(names: readonly string[]): string {
  const last = names.at(-1) ?? '';
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`;
}
