/**
 * Creates gRPC clients for a peer, and converts their errors. Frames and pulls use separate connections, because a snapshot on
 * the same connection would delay heartbeats.
 */
import { type ChannelOptions, Client, credentials, type ServiceError } from '@grpc/grpc-js';
import type { RailkvError } from '../../proto/errors.js';
import { STATUS_DETAILS_METADATA } from '../../proto/services.js';
import { errorFromStatus } from '../../proto/status-details.js';
import type { PeerAddress } from '../peer-transport.js';
import { type PeerTls, peerCredentials, peerServerName } from './peer-tls.js';

/** With these settings, a dead connection is detected within about eight seconds even when it is idle. */
const KEEPALIVE_MS = 5_000;
const KEEPALIVE_TIMEOUT_MS = 3_000;

/**
 * The HTTP/2 flow control window for frames and snapshots. With the default of 64 KiB, the round-trip time would limit
 * throughput.
 */
export const WINDOW_BYTES = 8 * 2 ** 20;

export type PeerChannelUse = 'frames' | 'pulls';

/** @param tls Undefined for plaintext. */
export function peerClient(
  { nodeId, address }: PeerAddress,
  use: PeerChannelUse,
  messageBytesMax: number,
  tls: PeerTls | undefined,
): Client {
  const options: ChannelOptions = {
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_retries': 0, // retries would buffer every message for the lifetime of the stream
    'grpc.enable_channelz': 0,
    'grpc.enable_http_proxy': 0,
    'grpc.service_config_disable_resolution': 1,
    'grpc.dns_min_time_between_resolutions_ms': 1_000, // notices DNS changes quickly (the default is 30 s)
    'grpc.initial_reconnect_backoff_ms': 50,
    'grpc.max_reconnect_backoff_ms': 1_000,
    'grpc.keepalive_time_ms': KEEPALIVE_MS,
    'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
    'grpc.keepalive_permit_without_calls': use === 'frames' ? 1 : 0,
    'grpc.max_receive_message_length': messageBytesMax,
    ...(tls === undefined ? {} : { 'grpc.ssl_target_name_override': peerServerName(nodeId) }),
    ...(use === 'pulls' ? { 'grpc-node.flow_control_window': WINDOW_BYTES } : {}),
  };
  const channel = tls === undefined ? credentials.createInsecure() : peerCredentials(tls, nodeId);
  return new Client(address, channel, options);
}

/** Keepalive options for the peer server, which must also detect dead connections. */
export const PEER_KEEPALIVE: ChannelOptions = {
  'grpc.keepalive_time_ms': KEEPALIVE_MS,
  'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
};

export function peerError(error: ServiceError): RailkvError {
  const [details] = error.metadata?.get(STATUS_DETAILS_METADATA) ?? [];
  return errorFromStatus(
    error.code,
    error.details,
    Buffer.isBuffer(details) ? details : undefined,
    'peerMessage',
  );
}
