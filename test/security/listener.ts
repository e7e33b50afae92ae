/**
 * A test fixture: a client listener on a real socket whose services report the caller, with the CAs, certificates and tokens to
 * call it. Everything that a test opens is closed after it.
 */
import { once } from 'node:events';
import { type AddressInfo, connect as connectPlain, createServer } from 'node:net';
import { afterAll, afterEach, beforeAll } from 'vitest';
import type { CallMetadata, ClientTransport } from '../../src/client/client-transport.js';
import { GrpcTransport } from '../../src/client/grpc/grpc-transport.js';
import type { SecurityOptions } from '../../src/client/options.js';
import { Admission } from '../../src/edge/admission/admission.js';
import { clientTlsPolicy, SecureIdentity, tokenKeysOf } from '../../src/edge/grpc/secure-identity.js';
import { testEnv } from '../../src/edge/grpc/testing.js';
import type { AuditLine } from '../../src/edge/identity/audit.js';
import type { RailkvError } from '../../src/proto/errors.js';
import type { pb } from '../../src/proto/index.js';
import type { Caller } from '../../src/proto/principal.js';
import { TICKETS } from '../../src/proto/services.js';
import { DEFAULT_LIMITS } from '../../src/server/config/limits.js';
import { ClientServer } from '../../src/server/grpc/client-server.js';
import type { Services } from '../../src/server/node-api.js';
import { relayTo } from '../../src/server/relay/testing.js';
import { until } from '../until.js';
import { ChangingTls, TestAuthority } from './certificates.js';

export let main: TestAuthority;
export let other: TestAuthority;

export const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-01' };
export const METADATA: CallMetadata = { caller: 'somebody-else' };
export const CLEANUP: (() => Promise<unknown> | undefined)[] = [];

/** Call this at the top of a test file or of a suite. It creates separate CAs for those tests. */
export function useListeners(Authority = TestAuthority): void {
  beforeAll(() => {
    main = new Authority('main')
      .node('n1')
      .caller('alice', 'buyer')
      .caller('old', 'buyer', -1)
      .caller('olga', 'operator');
    other = new Authority('other').caller('alice', 'operator').node('n1');
  });
  afterEach(async () => {
    for (const clean of CLEANUP.splice(0).reverse()) await clean();
  });
  afterAll(() => {
    for (const authority of [main, other]) authority.remove();
  });
}

export interface Served {
  readonly address: string;
  readonly callers: Caller[];
  readonly failures: string[];
  readonly audit: AuditLine[];
  readonly tls: ChangingTls;
  /** Whether commands of a batch are answered. */
  answers: boolean;
  /** How many watches the node is serving. */
  watches: number;
  nowMs: () => number;
  /** What a scan waits for after each chunk. */
  scanned: Promise<void>;
  tokenKeys: ReturnType<typeof tokenKeysOf>;
  withdrawals: Map<string, number>;
  connections(): number;
}

/**
 * Starts a proxy to the listener. It forwards a client's first TLS message, and holds back the rest, including the client's
 * certificate, until `release` is called.
 */
export async function slowWay(
  address: string,
): Promise<{ readonly address: string; held(): number; release(): void }> {
  const [host, port] = address.split(':');
  const held: (() => void)[] = [];
  let open = false;
  const proxy = createServer((client) => {
    const server = connectPlain(Number(port), host);
    for (const end of [client, server]) end.on('error', () => {});
    server.pipe(client);
    let said = false;
    client.on('data', (bytes) => {
      if (said && !open) held.push(() => server.write(bytes));
      else server.write(bytes);
      said = true;
    });
    client.on('close', () => server.destroy());
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  CLEANUP.push(async () => proxy.close());
  return {
    address: `127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    held: () => held.length,
    release: () => {
      open = true;
      for (const forward of held.splice(0)) forward();
    },
  };
}

/** Starts a client listener whose services respond with the caller's identity. */
export async function serve(): Promise<Served> {
  const served: Served = {
    address: '',
    callers: [],
    failures: [],
    audit: [],
    tls: new ChangingTls(main.tls('client-ca', 'n1.client')),
    answers: true,
    watches: 0,
    nowMs: () => Date.now(),
    scanned: Promise.resolve(),
    tokenKeys: tokenKeysOf(main.read('token.pub')),
    withdrawals: new Map(),
    connections: () => 0,
  };
  const services = {
    tickets: {
      queryLine: async () => Buffer.alloc(0),
      getOrder: async (caller: Caller) => {
        served.callers.push(caller);
        return {};
      },
      execute: async () => ({ answer: {} }),
      executeBatch(
        caller: Caller,
        batch: pb.CommandBatch.$Properties,
        _: number,
        reply: (o: object[]) => void,
      ) {
        served.callers.push(caller);
        if (!served.answers) return;
        setImmediate(() => reply((batch.commands ?? []).map(({ sequence }) => ({ sequence, answer: {} }))));
      },
    },
    typed: {
      async *watch(_caller: Caller, _request: unknown, signal: AbortSignal) {
        served.watches += 1;
        yield { caughtUp: true };
        await once(signal, 'abort');
        served.watches -= 1;
      },
    },
    placement: { getCluster: async () => ({ clusterId: 'c-1' }) },
    admin: {
      changeGroup: async () => ({ done: true }),
      async *scanReplica() {
        for (let n = 0; n < 3; n += 1) {
          yield { rows: [] };
          await served.scanned;
        }
      },
    },
  } as unknown as Services;
  const clock = { ...testEnv.clock, wallMs: () => served.nowMs() };
  const identity = new SecureIdentity({
    cluster: 'main',
    tokenKeys: () => served.tokenKeys,
    withdrawals: () => served.withdrawals,
    nowMs: clock.wallMs,
  });
  const server = new ClientServer({
    env: { ...testEnv, clock },
    clusterId: 'c-1',
    relay: relayTo(services),
    admission: new Admission({ limits: DEFAULT_LIMITS, nowMs: clock.monotonicMs, random: () => 0.5 }),
    limits: { ...DEFAULT_LIMITS, drain: 0 },
    audit: (line) => served.audit.push(line),
    security: {
      policy: clientTlsPolicy(served.tls, 'main', (_, why) => served.failures.push(why)),
      identity,
    },
  });
  const address = await server.start('127.0.0.1:0');
  CLEANUP.push(() => server.stop());
  return Object.assign(served, { address, connections: () => server.stats().connections });
}

export function transport(security: SecurityOptions = {}): ClientTransport {
  const made = new GrpcTransport(security);
  CLEANUP.push(() => made.close());
  return made;
}

export const ca = (authority = main): string => authority.read('client-ca.crt');
export const certificate = (name: string, authority = main): SecurityOptions => ({
  tls: { ca: ca(), certificate: authority.read(`${name}.crt`), key: authority.read(`${name}.key`) },
});
export const token = (text: string): SecurityOptions => ({ tls: { ca: ca() }, token: text });
export const attempt = { metadata: METADATA, timeoutMs: 5_000 };

export const getOrder = (security: SecurityOptions, { address }: Served) =>
  transport(security).unary(address, TICKETS.getOrder, {}, attempt);

export async function refusal(call: Promise<unknown>): Promise<string> {
  try {
    await call;
  } catch (error) {
    const { reason, message } = error as RailkvError;
    return `${reason}: ${message}`;
  }
  return 'it was served';
}

/** Opens a command stream, and waits until one command on it has been answered. */
export async function opened(security: SecurityOptions, { address }: Served): Promise<StreamOf> {
  const stream = new StreamOf(transport(security), address);
  await until(() => stream.isOpen);
  stream.send(1);
  await until(() => stream.outcomes === 1);
  return stream;
}

export class StreamOf {
  isOpen = false;
  outcomes = 0;
  ended: RailkvError | 'OK' | undefined;
  readonly #stream;

  constructor(client: ClientTransport, address: string) {
    this.#stream = client.stream(
      address,
      TICKETS.executeStream,
      {
        opened: () => {
          this.isOpen = true;
        },
        message: (batch: pb.OutcomeBatch.$Properties) => {
          this.outcomes += batch.outcomes?.length ?? 0;
        },
        drained: () => {},
        closed: (error) => {
          this.ended = error ?? 'OK';
        },
      },
      METADATA,
    );
  }

  send(sequence: number, command: Uint8Array = Uint8Array.of(1)): void {
    this.sendAll([{ sequence, command }]);
  }

  sendAll(commands: pb.SequencedCommand.$Properties[]): void {
    this.#stream.write({ commands });
  }
}
