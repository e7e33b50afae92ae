/** Fakes for CLI tests: a terminal that records its output, and a client whose responses the test provides. */

import type {
  ClusterApi,
  ConnectOptions,
  KvApi,
  LedgerApi,
  MessagesApi,
  OperationsApi,
  OrdersApi,
  PaymentsApi,
  RailkvClient,
  StaffApi,
  TicketsApi,
} from '../../client/index.js';
import type { ExitCode } from '../../proto/exit-codes.js';
import { FLOOR_LEVEL } from '../../proto/versions.js';
import type { CliHost } from '../host.js';
import { runCli } from '../program.js';
import type { Terminal } from '../terminal.js';
import { sampleNode } from './samples.js';

export class FakeTerminal implements Terminal {
  stdout = '';
  stderr = '';
  outIsTty = false;
  errIsTty = false;
  inIsTty = false;
  readonly columns = 100;
  /** The user's reply to a prompt. */
  answer = '';
  env: Record<string, string | undefined> = {};
  /** 2026-11-22 20:00 in Shanghai. */
  time = Date.UTC(2026, 10, 22, 12);
  input = '';

  out(text: string | Uint8Array): void {
    this.stdout += typeof text === 'string' ? text : Buffer.from(text).toString();
  }
  err(text: string | Uint8Array): void {
    this.stderr += typeof text === 'string' ? text : Buffer.from(text).toString();
  }
  now(): number {
    return this.time;
  }
  pause(ms: number): Promise<void> {
    this.time += ms;
    return Promise.resolve();
  }
  ask(question: string): Promise<string> {
    this.stderr += question;
    return Promise.resolve(this.answer);
  }
  readInput(): Promise<Uint8Array> {
    return Promise.resolve(Buffer.from(this.input));
  }
}

export interface FakeApis {
  /** If `lines` is omitted, the fake client reports no lines, and therefore none with fares. The same holds for `stations`. */
  readonly tickets?: Partial<TicketsApi>;
  /** If `scan` or `get` is omitted, the fake client has no keys. */
  readonly kv?: Partial<KvApi>;
  /** If `level` is omitted, the cluster has the lowest level, at which an import stores no source. */
  readonly cluster?: Partial<ClusterApi>;
  readonly operations?: Partial<OperationsApi>;
  /** If this is omitted, the fake client reports that no order service is running. */
  readonly orders?: Partial<OrdersApi>;
  readonly ledger?: Partial<LedgerApi>;
  readonly messages?: Partial<MessagesApi>;
  readonly payments?: Partial<PaymentsApi>;
  readonly staff?: Partial<StaffApi>;
  readonly itineraries?: Partial<RailkvClient['itineraries']>;
  readonly rooms?: Partial<RailkvClient['rooms']>;
}

/** Wraps a partial API so that a call to a method that the test did not provide throws. */
function strict<T extends object>(api: Partial<T>, name: string): T {
  return new Proxy(api, {
    get(target, key) {
      const found = Reflect.get(target, key) as unknown;
      if (found === undefined && typeof key === 'string' && key !== 'then') {
        throw new Error(`the test did not foresee ${name}.${key}`);
      }
      return found;
    },
  }) as T;
}

export function fakeClient(apis: FakeApis): RailkvClient & { closed: boolean } {
  return {
    tickets: strict<TicketsApi>(
      { lines: () => Promise.resolve([]), stations: () => Promise.resolve([]), ...apis.tickets },
      'tickets',
    ),
    kv: strict<KvApi>(
      apis.kv?.scan && apis.kv.get
        ? apis.kv
        : { scan: () => each([]), get: () => Promise.resolve(undefined), ...apis.kv },
      'kv',
    ),
    cluster: strict<ClusterApi>({ level: () => Promise.resolve(FLOOR_LEVEL), ...apis.cluster }, 'cluster'),
    operations: strict<OperationsApi>(apis.operations ?? {}, 'operations'),
    orders: strict<OrdersApi>(
      { available: () => Promise.resolve(apis.orders !== undefined), ...apis.orders },
      'orders',
    ),
    ledger: strict<LedgerApi>(apis.ledger ?? {}, 'ledger'),
    messages: strict<MessagesApi>(apis.messages ?? {}, 'messages'),
    payments: strict<PaymentsApi>(apis.payments ?? {}, 'payments'),
    staff: strict(apis.staff ?? {}, 'staff'),
    itineraries: strict(apis.itineraries ?? {}, 'itineraries'),
    rooms: strict<RailkvClient['rooms']>(
      { settings: () => Promise.resolve({ revision: 1, rooms: [] }), ...apis.rooms },
      'rooms',
    ),
    closed: false,
    close() {
      this.closed = true;
      return Promise.resolve();
    },
  };
}

export interface Ran {
  readonly code: ExitCode;
  readonly stdout: string;
  readonly stderr: string;
  readonly connectedWith: ConnectOptions | undefined;
  readonly closed: boolean;
}

/** `railkv status` compares its machine's clock with those of the nodes, so it gets the time of the sample nodes. */
function terminalFor([command]: readonly string[]): FakeTerminal {
  const terminal = new FakeTerminal();
  if (command === 'status') terminal.time = sampleNode('n1', []).wallClockMs;
  return terminal;
}

/** Runs the CLI with the given arguments against a fake client. */
export async function runWith(
  args: readonly string[],
  apis: FakeApis = {},
  terminal = terminalFor(args),
): Promise<Ran> {
  const client = fakeClient(apis);
  let connectedWith: ConnectOptions | undefined;
  const host: CliHost = {
    terminal,
    connect(options) {
      connectedWith = options;
      return Promise.resolve(client);
    },
    defaultCaller: () => 'tester',
    version: '0.0.0-test',
    main: '/nowhere/src/cli/main.js',
  };
  const code = await runCli(args, host);
  if (/^ ?next:/m.test(terminal.stdout))
    throw new Error(`standard output is data, and a next step is none of it:\n${terminal.stdout}`);
  return { code, stdout: terminal.stdout, stderr: terminal.stderr, connectedWith, closed: client.closed };
}

export async function* each<T>(items: readonly T[]): AsyncGenerator<T> {
  for (const item of items) yield item;
}
