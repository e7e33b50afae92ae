/**
 * Implements `ClientTransport` with gRPC, with no retries, and with one connection per node unless many calls wait.
 * An address may be a DNS name. grpc-js then
 * connects to the first record that accepts, tries the next one after 250 ms, and resolves the name again if none accepts or the
 * connection closes.
 */

import {
  type ChannelOptions,
  Client,
  type ClientReadableStream,
  credentials,
  Metadata,
  type ServiceError,
} from '@grpc/grpc-js';
import { abortReason, onAbort } from '../../env/on-abort.js';
import { Slab } from '../../env/slab.js';
import { RailkvError, type Reason } from '../../proto/errors.js';
import { NOTHING_READ_METADATA } from '../../proto/nothing-read.js';
import {
  CALLER_METADATA,
  CLUSTER_METADATA,
  type Method,
  STATUS_DETAILS_METADATA,
  TOKEN_METADATA,
  WAITING_CALLS,
} from '../../proto/services.js';
import { errorFromStatus } from '../../proto/status-details.js';
import type {
  Attempt,
  CallMetadata,
  ClientTransport,
  Credentials,
  OutgoingStream,
  StreamEvents,
} from '../client-transport.js';
import { closedError } from '../lifetime.js';
import type { SecurityOptions, TlsOptions } from '../options.js';
import { BidiCall } from './bidi-call.js';
import { callFailure } from './call-failure.js';
import { SecureChannels } from './channel-credentials.js';
import { ClosingCredentials } from './closing-credentials.js';
import { CONNECT_MS, Connection } from './connection.js';
import { FileCredentials } from './file-credentials.js';
import { bypassesProxy } from './proxy.js';

const CHANNEL: ChannelOptions = {
  'grpc.enable_retries': 0, // Channel retries cannot switch nodes, and would multiply the SDK's own.
  'grpc.enable_channelz': 0, // Channelz is not used, and costs memory for every call.
  'grpc.service_config_disable_resolution': 1,
  'grpc.dns_min_time_between_resolutions_ms': 2_000, // Finds replaced nodes sooner than the default of 30 s.
  'grpc.initial_reconnect_backoff_ms': 50, // A restarted node is back within seconds.
  'grpc.max_reconnect_backoff_ms': 1_000,
  'grpc.use_local_subchannel_pool': 1, // Otherwise a new channel would inherit the socket of one that is stuck.
  'grpc.keepalive_time_ms': 5_000, // Detects within 9 s that a peer has vanished, or that a firewall has forgotten the connection.
  'grpc.keepalive_timeout_ms': 4_000,
  'grpc.keepalive_permit_without_calls': 1, // Otherwise the first call after a pause would be the one that finds out.
  'grpc.max_receive_message_length': 16 * 1_024 * 1_024, // Replica scans arrive in large chunks.
  'grpc-node.flow_control_window': 4 * 1_024 * 1_024, // Allows a full-speed scan with a few ms of latency.
};

/** The longest that any call waits for a connection. */
const CONNECT_MS_MAX = 5_000;

/**
 * The most calls on one connection that wait for a change. Further ones get further connections, because a node allows 1,000
 * concurrent calls on each, and all other calls would queue behind them.
 */
const WAITING_PER_CONNECTION = 500;

/** A call that is cancelled when the transport closes. */
interface Cancellable {
  cancel(): void;
}

/** One of the connections to an address. */
interface Lane {
  readonly address: string;
  readonly connection: Connection;
  /** The calls on it that may wait for a change. */
  waiting: number;
}

export class GrpcTransport implements ClientTransport {
  readonly callersVary: boolean;
  readonly #files: FileCredentials;
  readonly #tls: (() => TlsOptions) | undefined;
  /** The options that `#tls` returned last, from which `#secure` was built. */
  #currentTls: TlsOptions | undefined;
  #secure: SecureChannels | undefined;
  readonly #token: () => string | undefined;
  readonly #connections = new Map<string, Lane[]>();
  readonly #calls = new Slab<Cancellable>();
  #credentials: Credentials = {};
  #closed = false;

  /** @throws RailkvError INVALID_REQUEST */
  constructor(options: SecurityOptions = {}) {
    this.#files = new FileCredentials(options);
    const { tls = this.#files.tls, token = this.#files.token } = options;
    if (token !== undefined && tls === undefined)
      throw new RailkvError(
        'INVALID_REQUEST',
        "a token would be sent unencrypted without TLS: also pass the cluster's CA certificate (tls.ca or files.ca)",
      );
    this.#tls = typeof tls === 'object' ? () => tls : tls;
    this.#reloadTls();
    this.callersVary = typeof options.token === 'function';
    this.#token = typeof token === 'function' ? token : () => token;
    this.#files.start();
  }

  credentials(): Credentials {
    try {
      this.#reloadTls();
      const token = this.#currentToken();
      if (token !== this.#credentials.token) this.#credentials = { token };
      return this.#credentials;
    } catch {
      return {}; // The new stream meets the same fault, and reports it to its requests.
    }
  }

  async unary<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    const waits = WAITING_CALLS.has(method.path);
    const lane = this.#lane(address, waits);
    if (waits) lane.waiting += 1;
    try {
      return await this.#unaryOn(lane, method, request, attempt);
    } finally {
      if (waits) lane.waiting -= 1;
    }
  }

  #unaryOn<Q, DQ extends Q, R, DR extends R>(
    lane: Lane,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    const { address } = lane;
    const { timeoutMs, signal } = attempt;
    return new Promise((resolve, reject) => {
      const bytes = method.requestSerialize(request); // grpc-js would report an encoding error as INTERNAL.
      this.#whenConnected(lane, attempt, reject, (channel, headers, deadline) => {
        const call = channel.makeUnaryRequest<Buffer, DR>(
          method.path,
          identity,
          method.responseDeserialize,
          bytes,
          headers,
          { deadline },
          (error, response) => {
            this.#calls.remove(place, call);
            stopListening();
            if (error === null && response !== undefined) resolve(response);
            else
              reject(signal?.aborted === true ? abortReason(signal) : this.#error(error, address, timeoutMs));
          },
        );
        const stopListening = onAbort(signal, () => call.cancel());
        const place = this.#calls.add(call);
      });
    });
  }

  async *serverStream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): AsyncGenerator<DR, void, undefined> {
    const { timeoutMs, signal } = attempt;
    const bytes = method.requestSerialize(request);
    // The listener catches an error that precedes the iteration, and ignores the one that cancelling causes.
    const errors: Error[] = [];
    const call = await new Promise<ClientReadableStream<DR>>((resolve, reject) =>
      this.#whenConnected(this.#lane(address), attempt, reject, (channel, headers, deadline) =>
        resolve(
          channel
            .makeServerStreamRequest<Buffer, DR>(
              method.path,
              identity,
              method.responseDeserialize,
              bytes,
              headers,
              { deadline },
            )
            .on('error', (error) => errors.push(error)),
        ),
      ),
    );
    const stopListening = onAbort(signal, () => call.cancel());
    const place = this.#calls.add(call);
    try {
      if (errors[0] !== undefined) throw errors[0];
      for await (const message of call) yield message as DR;
    } catch (error) {
      throw signal?.aborted === true ? abortReason(signal) : this.#error(error, address, timeoutMs);
    } finally {
      stopListening();
      this.#calls.remove(place, call);
      call.cancel();
    }
  }

  /**
   * Calls `start` once the address is connected or has refused the connection, and otherwise `fail`. Connecting may take half of the
   * attempt, within the limits CONNECT_MS and CONNECT_MS_MAX, so that the caller has time left for another address.
   * @throws RailkvError if the token is invalid, or the reason of a signal that has aborted.
   */
  #whenConnected(
    { address, connection }: Lane,
    { metadata, timeoutMs, signal }: Attempt,
    fail: (error: Error) => void,
    start: (channel: Client, headers: Metadata, deadline: number) => void,
  ): void {
    if (signal?.aborted === true) throw abortReason(signal);
    const headers = this.#headers(metadata);
    const deadline = Date.now() + timeoutMs;
    const limitMs = Math.min(timeoutMs, CONNECT_MS_MAX, Math.max(CONNECT_MS, timeoutMs / 2));
    const stopListening = onAbort(signal, () => {
      stopWaiting();
      fail(abortReason(signal));
    });
    const stopWaiting = connection.wait(limitMs, (channel) => {
      stopListening();
      if (channel !== undefined) start(channel, headers, deadline);
      else if (this.#closed) fail(closedError());
      else
        fail(
          new RailkvError(
            limitMs < timeoutMs ? 'UNREACHABLE' : 'DEADLINE_EXCEEDED',
            `could not connect to ${address} within ${Math.round(limitMs)} ms`,
            { metadata: NOTHING_READ_METADATA },
          ),
        );
    });
  }

  stream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    events: StreamEvents<DR>,
    metadata: CallMetadata,
  ): OutgoingStream<Q> {
    let connection: Connection;
    let headers: Metadata;
    try {
      connection = this.#lane(address).connection;
      headers = this.#headers(metadata);
    } catch (error) {
      return unopened(() =>
        events.closed(error instanceof RailkvError ? error : this.#error(error, address)),
      );
    }
    const call = new BidiCall<Q, DR>(connection, method, headers, {
      ...events,
      opened: () => events.opened(),
      closed: (error) => {
        this.#calls.remove(place, call);
        events.closed(error === undefined ? undefined : this.#error(error, address));
      },
    });
    const place = this.#calls.add(call);
    return call;
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#files.stop();
    for (const call of this.#calls) call.cancel();
    this.#closeConnections();
  }

  #closeConnections(): void {
    const connections = [...this.#connections.values()].flat();
    this.#connections.clear();
    for (const { connection } of connections) connection.close();
  }

  #headers({ caller, cluster, credentials: pinned }: CallMetadata): Metadata {
    const metadata = new Metadata();
    metadata.set(CALLER_METADATA, caller);
    if (cluster !== undefined) metadata.set(CLUSTER_METADATA, cluster);
    const token = pinned?.token ?? this.#currentToken();
    if (token !== undefined) metadata.set(TOKEN_METADATA, `Bearer ${token}`);
    return metadata;
  }

  /** Validates the token before it is sent, because the grpc-js error for an invalid header would contain the secret token. */
  #currentToken(): string | undefined {
    let token: string | undefined;
    try {
      token = this.#token();
    } catch (cause) {
      const why = Error.isError(cause) ? cause.message : String(cause);
      throw notSent('UNAUTHENTICATED', `the token function failed: ${why}`, cause);
    }
    if (token === undefined || TOKEN.test(token)) return token;
    throw notSent('INVALID_REQUEST', 'the token contains a space, a line break or a non-ASCII character');
  }

  #error(error: unknown, address: string, timeoutMs?: number): RailkvError {
    const isSecure = this.#secure !== undefined;
    const call = { address, isSecure, ...(timeoutMs !== undefined && { timeoutMs }) };
    return this.#files.withPath(fromServiceError(error, call));
  }

  /**
   * Switches to new channels if the application's TLS options have changed. Calls in progress finish on their old connections.
   * @throws RailkvError INVALID_REQUEST.
   */
  #reloadTls(): void {
    const tls = this.#tls?.();
    if (tls === undefined || tls === this.#currentTls) return;
    this.#secure = new SecureChannels(tls);
    this.#currentTls = tls;
    this.#credentials = { ...this.#credentials };
    this.#closeConnections();
  }

  /** @throws RailkvError if the transport is closed or its credentials are invalid. */
  #lane(address: string, waits = false): Lane {
    if (this.#closed) throw closedError();
    this.#reloadTls();
    const lanes = this.#connections.get(address) ?? [];
    const known = lanes.find(({ waiting }) => !waits || waiting < WAITING_PER_CONNECTION);
    if (known !== undefined) return known;
    const secure = this.#secure?.to(address);
    const options = {
      ...CHANNEL,
      ...secure?.options,
      'grpc.enable_http_proxy': bypassesProxy(address, process.env) ? 0 : 1,
    };
    const closing = new ClosingCredentials(secure?.credentials ?? credentials.createInsecure());
    const connection = new Connection(() => new Client(address, closing, options));
    const lane = { address, connection, waiting: 0 };
    this.#connections.set(address, [...lanes, lane]);
    return lane;
  }
}

const identity = (bytes: Buffer): Buffer => bytes;

const TOKEN = /^[\x21-\x7e]+$/; // The token is sent as an HTTP header.

function notSent(reason: Reason, what: string, cause?: unknown): RailkvError {
  return new RailkvError(reason, `${what}; nothing was sent`, { metadata: NOTHING_READ_METADATA, cause });
}

/** Returns a stand-in for a stream that could not be started. It reports the failure asynchronously, like any other stream. */
function unopened(report: () => void): OutgoingStream<unknown> {
  let cancelled = false;
  setImmediate(() => {
    if (!cancelled) report();
  });
  return {
    write: () => false,
    end: () => {},
    cancel: () => {
      cancelled = true;
    },
  };
}

/** @param error A ServiceError from grpc-js, or null if the call ended successfully but without a message. */
function fromServiceError(
  error: unknown,
  call: { readonly address: string; readonly isSecure: boolean; readonly timeoutMs?: number },
): RailkvError {
  if (!Error.isError(error) || !('code' in error) || typeof error.code !== 'number') {
    return new RailkvError('INTERNAL', `the call to ${call.address} ended without a response`, {
      cause: error,
    });
  }
  const { code, details, metadata } = error as ServiceError;
  const [bytes] = metadata?.get(STATUS_DETAILS_METADATA) ?? [];
  const known = errorFromStatus(code, details, Buffer.isBuffer(bytes) ? bytes : undefined);
  if (bytes !== undefined || known.reason === 'MESSAGE_TOO_LARGE') return known;
  return callFailure(call, { code, details, reason: known.reason }, error);
}
