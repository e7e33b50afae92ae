/** Finds out whether this client can use one node, with a request that the node serves from memory. */
import { RailkvError } from '../../proto/errors.js';
import { PLACEMENT } from '../../proto/services.js';
import type { CallMetadata, ClientTransport } from '../client-transport.js';
import { clusterFrom } from './cluster-results.js';
import type { NodeDirectory } from './node-directory.js';

const PROBE_MS = 2_000;

/** A node that rejects a request with one of these reasons is reachable, and serves other requests. */
const BUSY: ReadonlySet<string> = new Set(['SERVER_BUSY', 'RATE_LIMITED']);

interface Prober {
  readonly transport: ClientTransport;
  readonly directory: NodeDirectory;
  readonly metadata: CallMetadata;
}

/**
 * Probes an address, and records the result in the directory.
 * @returns The error that makes the node unusable, or undefined if it is usable. The promise never rejects.
 */
export async function probeNode(
  { transport, directory, metadata }: Prober,
  address: string,
): Promise<RailkvError | undefined> {
  try {
    const response = await transport.unary(
      address,
      PLACEMENT.getCluster,
      {},
      { metadata, timeoutMs: PROBE_MS },
    );
    const { clusterId, nodes, revision } = clusterFrom(response);
    if (clusterId === metadata.cluster) directory.learnNodes(nodes, revision);
  } catch (cause) {
    const error =
      cause instanceof RailkvError
        ? cause
        : new RailkvError('INTERNAL', `${address} could not be probed`, { cause });
    if (!BUSY.has(error.reason)) {
      directory.markUnavailable(address);
      return error;
    }
  }
  directory.markAvailable(address);
  return undefined;
}
