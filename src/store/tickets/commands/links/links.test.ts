import { describe, expect, it } from 'vitest';
import { pb } from '../../../../proto/index.js';
import { FACTS_ENTRY_FORMAT, LINKS_ENTRY_FORMAT } from '../../../../proto/versions.js';
import { DAY_MS } from '../../../../rules/dates.js';
import { ROW_LINKS } from '../../../state/key-bytes.js';
import { countOf } from '../../orders/outbox.js';
import {
  check,
  follow,
  MINUTE,
  type PurchaseOptions,
  report,
  seal,
  setSale,
  T0,
} from '../../testing/commands.js';
import {
  DEPARTURE_MS,
  here,
  hold,
  linked,
  OTHER,
  pay,
  primary,
  secondary,
  stateOf,
  THIRD,
  transfer,
  WAIT_UNTIL_MS,
  wait,
} from '../../testing/linked-orders.js';
import { Train } from '../../testing/train.js';
import { commandProblem } from '../command.js';

const moneyTasks = (train: Train): number => countOf(train.replica.run().requests.tally(), 'money');

function withOrder(...links: pb.OrderLink.$Properties[]): Train {
  const train = new Train();
  expect(train.send(hold('a', { links }))).toBe('done');
  return train;
}

describe('the first leg', () => {
  it('is sold for the total, forwards the shares once, and has a task until every link is settled', () => {
    const train = withOrder(primary('leg'), primary('leg', THIRD));
    train.send(linked('a', 0), pay('a', 160), pay('a', 160), linked('a', 30), linked('a', 0, false, THIRD));
    expect(stateOf(train, 'a')).toBe('sold, paid 100, link 30, link 30 pending');
    expect(moneyTasks(train)).toBe(1);
    train.send(linked('a', 30, false, THIRD));
    expect(moneyTasks(train)).toBe(0);
  });

  it('is not sold for its own fare', () => {
    const train = withOrder(primary('leg'));
    train.send(pay('a'));
    expect(stateOf(train, 'a')).toBe('held, due 100, refund 100, link 0');
  });

  it('releases the other legs when it expires, and refunds all of a late payment', () => {
    const train = withOrder(primary('leg'));
    train.tick();
    train.send(pay('a', 130));
    expect(stateOf(train, 'a')).toBe('expired, unpaid 130, refund 130, link 0 pending');
  });

  it('refunds the share of a lost leg once', () => {
    const train = withOrder(primary('leg'));
    train.send(pay('a', 130), linked('a', 30, true), linked('a', 30, true), pay('a', 130));
    expect(stateOf(train, 'a')).toBe('sold, paid 130, refund 30, link 0');
  });
});

describe('a further leg', () => {
  it('cannot be cancelled or paid by itself, and ends when its primary is unpaid', () => {
    const train = withOrder(secondary('leg'));
    expect(train.send(follow('cancel', 'a'), report('a', { openPayment: { payment: 'p' } }))).toBe(
      'LINKED_ORDER',
    );
    train.send(report('a', { unpaid: { payment: 'none' } }));
    expect(stateOf(train, 'a')).toBe('expired, unpaid 0, link 0');
  });

  it('keeps its seats until departure, and refunds a share that arrives later', () => {
    const train = withOrder(secondary('leg'));
    train.tick();
    train.replica.installSnapshot();
    train.send(hold('b'), pay('b'));
    expect([stateOf(train, 'a'), moneyTasks(train)]).toEqual(['held, closing 0, link 0', 1]);
    train.tick();
    expect(train.nowMs).toBe(DEPARTURE_MS);
    train.send(pay('a'), pay('a'));
    expect(stateOf(train, 'a')).toBe('expired, unpaid 100, refund 100, link 0');
  });
});

describe('a ticket change', () => {
  it('divides the fare of the named passenger once, even if it is repeated after its time', () => {
    const train = new Train();
    train.sell('a', { passengers: ['a', 'b'] });
    const command = transfer('a', { refund: 35, untilMs: T0 });
    train.send(command);
    train.nowMs += MINUTE;
    expect(train.send(command, pay('a', 200))).toBe('done');
    expect(stateOf(train, 'a')).toBe('sold, paid 140, refund 35, link 60 pending');
    expect(train.order('a').changes?.at(-1)).toMatchObject({
      kind: 'changed',
      amount: 35,
      passengerIds: ['a'],
    });
  });

  it.each<[string, pb.Command.$Properties[], pb.Transfer.$Properties]>([
    ['unpaid', [], {}],
    ['late', [pay('a')], { untilMs: T0 - 1 }],
    ['amount', [pay('a')], { refund: 41 }],
    ['passengers', [pay('a')], { passengerIds: ['stranger'] }],
    ['ended', [pay('a'), transfer('a', { to: THIRD })], {}],
    ['checked', [pay('a'), check({ buyer: 'ann', orderId: 'a', createdMs: T0 })], {}],
  ])('is rejected without any effect: %s', (why, earlier, fields) => {
    const train = withOrder();
    train.send(...earlier);
    const before = train.order('a');
    expect(train.replica.one(T0, transfer('a', fields)).refusal).toMatchObject({
      reason: 'TRANSFER_REFUSED',
      metadata: { why },
    });
    expect(train.order('a')).toEqual(before);
  });

  it.each([
    [LINKS_ENTRY_FORMAT, 'held, closing 0, link 0'],
    [FACTS_ENTRY_FORMAT, 'sold, paid 100, link 0'],
  ])('on the same run ignores only the ticket that it replaces (format %i)', (format, state) => {
    const train = new Train({}, format);
    train.sell('a');
    const change = (id: string) => hold(id, { passengers: ['a'], links: [secondary('change', here('a'))] });
    expect(train.replica.one(T0, change('b'), 'bob').refusal?.reason).toBe('PASSENGER_HOLDS_TRAIN');
    expect(train.send(change('b'), change('c'))).toBe('done,PASSENGER_HOLDS_TRAIN');
    train.replica.installSnapshot();
    expect(stateOf(train, 'b')).toBe(state);
    train.send(transfer('a', { to: here('b'), amount: 100 }), pay('b'));
    expect(['a', 'b'].map((id) => stateOf(train, id))).toEqual([
      `refunded, paid 0, link 100${format < FACTS_ENTRY_FORMAT ? ' pending' : ''}`,
      'sold, paid 100, link 0',
    ]);
  });

  it('that the buyer pays for has a task only if it is sold', () => {
    const links = [secondary('change', OTHER, 0)];
    const train = withOrder(...links);
    train.send(pay('a'), hold('b', { links }), follow('cancel', 'b'));
    expect(['a', 'b'].map((id) => stateOf(train, id))).toEqual([
      'sold, paid 100, link 0 pending',
      'cancelled, unpaid 0, link 0',
    ]);
  });

  it.each([
    [true, 229, 'linked'],
    [false, 231, 'money'],
    [true, 231, undefined],
  ])(
    'keeps the old order, and its run while that is needed (settled: %s, day %i)',
    (isSettled, day, cause) => {
      const train = withOrder();
      train.replica.notes = false;
      train.send(
        pay('a'),
        transfer('a', { departureMs: T0 + 200 * DAY_MS }),
        linked('a', isSettled ? 60 : 0),
        report('a', { told: { revision: 3 } }),
      );
      train.replica.restart();
      train.nowMs += day * DAY_MS;
      train.send(setSale(false));
      expect(train.replica.run().requests.hasOrders()).toBe(true);
      expect(train.replica.one(train.nowMs, seal()).refusal?.metadata?.cause).toBe(cause);
    },
  );
});

it.each<[string, PurchaseOptions]>([
  ['links.kind', { links: [secondary('other')] }],
  ['links.role', { links: [primary('change')] }],
  ['links.share', { links: [secondary('leg', OTHER, 99)] }],
  ['links.share', { links: [{ ...primary('leg'), share: 10 ** 12 }] }],
  ['links.reference', { links: [primary('leg', 'jinghu/%473/2026-12-01/o')] }],
  ['links', { links: [primary('leg', here('b'))] }],
  ['links', { links: [secondary('leg'), secondary('leg', THIRD)] }],
  ['links', { links: [{ ...primary('leg'), amount: 1 }] }],
  ['wait_until_ms', { links: [primary('choice')] }],
  ['wait_until_ms', { links: [primary('leg')], waitUntilMs: WAIT_UNTIL_MS }],
  ['passengers', { passengers: [{ passengerId: 'a', seat: '2-1A' }], waitUntilMs: WAIT_UNTIL_MS }],
])('a purchase with an invalid %s is rejected', (field, options) => {
  expect(commandProblem(new pb.Command(hold('a', options)))?.field).toBe(field);
});

it('an entry of an older format ignores links and waiting times, as older replicas do', () => {
  const train = new Train({}, LINKS_ENTRY_FORMAT - 1);
  const first = hold('a', { class: 'business', links: [primary('leg')] });
  expect(train.send(first, pay('a'), wait('b', { class: 'business' }), transfer('a'))).toBe(
    'done,SOLD_OUT,INVALID_REQUEST',
  );
  expect(stateOf(train, 'a')).toBe('sold, paid 100');
  expect(train.replica.machine.state.markers.has(ROW_LINKS)).toBe(false);
});
