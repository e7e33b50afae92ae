import { expect, it } from 'vitest';
import type { Order } from '../client/index.js';
import { orderFrom } from '../client/tickets/ticket-results.js';
import { pb } from '../proto/index.js';
import { orderMessage, placedOrder } from './order-message.js';

const order: Order = {
  reference: 'jinghu/G1/2026-12-01/o1',
  run: { line: 'jinghu', train: 'G1', date: '2026-12-01' },
  orderId: 'o1',
  state: 'held',
  class: 'second',
  from: { station: 'VNP', name: '北京南', stop: 0, timezone: 'Asia/Shanghai', onRequest: 'phone' },
  to: { station: 'AOH', name: '上海虹桥', stop: 4 },
  tickets: [{ passengerId: 'P1', coach: 3, seat: '23B', state: 'held' }],
  createdMs: 1,
  departureMs: 5,
  arrivalMs: 6,
  holdUntilMs: 4,
  money: {
    currency: 'CNY',
    fares: [55_300],
    payment: 'pay_1',
    state: 'open',
    paid: 55_300,
    debts: [{ number: 1, payment: 'pay_2', amount: 55_300, state: 'failed', refund: 'r', failure: 'closed' }],
  },
  changes: [{ kind: 'held', atMs: 1, passengers: ['P1'] }],
  told: 1,
  untold: [{ revision: 1, failure: 'no such address' }],
};

it('an order survives conversion to a service message and back', () => {
  const bytes = pb.Order.encode(orderMessage(order)).finish();
  expect(orderFrom(pb.Order.decode(bytes))).toEqual(order);
});

it('so do the effects of amendments and delays', () => {
  const amended: Order = {
    ...order,
    planVersion: 3,
    withdrawn: 'Typhoon',
    boughtTimes: { departureMs: 2, arrivalMs: 3 },
    delay: { departureS: 60, arrivalS: 120, reason: 'Wind', asOfMs: 4 },
    changes: [{ kind: 'retimed', atMs: 1, reason: 'Works' }],
  };
  expect(orderFrom(pb.Order.decode(pb.Order.encode(orderMessage(amended)).finish()))).toEqual(amended);
});

it('the payment deadline is the end of the hold, and is absent once that has passed', () => {
  expect(placedOrder(order)).toMatchObject({ price: 55_300, payByMs: 4 });
  expect(placedOrder({ ...order, money: { ...order.money!, state: 'closing' } }).payByMs).toBe(0);
});
