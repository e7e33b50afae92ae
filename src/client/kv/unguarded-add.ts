/** Finds an addition that would run twice if its transaction were repeated without an idempotency key. */
import type { KvTransaction } from './kv-types.js';

/**
 * Returns the path of the first such operation, such as `success[0]`. An addition is guarded if it runs only while its own key has a
 * given revision.
 */
export function unguardedAdd({
  conditions = [],
  success = [],
  failure = [],
}: KvTransaction): string | undefined {
  const isGuarded = (key: string): boolean =>
    conditions.some((each) => each.key === key && 'revision' in each && (each.operator ?? '=') === '=');
  const inSuccess = success.findIndex(({ op, key }) => op === 'add' && !isGuarded(key));
  if (inSuccess >= 0) return `success[${inSuccess}]`;
  const inFailure = failure.findIndex(({ op }) => op === 'add');
  return inFailure >= 0 ? `failure[${inFailure}]` : undefined;
}
