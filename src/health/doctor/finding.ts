/** A problem found by a check of `railkv doctor`. */
import type { Problem } from '../problem.js';

/** These values appear in JSON output and must not change. */
export type FindingKind =
  | Problem['kind']
  | 'range-hole'
  | 'range-overlap'
  | 'epoch-disagreement'
  | 'replica-missing'
  | 'replica-orphaned'
  | 'replica-behind'
  | 'holds-expired'
  | 'seats-sold-twice'
  | 'low-memory';

export interface Finding {
  readonly kind: FindingKind;
  /** The node or group that the finding is about. */
  readonly subject: string;
  readonly message: string;
  readonly next: string;
}
