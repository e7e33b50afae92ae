/**
 * Rate-limits the audit records of rejected requests. The audit log keeps a fixed number of files, so a caller that is rejected
 * endlessly could otherwise rotate other callers' records away. Actions that succeeded, or may have succeeded, are always
 * recorded.
 */

import type { Env } from '../../env/env.js';
import { TokenBuckets } from '../admission/token-bucket.js';
import type { Audit } from './audit.js';

/** Each caller may cause a burst of this many rejection records, and then LINES_PER_SECOND. */
const LINES_BURST = 1_000;
const LINES_PER_SECOND = 1;
/** The maximum number of callers that are tracked. */
const CALLERS_MAX = 10_000;

/** Wraps `audit` so that rejections beyond a caller's rate limit are counted instead of recorded. */
export function rateLimitRefusals({ clock, log }: Pick<Env, 'clock' | 'log'>, audit: Audit): Audit {
  const rates = new TokenBuckets(LINES_PER_SECOND, LINES_BURST, CALLERS_MAX, () => clock.monotonicMs());
  /** For each caller, the number of rejections that were omitted since its last recorded one. */
  const leftOut = new Map<string, number>();
  return (line) => {
    const { caller, result } = line;
    if (result === 'DONE' || result === 'UNKNOWN' || result === 'INTERNAL') return audit(line);
    const before = leftOut.get(caller) ?? 0;
    if (rates.take(caller) === 0) {
      leftOut.delete(caller);
      return audit(before === 0 ? line : { ...line, leftOut: before });
    }
    if (before === 0) {
      if (leftOut.size >= CALLERS_MAX) leftOut.clear();
      log.warn({ caller }, 'caller is rejected repeatedly: its audit records are being rate-limited');
    }
    leftOut.set(caller, before + 1);
  };
}
