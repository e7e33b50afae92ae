/** What this client has seen, so that a session read never shows older data: the highest log position of each group, and which
 *  ranges came from splits. Pure. */
import { overlaps } from '../proto/range-map.js';
import type { Route } from './cluster-types.js';

/** The version of a range that was never split and did not come from a split. */
const FIRST_RANGE_VERSION = 1;

export class Session {
  readonly #highest = new Map<number, number>();
  /** Routes made by splits, by group and range version. There are few, as groups are rarely split. */
  readonly #cut = new Map<string, Pick<Route, 'group' | 'range' | 'epoch'>>();

  /** An answer came from `index` of the group's log. */
  saw(group: number, index: number): void {
    if (index > this.seen(group)) this.#highest.set(group, index);
  }

  /** @returns 0 when nothing was seen */
  seen(group: number): number {
    return this.#highest.get(group) ?? 0;
  }

  /** Keys of `from` now belong to `to`. The log of a child begins at the split's index, and no answer under the old epoch is
   *  later than the split. So whatever was seen of the parent holds for the child. */
  inherit(from: number, to: number): void {
    this.saw(to, this.seen(from));
  }

  /** Remembers a route that came from a split. */
  knows({ group, range, epoch }: Route): void {
    if (epoch.rangeVersion > FIRST_RANGE_VERSION)
      this.#cut.set(`${group} ${epoch.rangeVersion}`, { group, range, epoch });
  }

  /** Whether this client has seen keys of `route` in a group that came of a later split than `route` knows. The whole range
   *  counts, because a scan returns more than the key that it is routed by. A replica that is asked by that route may not have
   *  applied the split yet, and no log position of its own group shows it. Nodes that learn of ranges late hand out such
   *  routes. After a recovery from lost quorum the older route may be the right one, so the leader is asked. */
  isBefore(route: Route): boolean {
    for (const { group, range, epoch } of this.#cut.values()) {
      const isNewer = epoch.rangeVersion > route.epoch.rangeVersion;
      if (isNewer && this.seen(group) > 0 && overlaps(range, route.range)) return true;
    }
    return false;
  }
}
