/**
 * Connects a service process to its cluster, and waits if the nodes are not up yet. The cluster must have the configured id,
 * because a cluster restored from a snapshot has the same orders under a different id, and must not send notifications or move
 * money for them.
 */

import type { Cluster, RailkvClient } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import type { Env } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import { RailkvError } from '../../../proto/errors.js';

/** The services cannot start. `next` is the step that the operator should take. */
export class ServicesStartError extends Error {
  override readonly name = 'ServicesStartError';

  constructor(
    readonly code: 'CLUSTER_NOT_NAMED' | 'WRONG_CLUSTER' | 'QUEUE_REFUSED',
    message: string,
    readonly next: string,
  ) {
    super(message);
  }
}

export interface ConnectClusterOptions {
  /** Resolves once a node has answered. */
  readonly connect: () => Promise<RailkvClient>;
  /** The expected cluster id, or undefined if none is configured. */
  readonly clusterId: string | undefined;
  /** Called with the reason why the cluster is unavailable, whenever that reason changes. */
  readonly waiting: (why: string) => void;
}

export interface ConnectedCluster {
  readonly railkv: RailkvClient;
  readonly clusterId: string;
  readonly nodes: Cluster['nodes'];
}

const RETRY_MS = 500;

/**
 * Retries until the cluster responds.
 * @throws ServicesStartError if the cluster id does not match, or a RailkvError that retrying cannot fix.
 */
export async function connectCluster(
  options: ConnectClusterOptions,
  env: Pick<Env, 'clock'>,
): Promise<ConnectedCluster> {
  const connected = await waitForCluster(options, env);
  try {
    checkCluster(connected.clusterId, options.clusterId);
    return connected;
  } catch (error) {
    await connected.railkv.close();
    throw error;
  }
}

/**
 * Retries until a cluster responds, whatever its id is.
 * @throws RailkvError that retrying cannot fix.
 */
export async function waitForCluster(
  { connect, waiting }: Omit<ConnectClusterOptions, 'clusterId'>,
  env: Pick<Env, 'clock'>,
): Promise<ConnectedCluster> {
  let reported = '';
  for (;;) {
    try {
      const client = await connect();
      try {
        const { clusterId, nodes, revision } = await client.cluster.describe();
        if (revision === 0)
          throw new RailkvError(
            'UNREACHABLE',
            'the node has no state of group 0 yet: is a majority of the nodes up?',
          );
        return { railkv: client, clusterId, nodes };
      } catch (error) {
        await client.close();
        throw error;
      }
    } catch (error) {
      if (!(error instanceof RailkvError) || !isTransient(error)) throw error;
      const why = describe(error);
      if (why !== reported) waiting(why);
      reported = why;
    }
    await sleep(env.clock, RETRY_MS);
  }
}

/** Whether an error is transient. Nodes that are starting are first unreachable, and then have no leaders yet. */
const isTransient = ({ reason, retry }: RailkvError): boolean =>
  retry === 'later' || retry === 'elsewhere' || reason === 'DEADLINE_EXCEEDED';

function checkCluster(found: string, named: string | undefined): void {
  if (found === named) return;
  if (named === undefined)
    throw new ServicesStartError(
      'CLUSTER_NOT_NAMED',
      `no cluster id is configured, so these services will not charge or notify the buyers of cluster ${found}`,
      `if this is the live cluster and not a restored copy, pass --cluster-id ${found}, or set clusterId: ${found} under services in the cluster file`,
    );
  throw new ServicesStartError(
    'WRONG_CLUSTER',
    `these services are configured for cluster ${named}, but reached cluster ${found}: nothing was sent, and no money was moved`,
    `check the addresses; if ${found} is a restored copy that replaces ${named}, pass --cluster-id ${found}`,
  );
}
