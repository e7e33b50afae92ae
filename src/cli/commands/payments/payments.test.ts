import { describe, expect, it } from 'vitest';
import type { LedgerApi, Order, OutboxList, PaymentsApi } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { each, type FakeApis, FakeTerminal, runWith } from '../../testing/fakes.js';
import { sampleCluster, sampleOrder } from '../../testing/samples.js';

const now = new FakeTerminal().time;
const money: NonNullable<Order['money']> = {
  currency: 'CNY',
  fares: [55_300],
  payment: 'pay_1',
  state: 'paid',
  paid: 55_300,
  debts: [
    { number: 1, payment: 'pay_1', amount: 50_000, state: 'back' },
    { number: 2, payment: 'pay_1', amount: 5_000, state: 'failed', failure: 'the account is closed' },
  ],
};
const owed: OutboxList = {
  orders: [
    {
      kind: 'money',
      buyer: 'alice',
      order: sampleOrder({ state: 'refunded', money }),
      sinceMs: now - 3_600_000,
    },
    {
      kind: 'money',
      buyer: 'bob',
      order: sampleOrder({ state: 'expired', money: { ...money, state: 'open', debts: [] } }),
      sinceMs: now - 60_000,
    },
  ],
  waiting: 1,
  givenUp: 1,
};
const REF = 'jinghu/G1/2026-12-01/o1';

describe('railkv payments', () => {
  it('lists pending and failed refunds, with the command to retry', async () => {
    const [failed, late] = owed.orders;
    const ledger: Partial<LedgerApi> = {
      listOutbox: async ({ givenUp } = {}) => ({ ...owed, orders: [givenUp ? failed! : late!] }),
    };
    const ran = await runWith(['payments'], { ledger });
    expect(ran.stdout).toMatch(
      /1h 00m +alice +CNY 50.00 +failed +jinghu\/G1\/2026-12-01\/o1 +the account is closed/,
    );
    expect(ran.stdout).toMatch(/1m +bob +CNY 553.00 +to be closed/);
    expect(ran.stderr).toBe(`1 order waiting, 1 failed\n next: railkv payments retry ${REF} --buyer alice\n`);
  });

  it.each([
    [60_000, 'the bank did not answer'],
    [3_600_000, undefined],
  ])('shows the last error of a pending task only while it is recent (%d ms)', async (ageMs, lastError) => {
    const record = { reference: REF, message: 'the bank did not answer', atMs: now - ageMs };
    const row = { key: 'railkv/payment-errors/1', value: Buffer.from(JSON.stringify(record)) };
    const kv = { scan: () => each([row]) as never };
    const apis = { kv, ledger: { listOutbox: async () => owed } };
    const { payments } = JSON.parse((await runWith(['payments', '-o', 'json'], apis)).stdout);
    expect(payments.map((row: { lastError?: string }) => row.lastError)).toEqual([undefined, lastError]);
    expect(/to be closed.*did not answer/.test((await runWith(['payments'], apis)).stdout)).toBe(
      ageMs === 60_000,
    );
  });

  it('lists only failures with --failed, and lists an order with both kinds of task once', async () => {
    const ledger: Partial<LedgerApi> = { listOutbox: async () => owed };
    const all = await runWith(['payments', '-o', 'json'], { ledger });
    expect(JSON.parse(all.stdout).payments).toHaveLength(2);
    const asked: unknown[] = [];
    ledger.listOutbox = async (options) => {
      asked.push(options?.givenUp);
      return owed;
    };
    await runWith(['payments', 'list', '--failed'], { ledger });
    expect(asked).toEqual([true]);
  });

  it('reports whether a retried refund failed again', async () => {
    const answer = (state: 'back' | 'failed') => ({
      payments: {
        retryRefunds: async () =>
          sampleOrder({
            money: { ...money, debts: [{ number: 1, payment: 'p', amount: 1, state, failure: 'no' }] },
          }),
      },
    });
    const args = ['payments', 'retry', REF, '--buyer', 'alice'];
    expect(await runWith(args, answer('back'))).toMatchObject({ code: EXIT.ok });
    expect(await runWith(args, answer('failed'))).toMatchObject({
      code: EXIT.refused,
      stdout: `failed again  ${REF}  no\n`,
    });
  });
});

describe('railkv payments reconcile', () => {
  const difference = { reference: REF, payment: 'pay_1', what: '55300 CNY came in' };
  const cluster = { describe: async () => ({ ...sampleCluster, nodes: [] }) };
  const found = (mended: boolean, asked: unknown[] = [], more = {}): FakeApis => ({
    cluster,
    payments: {
      async *reconcile(options) {
        asked.push(options);
        yield { compared: 32, differences: [{ ...difference, mended, ...more }] };
        yield { compared: 40, differences: [] };
      },
    },
  });

  it('shows the planned repairs on a terminal, and applies them only after confirmation', async () => {
    const asked: { readonly dryRun?: boolean }[] = [];
    const payments: Partial<PaymentsApi> = {
      async *reconcile(options = {}) {
        asked.push(options);
        const remedy = options.dryRun === true && { remedy: 'the money goes back' };
        yield { compared: 1, differences: [{ ...difference, mended: !options.dryRun, ...remedy }] };
      },
    };
    const run = async (answer: string, ...more: string[]) => {
      const terminal = new FakeTerminal();
      Object.assign(terminal, { inIsTty: true, answer });
      asked.length = 0;
      const { code, stderr } = await runWith(
        ['payments', 'reconcile', ...more],
        { payments, cluster },
        terminal,
      );
      return { code, stderr, looks: asked.map(({ dryRun }) => dryRun) };
    };
    const refused = await run('n');
    expect(refused).toMatchObject({ code: EXIT.refused, looks: [true] });
    expect(refused.stderr).toMatch(
      /the money goes back[\s\S]*1 difference can be repaired\nGo on\? \[y\/N\]/,
    );
    expect(await run('y')).toMatchObject({ code: EXIT.ok, looks: [true, false] });
    expect(await run('n', '--yes')).toMatchObject({ code: EXIT.ok, looks: [false] });
    expect(await run('y', '--dry-run')).toMatchObject({ code: EXIT.attention, looks: [true] });
  });

  it('names an unreconciled restore as the cause of exit code 5, although all payments match', async () => {
    const payments: Partial<PaymentsApi> = {
      async *reconcile() {
        yield { compared: 3, differences: [], restore: { from: 'main-1', reconciled: false } };
      },
    };
    const { code, stderr } = await runWith(['payments', 'reconcile', '--dry-run'], { cluster, payments });
    expect(code).toBe(EXIT.attention);
    expect(stderr).toContain('all match their orders\nthe restore from main-1 is not reconciled\n');
    expect(stderr).toContain('complete the reconciliation: railkv payments reconcile');
  });

  it('repairs nothing if the folder that is named as the archive has no archive file', async () => {
    const asked: unknown[] = [];
    const ran = await runWith(
      ['payments', 'reconcile', '--archive', import.meta.dirname],
      found(false, asked, { mayBeArchived: true }),
    );
    expect([ran.code, ran.stderr, asked]).toEqual([
      EXIT.usage,
      expect.stringContaining('no archive file'),
      [{ sinceMs: 0, dryRun: true }],
    ]);
  });

  it('does not ask for another value when the former cluster may be running', async () => {
    const reconcile = (): never => {
      throw new RailkvError('INVALID_REQUEST', 'it may be running', { metadata: { cause: 'restore' } });
    };
    const { stderr } = await runWith(['payments', 'reconcile'], { cluster, payments: { reconcile } });
    expect(stderr).toContain('docs/backup.md#restoring');
  });

  it('exits 0 when all differences were repaired, and 5 when some remain', async () => {
    const asked: unknown[] = [];
    const ran = await runWith(['payments', 'reconcile', '--last', '48h'], found(true, asked));
    expect(ran).toMatchObject({ code: EXIT.ok, stderr: '40 payments compared: 1 repaired, 0 left\n' });
    expect(asked).toEqual([{ sinceMs: now - 48 * 3_600_000, dryRun: false }]);
    const left = await runWith(['payments', 'reconcile', '--dry-run', '-o', 'json'], found(false));
    expect(left.code).toBe(EXIT.attention);
    expect(JSON.parse(left.stdout)).toEqual({
      compared: 40,
      differences: [{ ...difference, mended: false }],
    });
  });
});

describe('railkv pay with a real provider', () => {
  // The scheme cannot be fetched, so any attempt to open the link would fail the command.
  const link = {
    payment: 'stripe:cs_1',
    url: 'wallet://pay/cs_1',
    amount: 55_300,
    currency: 'CNY',
    state: 'open',
  };
  const orders = { pay: async () => link };

  it('prints the link without fetching it', async () => {
    expect(await runWith(['pay', REF], { orders })).toMatchObject({
      code: EXIT.ok,
      stdout: 'to pay  CNY 553.00 at wallet://pay/cs_1\n',
    });
  });

  it('rejects a test card, and shows the link', async () => {
    const { code, stderr } = await runWith(['pay', REF, '--card', 'good'], { orders });
    expect([code, stderr]).toEqual([EXIT.usage, expect.stringContaining('pay at wallet://pay/cs_1')]);
  });
});
