/** The limits of the change feed, and the ranges of encoded keys that its consumers follow. */
import { plainKey, prefixEnd } from '../../proto/keys.js';
import type { KeyRange } from './range-map.js';

/** The longest time for which a call waits for a change. */
export const CHANGES_WAIT_MS_MAX = 20_000;
/** The most calls that wait for a change on one node. */
export const CHANGES_WAITING_MAX = 5_000;
/** The limit of watches times groups for Keys.Watch at one node. A watch has one read in progress for each group in its range. */
export const WATCH_READS_MAX = 6_000;
/** How long the feed remembers a deleted key. The cursor of a consumer that pauses for longer may expire. */
export const TOMBSTONE_KEPT_MS = 24 * 3_600_000;

/** The length of the terminator with which `encodeKey` ends a component. */
const TERMINATOR_BYTES = 2;

const rangeOf = (start: Uint8Array): KeyRange => ({ start, end: prefixEnd(start) });

/** The range of the plain keys that begin with `prefix`. The empty prefix gives all plain keys. */
export const plainPrefixRange = (prefix: string): KeyRange =>
  rangeOf(plainKey(prefix).slice(0, -TERMINATOR_BYTES));

/** The range that contains exactly one plain key. */
export const plainKeyRange = (key: string): KeyRange => rangeOf(plainKey(key));
