/** Tickets that are paid for, as people and scripts see them on the command line. */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Cluster, Order, OrderMoney, PlacedOrder, RefundQuote } from '../../client/index.js';
import { RailkvError } from '../../proto/errors.js';
import { EXIT } from '../../proto/exit-codes.js';
import { type FakeApis, FakeTerminal, runWith } from '../testing/fakes.js';
import { sampleOffer, sampleOrder } from '../testing/samples.js';

const REF = 'jinghu/G1/2026-12-01/o1';
const MINUTE = 60_000;
const now = new FakeTerminal().now();
const G1 = '--train G1 --date 2026-12-01 --from 北京南 --to 上海虹桥 --class second --passenger P1'.split(
  ' ',
);

const money = (over: Partial<OrderMoney> = {}): OrderMoney => ({
  currency: 'CNY',
  fares: [55_300],
  state: 'due',
  paid: 0,
  debts: [],
  ...over,
});
const placed = (over: Partial<Order> = {}): PlacedOrder => ({
  order: sampleOrder({ state: 'held', money: money(), holdUntilMs: now + 30 * MINUTE, ...over }),
  price: 55_300,
});
const SOLD = placed({ state: 'sold', money: money({ state: 'paid', paid: 55_300 }) });
const search = () => Promise.resolve({ offers: [sampleOffer()], unanswered: [], ageMs: 10 });

/** A page as the sandbox bank has it. */
let bank: Server;
let url: string;
let cards: string[];
beforeEach(async () => {
  cards = [];
  bank = createServer((request, response) => {
    let body = '';
    request.on('data', (part) => (body += part));
    request.on('end', () => {
      const card = new URLSearchParams(body).get('card');
      if (card !== null) cards.push(card);
      if (card === 'lost') {
        response.destroy();
        return;
      }
      response.setHeader('content-type', 'application/json');
      response.end(
        JSON.stringify({
          state: 'open',
          order: {},
          ...(card === 'declined' && { declined: 'the card was declined' }),
        }),
      );
    });
  });
  await new Promise<void>((resolve) => bank.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(bank.address() as AddressInfo).port}/pay/p1`;
});
afterEach(() => new Promise((resolve) => bank.close(resolve)));

const payable = (orders: FakeApis['orders'] = {}): FakeApis => ({
  tickets: { search },
  orders: {
    pay: () => Promise.resolve({ payment: 'p1', url, amount: 55_300, currency: 'CNY', state: 'open' }),
    place: () => Promise.resolve(placed()),
    get: () => Promise.resolve(SOLD),
    ...orders,
  },
});

describe('a purchase that is repeated with its request id', () => {
  const REPEAT = [...G1, '--request-id', 'o1', '-o', 'json'];
  /** The order service rejects the key of every order that it did not place. */
  const rejecting = (reference: string, stored: () => Promise<Order>): FakeApis => {
    const replay = () => Promise.resolve(sampleOrder({ replayed: true }));
    const reused = new RailkvError('REQUEST_ID_REUSED', 'use a new key', { metadata: { reference } });
    return {
      tickets: { search, order: stored, buy: replay, hold: replay },
      orders: { place: () => Promise.reject(reused) },
    };
  };

  it.each(['buy', 'hold'])('%s is replayed by the store if its order has no price', async (command) => {
    const ran = await runWith(
      [command, ...REPEAT],
      rejecting(REF, () => Promise.resolve(sampleOrder())),
    );
    expect([ran.code, JSON.parse(ran.stdout).replayed]).toEqual([EXIT.ok, true]);
  });

  it.each([
    ['has a price', rejecting(REF, () => Promise.resolve(SOLD.order))],
    ['is on another train', rejecting('jinghu/G3/2026-12-01/o1', () => Promise.resolve(sampleOrder()))],
    ['was deleted', rejecting(REF, () => Promise.reject(new RailkvError('ORDER_NOT_FOUND', 'no order')))],
  ])('does not reach the store if the order with that id %s', async (_, apis) => {
    const ran = await runWith(['buy', ...REPEAT], apis);
    expect([ran.code, JSON.parse(ran.stdout).error.reason]).toEqual([EXIT.refused, 'REQUEST_ID_REUSED']);
  });

  it.each([
    ['sold', true],
    ['held', undefined],
  ] as const)('is a replay only if it has nothing left to pay: %s', async (state, replayed) => {
    const place = () => Promise.resolve(placed({ state, replayed: true }));
    const ran = await runWith(['buy', ...REPEAT], payable({ place }));
    expect([ran.code, JSON.parse(ran.stdout).replayed]).toEqual([EXIT.ok, replayed]);
  });
});

describe('with an order service', () => {
  it('query shows what each class costs', async () => {
    const fares = () =>
      Promise.resolve([{ currency: 'CNY', classes: [{ class: 'second', amount: 55_300 }] }]);
    const args = ['query', '--from', '北京南', '--to', '上海虹桥', '--date', '2026-12-01'];
    const ran = await runWith(args, payable({ fares }));
    const [head = '', row = ''] = ran.stdout.split('\n');
    expect(head).toMatch(/SECOND +CNY +BUSINESS +CNY +LINE$/);
    expect(row).toMatch(/ 12 +553\.00 +0 +- +jinghu$/);
    const { offers } = JSON.parse((await runWith([...args, '-o', 'json'], payable({ fares }))).stdout) as {
      offers: { classes: unknown }[];
    };
    expect(offers[0]?.classes).toMatchObject([{ price: 55_300, currency: 'CNY' }, { price: null }]);
  });

  it('query still shows seats when prices are unavailable, and explains why', async () => {
    const fares = () => Promise.reject(new RailkvError('UNREACHABLE', 'it does not answer'));
    const ran = await runWith(
      ['query', '--from', 'A', '--to', 'B', '--date', '2026-12-01'],
      payable({ fares }),
    );
    expect([ran.code, ran.stderr]).toEqual([
      EXIT.ok,
      expect.stringContaining('without prices: it does not answer'),
    ]);
    expect(ran.stdout).toMatch(/TAKES +SECOND +BUSINESS +LINE/);
  });

  it('hold says what to pay until when, and how', async () => {
    const ran = await runWith(['hold', ...G1], payable());
    expect(ran.stdout).toMatch(/^to pay {2}CNY 553\.00 by 20:30 {2}G1 {2}2026-12-01/);
    expect(ran.stderr).toBe(
      ` next: until 20:30 (30m left)\n       railkv pay ${REF}\n       railkv cancel ${REF}\n`,
    );
  });

  it('buy pays immediately, and the same request id gives the same order', async () => {
    const keys: unknown[] = [];
    const place = ({ key }: { readonly key?: string }) => {
      keys.push(key);
      return Promise.resolve(placed());
    };
    const ran = await runWith(['buy', ...G1, '--request-id', 'k1'], payable({ place }));
    expect([ran.code, keys, cards]).toEqual([EXIT.ok, ['k1'], ['good']]);
    expect(ran.stdout).toMatch(/^sold {2}CNY 553\.00 {2}G1/);
  });

  it('a ticket without a fare is sold directly, unless the sales mode is paid', async () => {
    const place = () => Promise.reject(new RailkvError('NO_FARE', 'it has no price'));
    const sell = () => Promise.resolve(sampleOrder());
    const ran = async (sales: 'notify' | 'paid', args: readonly string[]) => {
      const cluster = { describe: () => Promise.resolve({ sales } as Cluster) };
      const apis = { ...payable({ place }), cluster, tickets: { search, buy: sell, hold: sell } };
      return (await runWith([...args, ...G1], apis)).code;
    };
    expect([await ran('notify', ['buy']), await ran('notify', ['hold'])]).toEqual([EXIT.ok, EXIT.ok]);
    expect(await ran('paid', ['buy'])).toBe(EXIT.refused);
  });

  it('hold keeps seats no longer than it is asked to', async () => {
    const asked: unknown[] = [];
    const place = ({ holdMs }: { readonly holdMs?: number }) => {
      asked.push(holdMs);
      return Promise.resolve(placed());
    };
    for (const more of [[], ['--for', '5s'], ['--for', '2h']])
      asked.push(
        (await runWith(['hold', ...G1, ...more], payable({ place }))).stderr.includes('the railway'),
      );
    expect(asked).toEqual([undefined, false, 5_000, false, 120 * MINUTE, true]);
  });

  it('confirm pays, so that a script that holds and confirms keeps working', async () => {
    const apis = payable();
    const confirm = () => Promise.reject(new RailkvError('PAYMENT_REQUIRED', 'it has a price'));
    const ran = await runWith(['confirm', REF], { ...apis, tickets: { confirm } });
    expect([ran.code, cards]).toEqual([EXIT.ok, ['good']]);
    expect(ran.stdout).toMatch(/^sold {2}CNY 553\.00 {2}G1/);
  });
});

describe('pay', () => {
  it('says that a card was declined, and that another may follow', async () => {
    const ran = await runWith(['pay', REF, '--card', 'declined'], payable());
    expect([ran.code, ran.stderr]).toEqual([
      EXIT.refused,
      expect.stringContaining('the card was declined: nothing was paid (DECLINED)'),
    ]);
    expect((await runWith(['pay', REF, '--card', 'decline'], payable())).code).toBe(EXIT.usage);
  });

  it('trusts the order when the response of the bank is lost', async () => {
    expect(await runWith(['pay', REF, '--card', 'lost'], payable())).toMatchObject({ code: EXIT.ok });
  });

  it('refuses to pay for refunded tickets', async () => {
    const pay = () => Promise.resolve({ payment: 'p1', url, amount: 55_300, currency: 'CNY', state: 'paid' });
    const debts = [{ number: 1, payment: 'p1', amount: 55_300, state: 'back' } as const];
    const back = placed({ state: 'refunded', money: money({ state: 'paid', paid: 55_300, debts }) });
    const ran = await runWith(['pay', REF], payable({ pay, get: () => Promise.resolve(back) }));
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain('the order was refunded and cannot be paid again (ALREADY_REFUNDED)');
    expect(ran.stderr).toContain(`railkv order ${REF}\n`);
  });

  it('never charges a buyer twice', async () => {
    const pay = () => Promise.resolve({ payment: 'p1', url, amount: 55_300, currency: 'CNY', state: 'paid' });
    const ran = await runWith(['pay', REF], payable({ pay }));
    expect([ran.code, cards]).toEqual([EXIT.ok, []]);
    expect(ran.stderr).toContain('the order is already paid: nothing was charged');
  });

  it('reports that a late or insufficient payment is refunded', async () => {
    const debt = { number: 1, payment: 'p1', amount: 55_299, state: 'owed' } as const;
    const get = () =>
      Promise.resolve(placed({ state: 'expired', money: money({ state: 'unpaid', debts: [debt] }) }));
    const ran = await runWith(['pay', REF], payable({ get }));
    expect([ran.code, ran.stderr]).toEqual([
      EXIT.refused,
      expect.stringContaining('which is expired: CNY 552.99 will be refunded'),
    ]);
  });

  it('ends with an unknown outcome when the bank takes its time', async () => {
    expect(await runWith(['pay', REF], payable({ get: () => Promise.resolve(placed()) }))).toMatchObject({
      code: EXIT.unknown,
    });
  });

  it('names the page where only a person can pay', async () => {
    const page = createServer((_, response) =>
      response.setHeader('content-type', 'text/html').end('<p>Pay here</p>'),
    );
    await new Promise<void>((resolve) => page.listen(0, '127.0.0.1', resolve));
    const there = `http://127.0.0.1:${(page.address() as AddressInfo).port}/checkout`;
    const pay = () =>
      Promise.resolve({ payment: 'p1', url: there, amount: 55_300, currency: 'CNY', state: 'open' });
    const ran = await runWith(['pay', REF], payable({ pay }));
    page.close();
    expect([ran.code, ran.stdout]).toEqual([EXIT.ok, `to pay  CNY 553.00 at ${there}\n`]);
  });
});

describe('refund', () => {
  const QUOTE: RefundQuote = { paid: 55_300, fee: 2_765, back: 52_535, currency: 'CNY', rule: 'less 5 %' };
  const priced = {
    refund: () => Promise.reject(new RailkvError('QUOTE_REQUIRED', 'the tickets were paid')),
  };
  const refunded = (asked: unknown[]): FakeApis => ({
    tickets: priced,
    orders: {
      quoteRefund: () => Promise.resolve(QUOTE),
      refund: (_reference, quote) => {
        asked.push(quote.back);
        return Promise.resolve(
          placed({
            state: 'refunded',
            money: money({ debts: [{ number: 1, payment: 'p1', amount: 52_535, state: 'owed' }] }),
          }),
        );
      },
    },
  });

  it('shows the quote first, and asks for confirmation', async () => {
    const asked: unknown[] = [];
    const terminal = Object.assign(new FakeTerminal(), { inIsTty: true, answer: 'n' });
    const ran = await runWith(['refund', REF], refunded(asked), terminal);
    expect([ran.code, asked]).toEqual([EXIT.refused, []]);
    expect(ran.stderr).toContain('refund: CNY 525.35 of CNY 553.00 (less 5 %)\nGo on? [y/N]');
  });

  it('accepts the quote without a terminal, and with --yes', async () => {
    const asked: unknown[] = [];
    const script = await runWith(['refund', REF], refunded(asked));
    expect([script.code, script.stderr]).toEqual([
      EXIT.ok,
      expect.stringContaining('refund: CNY 525.35 of CNY 553.00'),
    ]);
    const terminal = Object.assign(new FakeTerminal(), { inIsTty: true });
    expect((await runWith(['refund', REF, '--yes'], refunded(asked), terminal)).code).toBe(EXIT.ok);
    const ran = await runWith(['refund', REF, '--yes', '-o', 'json'], refunded(asked));
    expect(JSON.parse(ran.stdout)).toMatchObject({
      order: { state: 'refunded' },
      refund: { back: 52_535, fee: 2_765 },
    });
    expect(asked).toEqual([52_535, 52_535, 52_535]);
    expect((await runWith(['refund', REF, '--yes'], refunded([]))).stdout).toContain(
      'refund: CNY 525.35 pending',
    );
  });
});

it('a refund of paid tickets says that it needs an order service, and how to start one', async () => {
  const refund = () => Promise.reject(new RailkvError('QUOTE_REQUIRED', 'the tickets were paid'));
  const away = new RailkvError('SERVICES_AWAY', 'none', { metadata: { clusterId: 'main-1' } });
  const ran = await runWith(['refund', REF], {
    tickets: { refund },
    orders: { quoteRefund: () => Promise.reject(away) },
  });
  expect(ran.code).toBe(EXIT.unavailable);
  expect(ran.stderr).toMatch(/^error: nothing was refunded: the tickets were paid for, and no order service/);
  expect(ran.stderr).toContain('railkv services --cluster-id main-1 --sandbox');
});

it('a refund that is sent again with its request id is done', async () => {
  const refund = () => Promise.reject(new RailkvError('QUOTE_REQUIRED', 'the tickets were paid'));
  const quoteRefund = () => Promise.reject(new RailkvError('ALREADY_REFUNDED', 'they were given back'));
  const tickets = sampleOrder().tickets.map((ticket) => ({ ...ticket, state: 'refunded' as const }));
  const order = () => Promise.resolve(sampleOrder({ state: 'refunded', tickets }));
  const apis = { tickets: { refund, order }, orders: { quoteRefund } };
  const again = await runWith(['refund', REF, '--request-id', 'r1', '-o', 'json'], apis);
  expect([again.code, JSON.parse(again.stdout)]).toMatchObject([EXIT.ok, { order: { state: 'refunded' } }]);
  expect((await runWith(['refund', REF], apis)).code).toBe(EXIT.refused);
});

it('lists fit a narrow terminal, and omit the fields that the reference contains', async () => {
  const narrow = (): FakeTerminal => Object.assign(new FakeTerminal(), { columns: 64 });
  const list = () => Promise.resolve({ orders: [SOLD], unanswered: [] });
  const ran = await runWith(['orders'], { orders: { list } }, narrow());
  expect(ran.stdout.split('\n')[0]).toMatch(/^STATE +TO +PRICE +ORDER$/);
  const fares = () => Promise.resolve([{ currency: 'CNY', classes: [{ class: 'second', amount: 55_300 }] }]);
  const args = ['query', '--from', '北京南', '--to', '上海虹桥', '--date', '2026-12-01'];
  const { stdout } = await runWith(args, payable({ fares }), narrow());
  expect(stdout.split('\n')[0]).toMatch(/^TRAIN +DEPARTS +ARRIVES +TAKES +SECOND +CNY +BUSINESS +CNY$/);
});

it('a payment in another currency is refunded in that currency', async () => {
  const debts = [{ number: 1, payment: 'p1', amount: 55_300, currency: 'JPY', state: 'owed' } as const];
  const changes = [{ kind: 'owed back', atMs: now, amount: 55_300 }];
  const order = sampleOrder({ state: 'expired', money: money({ debts }), changes });
  const get = () => Promise.resolve({ order, price: 55_300 });
  expect((await runWith(['pay', REF], payable({ get }))).stderr).toContain('JPY 55300 will be refunded');
  const { stdout } = await runWith(['order', REF], {
    tickets: { order: () => Promise.resolve(order) },
    messages: { list: () => Promise.resolve([]) },
  });
  expect(stdout).toContain('refund: JPY 55300 pending');
  expect(stdout).toContain('owed back  JPY 55300');
});

it('order shows each change, its time, and whether the buyer was notified', async () => {
  const changes = [
    { kind: 'held', atMs: now },
    { kind: 'sold', atMs: now + MINUTE, amount: 55_300 },
  ];
  const order = () =>
    Promise.resolve(sampleOrder({ money: money({ state: 'paid', paid: 55_300 }), changes }));
  const list = () =>
    Promise.resolve([
      {
        id: `${REF}#2`,
        reference: REF,
        buyer: 'tester',
        revision: 2,
        kind: 'sold',
        state: 'told',
        atMs: now,
      } as const,
    ]);
  const ran = await runWith(['order', REF], { tickets: { order }, messages: { list } });
  expect(ran.stdout).toContain(
    '  2026-11-22 20:00:00  held\n  2026-11-22 20:01:00  sold  CNY 553.00  notified\n',
  );
});

it('orders lists a buyer’s orders, including those that cannot be read now', async () => {
  const list = () =>
    Promise.resolve({ orders: [SOLD, placed()], unanswered: ['huning/G7001/2026-12-01/x'], next: 7 });
  const ran = await runWith(['orders'], { orders: { list } });
  expect(
    ran.stdout
      .split('\n')
      .slice(1, 3)
      .map((row) => row.split(/ {2,}/)[0]),
  ).toEqual(['sold', 'to pay']);
  expect(ran.stderr).toBe(
    '2 orders\nmissing: huning/G7001/2026-12-01/x cannot be read now\n next: older ones: railkv orders --before 7\n',
  );
  expect(ran.code).toBe(EXIT.unavailable);
});
