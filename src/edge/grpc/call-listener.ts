/** Where callers of services connect, whoever serves them: bounded, with TLS where there is any, and with health and reflection.
 *  Which methods there are is added by whoever owns it. */
import type { ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js';
import type { Env } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { Admission } from '../admission/admission.js';
import type { Audit } from '../identity/audit.js';
import { CallContexts, type ContextLimits, callerFromMetadata } from './call-context.js';
import { Health } from './health.js';
import { GrpcListener } from './listener.js';
import { asBytes, type CallEnded, type HandlerParts } from './method-handlers.js';
import { ReadingLimit } from './reading-limit.js';
import { addReflection } from './reflection.js';
import type { SecureIdentity } from './secure-identity.js';
import type { GatePolicy } from './tls-gate.js';

export interface CallListenerLimits extends ContextLimits {
  readonly clientConnections: number;
  /** Concurrent calls of one connection. */
  readonly clientStreams: number;
  /** Bytes of one request. */
  readonly clientMessage: number;
  /** ms, all of them */
  readonly clientIdle: number;
  readonly clientPing: number;
  readonly requestRead: number;
  readonly drain: number;
}

export interface CallListenerParts {
  readonly env: Pick<Env, 'clock' | 'log'>;
  readonly clusterId: string;
  readonly admission: Admission;
  readonly limits: CallListenerLimits;
  readonly ended?: CallEnded;
  readonly audit?: Audit;
  /** Absent: plain text, and callers are who they say they are. */
  readonly security?: ClientSecurity | undefined;
}

export interface ClientSecurity {
  readonly policy: GatePolicy;
  readonly identity: SecureIdentity;
}

/** How often waiting calls, untaken answers and who holds a stream open are looked at. */
const SWEEP_MS = 500;
/** Long enough for its streams to be told. */
const DISTRUSTED_MS = 3 * SWEEP_MS;

export class CallListener {
  /** For the handlers of its methods. */
  readonly handlers: HandlerParts;
  readonly #listener: GrpcListener;
  readonly #reading: ReadingLimit;
  readonly #health: Health;
  #stopping = false;
  #stopped = false;

  /** @param names of the services that it will serve, such as `railkv.v1.Tickets`
   *  @param sweep called at a steady pace while it listens */
  constructor(
    private readonly parts: CallListenerParts,
    names: readonly string[],
    private readonly sweep: () => void = () => {},
  ) {
    const { env, limits, clusterId, admission } = parts;
    this.#reading = new ReadingLimit(limits.requestRead, env.clock.monotonicMs);
    this.#listener = new GrpcListener(
      {
        connections: limits.clientConnections,
        streams: limits.clientStreams,
        messageBytes: limits.clientMessage,
        idleMs: limits.clientIdle,
        silentMs: limits.requestRead,
        distrustedMs: DISTRUSTED_MS,
      },
      {
        interceptors: [this.#reading.interceptor],
        'grpc.keepalive_time_ms': limits.clientPing,
        'grpc.keepalive_timeout_ms': limits.clientPing,
      },
      parts.security?.policy,
    );
    const identity =
      parts.security?.identity.of((peer) => this.#listener.shownBy(peer)) ?? callerFromMetadata;
    this.handlers = {
      contexts: new CallContexts(clusterId, identity, limits, env.clock.wallMs, parts.audit),
      admission,
      reading: this.#reading,
      clock: env.clock,
      log: env.log,
      ended: parts.ended ?? (() => {}),
      audit: parts.audit ?? (() => {}),
      checkOpen: () => this.#checkOpen(),
    };
    this.#health = new Health(names);
    this.#health.addTo(this.#listener.server);
    addReflection(this.#listener.server, names);
  }

  /** @param methods as in src/proto/services.ts */
  add(
    methods: Readonly<Record<string, Parameters<typeof asBytes>[0]>>,
    handlers: UntypedServiceImplementation,
  ): void {
    const definition: ServiceDefinition = Object.fromEntries(
      Object.entries(methods).map(([name, method]) => [name, asBytes(method)]),
    );
    this.#listener.addService(definition, handlers);
  }

  /** @returns the address it listens on. @throws ListenError */
  async start(address: string): Promise<string> {
    const bound = await this.#listener.listen(address, 'clients');
    this.#sweepAgain();
    return bound;
  }

  /** What grpc.health.v1 says of the process and each of its services. */
  setServing(serving: boolean): void {
    this.#health.setServing(serving);
  }

  /** Refuses new calls, lets those in progress end within `limits.drain`, then closes. */
  async stop(): Promise<void> {
    this.#stopping = true;
    this.#health.end();
    await this.#listener.close(this.parts.limits.drain);
    this.#stopped = true;
  }

  figures(): { connections: number; turnedAway: number } {
    return { connections: this.#listener.connections, turnedAway: this.#listener.turnedAway };
  }

  #checkOpen(): void {
    if (this.#stopping)
      throw new RailkvError('SHUTTING_DOWN', 'this server stops: nothing was done; go on elsewhere');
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
