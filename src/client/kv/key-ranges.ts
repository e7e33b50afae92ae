/** Converts the key selections of `kv.scan` and `kv.watch` into ranges. */

import {
  compareKeys,
  endOfPrefix,
  IMPORT_KEYS,
  isServiceKey,
  plainKey,
  SERVICE_KEYS,
} from '../../proto/keys.js';
import { plainKeyRange, plainPrefixRange } from '../../rules/cluster/changes.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';
import { invalidArgument } from '../arguments/values.js';
import type { KvRange, KvWatchOptions } from './kv-types.js';

/** Compares keys by their UTF-8 bytes, as the store does. JavaScript's string order is different. */
export const isBefore = (a: string, b: string): boolean => compareKeys(plainKey(a), plainKey(b)) < 0;

/** Returns the smallest key above `key`. */
export const keyAfter = (key: string): string => `${key}\0`;

/** @throws RailkvError INVALID_REQUEST for a key of the services, because the change feed leaves those keys out. */
export function checkWatchable(key: string, name: string): void {
  if (isServiceKey(key))
    throw invalidArgument(
      name,
      `keys that begin with ${SERVICE_KEYS.from} belong to the services, and cannot be watched or locked: use another ${name}`,
    );
}

/** Intersects a prefix with a range. An empty `to` means that there is no upper bound. */
export function boundsOf(range: KvRange): { readonly from: string; readonly to: string } {
  const [prefix, from, to] = [range.prefix ?? '', range.from ?? '', range.to ?? ''];
  const end = endOfPrefix(prefix);
  return {
    from: isBefore(from, prefix) ? prefix : from,
    to: to === '' || (end !== '' && isBefore(end, to)) ? end : to,
  };
}

/** Returns the parts of a range before and after the hidden keys, unless the range asks for those keys. */
export function without(
  hidden: { readonly from: string; readonly to: string },
  range: Required<KvRange>,
): readonly Required<KvRange>[] {
  const { prefix, from, to } = range;
  if (!hidden.from.startsWith(prefix) || prefix === hidden.from || from.startsWith(hidden.from))
    return [range];
  return [
    { prefix, from, to: to !== '' && isBefore(to, hidden.from) ? to : hidden.from },
    { prefix, from: isBefore(from, hidden.to) ? hidden.to : from, to },
  ].filter((part) => part.to === '' || isBefore(part.from, part.to));
}

/** Leaves out the keys of the services and of timetable imports. */
export const withoutOwnKeys = (range: Required<KvRange>): readonly KvRange[] =>
  without(IMPORT_KEYS, range).flatMap((part) => without(SERVICE_KEYS, part));

/**
 * Returns the encoded range of a watch.
 * @throws RailkvError INVALID_REQUEST if it selects no key, because such a watch would wait forever.
 */
export function watchedRange(options: KvWatchOptions): KeyRange {
  const { key } = options;
  checkWatchable(key ?? options.prefix ?? '', key === undefined ? 'prefix' : 'key');
  if (key !== undefined) {
    if ((options.prefix ?? options.from ?? options.to) !== undefined)
      throw invalidArgument('key', 'key cannot be combined with prefix, from or to: pass only one selection');
    return plainKeyRange(key);
  }
  const { from, to } = boundsOf(options);
  const start = plainKey(from);
  const { end: endOfAll } = plainPrefixRange(options.prefix ?? '');
  const end = to !== '' && compareKeys(plainKey(to), endOfAll) < 0 ? plainKey(to) : endOfAll;
  if (compareKeys(start, end) < 0) return { start, end };
  throw invalidArgument('to', `no key lies from '${from}' to '${to}': correct prefix, from or to`);
}
