/** Queues the commands or the reads of one client by the group to which they go. */

import type { ClientContext } from '../context.js';
import type { Route } from '../routing/cluster-types.js';
import type { Router } from '../routing/router.js';
import { CallQueue, callPolicy, type QueuedCall } from './call-queue.js';

export class GroupCalls {
  readonly #routed: CallQueue;
  /** A call without a route waits for it here first. Lookups are bounded too, because each has a timer and an entry in a request. */
  readonly #lookups: CallQueue;

  constructor(
    { env, backlog }: Pick<ClientContext, 'env' | 'backlog'>,
    private readonly router: Pick<Router, 'known' | 'routeFor'>,
  ) {
    this.#routed = new CallQueue(env.clock, backlog, callPolicy(['SERVER_BUSY', 'RATE_LIMITED']));
    this.#lookups = new CallQueue(env.clock, backlog, callPolicy([]));
  }

  /** @throws RailkvError The errors of `CallQueue.run` and `Router.routeFor`, which prove that the call was not sent, or its own. */
  run<T>(key: Uint8Array, call: QueuedCall<T>): Promise<T> {
    const known = this.router.known(key);
    if (known !== undefined) return this.#routed.run(known.group, call);
    const { deadline, bytes = 0, reservedMs = 0 } = call;
    const begin = (): Promise<Route> => {
      const found = this.router.known(key);
      return found ? Promise.resolve(found) : this.router.routeFor(key, deadline.lessBy(reservedMs));
    };
    return this.#lookups
      .run(0, { deadline, bytes, reservedMs, begin })
      .then(({ group }) => this.#routed.run(group, call));
  }
}
