/** The state that all parts of one client share: transport, known nodes and routes, retry budget and default timeouts. */

import { RailkvError } from '../proto/errors.js';
import { CALLER_SHAPE } from '../proto/principal.js';
import type { CallOptions } from './call-options.js';
import type { CallMetadata, ClientTransport } from './client-transport.js';
import { Backlog } from './delivery/backlog.js';
import { IN_FLIGHT_MAX } from './delivery/in-flight.js';
import { Queries } from './delivery/queries.js';
import { RetryBudget } from './delivery/retry-budget.js';
import { Lifetime } from './lifetime.js';
import {
  type ClientEnv,
  COMMAND_TIMEOUT_MS,
  type ConnectOptions,
  NODES_REFRESH_MS_MIN,
  READ_TIMEOUT_MS,
} from './options.js';
import { Deadline } from './retry/deadline.js';
import { LeaderPaths } from './routing/leader-paths.js';
import { Leaders } from './routing/leaders.js';
import { NodeDirectory } from './routing/node-directory.js';
import { probeNode } from './routing/node-probe.js';
import { RouteCache } from './routing/route-cache.js';

export class ClientContext {
  readonly lifetime = new Lifetime();
  readonly budget: RetryBudget;
  readonly backlog = new Backlog();
  readonly directory: NodeDirectory;
  readonly leaders: Leaders;
  readonly paths: LeaderPaths;
  readonly queries: Queries;
  /**
   * Carries the reads that wait for a change. They have their own streams, because they would fill those of other queries. None waits
   * for a place on a stream, because it would miss changes meanwhile. The node limits their number.
   */
  readonly polls: Queries;
  readonly #commandTimeoutMs: number;
  readonly readTimeoutMs: number;
  /** The metadata that is sent with each call. Only `joinCluster` changes it. */
  metadata: CallMetadata;

  constructor(
    readonly transport: ClientTransport,
    readonly env: ClientEnv,
    options: ConnectOptions,
    readonly routes = new RouteCache(),
  ) {
    checkOptions(options);
    this.budget = new RetryBudget(env.clock);
    this.directory = new NodeDirectory(
      env,
      options.seeds,
      (address) => probeNode(this, address),
      (address) => transport.isSlow?.(address) === true,
    );
    this.leaders = new Leaders(this.directory, routes);
    this.paths = new LeaderPaths(transport, this.directory, routes);
    this.queries = new Queries(transport, env.clock, () => this.metadata);
    this.polls = new Queries(transport, env.clock, () => this.metadata, IN_FLIGHT_MAX);
    this.#commandTimeoutMs = options.commandTimeoutMs ?? COMMAND_TIMEOUT_MS;
    this.readTimeoutMs = options.readTimeoutMs ?? READ_TIMEOUT_MS;
    const { caller, cluster } = options;
    this.metadata = cluster === undefined ? { caller } : { caller, cluster };
  }

  /**
   * Pins the client to a cluster. Every later call carries the cluster id, so that an address that another cluster has reused is
   * detected.
   * @throws RailkvError WRONG_CLUSTER.
   */
  joinCluster(cluster: string): void {
    const expected = this.metadata.cluster;
    if (expected !== undefined && expected !== cluster) {
      throw new RailkvError(
        'WRONG_CLUSTER',
        `this client expects cluster ${expected}, but the node belongs to cluster ${cluster}`,
      );
    }
    this.metadata = { ...this.metadata, cluster };
  }

  commandDeadline(options: CallOptions): Deadline {
    return this.#deadline(options, this.#commandTimeoutMs);
  }

  readDeadline(options: CallOptions): Deadline {
    const deadline = this.#deadline(options, this.readTimeoutMs);
    deadline.settles = 'settles' in options && options.settles === true;
    return deadline;
  }

  #deadline(options: CallOptions, defaultMs: number): Deadline {
    const deadline = new Deadline(
      this.env.clock,
      this.lifetime,
      options.timeoutMs ?? defaultMs,
      options.signal,
    );
    deadline.throwIfEnded();
    this.budget.deposit();
    return deadline;
  }
}

function checkOptions({ seeds, caller, nodesRefreshMs }: ConnectOptions): void {
  if (seeds.length === 0) {
    throw new RailkvError('INVALID_REQUEST', 'no seeds: pass the client address of at least one node');
  }
  for (const seed of seeds) {
    if (!/^.+:\d+$/.test(seed)) {
      throw new RailkvError('INVALID_REQUEST', `seed ${seed} is not host:port, such as 127.0.0.1:7201`);
    }
  }
  if (nodesRefreshMs !== undefined && !(nodesRefreshMs >= NODES_REFRESH_MS_MIN)) {
    throw new RailkvError(
      'INVALID_REQUEST',
      `nodesRefreshMs is ${nodesRefreshMs}: pass at least ${NODES_REFRESH_MS_MIN}, or omit it`,
    );
  }
  if (!CALLER_SHAPE.test(caller)) {
    throw new RailkvError(
      'INVALID_REQUEST',
      'caller must be 1 to 64 printable ASCII characters, without spaces',
    );
  }
}
