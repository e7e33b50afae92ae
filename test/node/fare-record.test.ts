/** Tests how an order service maintains the record of which railway lines have fares, on three whole nodes. */
import { beforeEach, expect, it, vi } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { silentLogger } from '../../src/env/env.js';
import type { FareTable } from '../../src/railway/fares/fare-table.js';
import { FareRecorder, POLL_MS } from '../../src/railway/services/orders/fares/fare-recorder.js';
import type { Cluster } from '../sim/cluster.js';
import { connect } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { NodeClock } from '../sim/virtual-clock.js';

const TABLE: FareTable = {
  currency: 'CNY',
  pairs: [{ at: 'fares.csv:2', line: '', from: 'VNP', to: 'AOH', class: 'second', amount: 100 }],
  rates: [],
  positions: [],
  notes: [],
};

let cluster: Cluster;
let client: RailkvClient;
beforeEach(async () => {
  ({ cluster } = await trainOnSale());
  client = await connect(cluster, 'services');
  await register('branch', 'X', 'Y');
});

const register = (line: string, ...codes: string[]): Promise<unknown> =>
  cluster.finish(
    client.tickets.registerLines([
      { line, name: line, stations: codes.map((code) => ({ code, name: code })) },
    ]),
  );

const recorder = (table: FareTable | undefined, isSample = false): FareRecorder =>
  new FareRecorder(
    client.tickets,
    { table: () => table, isSample },
    { clock: new NodeClock(cluster.time), log: silentLogger },
  );

async function record(): Promise<Record<string, string | undefined>> {
  await cluster.run(500);
  const lines = await cluster.finish(client.tickets.lines());
  return Object.fromEntries(lines.map(({ line, fares }) => [line, fares]));
}

it('covers every line while the fares cannot be read, and only their own lines afterwards', async () => {
  await cluster.finish(recorder(undefined).record());
  expect(await record()).toEqual({ jinghu: 'assumed', branch: 'assumed' });
  await cluster.finish(recorder(TABLE).record());
  expect(await record()).toEqual({ jinghu: 'recorded', branch: undefined });
});

it.each([
  [false, 'assumed'],
  [true, undefined],
])(
  'treats a line that is imported while no service runs (sample fares: %s) as %s',
  async (isSample, fares) => {
    await cluster.finish(recorder(TABLE, isSample).record());
    await register('new', 'Y', 'Z');
    expect(await record()).toEqual({ jinghu: 'recorded', branch: undefined, new: fares });
  },
);

it.each([
  [false, 'assumed'],
  [true, undefined],
])(
  'treats a line whose name the fares may have mistyped (sample fares: %s) as %s',
  async (isSample, fares) => {
    const mistyped = { ...TABLE, pairs: TABLE.pairs.map((pair) => ({ ...pair, line: 'jinghuu' })) };
    await cluster.finish(recorder(mistyped, isSample).record());
    expect(await record()).toEqual({ jinghu: fares, branch: undefined });
  },
);

it('leaves a free line free, and stops writing, although the fares may have mistyped its name', async () => {
  await cluster.finish(client.tickets.recordFares({ free: ['jinghu'] }));
  const running = recorder({ ...TABLE, pairs: TABLE.pairs.map((pair) => ({ ...pair, line: 'jinghuu' })) });
  const writes = vi.spyOn(client.tickets, 'recordFares');
  for (let times = 0; times < 3; times += 1) await cluster.finish(running.record());
  expect([await record(), writes.mock.calls.length]).toEqual([{ jinghu: undefined, branch: undefined }, 1]);
});

it('follows new lines, and corrects the report of a process that failed to start', async () => {
  const running = recorder(TABLE);
  running.start();
  await register('express', 'VNP', 'AOH');
  for (let times = 0; times < 2; times += 1) {
    await cluster.finish(recorder(undefined).record());
    await cluster.run(POLL_MS);
    expect(await record()).toEqual({ jinghu: 'recorded', express: 'recorded', branch: undefined });
  }
  await running.stop();
});
