/** Classifies the errors of a NATS server as permanent (an operator must fix the cause) or transient. */
import { JetStreamApiCodes, JetStreamApiError } from '@nats-io/jetstream';
import { errors, type NatsConnection } from '@nats-io/transport-node';
import { describe } from '../../../env/describe.js';

/** A permanent error from the NATS server, which retrying will not fix. `next` is the step that the operator should take. */
export class QueueRefused extends Error {
  override readonly name = 'QueueRefused';

  constructor(
    message: string,
    readonly next: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/**
 * The JetStream error codes that are transient although their status is not 503: no peers to place the stream on, no leader, an
 * offline stream and an offline consumer. Otherwise the status decides. JetStream uses 503 for a NATS cluster that is starting or
 * has no leader, and 500 for an exceeded limit.
 */
const TRANSIENT_CODES: readonly number[] = [10_005, 10_009, 10_118, 10_119];
const UNAVAILABLE = 503;

/** Matches the errors of a server without TLS and of an untrusted certificate, but not a connection that broke during the handshake. */
const TLS_FAULT = /'tls'|certificate|altnames/i;

/**
 * Returns a function that reports the first permission violation on the connection. This is needed because the server reports a
 * violation as a connection event. The request that caused it gets no error, and only times out.
 */
export function watchPermissions(connection: NatsConnection): () => Error | undefined {
  let violation: Error | undefined;
  void (async () => {
    for await (const status of connection.status())
      if (status.type === 'error' && status.error instanceof errors.PermissionViolationError)
        violation ??= status.error;
  })();
  return () => violation;
}

/** @returns undefined if the error may be transient. */
export function refusalOf(error: unknown, stream: string, subject: string): QueueRefused | undefined {
  const why = describe(error);
  const refused = (message: string, next: string) => new QueueRefused(message, next, { cause: error });
  if (error instanceof QueueRefused) return error;
  if (error instanceof errors.AuthorizationError)
    return refused(
      `authentication with the NATS server failed: ${why}`,
      'put the user name in the address (nats://NAME@HOST:PORT), and name a file with the password in services.queuePasswordFrom',
    );
  if (error instanceof errors.PermissionViolationError)
    return refused(
      `the NATS user lacks a permission: ${why}`,
      `allow the user to publish to ${subject}.>, $JS.API.> and $JS.ACK.>, and to subscribe to _INBOX.>`,
    );
  const isWithout =
    (error instanceof Error && error.name === 'JetStreamNotEnabled') ||
    (error instanceof JetStreamApiError && error.code === JetStreamApiCodes.JetStreamNotEnabledForAccount);
  if (isWithout)
    return refused(
      'the NATS server does not have JetStream enabled, which is needed to store events',
      'enable it: nats-server --jetstream --store_dir DIRECTORY',
    );
  if (error instanceof JetStreamApiError)
    return error.status === UNAVAILABLE || TRANSIENT_CODES.includes(error.code)
      ? undefined
      : refused(
          `the NATS server rejected the stream ${stream} or its consumer: ${why}`,
          'check its limits with nats account info, and its existing streams with nats stream ls',
        );
  if (TLS_FAULT.test(why))
    return refused(
      `TLS with the NATS server failed: ${why}`,
      'use nats:// for a server without TLS, and name a private CA in NODE_EXTRA_CA_CERTS',
    );
  return undefined;
}
