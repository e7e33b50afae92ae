/**
 * A route cache for simulated clients that can be cleared or reset to its first routes. That models a client after a long pause,
 * or one that got its routes from a lagging node.
 */
import type { Route } from '../../src/client/routing/cluster-types.js';
import { type Insertion, RouteCache } from '../../src/client/routing/route-cache.js';

export class RememberingRoutes extends RouteCache {
  /** Every route that was ever inserted, oldest first, with one entry for each epoch of a group. */
  readonly #past = new Map<string, { readonly route: Route; readonly expiresMs: number }>();

  override insert(route: Route, nowMs: number, expiresMs: number): Insertion {
    const { group, epoch } = route;
    const name = `${group} ${epoch.confVersion} ${epoch.rangeVersion}`;
    if (!this.#past.has(name)) this.#past.set(name, { route, expiresMs });
    return super.insert(route, nowMs, expiresMs);
  }

  /** Clears the cache. */
  forget(): void {
    for (const { route } of this.#past.values()) this.invalidate(route.group);
  }

  /** Restores, for each key, the first route that this client ever had, with the members and the leader of that time. */
  goBack(): void {
    this.forget();
    for (const { route, expiresMs } of this.#past.values())
      if (this.lookup(route.range.start, 0) === undefined) super.insert(route, 0, expiresMs);
  }
}
