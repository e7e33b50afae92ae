/** Which refusals get a line of the audit log. Anybody with a certificate may be refused as often as it likes, and must not push
 *  the acts of others out of a log that keeps so many files. Whatever was done, or may have been, has its line. Pure. */

import type { Env } from '../../env/env.js';
import { TokenBuckets } from '../admission/token-bucket.js';
import type { Audit } from './audit.js';

/** Of one caller: so many at once, then so many a second. */
const LINES_AT_ONCE = 1_000;
const LINES_PER_SECOND = 1;
/** Who is remembered. */
const CALLERS_MAX = 10_000;

/** @returns an audit that passes on what gets a line */
export function sparingRefusals({ clock, log }: Pick<Env, 'clock' | 'log'>, audit: Audit): Audit {
  const rates = new TokenBuckets(LINES_PER_SECOND, LINES_AT_ONCE, CALLERS_MAX, clock.monotonicMs);
  /** Since the caller's last line. */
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
      log.warn({ caller }, 'a caller is refused over and over: the audit log only counts some of it');
    }
    leftOut.set(caller, before + 1);
  };
}
