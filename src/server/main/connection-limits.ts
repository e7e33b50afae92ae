/** Fits a node's listeners into its file descriptors. The store comes first, then the peers, and the clients get the rest. */
import { fitConnections } from '../../edge/grpc/descriptors.js';
import { HTTP_CONNECTIONS_MAX } from '../../edge/http/http-server.js';
import { PEER_CONNECTIONS_MAX } from '../transport/peer-server.js';

/** LevelDB keeps table files open with up to this share of the process's limit. */
const STORE_SHARE = 1 / 5;
const PEER_SHARE = 1 / 12;
/** Each peer opens two connections, and may replace them before the old ones have closed. */
const CONNECTIONS_PER_PEER = 4;

export interface ConnectionLimits {
  readonly clients: number;
  readonly peers: number;
}

/**
 * @param clients The value of `limits.clientConnections`.
 * @param nodes The number of nodes in the cluster.
 * @param limit The process's limit of file descriptors.
 */
export function connectionLimits(clients: number, nodes: number, limit: number): ConnectionLimits {
  const peers = Math.min(
    PEER_CONNECTIONS_MAX,
    Math.max(Math.floor(limit * PEER_SHARE), nodes * CONNECTIONS_PER_PEER),
  );
  // The peers count twice, because this node also dials each of them.
  const reserved = limit * STORE_SHARE + HTTP_CONNECTIONS_MAX + 2 * peers;
  return { clients: fitConnections(clients, limit, reserved), peers };
}
