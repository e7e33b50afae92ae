/**
 * Plans the next step of a split, or explains why the split is impossible. Like plan-change.ts it keeps no state, so a new leader
 * can continue the split.
 *
 * Only one split takes effect for each version (epoch) of a group's key range. A split does not begin until the placement driver
 * knows of the previous one, because its routing table would otherwise have no owner for the keys between the two split points.
 */

import { compareKeys, inRange } from '../../../proto/keys.js';
import { dividesTag, tagOf } from '../../../proto/kv-txn.js';
import { boundaryOf, describeKey } from '../../../rules/cluster/boundary.js';
import type { KeyRange } from '../../../rules/cluster/range-map.js';
import { isDate } from '../../../store/tickets/commands/validation/field-rules.js';
import type { Refused, Step } from './change-step.js';

export interface SplitView {
  readonly range: KeyRange;
  readonly rangeVersion: number;
  /** The placement driver's record of the group, or undefined if it does not know the group yet. */
  readonly placed: { readonly rangeVersion: number; readonly reserved: number | undefined } | undefined;
  /** The number of groups in the cluster. */
  readonly groups: number;
  /** Returns the group that owns a key, according to the placement driver. */
  readonly holderOf: (key: Uint8Array) => { readonly group: number; readonly start: Uint8Array } | undefined;
  /** True if this node has a replica of the group whose range begins at `start`, and that group has no leader yet. */
  readonly isLeaderless: (start: Uint8Array) => boolean;
  /**
   * True if the group's plain keys (those of the key-value API) are still being migrated from hash buckets, which cannot be divided
   * by key.
   */
  readonly migrating: boolean;
  /** The number of other groups that this node is splitting. */
  readonly splitting: number;
  /** True while an administrator's request has yet to lower the group's ack quorum. */
  readonly lowersAckQuorum: boolean;
}

/**
 * The most concurrent splits on one node. They are limited because each split writes all changed rows of its group and empties
 * the group's cache.
 */
export const SPLIT_CONCURRENCY = 4;

const refuse = (message: string): Refused => ({ kind: 'refused', reason: 'SPLIT_KEY_INVALID', message });
const wait = (doing: string): Step => ({ kind: 'wait', doing });

/** @param child the id that the placement driver assigned to the new group, or 0 if an id still has to be requested */
export function planSplit(
  group: number,
  view: SplitView,
  key: Uint8Array,
  child: number,
  groupsMax: number,
): Step {
  const { range, rangeVersion, placed } = view;
  const wrong = wrongKey(key);
  if (wrong !== undefined) return refuse(wrong);
  const name = describeKey(key);
  const holder = view.holderOf(key);
  const begins = (start: Uint8Array): boolean => compareKeys(start, key) === 0;
  if (begins(range.start) || begins(range.end) || (holder !== undefined && begins(holder.start)))
    return view.isLeaderless(key)
      ? wait(`the group that begins at ${name} is electing its leader`)
      : { kind: 'done' };
  const boundary = boundaryOf(key);
  if (boundary !== undefined && 'key' in boundary && dividesTag(boundary.key))
    return refuse(
      `${name} lies inside a tag, whose keys must stay in one group for transactions: split at ${JSON.stringify(tagOf(boundary.key))} instead`,
    );
  if (!inRange(key, range.start, range.end))
    return refuse(
      `group ${group} does not hold ${name}${holder === undefined ? '' : `, group ${holder.group} does`}: railkv group locate shows which group holds a key`,
    );
  if (placed === undefined || placed.rangeVersion < rangeVersion)
    return wait('the placement driver has not recorded the previous split yet');
  if (view.groups >= groupsMax)
    return {
      kind: 'refused',
      reason: 'SPLIT_IMPOSSIBLE',
      message: `the cluster already has ${view.groups} groups, which is the maximum`,
    };
  // The child would keep the higher ack quorum, because it does not inherit the request. The split cannot simply wait, because an open
  // split blocks the request's steps.
  if (view.lowersAckQuorum)
    return {
      kind: 'refused',
      reason: 'CHANGE_PENDING',
      message: `a request is lowering the ack quorum of group ${group}: wait until it is done, then try again`,
    };
  if (view.migrating) return wait(`group ${group} is migrating its plain keys to the new storage format`);
  if (view.splitting >= SPLIT_CONCURRENCY)
    return wait(`this node is already splitting ${view.splitting} other groups, which is the maximum`);
  const given = child === 0 ? placed.reserved : child;
  if (given === undefined) return wait('waiting for the placement driver to assign an id to the new group');
  return { kind: 'splitGroup', key, child: given, doing: `group ${group} is committing the split` };
}

function wrongKey(key: Uint8Array): string | undefined {
  const boundary = boundaryOf(key);
  if (boundary === undefined)
    return 'a group is split between two lines, two trains of a line, two dates of a train or two plain keys: name one of these';
  // Reject an impossible date, because no run can have it and a split cannot be undone.
  if ('date' in boundary && boundary.date !== undefined && !isDate(boundary.date))
    return `${boundary.date} is not a valid date: write it as 2026-12-01`;
  return undefined;
}
