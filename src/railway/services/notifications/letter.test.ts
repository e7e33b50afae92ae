import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { OrderChange } from '../../../client/index.js';
import { FileError } from '../../../text/file-error.js';
import { readTemplates } from '../main/template-files.js';
import { eventOf, eventSchema } from './event.js';
import { MESSAGE_KINDS, type Message, messagesOf, parseMessageId } from './message.js';
import { Templates } from './templates.js';
import { orderOf } from './testing/fake-ledger.js';

const SHIPPED = fileURLToPath(new URL('../../../../examples/messages', import.meta.url));
const money = { currency: 'CNY', fares: [55_300, 55_300], state: 'paid', paid: 110_600, debts: [] } as const;

function messageOf(change: Partial<OrderChange>, id = 'o1'): Message {
  const [message] = messagesOf(orderOf(id, [{ kind: 'sold', atMs: 0, ...change }], { money }), 'alice');
  if (message === undefined) throw new Error('the change has no message');
  return message;
}

describe('message templates', () => {
  const templates = readTemplates(SHIPPED);

  it('give the seats, local times and amount paid in the language of the buyer', () => {
    const message = messageOf({ amount: 110_600 });
    const { subject, text } = templates.render(message, 'zh');
    expect(subject).toBe('购票成功：G105次 2026-12-22 09:00');
    expect(text).toContain(
      '2026-12-22 13:30  上海虹桥\n4车1A号，4车1B号\n乘车人：P1，P2\n已支付：CNY 1106.00',
    );
    expect(templates.render(message, 'en').text).toContain('coach 4 seat 1A, coach 4 seat 1B');
  });

  it('omit a line whose fields are empty', () => {
    const { text } = templates.render(messageOf({}), 'en');
    expect(text).toContain('Passengers: P1, P2\n\nOrder: ');
    expect(text).not.toContain('Paid');
  });

  it('use the currency in which the money was received', () => {
    const debts = [{ number: 1, payment: 'p2', amount: 9_900, state: 'owed', currency: 'JPY' } as const];
    const order = orderOf('o1', [{ kind: 'owed back', atMs: 0, amount: 9_900 }], {
      money: { ...money, debts },
    });
    const [message] = messagesOf(order, 'alice');
    expect(message && templates.render(message, 'en').subject).toContain(
      'Your payment of JPY 9900 will be refunded',
    );
  });

  it('name only the tickets that they are about', () => {
    const { text } = templates.render(messageOf({ kind: 'refunded', passengers: ['P2'] }), 'en');
    expect(text).toContain('coach 4 seat 1B\nPassengers: P2\n');
  });

  const withTickets = (...states: ('sold' | 'refunded')[]): Message => {
    const message = messageOf({ amount: 110_600 });
    const tickets = message.order.tickets.map((ticket, at) => ({ ...ticket, state: states[at] ?? 'sold' }));
    return { ...message, order: { ...message.order, tickets } };
  };

  it('do not confirm a seat that has been returned since the sale', () => {
    const { text } = templates.render(withTickets('refunded', 'sold'), 'en');
    expect(text).toContain('\ncoach 4 seat 1B\nPassengers: P2\n');
    expect(text).toContain('no longer valid: the tickets of P1\n');
    expect(text).not.toContain('1A');
    expect(templates.render(withTickets(), 'en').text).not.toContain('no longer valid');
  });

  it('report the return instead of the sale once no ticket is left', () => {
    const { subject, text } = templates.render(withTickets('refunded', 'refunded'), 'en');
    expect(subject).toContain('Ticket return confirmed');
    expect(text).not.toMatch(/booked|Refund:/);
  });

  it.each(['withdrawn', 'retimed', 'reseated'])('give the reason in %s in both languages', (kind) => {
    const message = messageOf({ kind, reason: 'Landslide' });
    expect(templates.render(message, 'en').text).toContain('Reason: Landslide\n');
    expect(templates.render(message, 'zh').text).toContain('原因：Landslide\n');
    expect(eventOf(message, 'c')).toMatchObject({
      type: `railkv.order.${kind}`,
      data: { reason: 'Landslide' },
    });
  });

  it('offer a refund without a fee only while the times differ from those that were booked', () => {
    const message = messageOf({ kind: 'retimed' });
    const { departureMs, arrivalMs } = message.order;
    const order = { ...message.order, boughtTimes: { departureMs: departureMs - 600_000, arrivalMs } };
    expect(templates.render({ ...message, order }, 'en').text).toContain(
      'You booked 2026-12-22 08:50 - 2026-12-22 13:30.',
    );
    expect(templates.render(message, 'en').text).not.toContain('without a fee');
  });

  it.each(['sold', 'retimed', 'reseated'])('report the withdrawal instead of a late %s', (kind) => {
    const { order } = withTickets('refunded', 'refunded');
    const changes = [
      { kind, atMs: 0 },
      { kind: 'withdrawn', atMs: 1, amount: 110_600, reason: 'Typhoon' },
    ];
    const [late, withdrawal] = messagesOf({ ...order, changes }, 'alice').map((each) =>
      templates.render(each, 'en'),
    );
    expect(late?.subject).toContain('Your journey has been cancelled');
    expect(late?.text).toContain('Reason: Typhoon');
    expect(late?.text).not.toContain('Refund:');
    expect(withdrawal?.text).toContain('Refund: CNY 1106.00, without a fee');
  });

  it('give the latest expected times of a delayed train, also if the delay is over', () => {
    const message = messageOf({ kind: 'delayed' });
    const delay = { departureS: 1500, arrivalS: 600, reason: 'Snow' };
    const late = { ...message, order: { ...message.order, delay: { ...delay, asOfMs: 1 } } };
    expect(templates.render(late, 'en').text).toContain(
      'Expected departure: 2026-12-22 09:25\nExpected arrival: 2026-12-22 13:40\nReason: Snow\n',
    );
    expect(templates.render(late, 'zh').text).toContain('预计开车：2026-12-22 09:25\n');
    expect(eventOf(late, 'c')).toMatchObject({ type: 'railkv.order.delayed', data: { delay } });
    expect(templates.render(message, 'en').text).toContain('Expected departure: 2026-12-22 09:00\n');
  });

  it('state that a delay has become shorter, also in place of an outdated message about it', () => {
    const changes = ['delayed', 'delay reduced'].map((kind) => ({ kind, atMs: 0 }));
    const messages = messagesOf(orderOf('o1', changes), 'alice');
    for (const message of messages) {
      const { subject, text } = templates.render(message, 'en');
      expect(subject).toContain('earlier than announced');
      expect(text).toContain('Expected departure: 2026-12-22 09:00\n');
      expect(templates.render(message, 'zh').subject).toContain('晚点时间缩短');
    }
    expect(messages.map((message) => eventOf(message, 'c').type)).toEqual([
      'railkv.order.delayed',
      'railkv.order.delay_reduced',
    ]);
  });

  it('name a chargeback as the cause of tickets that it has ended', () => {
    const changes = [{ kind: 'refunded', atMs: 0, reason: 'chargeback' }];
    const [message] = messagesOf(orderOf('o1', changes), 'alice');
    expect(templates.render(message!, 'en').text).toContain('Your bank has taken the payment');
    expect(eventOf(message!, 'c')).toMatchObject({
      type: 'railkv.order.refunded',
      data: { reason: 'chargeback' },
    });
  });

  it('do not report a failed refund that has been sent since', () => {
    const subjectIf = (state: 'failed' | 'back', ...kinds: string[]) => {
      const debts = [{ number: 1, payment: 'p1', amount: 500, state }];
      const changes = ['refund failed', ...kinds].map((kind) => ({ kind, atMs: 0, amount: 500 }));
      const [message] = messagesOf(orderOf('o1', changes, { money: { ...money, debts } }), 'alice');
      return templates.render(message!, 'en').subject;
    };
    expect(subjectIf('failed')).toContain('has failed');
    expect(subjectIf('back', 'money back')).toContain('has been sent');
  });

  it('escape characters that would break or reverse a line', () => {
    const message = messageOf({});
    const tickets = [{ ...message.order.tickets[0]!, passengerId: 'A\u2028B\u202eC' }];
    const { text } = templates.render({ ...message, order: { ...message.order, tickets } }, 'en');
    expect(text).toContain('Passengers: A\\u2028B\\u202eC\n');
  });

  it('are all there, and have a value for each field', () => {
    for (const kind of MESSAGE_KINDS)
      for (const language of ['zh', 'en'] as const) {
        const { subject, text } = templates.render(messageOf({ kind, amount: 1 }), language);
        expect(`${subject}${text}`).not.toMatch(/[{}]|undefined/);
      }
  });

  it('are refused with file, line and the known fields where one is misspelt or empty', () => {
    const own = (name: string, text: string) => ({ path: `/etc/messages/${name}`, name, text });
    const files = [own('en/sold.txt', 'Tickets\r\n\r\n{pirce} for {train}'), own('zh/sold.txt', '')];
    const diagnostic = (): string => {
      try {
        return String(new Templates(files));
      } catch (error) {
        return error instanceof FileError ? error.message : String(error);
      }
    };
    expect(diagnostic()).toContain(
      '/etc/messages/en/sold.txt:3: there is no field {pirce}: use one of {amount} {arrival}',
    );
    expect(diagnostic()).toContain('/etc/messages/zh/sold.txt:1: the file is empty');
    expect(diagnostic()).toContain('missing message templates: zh/refunded.txt');
  });
});

describe('events', () => {
  it('are as their schema says', () => {
    const event = eventOf(
      messageOf({ amount: 110_600, atMs: Date.parse('2026-12-18T06:02:58.123Z') }),
      'main',
    );
    expect(eventSchema.parse(event)).toEqual(event);
    expect(event).toMatchObject({
      id: 'jinghu/G105/2026-12-22/o1#1/alice/mxsl0k3v',
      source: '//main/orders',
      type: 'railkv.order.sold',
      time: '2026-12-18T06:02:58.123Z',
      data: { from: { time: '2026-12-22T09:00:00+08:00' }, amount: 110_600, currency: 'CNY' },
    });
  });

  it('match the schema published in docs/', () => {
    const file = new URL('../../../../docs/order-event.schema.json', import.meta.url);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(z.toJSONSchema(eventSchema, { io: 'input' }));
  });
});

describe('the id of a message', () => {
  it('is safe in headers and signatures, and can be parsed back to the order', () => {
    const { id } = messageOf({}, 'a.1@京');
    const reference = 'jinghu/G105/2026-12-22/a%2E1%40%E4%BA%AC';
    expect(id).toBe(`${reference}#1/alice/0`);
    expect(parseMessageId(id)).toEqual({ reference, revision: 1, buyer: 'alice' });
    expect(parseMessageId(`${reference}#1`)).toEqual({ reference, revision: 1 });
    for (const wrong of ['o1#1', 'jinghu/G105/2026-12-22/o1', 'jinghu/G105/2026-12-22/o1#0', ''])
      expect(parseMessageId(wrong)).toBeUndefined();
  });

  it('differs between buyers, and between changes that reuse a revision after a recovery', () => {
    const idOf = (buyer: string, atMs: number) => {
      const [message] = messagesOf(orderOf('o1', [{ kind: 'sold', atMs }]), buyer);
      return message?.id ?? '';
    };
    const buyers = ['alice', 'bob', 'a/b', 'a%2Fb', 'a.b', 'a@b#1'];
    const ids = buyers.flatMap((buyer) => [idOf(buyer, 1), idOf(buyer, 2)]);
    expect(new Set(ids).size).toBe(2 * buyers.length);
    expect(ids.map((id) => parseMessageId(id)?.buyer)).toEqual(buyers.flatMap((buyer) => [buyer, buyer]));
    for (const id of ids) expect(id).toMatch(/^[\w%/#-]+$/);
  });
});
