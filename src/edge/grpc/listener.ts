/**
 * A gRPC server that accepts its own TCP connections and injects them into grpc-js, because grpc-js neither limits the number of
 * connections nor times out a connection that sends nothing. The client and peer servers each use one, with their own limits.
 */
import { type AddressInfo, createServer, type Server as NetServer, type Socket } from 'node:net';
import {
  type ConnectionInjector,
  Server,
  ServerCredentials,
  type ServerOptions,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { Env } from '../../env/env.js';
import { formatAddress, parseAddress } from '../address.js';
import { RefusingServer } from './refusing-server.js';
import { formatPeer, type PresentedCertificate, type TlsPolicy, TlsTerminator } from './tls-terminator.js';

export interface ListenerLimits {
  readonly connections: number;
  /** The maximum number of concurrent calls on one connection. */
  readonly streams: number;
  readonly messageBytes: number;
  /** A connection without calls is closed after this time. */
  readonly idleMs: number;
  /** A new connection is closed if it sends no bytes within this time. */
  readonly silentMs: number;
  /** A connection is closed this long after the CA of its certificate is removed. */
  readonly distrustedMs: number;
}

/** Where a listener logs that all its connections are in use. */
export interface FullWarning {
  readonly env: Pick<Env, 'clock' | 'log'>;
  /** The operator's next step. */
  readonly next: string;
}

/** A listener logs at most one such warning in this time. */
export const FULL_WARNING_MS = 60_000;

/** The server cannot listen on an address. The message names the address and the next step. */
export class ListenError extends Error {
  override readonly name = 'ListenError';

  constructor(
    readonly code: 'ADDRESS_IN_USE' | 'CANNOT_LISTEN',
    message: string,
    cause: unknown,
  ) {
    super(message, { cause });
  }
}

/** The memory limit for the streams of one connection. Without this option, grpc-js disables Node's limit altogether. */
const SESSION_MEMORY_MIB = 64;

interface Tls {
  readonly terminator: TlsTerminator;
  readonly refusing: RefusingServer;
}

export class GrpcListener {
  readonly server: Server;
  readonly #net: NetServer;
  readonly #injector: ConnectionInjector;
  readonly #sockets = new Set<Socket>();
  readonly #tls: Tls | undefined;
  /** The peer certificate of each TLS connection, keyed by remote address and port. */
  readonly #shown = new Map<string, { readonly socket: Socket; readonly shown: PresentedCertificate }>();
  #onEmpty: (() => void) | undefined;
  /** The number of connections that were closed immediately because the connection limit was reached. */
  rejectedConnections = 0;
  #warnedMs = -Infinity;

  constructor(
    private readonly limits: ListenerLimits,
    private readonly whenFull: FullWarning,
    options: ServerOptions = {},
    policy?: TlsPolicy,
  ) {
    this.server = new Server({
      'grpc.max_concurrent_streams': limits.streams,
      'grpc.max_receive_message_length': limits.messageBytes,
      'grpc.max_connection_idle_ms': limits.idleMs,
      'grpc-node.max_session_memory': SESSION_MEMORY_MIB,
      'grpc.enable_channelz': 0,
      ...options,
    });
    this.#injector = this.server.createConnectionInjector(ServerCredentials.createInsecure());
    this.#tls = policy === undefined ? undefined : this.#guard(policy);
    this.#net = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  }

  /** Registers a service. With TLS it is also registered on the `RefusingServer`, so that rejected clients get the reason. */
  addService(definition: ServiceDefinition, implementation: UntypedServiceImplementation): void {
    this.server.addService(definition, implementation);
    this.#tls?.refusing.addService(definition);
  }

  /**
   * Returns the certificate that was presented on a call's connection.
   * @param peer The result of the call's `getPeer()`.
   */
  certificateOf(peer: string): PresentedCertificate | undefined {
    return this.#shown.get(peer)?.shown;
  }

  #guard(policy: TlsPolicy): Tls {
    const refusing = new RefusingServer();
    const terminator = new TlsTerminator(
      policy,
      {
        welcome: (socket, shown) => {
          const peer = formatPeer(socket);
          // The close event of an earlier connection from the same port may still be pending. Always replace the entry, so that
          // this connection cannot inherit the earlier certificate.
          if (shown === undefined) this.#shown.delete(peer);
          else this.#shown.set(peer, { socket, shown });
          socket.once('close', () => {
            if (this.#shown.get(peer)?.socket === socket) this.#shown.delete(peer);
          });
          this.#injector.injectConnection(socket);
        },
        refuse: (socket, error) => refusing.refuse(socket, error),
        distrust: (socket) => this.#distrust(socket),
      },
      this.limits.silentMs,
    );
    return { terminator, refusing };
  }

  /** Marks a connection whose CA was removed, so that its calls fail with that reason, and closes it after `distrustedMs`. */
  #distrust(socket: Socket): void {
    const peer = formatPeer(socket);
    const held = this.#shown.get(peer);
    if (held?.socket === socket)
      this.#shown.set(peer, { socket, shown: { ...held.shown, distrusted: true } });
    setTimeout(() => socket.destroy(), this.limits.distrustedMs).unref();
  }

  get connections(): number {
    return this.#sockets.size;
  }

  /**
   * Starts listening and returns the bound address.
   * @param address `host:port`. With port 0 the system picks a free port.
   * @param what The name of the listener for error messages, such as "clients".
   * @throws ListenError
   */
  listen(address: string, what: string): Promise<string> {
    return listenOn(this.#net, address, what);
  }

  /** Stops accepting connections, waits up to `graceMs` for calls in progress, and then aborts the remaining ones. */
  async close(graceMs: number): Promise<void> {
    if (this.#net.listening) this.#net.close();
    this.#injector.drain(graceMs);
    await this.#emptied(graceMs);
    for (const socket of this.#sockets) socket.destroy();
    this.#injector.destroy();
    this.server.forceShutdown();
    this.#tls?.refusing.close();
  }

  #accept(socket: Socket): void {
    if (this.#sockets.size >= this.limits.connections) {
      this.#turnAway(socket);
      return;
    }
    this.#sockets.add(socket);
    const silent = setTimeout(() => {
      if (socket.bytesRead === 0) socket.destroy();
    }, this.limits.silentMs);
    silent.unref();
    socket.once('close', () => {
      clearTimeout(silent);
      this.#sockets.delete(socket);
      if (this.#sockets.size === 0) this.#onEmpty?.();
    });
    if (this.#tls === undefined) this.#injector.injectConnection(socket);
    else this.#tls.terminator.accept(socket);
  }

  #turnAway(socket: Socket): void {
    const { env, next } = this.whenFull;
    const nowMs = env.clock.monotonicMs();
    this.rejectedConnections += 1;
    if (nowMs - this.#warnedMs >= FULL_WARNING_MS) {
      this.#warnedMs = nowMs;
      env.log.warn(
        { port: socket.localPort, limit: this.limits.connections, refused: this.rejectedConnections, next },
        'connection limit reached: new connections are closed',
      );
    }
    socket.destroy();
  }

  async #emptied(graceMs: number): Promise<void> {
    if (this.#sockets.size === 0) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, graceMs);
      this.#onEmpty = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}

/**
 * @returns The bound address, in which port 0 is replaced by the port that the system chose.
 * @throws ListenError
 */
export async function listenOn(
  server: NetServer,
  address: string,
  what: string,
  backlog?: number,
): Promise<string> {
  const { host, port } = parseAddress(address) ?? { host: address, port: -1 };
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) => reject(listenError(address, what, error)));
    server.listen({ host, port, backlog }, resolve);
  });
  return formatAddress({ host, port: (server.address() as AddressInfo).port });
}

/**
 * Converts a socket error to a ListenError that suggests the next step.
 * @param what The name of the listener: "clients", "peers" or "http".
 */
export function listenError(address: string, what: string, error: NodeJS.ErrnoException): ListenError {
  const remedy =
    error.code === 'EADDRINUSE'
      ? 'the port is in use: stop the process that listens on it (another railkv?), or choose another port in cluster.yaml'
      : error.code === 'EACCES'
        ? 'permission denied: use a port above 1023'
        : `${error.message}: correct the address in cluster.yaml`;
  const code = error.code === 'EADDRINUSE' ? 'ADDRESS_IN_USE' : 'CANNOT_LISTEN';
  return new ListenError(code, `cannot listen for ${what} on ${address}: ${remedy}`, error);
}
