/** Test helpers: a ClientServer on a free port with stub services that the test supplies, and a client for it. */
import { Client, credentials, type ServiceError } from '@grpc/grpc-js';
import { Admission } from '../../edge/admission/admission.js';
import { callerMetadata, railkvError, testEnv } from '../../edge/grpc/testing.js';
import type { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { TICKETS } from '../../proto/services.js';
import { DEFAULT_LIMITS, type Limits } from '../config/limits.js';
import type { Services } from '../node-api.js';
import { relayTo } from '../relay/testing.js';
import { ClientServer } from './client-server.js';

type Partly<T> = { readonly [K in keyof T]?: Partial<T[K]> };

/** Stands in for a method that the test did not supply. A call to it fails like an internal error. */
function missing(): never {
  throw new TypeError('the test provides no such method');
}

function services(given: Partly<Services>): Services {
  const part = <T extends object>(some: Partial<T> | undefined): T =>
    new Proxy((some ?? {}) as T, { get: (target, name) => Reflect.get(target, name) ?? missing });
  return {
    tickets: part(given.tickets),
    kv: part(given.kv),
    changes: part(given.changes),
    placement: part(given.placement),
    admin: part(given.admin),
    operations: part(given.operations),
    owed: part(given.owed),
    forwarding: part(given.forwarding),
    typed: part(given.typed),
  };
}

export class TestServer {
  readonly ended: string[] = [];
  readonly #clients: Client[] = [];

  private constructor(
    readonly server: ClientServer,
    readonly admission: Admission,
    readonly address: string,
    ended: string[],
  ) {
    this.ended = ended;
  }

  static async start(
    given: Partly<Services>,
    limits: Partial<Limits> = {},
    at = '127.0.0.1:0',
  ): Promise<TestServer> {
    const all = { ...DEFAULT_LIMITS, ...limits };
    const admission = new Admission({ limits: all, nowMs: testEnv.clock.monotonicMs, random: () => 0.5 });
    const ended: string[] = [];
    const server = new ClientServer({
      env: testEnv,
      clusterId: 'c-1',
      relay: relayTo(services(given)),
      admission,
      limits: all,
      ended: (path, reason) => ended.push(`${path.split('/').at(-1)} ${reason}`),
    });
    const address = await server.start(at);
    server.setServing(true);
    return new TestServer(server, admission, address, ended);
  }

  client(): Client {
    const client = new Client(this.address, credentials.createInsecure(), {
      'grpc.use_local_subchannel_pool': 1,
    });
    this.#clients.push(client);
    return client;
  }

  async stop(): Promise<void> {
    for (const client of this.#clients) client.close();
    await this.server.stop();
  }
}

export interface TestStream {
  send(...sequences: number[]): void;
  half(): void;
  /** The outcomes received so far. */
  readonly outcomes: pb.Outcome[];
  pause(): void;
  resume(): void;
  cancel(): void;
  readonly status: Promise<RailkvError | 'OK'>;
}

export function openStream(client: Client, command: Uint8Array = Uint8Array.of(1)): TestStream {
  const method = TICKETS.executeStream;
  const stream = client.makeBidiStreamRequest(
    method.path,
    method.requestSerialize,
    method.responseDeserialize,
    callerMetadata(),
    {},
  );
  const outcomes: pb.Outcome[] = [];
  stream.on('data', (batch: pb.OutcomeBatch) => outcomes.push(...batch.outcomes));
  const status = new Promise<RailkvError | 'OK'>((resolve) => {
    stream.on('error', (error: ServiceError) => resolve(railkvError(error)));
    stream.on('end', () => resolve('OK'));
  });
  return {
    send: (...sequences) => {
      stream.write({ commands: sequences.map((sequence) => ({ sequence, command })) });
    },
    half: () => stream.end(),
    pause: () => {
      stream.pause();
    },
    resume: () => {
      stream.resume();
    },
    cancel: () => stream.cancel(),
    outcomes,
    status,
  };
}
