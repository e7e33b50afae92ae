/** The reasons why passengers cannot buy although every node is well, as `status`, `doctor` and the screen of `start` report them. */
import { describe, expect, it } from 'vitest';
import { each, type FakeApis, fakeClient, runWith } from '../../cli/testing/fakes.js';
import {
  DEPARTURE,
  sampleCluster,
  sampleNode,
  sampleOrder,
  sampleTimetable,
} from '../../cli/testing/samples.js';
import {
  type Cluster,
  type OutboxStats,
  RailkvError,
  type RoomSettings,
  type ServiceFault,
  type ServiceStatus,
  type TicketsApi,
} from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { DAY_MS } from '../../rules/dates.js';
import type { Problem } from '../problem.js';
import { watchServices } from '../processes/watch.js';
import { askStatus } from '../status.js';
import { RoomCheck } from './room-openings.js';

const running = (services: string, ...faults: ServiceFault[]): ServiceStatus => ({
  services: services.split(','),
  faults,
});
const ALL = 'orders,payments,notifications';
const NO_BANK = {
  kind: 'provider-unreachable',
  cause: 'the bank refuses connections',
  next: 'start the bank',
};
const wrongFares = (line: number) => ({
  kind: 'fares-rejected',
  cause: `fares.csv:${line}`,
  next: 'correct it',
});

interface Shop {
  readonly sales?: Cluster['sales'];
  /** The status of each process by its address. Undefined if the process does not respond. */
  readonly processes?: Record<string, ServiceStatus | undefined>;
  readonly tickets?: Partial<TicketsApi>;
  readonly owed?: Partial<OutboxStats>;
  readonly fare?: number | null;
  /** The age of the notification that was given up. */
  readonly givenUpAgeMs?: number;
}

function apisOf(shop: Shop): FakeApis {
  const { sales = 'paid', processes = { 'a:1': running(ALL) }, tickets, owed, fare = 500 } = shop;
  const node = sampleNode('n1', []);
  const untold = [{ revision: 1, failure: 'mail: 550 5.1.1 no such user' }];
  return {
    cluster: {
      describe: async () => ({
        ...sampleCluster,
        nodes: sampleCluster.nodes.slice(0, 1),
        sales,
        services: Object.keys(processes),
      }),
      routes: async () => [],
      nodeStatus: async () => ({ ...node, owed: { ...node.owed, followers: 1, ...owed } }),
      serviceStatus: async (address) =>
        processes[address] ?? Promise.reject(new RailkvError('UNREACHABLE', 'connection refused')),
    },
    tickets: { ...sampleTimetable(), ...tickets },
    orders: {
      fares: async () => [
        { currency: 'EUR', classes: fare === null ? [] : [{ class: 'second', amount: fare }] },
      ],
    },
    ledger: {
      listOutbox: async ({ fromMs = 0 } = {}) => {
        const isListed = node.wallClockMs - (shop.givenUpAgeMs ?? 0) >= fromMs;
        return { orders: isListed ? [{ order: { ...sampleOrder(), untold } }] : [] } as never;
      },
    },
    operations: {
      nodes: async () => ({ nodes: [] }) as never,
      operators: async () => ({ operators: [] }) as never,
    },
  };
}

async function statusOf(shop: Shop, ...flags: string[]) {
  const { stdout, code } = await runWith(['status', ...flags], apisOf(shop));
  const json = await runWith(['status', '-o', 'json'], apisOf(shop));
  const { problems, notes } = JSON.parse(json.stdout) as Record<'problems' | 'notes', Problem[]>;
  return { stdout, code, kinds: [...problems, ...notes].map(({ kind }) => kind) };
}

const busy = (): never => {
  throw new RailkvError('SERVER_BUSY', 'too busy');
};

describe('an additional check of the timetable', () => {
  const room = { id: 'spring', date: '2026-12-02', opensMs: 0, endsMs: 1 } as RoomSettings;
  const { runs } = sampleTimetable();

  /** A cluster with a waiting room and a suspended run, whose listings first call `onListing`. */
  function apisWith(onListing: (options: Parameters<TicketsApi['runs']>[1]) => void): FakeApis {
    const apis = apisOf({
      tickets: {
        async *runs(line, options) {
          onListing(options);
          for await (const run of runs(line))
            yield options?.outdated ? { ...run, suspended: true as const } : run;
        },
      },
    });
    const nodeStatus = async (node: string) => ({
      ...(await apis.cluster!.nodeStatus!(node)),
      clusterLevel: 29,
    });
    const rooms = { settings: async () => ({ revision: 1, rooms: [room] }) };
    return { ...apis, cluster: { ...apis.cluster, nodeStatus }, rooms };
  }

  const kindsOf = async (apis: FakeApis): Promise<string[]> =>
    (await askStatus(fakeClient(apis), {})).problems.map(({ kind }) => kind);

  it('raises no alarm and hides no other finding if it could only have given a note', async () => {
    const failing = apisWith((options) => options?.nearDate !== undefined && busy());
    expect(await kindsOf(failing)).toEqual(['run-suspended']);
    expect(await kindsOf({ ...apisWith(() => {}), rooms: { settings: busy } })).toEqual(['run-suspended']);
  });

  it('is reported if its failure may hide a problem', async () => {
    expect(await kindsOf(apisWith((options) => options?.outdated && busy()))).toEqual(['search-failed']);
  });

  it('compares the rooms again only after five minutes, or when a room has changed', async () => {
    let listings = 0;
    const client = fakeClient(apisWith((options) => (listings += Number(options?.nearDate === room.date))));
    const check = new RoomCheck();
    const lines = await client.tickets.lines();
    const listingsAfter = async (nowMs: number, endsMs: number): Promise<number> => {
      await check.notes(client, [{ ...room, endsMs }], { lines, nowMs, call: {} });
      return listings;
    };
    expect(await listingsAfter(0, 1)).toBe(1);
    expect(await listingsAfter(299_000, 1)).toBe(1);
    expect(await listingsAfter(299_000, 2)).toBe(2);
    expect(await listingsAfter(600_000, 2)).toBe(3);
  });
});

describe('railkv status', () => {
  it.each<[string, Shop]>([
    ['one process runs all services', {}],
    ['the services are spread', { processes: { 'a:1': running('orders'), 'b:1': running('payments') } }],
    ['tickets have no price and no service runs', { sales: 'notify', processes: {} }],
  ])('needs no attention when %s', async (_, shop) => {
    const { stdout, code } = await statusOf(shop);
    expect(stdout).toMatch(/^ok passengers can buy; /);
    expect(code).toBe(EXIT.ok);
  });

  it('does not report the services as missing because a restarted node lists none yet', async () => {
    const apis = apisOf({ processes: {} });
    const nodeStatus = async (id: string) => {
      const node = sampleNode(id, [], id === 'n1' ? { uptimeMs: 1_000 } : {});
      return { ...node, owed: { ...node.owed, followers: id === 'n1' ? 0 : 1 } };
    };
    const describe = async () => ({ ...sampleCluster, sales: 'paid' as const, services: [] });
    const { stdout, code } = await runWith(['status'], {
      ...apis,
      cluster: { ...apis.cluster, describe, nodeStatus },
    });
    expect(stdout).toContain('the services have not connected to it yet');
    expect(stdout).not.toContain('cannot buy');
    expect(code).toBe(EXIT.attention);
  });

  it.each<[string, string, Shop]>([
    ['no-order-service', 'the sales mode is paid', { processes: {} }],
    ['no-order-service', 'a:1 runs only notifications', { processes: { 'a:1': running('notifications') } }],
    [
      'no-order-service',
      '1 line has fares',
      {
        sales: 'notify',
        processes: {},
        tickets: { lines: async () => [{ line: 'jinghu', name: '', group: 2, fares: 'assumed' }] },
      },
    ],
    ['no-payment-service', 'cannot pay', { processes: { 'a:1': running('orders,notifications') } }],
    ['service-silent', 'connection refused', { processes: { 'a:1': undefined } }],
    [
      'provider-unreachable',
      'the bank refuses connections (services at a:1, b:1)',
      { processes: { 'a:1': running(ALL, NO_BANK), 'b:1': running(ALL, NO_BANK) } },
    ],
    [
      'newer-kind',
      'start the bank',
      { processes: { 'a:1': running(ALL, { ...NO_BANK, kind: 'newer-kind' }) } },
    ],
    ['no-fares', 'railkv fares check', { fare: null }],
    ['timetable-ended', 'has departed', { tickets: sampleTimetable({ dayStartMs: DEPARTURE - 9 * DAY_MS }) }],
    [
      'search-failed',
      'too busy',
      { tickets: { run: () => Promise.reject(new RailkvError('SERVER_BUSY', 'too busy')) } },
    ],
    [
      'orders-unattended',
      '--only notifications',
      { processes: { 'a:1': running('orders,payments') }, owed: { messages: 1, messagesWaitMs: 90_000 } },
    ],
    ['messages-late', 'the oldest for 6m', { owed: { messages: 1, messagesWaitMs: 360_000 } }],
    ['messages-given-up', 'given up: mail: 550 5.1.1 no such user', { owed: { untold: 1 } }],
  ])('reports %s: %s', async (kind, text, shop) => {
    const { stdout, code, kinds } = await statusOf(shop);
    expect(kinds).toEqual([kind]);
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(text);
    expect(stdout).toMatch(/^attention: /);
    expect(code).toBe(EXIT.attention);
    const doctor = await runWith(['doctor', '--recheck', '0', '-o', 'json'], apisOf(shop));
    expect(JSON.parse(doctor.stdout).findings).toContainEqual(expect.objectContaining({ kind }));
  });

  it('notes that the window is short, and still exits with 0', async () => {
    const { runs } = sampleTimetable();
    const tickets: Partial<TicketsApi> = { runs: (line, options) => (options?.date ? each([]) : runs(line)) };
    const { stdout, code, kinds } = await statusOf({ tickets });
    expect([code, kinds]).toEqual([EXIT.ok, ['window-short']]);
    expect(stdout).toContain('railkv timetable follow');
    expect(stdout).toMatch(/^ok passengers can buy, but only for the next few days/);
  });

  it.each<[string, Partial<TicketsApi>]>([
    ['no train is published', { lines: async () => [] }],
    ['no train is published', { runs: () => each([]) }],
    ['is closed', sampleTimetable({ open: false })],
    ['is closed', sampleTimetable({ sale: { opensMs: [DEPARTURE - 1_000, 0] } })],
    ['is closed', sampleTimetable({ sale: { closesBeforeS: 2 * 86_400 } })],
    [
      'sold out',
      sampleTimetable({ inventory: [{ class: 'second', published: 1, free: [0], held: [0], sold: [1] }] }),
    ],
  ])('exits with 0, but says that nothing is on sale: %s', async (text, tickets) => {
    const { stdout, code } = await statusOf({ tickets });
    expect(stdout).toMatch(/^ok passengers cannot buy, because nothing is on sale/);
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(text);
    expect(code).toBe(EXIT.ok);
  });

  it('does not mention passengers if the store runs alone', async () => {
    const store: Shop = { sales: 'open', processes: {}, tickets: { lines: async () => [] } };
    const { stdout, code } = await statusOf(store);
    expect(stdout).toMatch(/^ok the store is running, and nothing is on sale/);
    expect(code).toBe(EXIT.ok);
    const json = await runWith(['status', '-o', 'json'], apisOf(store));
    expect(JSON.parse(json.stdout).availability).toMatchObject({ canBuy: 'no', singlePointsOfFailure: [] });
  });

  it('notes services whose fares differ', async () => {
    const notesOf = async (other: Partial<ServiceStatus>) => {
      const processes = { 'a:1': { ...running(ALL), faresHash: 'x' }, 'b:1': { ...running(ALL), ...other } };
      const { stdout, code } = await runWith(['status', '-o', 'json'], apisOf({ processes }));
      expect(code).toBe(EXIT.ok);
      return JSON.parse(stdout)
        .notes.map(({ kind }: { kind: string }) => kind)
        .filter((kind: string) => kind.includes('fare'));
    };
    expect(await notesOf({})).toEqual([]);
    expect(await notesOf({ faresHash: 'y' })).toEqual(['fares-differ']);
  });

  it('exits with 0 if only some journeys lack a fare, which doctor still reports', async () => {
    const shop = { processes: { 'a:1': running(ALL, { ...NO_BANK, kind: 'fares-missing' }) } };
    const { stdout, code } = await statusOf(shop);
    expect(stdout).toMatch(/^ok passengers can buy, but some journeys have no fare/);
    expect(code).toBe(EXIT.ok);
    const doctor = await runWith(['doctor', '--recheck', '0', '-o', 'json'], apisOf(shop));
    expect(JSON.parse(doctor.stdout).findings).toContainEqual(
      expect.objectContaining({ kind: 'fares-missing' }),
    );
    expect((await statusOf({ ...shop, fare: null })).code).toBe(EXIT.attention);
  });

  it('only counts a given-up notification that is over a week old', async () => {
    const owed = { untold: 1 };
    expect((await statusOf({ owed, givenUpAgeMs: 6 * DAY_MS })).code).toBe(EXIT.attention);
    const { stdout, code } = await statusOf({ owed, givenUpAgeMs: 8 * DAY_MS });
    expect(stdout).toContain('1 order with notifications that were given up');
    expect(code).toBe(EXIT.ok);
  });

  it('shows an ignored kind as a note, and still counts the other kinds', async () => {
    const owed = { untold: 1 };
    const ignoring = await statusOf({ owed }, '--ignore', 'messages-late, messages-given-up');
    expect(ignoring.stdout).toMatch(/^ok passengers can buy; .*\n +note: notifications of 1 order/);
    expect(ignoring.code).toBe(EXIT.ok);
    expect((await statusOf({ owed, fare: null }, '--ignore', 'messages-given-up')).code).toBe(EXIT.attention);
  });
});

describe('the watch of railkv start', () => {
  /** Runs one poll for each list of faults, and returns what was reported. */
  async function watched(polls: ServiceFault[][], shown: Problem[] = []): Promise<string[]> {
    const processes = { 'a:1': running(ALL) };
    const client = fakeClient(apisOf({ processes }));
    const said: string[] = [];
    let stop = (): void => {};
    await watchServices({
      connect: async () => client,
      shown,
      began: ({ message }) => said.push(message.replace(/ \(.*/, '')),
      ended: ({ kind }) => said.push(`ended ${kind}`),
      wait: () => {
        const faults = polls.shift();
        processes['a:1'] = running(ALL, ...(faults ?? []));
        return faults === undefined ? new Promise(() => stop()) : Promise.resolve();
      },
      stopped: new Promise<void>((resolve) => (stop = resolve)),
    });
    expect(client.closed).toBe(true);
    return said;
  }

  it('reports a fault once when it begins and once when it ends, and not one that a single poll saw', async () => {
    const bank = [NO_BANK];
    expect(await watched([bank, [], [], bank, bank, [], bank, [], []])).toEqual([
      NO_BANK.cause,
      'ended provider-unreachable',
    ]);
  });

  it('blames the network only for a node that is running', async () => {
    const lost = ['n1', 'n2'].map((node) => [
      { kind: 'node-unreachable', node, cause: node, next: 'check it' },
    ]);
    expect(await watched([lost[1]!, lost[1]!, lost[0]!, lost[0]!])).toEqual(['n1']);
  });

  it('reports each wrong edit of a file', async () => {
    const [first, second] = [[wrongFares(2)], [wrongFares(7)]];
    expect(await watched([first, first, second, second, second])).toEqual(['fares.csv:2', 'fares.csv:7']);
  });

  it('does not repeat the start screen, and ends only the problems that it can observe', async () => {
    const shown = ['provider-unreachable', 'low-disk'].map((kind) => ({ kind }) as Problem);
    expect(await watched([[NO_BANK], [NO_BANK], [], []], shown)).toEqual(['ended provider-unreachable']);
  });
});

describe('the first line of status', () => {
  const { lines, runs } = sampleTimetable();
  const availability = async (apis: FakeApis) => (await askStatus(fakeClient(apis), {})).availability;
  const withRuns = (count: number): Partial<TicketsApi> => ({
    async *runs(line) {
      for await (const run of runs(line)) yield* Array(count).fill(run);
    },
  });

  it.each([
    [200, 'no', 'passengers cannot buy, because no train on sale has a fare'],
    [
      201,
      'unknown',
      'passengers may be unable to buy, because in a sample of 200 runs on 1 of 1 line, no train on sale has a fare',
    ],
  ])('reports %i runs without a fare as %s', async (count, canBuy, summary) => {
    expect(await availability(apisOf({ fare: null, tickets: withRuns(count) }))).toMatchObject({
      canBuy,
      summary,
    });
  });

  it.each([
    [100, 'no'],
    [101, 'unknown'],
  ])('reports %i lines whose trains have departed as %s', async (count, canBuy) => {
    const tickets: Partial<TicketsApi> = {
      lines: async () => Array(count).fill((await lines())[0]),
      async *runs(line) {
        for await (const run of runs(line)) yield { ...run, arrivalMs: 0 };
      },
    };
    const { availability: found, problems } = await askStatus(fakeClient(apisOf({ tickets })), {});
    expect([found.canBuy, problems.map(({ kind }) => kind)]).toEqual([canBuy, ['timetable-ended']]);
  });

  it('finds the one line that sells behind a line with hundreds of runs that do not', async () => {
    const [line] = await lines();
    const tickets = {
      ...withRuns(300),
      lines: async () => [
        { ...line!, fares: 'recorded' as const },
        { ...line!, fares: undefined as never },
      ],
    };
    expect((await availability(apisOf({ sales: 'open', fare: null, tickets }))).canBuy).toBe('yes');
  });

  it('does not say that passengers can buy if the search fails', async () => {
    expect((await availability(apisOf({ tickets: { run: busy } }))).canBuy).toBe('unknown');
  });

  it('keeps a known outage if a later check fails', async () => {
    const apis = apisOf({
      fare: null,
      tickets: { runs: (line, options) => (options?.outdated ? busy() : runs(line)) },
    });
    const nodeStatus = async (node: string) => ({
      ...(await apis.cluster!.nodeStatus!(node)),
      clusterLevel: 29,
    });
    const status = await askStatus(fakeClient({ ...apis, cluster: { ...apis.cluster, nodeStatus } }), {});
    expect(status.availability.canBuy).toBe('no');
    expect(status.problems.map(({ kind }) => kind)).toEqual(['no-fares', 'search-failed']);
  });
});
