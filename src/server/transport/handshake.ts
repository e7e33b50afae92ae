/**
 * Encodes the peer handshake for gRPC. Calls other than the Exchange stream carry their Hello in metadata. A rejected Hello is
 * returned as PEER_REFUSED, with the specific reason in the error's metadata.
 */
import { Metadata } from '@grpc/grpc-js';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import type { HelloRefusal } from '../peer-transport.js';

const HELLO_METADATA = 'x-railkv-hello-bin';
const REFUSAL = 'refusal';

const REASONS: readonly HelloRefusal['reason'][] = [
  'WRONG_CLUSTER',
  'OLD_COPY',
  'OTHER_COPY',
  'UNKNOWN_NODE',
  'PROTOCOL',
  'NODE_LOST',
  'RECOVERED_APART',
  'CERTIFICATE',
  'REMOVED',
  'HEARD_ELSEWHERE',
  'TOO_OLD',
];

export function helloMetadata(hello: pb.Hello.$Properties): Metadata {
  const metadata = new Metadata();
  metadata.set(HELLO_METADATA, Buffer.from(pb.Hello.encode(hello).finish()));
  return metadata;
}

/** @throws RailkvError PEER_REFUSED if the Hello is missing or malformed. */
export function helloOf(metadata: Metadata): pb.Hello {
  const [value] = metadata.get(HELLO_METADATA);
  if (!Buffer.isBuffer(value)) throw protocolError('a call between nodes has to carry a Hello');
  try {
    return pb.Hello.decode(value);
  } catch (error) {
    throw protocolError('the Hello cannot be read', error);
  }
}

export function protocolError(message: string, cause?: unknown): RailkvError {
  return new RailkvError('PEER_REFUSED', `${message}: run the same version of railkv on all nodes`, {
    metadata: { [REFUSAL]: 'PROTOCOL' },
    cause,
  });
}

export function errorFromRefusal(refusal: HelloRefusal): RailkvError {
  return new RailkvError('PEER_REFUSED', refusal.message, { metadata: { [REFUSAL]: refusal.reason } });
}

/** @returns The handshake rejection in the error, or undefined for any other error. */
export function refusalFromError(error: RailkvError): HelloRefusal | undefined {
  if (error.reason !== 'PEER_REFUSED') return undefined;
  const reason = REASONS.find((known) => known === error.metadata[REFUSAL]) ?? 'PROTOCOL';
  return { reason, message: error.message };
}
