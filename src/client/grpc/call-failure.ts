/**
 * Builds the error for a call that failed before any node responded. The messages of grpc-js, Node and OpenSSL are replaced with
 * clearer ones, and the original error is kept as the cause.
 */
import { faultMetadata } from '../../proto/connection-faults.js';
import { RailkvError, type Reason } from '../../proto/errors.js';
import { certificateFault, connectionHint } from './channel-credentials.js';

const CANCELLED = 1;
const LOST = 'the connection was lost';

/**
 * Matches the texts with which grpc-js reports a broken HTTP/2 stream or connection as INTERNAL or CANCELLED. Overload causes them: for
 * example, Node.js ends a connection on which about a thousand calls time out together. As with any lost connection, the call may have run.
 */
const RESET = /^(Received RST_STREAM|Failed to start HTTP\/2 stream|Write error|Call cancelled)/;

/** Maps the text of a connection error to an explanation. The first match wins. */
const CONNECTION: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'connection refused'],
  [/ENOTFOUND|EAI_AGAIN|EAI_NODATA|name resolution/i, 'its host name cannot be resolved'],
  [/ETIMEDOUT|in time|timed? ?out|ping/i, 'the connection timed out'],
  [/EHOSTUNREACH|ENETUNREACH|EHOSTDOWN/, 'no route to the host'],
  [/EACCES|EPERM/, 'this machine does not allow the connection'],
  [/ECONNRESET|EPIPE|dropped|socket|GOAWAY|RST_STREAM|disconnect|closed|gone/i, LOST],
  [/certificate|altname|SSL|TLS|wrong version number|alert|handshake/i, 'the TLS handshake failed'],
  // grpc-js reports this if the server accepts the connection and closes it without an error.
  [/Failed to connect/, LOST],
];

/**
 * @param call `timeoutMs` is the call's timeout, if it had one.
 * @param status The gRPC status code and text, and the reason that is closest to that code.
 * @param cause The original error.
 */
export function callFailure(
  call: { readonly address: string; readonly isSecure: boolean; readonly timeoutMs?: number },
  status: { readonly code: number; readonly reason: Reason; readonly details: string },
  cause: unknown,
): RailkvError {
  const { reason, code, details } = status;
  if (reason === 'INTERNAL' && RESET.test(details))
    return new RailkvError('UNREACHABLE', `${call.address} cannot be reached: ${LOST}`, {
      metadata: faultMetadata('connection_lost'),
      cause,
    });
  if (code === CANCELLED)
    return new RailkvError(reason, `the call to ${call.address} was cancelled`, { cause });
  if (reason !== 'UNREACHABLE')
    return new RailkvError(reason, failureMessage(call, reason, details), { cause });
  const [, what] = CONNECTION.find(([pattern]) => pattern.test(details)) ?? [];
  const why = `${what === undefined ? '' : `: ${what}`}${connectionHint(details, call.isSecure)}`;
  const certificate = call.isSecure ? certificateFault(details) : undefined;
  const metadata = faultMetadata(what === LOST ? 'connection_lost' : undefined, certificate);
  return new RailkvError(reason, `${call.address} cannot be reached${why}`, { metadata, cause });
}

function failureMessage(
  { address, timeoutMs }: Parameters<typeof callFailure>[0],
  reason: Reason,
  details: string,
): string {
  switch (reason) {
    case 'DEADLINE_EXCEEDED': {
      const within = timeoutMs === undefined ? 'in time' : `within ${Math.round(timeoutMs)} ms`;
      return /LB pick|name resolution|subchannel/i.test(details) && !/remote_addr/.test(details)
        ? `could not connect to ${address} ${within}`
        : `${address} did not respond ${within}`;
    }
    case 'SERVER_BUSY':
      return `${address} is too busy to accept the call`;
    case 'NOT_IMPLEMENTED':
      return `${address} does not implement this method: check that this is a node's client address and not its peer address; otherwise it runs another version, or is not a railkv node`;
    case 'UNAUTHENTICATED':
    case 'PERMISSION_DENIED':
      return `the call to ${address} was rejected by a proxy or other intermediary, not by a railkv node`;
    case 'INVALID_REQUEST':
      return `${address} could not decode the request`;
    default:
      return `the call to ${address} ended without a response`;
  }
}
