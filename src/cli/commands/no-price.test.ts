/** Tests that the ticket commands never give a seat away by accident. Each test checks what was sent to the store. */
import { describe, expect, it } from 'vitest';
import { type Cluster, type Line, type NoPriceOption, type Order, RailkvError } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { type FakeApis, runWith } from '../testing/fakes.js';
import { sampleOffer, sampleOrder } from '../testing/samples.js';

const TRIP = '--train G1 --date 2026-12-01 --from VNP --to AOH --class second --passenger P1'.split(' ');
const HELD = sampleOrder({ state: 'held' });
const SALES = [
  ['buy', ...TRIP],
  ['buy', '--hold', '5m', ...TRIP],
  ['hold', ...TRIP],
  ['confirm', HELD.reference],
];

/** Runs a command. `sold` has the `noPrice` option of each command that reached the store. */
async function run(args: readonly string[], fares: Line['fares'], orders?: FakeApis['orders']) {
  const sold: boolean[] = [];
  const sell = async ({ noPrice = false }: NoPriceOption = {}): Promise<Order> => {
    sold.push(noPrice);
    return HELD;
  };
  const ran = await runWith(args, {
    tickets: {
      search: async () => ({ offers: [sampleOffer()], unanswered: [], ageMs: 0 }),
      lines: async () => [
        { line: 'huning', name: '', group: 3, fares: 'recorded' },
        { line: 'jinghu', name: '', group: 2, ...(fares && { fares }) },
      ],
      order: async () => HELD,
      buy: sell,
      hold: sell,
      confirm: (_, options) => sell(options),
    },
    cluster: { describe: async () => ({ sales: 'notify' }) as Cluster },
    ...(orders && { orders }),
  });
  return { ...ran, sold };
}

const noFare = (metadata: Record<string, string>): FakeApis['orders'] => ({
  place: () => Promise.reject(new RailkvError('NO_FARE', 'rows 2 and 5 conflict', { metadata })),
});

describe.each(SALES)('%s %s without an order service', (...args) => {
  it.each(['recorded', 'assumed'] as const)('is refused if the fares of the line are %s', async (fares) => {
    const { code, sold, stderr } = await run(args, fares);
    expect([code, sold]).toEqual([args[0] === 'confirm' ? EXIT.refused : EXIT.unavailable, []]);
    expect(stderr).toContain('--no-price');
  });

  it('sells on a line without fares', async () => {
    expect(await run(args, undefined)).toMatchObject({ code: EXIT.ok, sold: [false] });
  });

  it('declares the sale to the node with --no-price', async () => {
    expect(await run([...args, '--no-price'], 'recorded')).toMatchObject({ code: EXIT.ok, sold: [true] });
  });
});

describe('a journey that the order service cannot price', () => {
  it('is refused with the cause, even before its line is recorded', async () => {
    const { code, sold, stderr } = await run(['buy', ...TRIP], undefined, noFare({ lineHasFares: 'true' }));
    expect([code, sold]).toEqual([EXIT.refused, []]);
    expect(stderr).toContain('rows 2 and 5 conflict (NO_FARE)');
  });

  it('is sold if the service has found that the line has no fares', async () => {
    expect((await run(['buy', ...TRIP], 'assumed', noFare({ lineHasFares: 'false' }))).sold).toEqual([false]);
  });

  it('is refused on a recorded line, whatever the fares of this service cover', async () => {
    for (const metadata of [{}, { lineHasFares: 'false' }])
      expect(await run(['buy', ...TRIP], 'recorded', noFare(metadata))).toMatchObject({
        code: EXIT.refused,
        sold: [],
      });
  });
});

it('--no-price bypasses a running order service, and the suggested confirmation repeats it', async () => {
  const { sold, stderr } = await run(['hold', ...TRIP, '--no-price'], 'recorded', {});
  expect(sold).toEqual([true]);
  expect(stderr).toContain(`railkv confirm --no-price ${HELD.reference}\n`);
});

it('--no-price never pays', async () => {
  expect(await run(['buy', ...TRIP, '--no-price', '--card', 'good'], 'recorded')).toMatchObject({
    code: EXIT.usage,
    sold: [],
  });
  const confirm = () => Promise.reject(new RailkvError('PAYMENT_REQUIRED', 'it has a price'));
  const ran = await runWith(['confirm', HELD.reference, '--no-price'], { tickets: { confirm }, orders: {} });
  expect([ran.code, ran.stderr]).toEqual([EXIT.refused, expect.stringContaining('cannot remove')]);
});

it('a purchase whose payment fails names the order that holds the seats', async () => {
  const orders = {
    place: async () => ({ order: HELD, price: 100 }),
    pay: () => Promise.reject(new RailkvError('UNREACHABLE', 'the bank does not respond')),
  };
  const { code, stdout } = await run(['buy', ...TRIP, '--buyer', 'ann', '-o', 'json'], 'recorded', orders);
  expect([code, JSON.parse(stdout).error]).toMatchObject([
    EXIT.unavailable,
    {
      reason: 'UNREACHABLE',
      metadata: { reference: HELD.reference },
      next: expect.stringContaining(`railkv pay --buyer ann ${HELD.reference};`),
    },
  ]);
});
