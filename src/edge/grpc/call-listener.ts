/**
 * The client-facing gRPC listener that both nodes and service processes use. It provides connection and message limits, optional
 * TLS, health checks and reflection. Its owner registers the methods with `add`.
 */
import type { ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js';
import type { Env } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { Admission } from '../admission/admission.js';
import type { Audit } from '../identity/audit.js';
import { CallContexts, type ContextLimits, callerFromMetadata } from './call-context.js';
import { Health } from './health.js';
import { GrpcListener } from './listener.js';
import { allowLongDeadlines } from './long-deadlines.js';
import { asBytes, type CallEnded, type HandlerParts } from './method-handlers.js';
import { rejectOversized } from './oversized-requests.js';
import { addReflection } from './reflection.js';
import { RequestTimeout } from './request-timeout.js';
import type { SecureIdentity } from './secure-identity.js';
import type { TlsPolicy } from './tls-terminator.js';

export interface CallListenerLimits extends ContextLimits {
  readonly clientConnections: number;
  /** The maximum number of concurrent calls on one connection. */
  readonly clientStreams: number;
  /** The maximum size of one request in bytes. */
  readonly clientMessage: number;
  /** An idle connection is closed after this time. `clientIdle` and the limits below it are in milliseconds. */
  readonly clientIdle: number;
  readonly clientPing: number;
  readonly requestRead: number;
  readonly drain: number;
}

export interface CallListenerParts {
  /** False omits server reflection, whose setup blocks the thread for about 100 ms. */
  readonly reflection?: boolean;
  readonly env: Pick<Env, 'clock' | 'log'>;
  readonly clusterId: string;
  readonly admission: Admission;
  readonly limits: CallListenerLimits;
  readonly ended?: CallEnded;
  readonly audit?: Audit;
  readonly isPaid?: HandlerParts['isPaid'];
  /** If absent, the listener uses plain text and trusts the name that each caller claims. */
  readonly security?: ClientSecurity | undefined;
}

export interface ClientSecurity {
  readonly policy: TlsPolicy;
  readonly identity: SecureIdentity;
}

/** How often the listener checks for calls whose request has not arrived, stalled streams and expired credentials. */
const SWEEP_MS = 500;
/**
 * How long a connection stays open after its CA is removed. It spans several periodic checks (SWEEP_MS), so that the connection's
 * streams fail with an authentication error before it is closed.
 */
const DISTRUSTED_MS = 3 * SWEEP_MS;

export class CallListener {
  /** The dependencies that method handlers need. */
  readonly handlers: HandlerParts;
  readonly #listener: GrpcListener;
  readonly #reading: RequestTimeout;
  readonly #health: Health;
  #stopping = false;
  #stopped = false;

  /**
   * @param names The gRPC services that the listener will serve, such as `railkv.v1.Tickets`.
   * @param sweep Called periodically while the listener is running.
   */
  constructor(
    private readonly parts: CallListenerParts,
    names: readonly string[],
    private readonly sweep: () => void = () => {},
  ) {
    const { env, limits, clusterId, admission } = parts;
    allowLongDeadlines(env.log);
    this.#reading = new RequestTimeout(limits.requestRead, env.clock.monotonicMs);
    this.#listener = new GrpcListener(
      {
        connections: limits.clientConnections,
        streams: limits.clientStreams,
        messageBytes: limits.clientMessage,
        idleMs: limits.clientIdle,
        silentMs: limits.requestRead,
        distrustedMs: DISTRUSTED_MS,
      },
      { env, next: 'close unused clients, or raise limits.clientConnections and the limit of open files' },
      {
        interceptors: [rejectOversized(limits.clientMessage), this.#reading.interceptor],
        'grpc.keepalive_time_ms': limits.clientPing,
        'grpc.keepalive_timeout_ms': limits.clientPing,
      },
      parts.security?.policy,
    );
    const identity =
      parts.security?.identity.of((peer) => this.#listener.certificateOf(peer)) ?? callerFromMetadata;
    this.handlers = {
      contexts: new CallContexts(clusterId, identity, limits, env.clock.wallMs, parts.audit),
      admission,
      reading: this.#reading,
      clock: env.clock,
      log: env.log,
      ended: parts.ended ?? (() => {}),
      audit: parts.audit ?? (() => {}),
      isPaid: parts.isPaid ?? (() => false),
      checkOpen: () => this.#checkOpen(),
    };
    this.#health = new Health(names);
    this.#health.addTo(this.#listener.server);
    if (parts.reflection !== false) addReflection(this.#listener.server, names);
  }

  /**
   * Registers one gRPC service.
   * @param methods A method table from src/proto/services.ts.
   */
  add(
    methods: Readonly<Record<string, Parameters<typeof asBytes>[0]>>,
    handlers: UntypedServiceImplementation,
  ): void {
    const definition: ServiceDefinition = Object.fromEntries(
      Object.entries(methods).map(([name, method]) => [name, asBytes(method)]),
    );
    this.#listener.addService(definition, handlers);
  }

  /**
   * Starts listening and returns the bound address.
   * @throws ListenError
   */
  async start(address: string): Promise<string> {
    const bound = await this.#listener.listen(address, 'clients');
    this.#sweepAgain();
    return bound;
  }

  /** Sets the status that grpc.health.v1 reports for the process and for each of its services. */
  setServing(serving: boolean, except?: readonly string[]): void {
    this.#health.setServing(serving, except);
  }

  /** Rejects new calls, waits up to `limits.drain` for calls in progress, and then closes all connections. */
  async stop(): Promise<void> {
    this.#stopping = true;
    this.#health.end();
    await this.#listener.close(this.parts.limits.drain);
    this.#stopped = true;
  }

  stats(): { connections: number; rejectedConnections: number } {
    return {
      connections: this.#listener.connections,
      rejectedConnections: this.#listener.rejectedConnections,
    };
  }

  #checkOpen(): void {
    if (this.#stopping)
      throw new RailkvError(
        'SHUTTING_DOWN',
        'this server is shutting down and did not process the request: use another server',
      );
  }

  #sweepAgain(): void {
    this.parts.env.clock.after(SWEEP_MS, () => {
      if (this.#stopped) return;
      this.#reading.sweep();
      this.sweep();
      this.#sweepAgain();
    });
  }
}
