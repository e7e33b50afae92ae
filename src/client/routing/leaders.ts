/**
 * Tracks the leader of each group, as learned from responses and errors. Requests that only a leader can serve are routed with this
 * information.
 */
import type { RailkvError } from '../../proto/errors.js';
import { readLeaderHint } from '../../proto/leader-hint.js';
import type { Route } from './cluster-types.js';
import type { NodeDirectory } from './node-directory.js';
import type { RouteCache } from './route-cache.js';

export class Leaders {
  constructor(
    private readonly directory: NodeDirectory,
    private readonly routes: RouteCache,
  ) {}

  /** Returns undefined if the leader or its client address is unknown. */
  addressOf(group: number): string | undefined {
    const node = this.routes.leaders.get(group);
    return node === undefined ? undefined : this.directory.addressOf(node);
  }

  /**
   * Returns the leader's address, unless it was already `tried` or was recently unreachable. The caller should then try another
   * replica, which may know of a new leader.
   */
  usableAddress(group: number, tried: ReadonlySet<string>): string | undefined {
    const address = this.addressOf(group);
    return address === undefined || tried.has(address) || this.directory.isUnavailable(address)
      ? undefined
      : address;
  }

  /** Records that the node at `address` served a request that only the leader can serve. */
  confirm({ group, replicas }: Pick<Route, 'group' | 'replicas'>, address: string): void {
    if (this.addressOf(group) === address) return;
    const replica = replicas.find(({ nodeId }) => this.directory.addressOf(nodeId) === address);
    if (replica !== undefined) this.routes.leaders.set(group, replica.nodeId);
  }

  /** Updates the group's leader from the error of a failed attempt. */
  learn(group: number, error: RailkvError, address: string): void {
    const hint = readLeaderHint(error.metadata);
    if (hint !== undefined) this.directory.learnHint(hint);
    // A node that is unreachable, shutting down or corrupt will not remain the leader for long.
    const gone = error.retry === 'elsewhere' || error.reason === 'UNKNOWN';
    if (hint !== undefined) this.routes.leaders.set(group, hint.nodeId);
    else if (error.reason === 'NOT_LEADER' || error.reason === 'NO_LEADER') this.routes.leaders.delete(group);
    else if (gone) this.forget(group, address);
  }

  /** Forgets the group's leader if it is the node at `address`. */
  forget(group: number, address: string): void {
    if (this.addressOf(group) === address) this.routes.leaders.delete(group);
  }
}
