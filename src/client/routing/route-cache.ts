/**
 * Caches which group holds which keys, and which node leads it. It follows the region cache of TiKV's client-go: an older epoch
 * never replaces a newer one that has not expired, and an accepted route evicts every route that it overlaps.
 */
import { compareEpochs } from '../../proto/epoch.js';
import { RangeMap } from '../../rules/cluster/range-map.js';
import type { Route } from './cluster-types.js';

interface CachedRoute {
  readonly route: Route;
  /** When the route must be looked up again, in monotonic milliseconds. */
  readonly expiresMs: number;
}

export interface Insertion {
  /** True if the route was new to the cache, or had expired. */
  readonly changed: boolean;
  /** The other groups whose ranges the new route took over, in whole or in part. */
  readonly tookFrom: readonly number[];
}

const UNCHANGED: Insertion = { changed: false, tookFrom: [] };

export class RouteCache {
  readonly #routes = new RangeMap<CachedRoute>();
  /** The presumed leader's node id for each group, including groups without a cached range, such as the placement driver. */
  readonly leaders = new Map<number, string>();

  /** Returns the route whose range contains `key`, unless it has expired. */
  lookup(key: Uint8Array, nowMs: number): Route | undefined {
    const cached = this.#routes.find(key);
    return cached !== undefined && nowMs < cached.expiresMs ? cached.route : undefined;
  }

  /**
   * Inserts a route, unless it overlaps an unexpired route with a newer epoch. An expired route rejects nothing, because the nodes
   * may return only an older route for as long as the placement driver has no quorum.
   */
  insert(route: Route, nowMs: number, expiresMs: number): Insertion {
    const overlapped = this.#routes.within(route.range);
    const unexpired = overlapped.filter((cached) => nowMs < cached.expiresMs);
    if (unexpired.some((cached) => isOlder(route, cached.route))) return UNCHANGED;
    const same = unexpired.find((cached) => cached.route.group === route.group);
    for (const cached of overlapped) this.#routes.delete(cached.route.range.start);
    this.#routes.add(route.range, { route, expiresMs });
    this.learnLeader(route);
    if (same !== undefined && compareEpochs(same.route.epoch, route.epoch) === 'same') return UNCHANGED;
    // A route from before a split takes nothing over from the child, whose log indexes mean nothing in the parent's log.
    const parents = overlapped.filter(
      (cached) => cached.route.group !== route.group && !isOlder(route, cached.route),
    );
    return { changed: true, tookFrom: parents.map((cached) => cached.route.group) };
  }

  /** Forgets a group's route and leader. */
  invalidate(group: number): void {
    this.leaders.delete(group);
    const cached = this.#routes.values().find(({ route }) => route.group === group);
    if (cached !== undefined) this.#routes.delete(cached.route.range.start);
  }

  /** Records the route's leader hint, if it has one. */
  learnLeader({ group, replicas, leaderReplicaId }: Route): void {
    const leader = replicas.find(({ replicaId }) => replicaId === leaderReplicaId);
    if (leader !== undefined) this.leaders.set(group, leader.nodeId);
  }

  get size(): number {
    return this.#routes.size;
  }
}

export function isOlder(route: Route, than: Route): boolean {
  if (route.epoch.rangeVersion < than.epoch.rangeVersion) return true;
  return route.group === than.group && route.epoch.confVersion < than.epoch.confVersion;
}
