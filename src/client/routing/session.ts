/**
 * Tracks what this client has seen, so that a session read never returns older data: the highest log index of each group, and the
 * ranges that came from splits.
 */
import { overlaps } from '../../rules/cluster/range-map.js';
import type { Route } from './cluster-types.js';

/** The version of a range that was never split and did not come from a split. */
const FIRST_RANGE_VERSION = 1;

export class Session {
  readonly #highest = new Map<number, number>();
  /** The routes created by splits, keyed by group and range version. There are few, because groups are rarely split. */
  readonly #splitRoutes = new Map<string, Pick<Route, 'group' | 'range' | 'epoch'>>();

  /** Records that a response reflected `index` of the group's log. */
  saw(group: number, index: number): void {
    if (index > this.seen(group)) this.#highest.set(group, index);
  }

  /** Returns the highest log index of the group that this client has seen, or 0 if there is none. */
  seen(group: number): number {
    return this.#highest.get(group) ?? 0;
  }

  /**
   * Records that keys of group `from` now belong to group `to`, and carries the highest seen log index over from `from` to `to`.
   * That index is a valid minimum for reads from `to`, for two reasons. The log of the new group (`to`) begins at the index of
   * the split entry, and no response that `from` sent before the split has a higher index.
   */
  inherit(from: number, to: number): void {
    this.saw(to, this.seen(from));
  }

  /** Remembers a route that came from a split. */
  recordRoute({ group, range, epoch }: Route): void {
    if (epoch.rangeVersion > FIRST_RANGE_VERSION)
      this.#splitRoutes.set(`${group} ${epoch.rangeVersion}`, { group, range, epoch });
  }

  /**
   * Returns true if `route` predates a split, and this client has already seen a newer group that holds part of its range. The
   * whole range is compared, because a scan returns more than the key by which it is routed.
   *
   * The client gets such an old route from a node that learns of the split late. A replica on that route may not have applied the
   * split yet, so it could return older data than the client has seen in the new group. A minimum log index cannot prevent this,
   * because the client saw that data in another group's log. The old route cannot simply be discarded either, because it may be
   * correct again after a recovery from lost quorum. The caller therefore makes a linearizable read instead of a session read.
   */
  predatesSeenSplit(route: Route): boolean {
    for (const { group, range, epoch } of this.#splitRoutes.values()) {
      const isNewer = epoch.rangeVersion > route.epoch.rangeVersion;
      if (isNewer && this.seen(group) > 0 && overlaps(range, route.range)) return true;
    }
    return false;
  }
}
