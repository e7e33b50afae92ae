/** Chooses where to split a busy group of plain keys (those of the key-value API), from a sample of the keys in its requests. */

import { compareKeys, isServiceKey, plainKey } from '../../../proto/keys.js';
import { tagOf } from '../../../proto/kv-txn.js';
import { boundaryKey, boundaryOf } from '../../../rules/cluster/boundary.js';

/** A split key counts as even if the busier side gets at most this fraction of the load. */
const NEARLY_HALF = 0.6;

interface Cut {
  readonly key: string;
  /** The share of the load on the busier side. */
  readonly larger: number;
}

/**
 * Returns the split key (the "cut"). The key must divide the load of the older samples, and separately that of the newer samples.
 * Otherwise a group whose keys are written in ascending order, such as timestamps, would be split again and again without any
 * gain, because all new writes would still go to the last group.
 *
 * Keys with the same tag count as one key, so no cut divides a tag.
 *
 * Of the cuts that divide the load nearly evenly, the shortest is taken. Split keys are visible to every caller in the routing
 * table, so they should reveal as little of a stored key as possible.
 *
 * @param samples oldest first
 * @param largerMax the largest share of the load that may stay on one side
 * @returns undefined when no cut would help
 */
export function cutPlainKeys(samples: readonly string[], largerMax: number): string | undefined {
  const older = Math.floor(samples.length / 2);
  const newer = samples.length - older;
  const sorted = samples
    .map((key) => tagOf(key) ?? key)
    .map((key, at) => ({ key, encoded: plainKey(key), isOlder: at < older }))
    .sort((a, b) => compareKeys(a.encoded, b.encoded));
  const cuts: Cut[] = [];
  let olderBelow = 0;
  for (const [at, { key: left, isOlder }] of sorted.entries()) {
    if (isOlder) olderBelow += 1;
    const right = sorted[at + 1]?.key ?? left;
    const larger = Math.max(largerShare(olderBelow, older), largerShare(at + 1 - olderBelow, newer));
    if (right === left || larger > largerMax) continue;
    const key = shortestSeparator(left, right);
    if (!namesBuyer(key, right) && boundaryOf(boundaryKey({ key })) !== undefined) cuts.push({ key, larger });
  }
  const even = cuts.filter(({ larger }) => larger <= NEARLY_HALF);
  const [best] = (even.length > 0 ? even : cuts).sort(
    (a, b) => a.key.length - b.key.length || a.larger - b.larger,
  );
  return best?.key;
}

const largerShare = (below: number, total: number): number => Math.max(below, total - below) / total;

/** The shortest prefix of `right` that sorts after `left`, in whole characters. */
function shortestSeparator(left: string, right: string): string {
  let prefix = '';
  for (const character of right) {
    prefix += character;
    if (!left.startsWith(prefix)) break;
  }
  return prefix;
}

/** Whether a prefix of a key such as `railkv/contact/BUYER` or `railkv/orders/BUYER/PAGE` contains the buyer's whole name. */
function namesBuyer(prefix: string, key: string): boolean {
  return isServiceKey(key) && prefix.length >= key.replace(/\/\d+$/, '').length;
}
