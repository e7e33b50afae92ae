import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../client/testing/virtual-clock.js';
import type { HttpResponse, HttpSend } from '../../http-exchange.js';
import { SECRET } from '../testing/bank-in-memory.js';
import type { Account } from './book.js';
import { noFaults } from './fault-profile.js';
import { WebhookSender } from './webhook-sender.js';

const OK: HttpResponse = { status: 200, headers: {}, body: '' };

function world(notify: readonly string[], answer: (url: string) => HttpResponse) {
  const clock = new VirtualClock();
  const posted: string[] = [];
  const delivered: number[] = [];
  const send: HttpSend = async ({ url }) => {
    posted.push(url);
    return answer(url);
  };
  const sender = new WebhookSender(send, SECRET, clock, noFaults, (line) => delivered.push(line));
  const account: Account = {
    id: 'pay_1',
    order: { cluster: 'main', reference: 'jinghu/G1/2026-12-01/o1', buyer: 'alice' },
    amount: 100,
    currency: 'CNY',
    state: 'paid',
    refunds: [],
    madeMs: 0,
    changedMs: 0,
    notify,
  };
  const tell = async (count: number): Promise<void> => {
    for (let line = 1; line <= count; line += 1) {
      sender.schedule(line, account);
      await clock.advance(1);
    }
  };
  return { clock, posted, delivered, tell };
}

describe('webhooks of the sandbox bank', () => {
  it('are spread over all addresses of a payment', async () => {
    const { posted, tell } = world(['a', 'b', 'c'], () => OK);
    await tell(6);
    expect(posted.sort()).toEqual(['a', 'a', 'b', 'b', 'c', 'c']);
  });

  it('avoid an address that did not answer, and return to it later', async () => {
    let isDown = true;
    const { clock, posted, delivered, tell } = world(['a', 'b'], (url) => {
      if (url === 'a' && isDown) throw new Error('connection refused');
      return OK;
    });
    await tell(6);
    expect([delivered.length, posted.filter((url) => url === 'a').length]).toEqual([6, 1]);
    isDown = false;
    await clock.advance(60_000);
    await tell(2);
    expect(posted.slice(-2).sort()).toEqual(['a', 'b']);
  });

  it('are retried as Retry-After says, instead of backing off for minutes', async () => {
    let refusals = 4;
    const { clock, delivered, tell } = world(['a'], () =>
      refusals-- > 0 ? { status: 503, headers: { 'retry-after': '1' }, body: '' } : OK,
    );
    await tell(1);
    await clock.advance(3_000);
    expect(delivered).toEqual([]);
    await clock.advance(1_000);
    expect(delivered).toEqual([1]);
  });
});
