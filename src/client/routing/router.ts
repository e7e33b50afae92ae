/**
 * Finds the group that holds a key, from the route cache or the placement driver. Concurrent lookups are batched into one
 * request, and lookups of the same key are deduplicated.
 */
import { SingleFlight } from '../../env/single-flight.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { decodeKey, inRange, SPACE_LINES } from '../../proto/keys.js';
import { PLACEMENT } from '../../proto/services.js';
import { lineNotFound } from '../../rules/cluster/line-ranges.js';
import type { ClientContext } from '../context.js';
import { Backoff } from '../retry/backoff.js';
import type { Deadline } from '../retry/deadline.js';
import { isTransient } from '../retry/retrying.js';
import { routeFrom } from './cluster-results.js';
import type { Route } from './cluster-types.js';
import type { Placement } from './placement.js';
import { isOlder } from './route-cache.js';
import type { Session } from './session.js';

const TTL_MS = 600_000;
const TTL_JITTER_MS = 60_000;
/** The timeout of one lookup. A call that has more time left starts another. */
const LOOKUP_MS = 2_000;
const KEYS_PER_LOOKUP_MAX = 256;
/**
 * The timeout for asking the other replicas who the leader is, after a leader reported that it cannot reach its ack quorum. It is
 * short because they respond from memory, and waiting for them delays the next retry at the old leader.
 */
const LEADER_CHECK_TIMEOUT_MS = 1_000;
/** How long the result of a leader check is cached, so that all commands that the same leader rejects share one check. */
const LEADER_CHECK_TTL_MS = 250;
/** A replica that lacks the child of a split for longer than this may have lost it, so the route is checked with a lookup. */
const SPLIT_LAG_MS = 5_000;

interface Lookup {
  readonly key: Uint8Array;
  /** Called with the route whose range contains the key, if there is one. */
  readonly resolve: (found: Route | undefined) => void;
  readonly reject: (error: unknown) => void;
}

/** A check on a leader that reported that it cannot reach its ack quorum. */
interface LeaderCheck {
  readonly address: string;
  readonly sinceMs: number;
  /** Resolves to true if another node has become the leader. */
  readonly replaced: Promise<boolean>;
}

/** A key's route, with the addresses at which its group can be reached. */
export interface Located {
  readonly route: Route;
  /** The known client addresses of the group's nodes. There is at least one. */
  readonly addresses: readonly string[];
}

export class Router {
  readonly #inProgress = new SingleFlight<string, Route | undefined>();
  /** The latest leader check of each group. */
  readonly #leaderChecks = new Map<number, LeaderCheck>();
  /** For each route that came with EPOCH_STALE, the addresses that have reported since then that they lack its group. */
  readonly #halves = new WeakMap<Route, { readonly sinceMs: number; readonly lacking: Set<string> }>();
  #batch: Lookup[] = [];

  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
    private readonly session: Session,
  ) {}

  /**
   * Returns the route of a key. It may be a route that the cache has rejected: a lookup returns the route from before a split until
   * the placement driver has recorded the split, and the cache may hold only the other half. The old route is still useful, because
   * its replicas respond with EPOCH_STALE and the routes of both halves.
   * @throws RailkvError LINE_NOT_FOUND if no range contains the key, or the error with which the deadline ends the call.
   */
  async routeFor(key: Uint8Array, deadline: Deadline): Promise<Route> {
    let backoff: Backoff | undefined;
    let last: RailkvError | undefined;
    for (;;) {
      const route = this.known(key);
      if (route !== undefined) return route;
      try {
        const found = await deadline.wait(this.#load(key));
        if (found === undefined) throw notFound(key);
        return this.known(key) ?? found;
      } catch (error) {
        if (deadline.remainingMs <= 0 && last !== undefined) throw last;
        if (!isTransient(error, deadline)) throw error;
        last = error;
      }
      backoff ??= new Backoff(this.context.env.random);
      if (this.known(key) === undefined) await deadline.sleep(backoff.next());
    }
  }

  /**
   * Returns the route of a key with the addresses of its nodes. If none of those nodes is in the cluster any more, the group was
   * moved while this client was idle, and the route is looked up again.
   * @throws The same errors as `routeFor`.
   */
  async located(key: Uint8Array, deadline: Deadline): Promise<Located> {
    let backoff: Backoff | undefined;
    for (;;) {
      const route = await this.routeFor(key, deadline);
      const addresses = await this.placement.addressesOf(route, deadline);
      if (addresses.length > 0) return { route, addresses };
      this.#invalidate(route);
      backoff ??= new Backoff(this.context.env.random);
      const waitMs = backoff.next();
      if (waitMs >= deadline.remainingMs)
        throw new RailkvError('UNREACHABLE', `no node of group ${route.group} has a client address`);
      await deadline.sleep(waitMs);
    }
  }

  /** Updates routes and leaders from the error of a failed attempt. Returns true if the routing information changed. */
  learn(error: RailkvError, route: Route, address: string): boolean | Promise<boolean> {
    const { directory, leaders } = this.context;
    switch (error.reason) {
      case 'EPOCH_STALE':
        if (error.routes.length > 0) return this.#insertHalves(error.routes.map(routeFrom));
        this.#invalidate(route);
        return false;
      case 'GROUP_NOT_FOUND':
        this.#learnMissing(error, route, address);
        return false;
      case 'ACK_QUORUM_AWAY':
        return this.isReplaced(route, address);
      default:
        leaders.learn(route.group, error, address);
        // All of the group's nodes may have been replaced while this client was idle, so none of them can redirect it.
        if (error.reason === 'UNREACHABLE' && directory.areUnavailable(route.replicas))
          this.#invalidate(route);
        return false;
    }
  }

  #insertHalves(routes: readonly Route[]): boolean {
    const sinceMs = this.context.env.clock.monotonicMs();
    for (const route of routes) this.#halves.set(route, { sinceMs, lacking: new Set() });
    return this.insert(routes);
  }

  /**
   * Discards the route, unless the node may just not have applied the split that created the group. The route must then be kept for
   * the other replicas, because a lookup cannot replace it until the placement driver has recorded the split.
   */
  #learnMissing({ routes }: RailkvError, route: Route, address: string): void {
    const { directory, leaders, env } = this.context;
    const half = this.#halves.get(route);
    half?.lacking.add(address);
    const isKept =
      half !== undefined &&
      !routes.some((placed) => isOlder(route, routeFrom(placed))) &&
      directory
        .addressesOf(route.replicas)
        .some((each) => !half.lacking.has(each) && !directory.isUnavailable(each));
    if (!isKept) {
      this.#invalidate(route);
      return;
    }
    leaders.forget(route.group, address);
    // No call waits for this lookup, and the next refusal repeats it.
    if (env.clock.monotonicMs() - half.sinceMs > SPLIT_LAG_MS) this.#load(route.range.start).catch(() => {});
  }

  /** Keeps a newer route, because each of the many calls that used the old one would otherwise discard it again. */
  #invalidate(route: Route): void {
    const cached = this.known(route.range.start);
    if (cached?.group !== route.group || !isOlder(route, cached)) this.context.routes.invalidate(route.group);
  }

  /**
   * Checks whether a leader that is slow or cannot reach its ack quorum has been replaced. The leader may be partitioned from the other
   * replicas, and they may have elected a new leader, so this method asks one of them for the route. It does not simply send the
   * command to that replica. If the command has certainly not run so far, a lost response would make its outcome unknown.
   */
  isReplaced(route: Route, address: string): Promise<boolean> {
    const nowMs = this.context.env.clock.monotonicMs();
    const known = this.#leaderChecks.get(route.group);
    if (known?.address === address && nowMs - known.sinceMs < LEADER_CHECK_TTL_MS) return known.replaced;
    const replaced = this.#checkLeaderWithPeers(route, address).catch(() => false);
    this.#leaderChecks.set(route.group, { address, sinceMs: nowMs, replaced });
    return replaced;
  }

  async #checkLeaderWithPeers({ group, range, replicas }: Route, address: string): Promise<boolean> {
    const { directory, leaders } = this.context;
    const others = directory.addressesOf(replicas).filter((other) => other !== address);
    await this.#fetchRoutes(
      { keys: [range.start] },
      this.context.readDeadline({ timeoutMs: LEADER_CHECK_TIMEOUT_MS }),
      others,
    );
    const leader = leaders.addressOf(group);
    return leader !== undefined && leader !== address;
  }

  /** Caches routes from a response or an error. Returns true if any of them was new. */
  insert(routes: readonly Route[]): boolean {
    const { env, routes: cache } = this.context;
    let changed = false;
    for (const route of routes) {
      const nowMs = env.clock.monotonicMs();
      const expiresMs = nowMs + TTL_MS + env.random.next() * TTL_JITTER_MS;
      this.session.recordRoute(route);
      const insertion = cache.insert(route, nowMs, expiresMs);
      changed ||= insertion.changed;
      for (const parent of insertion.tookFrom) this.session.inherit(parent, route.group);
    }
    return changed;
  }

  /** Returns the cached route of a key, without making a request. */
  known(key: Uint8Array): Route | undefined {
    return this.context.routes.lookup(key, this.context.env.clock.monotonicMs());
  }

  /** Looks up the route of a key, if it has one. The route is also cached, unless it overlaps a newer one. */
  #load(key: Uint8Array): Promise<Route | undefined> {
    const name = Buffer.from(key).toString('latin1');
    return this.#inProgress.run(
      name,
      () =>
        new Promise<Route | undefined>((resolve, reject) => {
          this.#batch.push({ key, resolve, reject });
          if (this.#batch.length === 1) this.context.env.clock.soon(() => this.#loadBatch());
        }),
    );
  }

  #loadBatch(): void {
    const lookups = this.#batch;
    this.#batch = [];
    for (let at = 0; at < lookups.length; at += KEYS_PER_LOOKUP_MAX) {
      const part = lookups.slice(at, at + KEYS_PER_LOOKUP_MAX);
      this.#lookUp(part).catch((error: unknown) => {
        for (const lookup of part) lookup.reject(error);
      });
    }
  }

  /**
   * Looks up routes at any node, and then looks up the missing keys at a node that hosts the placement driver, because other
   * nodes may not know a new line yet. That node confirms only a response without any route, so only such a response proves that
   * a line is unknown.
   */
  async #lookUp(lookups: readonly Lookup[]): Promise<void> {
    let missing = await this.#resolveFound(lookups, false);
    while (missing.length > 0) {
      const unknown = await this.#resolveFound(missing, true);
      if (unknown.length === missing.length) break;
      missing = unknown;
    }
    for (const lookup of missing) lookup.resolve(undefined);
  }

  /** Resolves the lookups for which a route is found, and returns the others. */
  async #resolveFound(lookups: readonly Lookup[], confirmMissing: boolean): Promise<readonly Lookup[]> {
    const deadline = this.context.readDeadline({ timeoutMs: LOOKUP_MS });
    const keys = lookups.map(({ key }) => key);
    const among = confirmMissing ? this.context.directory.placementNodes() : [];
    const routes = await this.#fetchRoutes({ keys, confirmMissing }, deadline, among);
    const missing: Lookup[] = [];
    for (const lookup of lookups) {
      const route = routes.find(({ range }) => inRange(lookup.key, range.start, range.end));
      if (route === undefined) missing.push(lookup);
      else lookup.resolve(route);
    }
    return missing;
  }

  async #fetchRoutes(
    request: pb.GetRoutesRequest.$Properties,
    deadline: Deadline,
    among: readonly string[],
  ): Promise<readonly Route[]> {
    const response = await this.placement.read(PLACEMENT.getRoutes, request, deadline, among);
    const routes = response.routes.map(routeFrom);
    this.insert(routes);
    return routes;
  }
}

function notFound(key: Uint8Array): RailkvError {
  const line = lineOf(key);
  if (line === undefined)
    return new RailkvError('GROUP_NOT_FOUND', 'no Raft group is responsible for this key yet: try again');
  return lineNotFound(line);
}

/**
 * Returns the railway line that an encoded key belongs to. Returns undefined for a key of the key-value store, and for the end of a
 * range, which need not be a valid key.
 */
function lineOf(key: Uint8Array): string | undefined {
  try {
    const { space, components } = decodeKey(key);
    return space === SPACE_LINES ? components[0] : undefined;
  } catch {
    return undefined;
  }
}
