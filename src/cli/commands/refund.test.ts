import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { type FakeApis, runWith } from '../testing/fakes.js';
import { sampleOrder } from '../testing/samples.js';

const REF = 'jinghu/G1/2026-12-01/4711';

describe('refund --no-fee', () => {
  const recording = (calls: unknown[]): FakeApis => ({
    orders: {
      refundInFull: (reference, reason, options) => {
        calls.push([reference, reason, options?.buyer, options?.passengers]);
        return Promise.resolve({ order: sampleOrder({ state: 'refunded' }), price: 100 });
      },
    },
  });

  it('sends the reason, the buyer and the passengers', async () => {
    const calls: unknown[] = [];
    const flags = ['--buyer', 'alice', '--passenger', 'ann', '--no-fee', '--reason', 'four hours late'];
    const ran = await runWith(['refund', REF, ...flags, '-o', 'json'], recording(calls));
    expect([ran.code, JSON.parse(ran.stdout)]).toMatchObject([EXIT.ok, { order: { state: 'refunded' } }]);
    expect(calls).toEqual([[REF, 'four hours late', 'alice', ['ann']]]);
  });

  it.each([[['--no-fee']], [['--no-fee', '--reason', '']], [['--reason', 'late']]])(
    'refunds nothing with only %j',
    async (flags) => {
      const calls: unknown[] = [];
      const ran = await runWith(['refund', REF, ...flags], recording(calls));
      expect([ran.code, calls]).toEqual([EXIT.usage, []]);
    },
  );

  it('is suggested, for the same tickets, when the train has departed', async () => {
    const ran = await runWith(['refund', REF, '--buyer', 'alice', '--passenger', 'ann'], {
      tickets: { refund: () => Promise.reject(new RailkvError('QUOTE_REQUIRED', 'paid')) },
      orders: { quoteRefund: () => Promise.reject(new RailkvError('DEPARTED', 'departed')) },
    });
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toContain(`railkv refund ${REF} --buyer alice --passenger ann --no-fee --reason TEXT`);
  });
});
