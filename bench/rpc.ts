/**
 * Measures the CPU that purchases and queries cost in the SDK and in a node's gRPC layer, each in its own process. Stub services
 * that respond immediately replace the store. `npm run bench -- --rpc --help` lists the options.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { connect, RailkvClient } from '../src/client/index.js';
import type { pb } from '../src/proto/index.js';
import type * as services from '../src/proto/services.js';
import type { TestServer } from '../src/server/grpc/testing.js';
import type { Reply } from '../src/server/node-api.js';
import { count, counts, developmentCommand } from '../test/command-line.js';
import { builtTree, ownDist, profileFlags } from './cluster/builds.js';
import { spreadOf } from './statistics.js';

const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-02' };
const STOPS = 33;
/** The SDK's CPU time in one slice of the measurement. Slices are short, so that other load affects both builds equally. */
const SLICE_MS = 150;
/** The number of slices that are discarded, until both processes run JIT-compiled code. */
const WARMUP_SLICES = 8;

type Work = 'buy' | 'hold' | 'run' | 'get';

interface Load {
  readonly work: Work;
  readonly atOnce: number;
}

interface Cost {
  readonly sdkUs: number;
  readonly nodeUs: number;
}

/** Reports this process's CPU time in microseconds whenever the parent asks, and exits when the parent disconnects. */
function tellCpu(): void {
  process.on('disconnect', () => process.exit(0));
  process.on('message', (message) => {
    if (message !== 'cpu') return;
    const { user, system } = process.cpuUsage();
    process.send?.(user + system);
  });
}

// --- the node ---

const station = (at: number): string => `S${at}`;

/** Builds a realistic response to a purchase. The fields that differ between real orders differ here too. */
function sold(n: number, from: number): pb.Answer.$Properties {
  const id = `${String(n).padStart(10, '0')}abcdefghjkmnpq`;
  return {
    requestId: id,
    position: { group: 2, index: 1_000 + n },
    order: {
      ref: { run: RUN, orderId: id },
      reference: `${RUN.line}/${RUN.train}/${RUN.date}/${id}`,
      state: 'sold',
      class: 'second',
      fromStop: from,
      toStop: from + 1,
      fromStation: station(from),
      toStation: station(from + 1),
      tickets: [{ passengerId: `buyer-${n}`, coach: 1 + (n % 16), seat: `${1 + (n % 50)}A`, state: 'sold' }],
      createdMs: 1_796_169_600_000 + n,
      fromName: `Station ${from}`,
      toName: `Station ${from + 1}`,
      departureMs: 1_796_256_000_000,
      arrivalMs: 1_796_256_600_000,
      fromTimezone: 'Asia/Shanghai',
      toTimezone: 'Asia/Shanghai',
    },
  };
}

const asOf = { position: { group: 2, index: 1_000 }, ageMs: 40, nodeId: 'n1' };

const plan: pb.GetRunResponse.$Properties = {
  run: RUN,
  stops: Array.from({ length: STOPS }, (_, at) => ({
    station: station(at),
    name: `Station ${at}`,
    arrivalS: at * 600,
    departureS: at * 600 + 60,
  })),
  coaches: Array.from({ length: 16 }, (_, at) => ({
    number: at + 1,
    class: 'second',
    rows: 50,
    letters: 'ABCDF',
    windows: 'AF',
    aisles: 'CD',
  })),
  dayStartMs: 1_796_256_000_000,
  timezone: 'Asia/Shanghai',
  open: true,
  planVersion: 1,
  inventory: [
    {
      class: 'second',
      published: 4_000,
      free: Array.from({ length: STOPS - 1 }, () => 3_000),
      held: Array.from({ length: STOPS - 1 }, () => 10),
      sold: Array.from({ length: STOPS - 1 }, () => 990),
    },
  ],
  asOf,
};

async function answerAtOnce(dist: string): Promise<void> {
  const load = (module: string): Promise<unknown> => import(pathToFileURL(join(dist, module)).href);
  const testing = (await load('src/server/grpc/testing.js')) as { TestServer: typeof TestServer };
  const methods = (await load('src/proto/services.js')) as typeof services;
  // `--against` may name a build that lacks this function. Such a build encodes the response again for each request.
  const encodesOnce = 'answeredInBytes' in methods;
  const run = encodesOnce ? methods.TICKETS.getRun.responseSerialize(plan) : (plan as Buffer);
  let sales = 0;
  const executeBatch = (_: unknown, batch: pb.CommandBatch.$Properties, _by: number, reply: Reply): void => {
    const outcomes = (batch.commands ?? []).map(({ sequence }) => {
      sales += 1;
      return { sequence: sequence ?? 0, answer: sold(sales, (sales * 7) % (STOPS - 1)) };
    });
    setImmediate(() => reply(outcomes));
  };
  const range = { start: new Uint8Array(0), end: new Uint8Array(0) };
  const replicas = [{ replicaId: 1, nodeId: 'n1' }];
  const epoch = { confVersion: 1, rangeVersion: 1 };
  const routes = [{ group: 2, range, epoch, replicas, leaderReplicaId: 1, ackQuorum: 1 }];
  const { address } = await testing.TestServer.start(
    {
      tickets: { executeBatch, getRun: () => Promise.resolve(run) },
      kv: { get: () => Promise.resolve({ found: true, value: Buffer.from('value'), asOf }) },
      placement: {
        getCluster: () =>
          Promise.resolve({
            clusterId: 'c-1',
            revision: 1,
            nodes: [{ nodeId: 'n1', clientAddress: address, placement: true }],
          }),
        getRoutes: () => Promise.resolve({ revision: 1, routes }),
      },
    },
    { queriesPerSecond: 10_000_000, queriesBurst: 10_000_000 },
  );
  tellCpu();
  process.send?.(address);
}

// --- the clients ---

function request(client: RailkvClient, work: Work, n: number): Promise<unknown> {
  const from = (n * 7) % (STOPS - 1);
  const [start, end] = [from, from + 1].map((stop) => ({ station: station(stop), stop }));
  const purchase = {
    offer: { run: RUN, from: start!, to: end! },
    class: 'second',
    passengers: [`buyer-${n}`],
  };
  switch (work) {
    case 'buy':
      return client.tickets.buy(purchase);
    case 'hold':
      return client.tickets.hold({ ...purchase, passengers: ['王伟', '李娜'], holdMs: 60_000 });
    case 'run':
      return client.tickets.run(RUN, { read: 'stale', timeoutMs: 60_000 });
    case 'get':
      return client.kv.get('key', { read: 'stale', timeoutMs: 60_000 });
  }
}

async function askOnCommand(dist: string): Promise<void> {
  const sdk = (await import(pathToFileURL(join(dist, 'src/client/index.js')).href)) as {
    connect: typeof connect;
  };
  const client = await sdk.connect({ seeds: [process.argv[4] ?? ''], caller: 'bench' });
  let n = 0;
  const slice = async ({ work, atOnce }: Load): Promise<number> => {
    const before = n;
    const start = process.cpuUsage();
    let over = false;
    const one = async (): Promise<void> => {
      while (!over) {
        await request(client, work, n++);
        if (n % 256 > 0) continue;
        const { user, system } = process.cpuUsage(start);
        over = user + system > SLICE_MS * 1_000;
      }
    };
    await Promise.all(Array.from({ length: atOnce }, one));
    return n - before;
  };
  process.on('message', (message) => {
    if (typeof message === 'object') void slice(message as Load).then((done) => process.send?.(done));
  });
  tellCpu();
  process.send?.('connected');
}

// --- the command ---

interface Flags {
  readonly work: string;
  readonly atOnce: readonly number[];
  readonly slices: number;
  readonly against?: string;
}

/** Resolves with the child's next message, or rejects if the child exits first. */
const heard = (child: ChildProcess): Promise<unknown> =>
  new Promise((settle, reject) => {
    const ended = (code: number | null): void => reject(new Error(`a process ended with ${code}`));
    child.once('exit', ended);
    child.once('message', (message) => {
      child.off('exit', ended);
      settle(message);
    });
  });

function start(role: 'node' | 'sdk', dist: string, address = ''): ChildProcess {
  return fork(fileURLToPath(import.meta.url), [role, dist, address], { execArgv: profileFlags() });
}

function ask(child: ChildProcess, what: 'cpu' | Load): Promise<number> {
  const told = heard(child);
  child.send(what);
  return told as Promise<number>;
}

/** A build's two processes. */
class Pair {
  static async start(dist: string): Promise<Pair> {
    const node = start('node', dist);
    const client = start('sdk', dist, (await heard(node)) as string);
    await heard(client);
    return new Pair(client, node);
  }

  private constructor(
    private readonly client: ChildProcess,
    private readonly node: ChildProcess,
  ) {}

  async slice(load: Load): Promise<Cost> {
    const before = [await ask(this.client, 'cpu'), await ask(this.node, 'cpu')];
    const done = await ask(this.client, load);
    const after = [await ask(this.client, 'cpu'), await ask(this.node, 'cpu')];
    return { sdkUs: (after[0]! - before[0]!) / done, nodeUs: (after[1]! - before[1]!) / done };
  }

  stop(): void {
    for (const child of [this.client, this.node]) child.disconnect();
  }
}

const median = (numbers: readonly number[]): number => spreadOf(numbers).median;

async function main(): Promise<void> {
  const values = developmentCommand('bench --rpc')
    .description('CPU of the SDK and of a node at its gRPC side, without a store.')
    .option('--work <list>', 'buy, hold, run, get, separated by commas', 'buy,run')
    .option('--at-once <list>', 'requests under way, separated by commas', counts, [256])
    .option('--slices <n>', `of ${SLICE_MS} ms each, in turn with the other build's`, count, 9)
    .option('--against <tree>', 'another built tree, and the ratios to it', builtTree)
    .parse()
    .opts<Flags>();
  const dists = [...(values.against === undefined ? [] : [values.against]), ownDist];
  const pairs = await Promise.all(dists.map((dist) => Pair.start(dist)));
  for (const work of values.work.split(',') as Work[])
    for (const atOnce of values.atOnce) {
      const costs = pairs.map((): Cost[] => []);
      for (const pair of pairs)
        for (let at = 0; at < WARMUP_SLICES; at += 1) await pair.slice({ work, atOnce });
      for (let at = 0; at < values.slices; at += 1)
        for (const [of, pair] of pairs.entries()) costs[of]!.push(await pair.slice({ work, atOnce }));
      const row = (of: (cost: Cost) => number): string => {
        const us = costs.map((each) => median(each.map(of)));
        const ratios = costs[0]!.map((cost, at) => of(costs.at(-1)![at]!) / of(cost));
        return (
          us.map((each) => each.toFixed(1)).join(' -> ') +
          (us.length > 1 ? ` (x${median(ratios).toFixed(2)})` : '')
        );
      };
      process.stdout.write(
        `${work}, ${atOnce} at once: SDK ${row(({ sdkUs }) => sdkUs)} us, node ${row(({ nodeUs }) => nodeUs)} us\n`,
      );
    }
  for (const pair of pairs) pair.stop();
}

const [, , role = '', dist = ''] = process.argv;
if (role === 'node') await answerAtOnce(dist);
else if (role === 'sdk') await askOnCommand(dist);
else await main();
